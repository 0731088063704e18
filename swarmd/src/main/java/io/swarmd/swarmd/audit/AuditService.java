package io.swarmd.swarmd.audit;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Annotations;
import io.swarmd.api.v1.AuditGrpc;
import io.swarmd.api.v1.AuditLine;
import io.swarmd.api.v1.ReadAuditRequest;
import io.swarmd.api.v1.ReadAuditResponse;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.access.Rights;
import io.swarmd.model.service.Stack;
import io.swarmd.model.time.WireTime;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Store;
import io.swarmd.store.access.AuditNote;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.swarmd.failure.FailureMessage;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Sends lines of this manager's audit files, as fast as the client reads them (docs/reference/teams/audit.md, 8.6). */
public final class AuditService extends AuditGrpc.AuditImplBase {

  /** Applies separately to admins and members, so members cannot lock admins out. */
  private static final int MAX_READERS = 4;
  private static final int BATCH_CHARACTERS = 64 << 10;
  private static final int BARRIER_SECONDS = 2;
  private static final int STALLED_MINUTES = 10;
  private static final Set<String> TEAM_KINDS =
      Set.of("service", "task", "network", "secret", "config", "volume", BackupEntries.TARGET);

  private final Store store;
  private final AuditLog audit;
  private final StoredPolicy policy = new StoredPolicy();
  private final Semaphore admins = new Semaphore(MAX_READERS);
  private final Semaphore members = new Semaphore(MAX_READERS);

  public AuditService(Store store, AuditLog audit) {
    this.store = store;
    this.audit = audit;
  }

  @Override
  public void readAudit(ReadAuditRequest request, StreamObserver<ReadAuditResponse> observer) {
    Optional<User> user = CallingUser.current();
    Rights rights = policy.rightsOf(user, store.view());
    Semaphore free = rights.admin() ? admins : members;
    if (!rights.admin() && rights.teams().isEmpty()) {
      observer.onError(Refusal.of(Status.PERMISSION_DENIED, "user " + user.map(User::getName).orElse("")
          + " may not read the audit log: it is for admins, and for members of teams"));
    } else if (!free.tryAcquire()) {
      observer.onError(Refusal.of(Status.RESOURCE_EXHAUSTED,
          MAX_READERS + " clients are already reading the audit log, try again later"));
    } else {
      ReadCall reading = new ReadCall(request, rights, (ServerCallStreamObserver<ReadAuditResponse>) observer);
      Thread.startVirtualThread(() -> {
        try {
          reading.run();
        } finally {
          free.release();
        }
      });
    }
  }

  /** Gaps match every request, as they may hide matching entries. */
  static boolean matches(Line line, ReadAuditRequest request, Rights rights) {
    if (request.hasSince() && line.at().isBefore(WireTime.instant(request.getSince()))) {
      return false;
    }
    return line.isGap() || (request.getUser().isEmpty() || request.getUser().equals(line.get("user")))
        && (request.getStack().isEmpty() || belongsToStack(line, request.getStack())) && (rights.admin() || isOwn(line, rights));
  }

  private static boolean belongsToStack(Line line, String stack) {
    return line.get("stack").isEmpty()
        ? TEAM_KINDS.contains(line.get("kind")) && line.get("name").regionMatches(true, 0, stack + "_", 0, stack.length() + 1)
        : line.get("stack").equalsIgnoreCase(stack);
  }

  /** A rejection's reason may name other users' objects. */
  private static boolean isOwn(Line line, Rights rights) {
    return TEAM_KINDS.contains(line.get("kind")) && !line.get("action").equals(Line.REFUSED)
        && rights.owns(Annotations.newBuilder().setName(line.get("name")).putLabels(Stack.LABEL, line.get("stack")).build());
  }

  /** One call. Created when the call starts, and run on a thread that may block. */
  private final class ReadCall {

    private final ReadAuditRequest request;
    private final Rights rights;
    private final ServerCallStreamObserver<ReadAuditResponse> client;
    private final Semaphore changed = new Semaphore(0);
    private final ReadAuditResponse.Builder batch = ReadAuditResponse.newBuilder();
    private int characters;

    ReadCall(ReadAuditRequest request, Rights rights, ServerCallStreamObserver<ReadAuditResponse> client) {
      this.request = request;
      this.rights = rights;
      this.client = client;
      client.setOnReadyHandler(changed::release);
      client.setOnCancelHandler(changed::release);
    }

    void run() {
      // Without a leader, the manager responds with its local entries.
      store.readBarrier().thenCompose(reached -> audit.written()).orTimeout(BARRIER_SECONDS, TimeUnit.SECONDS)
          .exceptionally(behind -> null).join();
      try {
        List<Path> files = audit.files().since(request.hasSince() ? WireTime.instant(request.getSince()) : Instant.EPOCH);
        if (!AuditNote.isOn(store.view()) && audit.files().since(Instant.EPOCH).isEmpty()) {
          client.onError(Refusal.failedPrecondition(
              "there is no audit log, as the swarm has no access policy: \"swarmctl access apply\" enables it"));
          return;
        }
        for (Path file : files) {
          read(file);
        }
        send();
        client.onCompleted();
      } catch (IOException | InterruptedException | RuntimeException failed) {
        client.onError(Refusal.of(Status.UNKNOWN, "the audit log cannot be read: " + FailureMessage.of(failed)));
      }
    }

    private void read(Path file) throws IOException, InterruptedException {
      try (BufferedReader lines = new BufferedReader(new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
        for (String json = lines.readLine(); json != null && !client.isCancelled(); json = lines.readLine()) {
          Optional<Line> line = Line.parse(json).filter(parsed -> matches(parsed, request, rights));
          if (line.isPresent()) {
            batch.addLines(AuditLine.newBuilder().setJson(line.get().json()).setAt(WireTime.timestamp(line.get().at()))
                .setText(line.get().text()));
            characters += json.length();
          }
          if (characters >= BATCH_CHARACTERS) {
            send();
          }
        }
      } catch (NoSuchFileException removedMeanwhile) {
        // It was just pruned.
      }
    }

    private void send() throws IOException, InterruptedException {
      while (!client.isReady() && !client.isCancelled()) {
        if (!changed.tryAcquire(STALLED_MINUTES, TimeUnit.MINUTES)) {
          throw new IOException("the client read nothing for " + STALLED_MINUTES + " minutes");
        }
      }
      client.onNext(batch.build());
      batch.clear();
      characters = 0;
    }
  }
}
