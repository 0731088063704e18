package io.swarmd.raftstore.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.BackupBegin;
import io.swarmd.api.v1.BackupEnd;
import io.swarmd.api.v1.BackupGrpc;
import io.swarmd.api.v1.BackupPart;
import io.swarmd.api.v1.KeepBackupRequest;
import io.swarmd.api.v1.KeptBackups;
import io.swarmd.api.v1.TakeBackupRequest;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.loop.Environment;
import io.swarmd.model.digest.Sha256;
import io.swarmd.store.StoreView;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends backups of this manager's own state. So a backup can be taken without a leader, too; it then says that it may lack the
 * latest changes. A slow client only delays its own backup.
 */
public final class BackupService extends BackupGrpc.BackupImplBase {

  /** The most backups at the same time; more are refused. */
  private static final int MAX_AT_ONCE = 4;
  /** If the other managers do not answer within this time, the current state is used. */
  private static final long BARRIER_SECONDS = 2;
  private static final long CATCH_UP_SECONDS = 30;

  /** Stores a backup in a target, or without one in the state directory. Blocks. */
  public interface Keeper {

    /** @param frames returns the backup, encrypted with a key */
    KeptBackups keep(String target, StoreView view, Function<UnlockKey, Iterator<byte[]>> frames, Instant now) throws IOException;
  }

  private final Environment environment;
  private final Supplier<StoreView> views;
  private final Supplier<List<String>> managers;
  private final Supplier<CompletableFuture<Void>> barrier;
  private final Executor workers;
  private final Optional<Keeper> keeper;
  private final Semaphore free = new Semaphore(MAX_AT_ONCE);

  /**
   * @param views returns the current committed state
   * @param managers addresses at which the other nodes look for managers
   * @param barrier completes when the next view includes everything committed before
   * @param workers threads that may block, one for each backup
   */
  public BackupService(Environment environment, Supplier<StoreView> views, Supplier<List<String>> managers,
      Supplier<CompletableFuture<Void>> barrier, Executor workers) {
    this(environment, views, managers, barrier, workers, Optional.empty());
  }

  /** @param keeper empty for a manager without a state directory */
  public BackupService(Environment environment, Supplier<StoreView> views, Supplier<List<String>> managers,
      Supplier<CompletableFuture<Void>> barrier, Executor workers, Optional<Keeper> keeper) {
    this.keeper = keeper;
    this.environment = environment;
    this.views = views;
    this.managers = managers;
    this.barrier = barrier;
    this.workers = workers;
  }

  @Override
  public void takeBackup(TakeBackupRequest request, StreamObserver<BackupPart> observer) {
    Optional<UnlockKey> given;
    try {
      given = request.getRestoreKey().isEmpty()
          ? Optional.empty() : Optional.of(UnlockKey.parse(request.getRestoreKey()));
    } catch (IdentityException malformed) {
      observer.onError(Status.INVALID_ARGUMENT.withDescription(
          "restore_key: " + malformed.getMessage() + ": it is written like an unlock key, SWMKEY-1-...").asException());
      return;
    }
    if (!free.tryAcquire()) {
      observer.onError(Status.RESOURCE_EXHAUSTED.withDescription(
          MAX_AT_ONCE + " backups are already in progress, try again later").asException());
      return;
    }
    PacedParts parts = new PacedParts((ServerCallStreamObserver<BackupPart>) observer);
    barrier.get().orTimeout(BARRIER_SECONDS, TimeUnit.SECONDS).handle((done, failure) -> failure != null)
        .thenAcceptAsync(outdated -> send(given, outdated, parts), workers)
        .whenComplete((done, failure) -> {
          free.release();
          if (failure != null) {
            parts.fail(failure);
          }
        });
  }

  /** A manager that lags makes none: an outdated backup would push out a better one. */
  @Override
  public void keepBackup(KeepBackupRequest request, StreamObserver<KeptBackups> observer) {
    barrier.get().orTimeout(CATCH_UP_SECONDS, TimeUnit.SECONDS).whenCompleteAsync((_, lags) -> {
      try {
        if (lags != null) {
          throw new IOException("cannot confirm this manager's state with a leader");
        }
        StoreView view = views.get();
        Instant now = environment.now();
        observer.onNext(keeper.orElseThrow(() -> new IOException("this swarm keeps no backups"))
            .keep(request.getTarget(), view, key -> new BackupFrames(view, managers.get(), key, now), now));
        observer.onCompleted();
      } catch (IOException | RuntimeException failure) {
        observer.onError(Status.FAILED_PRECONDITION.withDescription(failure.getMessage()).asException());
      }
    }, workers);
  }

  private void send(Optional<UnlockKey> given, boolean outdated, PacedParts parts) {
    UnlockKey key = given.orElseGet(() -> UnlockKey.generate(new SecureRandom()));
    BackupFrames frames = new BackupFrames(views.get(), managers.get(), key, environment.now());
    boolean open = parts.send(BackupPart.newBuilder().setBegin(BackupBegin.newBuilder()
        .setManifest(frames.manifest()).setRestoreKey(given.isPresent() ? "" : key.text())
        .setMaybeOutdated(outdated)).build());
    MessageDigest digest = Sha256.newDigest();
    long bytes = 0;
    while (open && frames.hasNext()) {
      byte[] frame = frames.next();
      digest.update(frame);
      bytes += frame.length;
      open = parts.send(BackupPart.newBuilder().setData(UnsafeByteOperations.unsafeWrap(frame)).build());
    }
    if (open) {
      parts.end(BackupPart.newBuilder().setEnd(BackupEnd.newBuilder()
          .setBytes(bytes).setSha256(ByteString.copyFrom(digest.digest()))).build());
    }
  }

  /** Sends as fast as the client reads, on a thread that may block. Created while the call starts. */
  private static final class PacedParts {

    private final ServerCallStreamObserver<BackupPart> client;

    PacedParts(ServerCallStreamObserver<BackupPart> client) {
      this.client = client;
      client.setOnReadyHandler(this::lookAgain);
      client.setOnCancelHandler(this::lookAgain);
    }

    private synchronized void lookAgain() {
      notifyAll();
    }

    /** Waits until the client can take more, then sends; returns false when the client has gone. */
    boolean send(BackupPart part) {
      if (!awaitRoom()) {
        return false;
      }
      client.onNext(part);
      return true;
    }

    private synchronized boolean awaitRoom() {
      try {
        while (!client.isReady() && !client.isCancelled()) {
          wait();
        }
        return !client.isCancelled();
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
        return false;
      }
    }

    void end(BackupPart last) {
      if (send(last)) {
        client.onCompleted();
      }
    }

    void fail(Throwable failure) {
      if (!client.isCancelled()) {
        client.onError(Status.UNKNOWN.withDescription("the backup failed: " + failure.getMessage())
            .withCause(failure).asException());
      }
    }
  }
}
