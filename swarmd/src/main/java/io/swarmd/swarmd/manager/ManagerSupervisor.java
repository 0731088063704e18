package io.swarmd.swarmd.manager;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.Role;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.ControlSocket;
import io.swarmd.loop.Backoff;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.FailureCause;
import io.swarmd.loop.Timer;
import io.swarmd.model.node.ManagerCondition;
import io.swarmd.model.node.ManagerCondition.Kind;
import io.swarmd.raftstore.consistency.SupersededException;
import io.swarmd.raftstore.state.WriteFailure;
import io.swarmd.store.group.MemberRemovedException;
import io.swarmd.swarmd.failure.FailureMessage;
import io.swarmd.swarmd.metrics.SwarmCollector.ManagerState;
import io.swarmd.swarmd.repair.Repairs;
import io.swarmd.swarmd.repair.StoreRecovery;
import io.swarmd.swarmd.repair.UnrepairableStoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node's manager while the node has a manager certificate. A manager that was removed from the members does not run again
 * before the node has a new certificate. When starting or joining fails, it retries after a pause
 * (docs/reference/identity/members.md, 15.3 to 15.5).
 * A manager whose store fails is stopped, and restarted once its disk has room or its store is repaired.
 * Any thread may call.
 */
public final class ManagerSupervisor implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ManagerSupervisor.class);
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(30));
  private static final Duration STORE_RETRY_DELAY = Duration.ofSeconds(5);
  /** The log is replayed in the background, so damage may show only after the manager has started. */
  private static final Duration START_PERIOD = Duration.ofSeconds(30);
  private static final int CLOSE_SECONDS = 60;
  private static final Duration REPAIR_RETRY_DELAY = Duration.ofSeconds(1);
  /** Then the store is opened again: the operator may have fixed it, or the others may need it for their quorum. */
  private static final int MAX_REPAIR_ATTEMPTS = 30;

  /**
   * The node's reactions to its manager.
   *
   * @param removed it is no longer a member, so the node needs a new certificate
   * @param failed receives, in one line, a failure with which the node cannot continue
   */
  public record Callbacks(Runnable removed, Consumer<String> failed) {}

  private record Running(RunningManager manager, ManagedChannel channel) {}

  /** Used by the supervisor only: starting and stopping a manager block it. */
  private final EventLoop loop;
  private final NodeIdentity identity;
  private final ManagerData data;
  private final RunningManager.Launch launch;
  private final Callbacks callbacks;
  private final BooleanSupplier hasRoom;
  private final StoreRecovery recovery;
  /** Answers on the control socket while the manager is stopped for a reason. Used on the loop only. */
  private Optional<Runnable> closeRefusingSocket = Optional.empty();
  private volatile Optional<Running> running = Optional.empty();
  /** The certificate of a manager that was removed. */
  private volatile Optional<X509Certificate> removedCertificate = Optional.empty();
  /** The timer for the next start; used on the loop only, like the fields below. */
  private Optional<Timer> retry = Optional.empty();
  private Duration pause = BACKOFF.initial();
  private int launches;
  private boolean vital;
  private boolean nodeIsStarting;

  /** @param hasRoom whether the disk takes enough writes to open a failed store again */
  public ManagerSupervisor(Environment environment, NodeIdentity identity, ManagerData data, RunningManager.Launch launch,
      Callbacks callbacks, BooleanSupplier hasRoom, Repairs repairs) {
    this.loop = environment.newLoop("manager-supervisor");
    this.identity = identity;
    this.data = data;
    this.launch = launch;
    this.callbacks = callbacks;
    this.hasRoom = hasRoom;
    this.recovery = new StoreRecovery(loop, repairs);
  }

  /**
   * Starts the manager if the node has a manager certificate.
   *
   * @param startVital whether the node ends if its manager does not start or is not admitted: true for the manager that the node
   *     was started for; a promotion continues in the background
   * @return completes when the manager serves or there is none; if it is vital, fails with the reason why it does not start
   */
  public CompletableFuture<Void> begin(boolean startVital) {
    CompletableFuture<Void> begun = CompletableFuture.runAsync(() -> {
      vital = startVital;
      follow();
      vital = false;
      nodeIsStarting = startVital && running.isPresent();
      loop.schedule(START_PERIOD, () -> nodeIsStarting = false);
    }, loop);
    identity.onChange(renewed -> loop.execute(this::follow));
    return begun;
  }

  /** Whether the node should be a manager, including while its manager is starting. */
  public boolean isWanted() {
    return identity.current().role() == Role.MANAGER && removedCertificate.filter(certificate()::equals).isEmpty();
  }

  /** A channel to the node's own manager once it is a member, with or without a leader. */
  public Optional<Channel> services() {
    return member().map(Running::channel);
  }

  /** A channel to the node's own manager while that can serve the node. */
  public Optional<Channel> channel() {
    return serving().map(Running::channel);
  }

  /** The routes and keys that the node's own manager has stored for its proxy. They need no leader. */
  public List<NetworkChange> proxyItems() {
    return member().map(now -> now.manager().proxyItems(identity.current().nodeId())).orElse(List.of());
  }

  /** The control socket of the node's own manager while that can serve the node. */
  public Optional<Path> controlSocket() {
    return serving().map(now -> now.manager().controlSocket());
  }

  /** The view of the cluster from the node's own manager; empty on a worker. */
  public Optional<ManagerState> state() {
    return running.map(now -> now.manager().state());
  }

  /** Why the manager was stopped, until it runs again. */
  public Optional<String> storeFailure() {
    return condition().filter(condition -> condition.kind() != Kind.REPAIRED).map(ManagerCondition::reason);
  }

  /** What the node reports about its manager's store. */
  public Optional<ManagerCondition> condition() {
    return running.flatMap(now -> now.manager().condition()).or(recovery::condition).filter(_ -> isWanted());
  }

  public void onConditionChange(Runnable listener) {
    recovery.onChange(listener);
  }

  private Optional<Running> member() {
    return running.filter(now -> now.manager().joined().state() == Future.State.SUCCESS);
  }

  private Optional<Running> serving() {
    return member().filter(now -> now.manager().hasRecentLeader());
  }

  /** Starts or stops the manager according to the certificate. */
  private void follow() {
    if (identity.current().role() == Role.WORKER) {
      recovery.clear();
      stop();
      releaseSocket();
      data.erase();
    } else if (running.isEmpty() && isWanted()) {
      start();
    }
  }

  private X509Certificate certificate() {
    return identity.current().chain().getFirst();
  }

  private void start() {
    cancelRetry();
    int number = ++launches;
    boolean endsNode = vital;
    releaseSocket();
    try {
      RunningManager manager = launch.launch(cause -> loop.execute(() -> logFailed(number, cause)));
      running = Optional.of(new Running(manager, ControlSocket.ownChannel(manager.controlSocket()).build()));
      manager.joined().whenComplete((done, failure) -> loop.execute(() -> joined(number, endsNode, failure)));
    } catch (OutOfMemoryError failure) {
      if (endsNode) {
        throw failure;
      }
      stopUntilItWorks(failure);
    } catch (RuntimeException failure) {
      if (recover(failure)) {
        return;
      }
      if (endsNode) {
        throw failure;
      }
      startFailed(failure);
    }
  }

  private void joined(int number, boolean endsNode, Throwable failure) {
    if (number != launches || running.isEmpty()) {
      return;
    }
    if (failure == null) {
      pause = BACKOFF.initial();
      recovery.joined();
      log.info("this node is a manager");
    } else if (recover(failure)) {
      log.debug("the manager cannot join with this store");
    } else if (endsNode) {
      callbacks.failed().accept("can't initialize raft node: " + FailureMessage.of(failure));
    } else {
      startFailed(failure);
    }
  }

  /** After a failure of the store, users see the latest reason. Other starts, as of a promotion, often succeed at once. */
  private void startFailed(Throwable failure) {
    if (recovery.isPending() || WriteFailure.isRefusedByDisk(failure)) {
      stopUntilItWorks(failure);
      return;
    }
    stop();
    log.warn("the manager of this node failed to start, retrying in {} ms: {}", pause.toMillis(),
        FailureMessage.of(failure));
    retry = Optional.of(loop.schedule(pause, this::follow));
    pause = BACKOFF.next(pause);
  }

  private void cancelRetry() {
    retry.ifPresent(Timer::cancel);
    retry = Optional.empty();
  }

  private void logFailed(int number, Throwable cause) {
    if (number != launches || running.isEmpty()) {
      return;
    }
    if (cause instanceof MemberRemovedException) {
      memberRemoved();
    } else if (!recover(cause)) {
      storeFailed(cause);
    }
  }

  /** A repair removes its own member, whose store may have writes that no other has. */
  private void memberRemoved() {
    Optional<IOException> fault = recovery.interrupted();
    if (fault.isPresent()) {
      stop();
      repair(fault.get(), 1);
      return;
    }
    log.info("this node was removed from the managers");
    removedCertificate = Optional.of(certificate());
    stop();
    data.erase();
    callbacks.removed().run();
  }

  private void storeFailed(Throwable cause) {
    if (nodeIsStarting && isOfFile(cause) && !WriteFailure.isRefusedByDisk(cause)) {
      callbacks.failed().accept("the replicated log failed: " + FailureMessage.of(cause));
    } else {
      stopUntilItWorks(cause);
    }
  }

  private void stopUntilItWorks(Throwable cause) {
    stopped(isOfFile(cause) ? Kind.DISK_FAILURE : Kind.FAILED,
        "the manager is stopped until its store works again: " + FailureMessage.of(cause));
    whenDiskHasRoom(this::follow);
  }

  /** An unreachable manager also fails a start with an {@link IOException}, but inside the status of a call. */
  private static boolean isOfFile(Throwable failure) {
    return FailureCause.chain(failure).takeWhile(cause -> !(cause instanceof StatusRuntimeException))
        .anyMatch(IOException.class::isInstance);
  }

  /** The reason is set first, because a manager whose threads are stuck may take long to stop. */
  private void stopped(Kind kind, String reason) {
    recovery.stopped(kind, reason);
    stop();
    refuseCalls();
  }

  private void refuseCalls() {
    if (closeRefusingSocket.isEmpty()) {
      closeRefusingSocket = launch.refuseCalls(() -> storeFailure().orElse("the manager is starting"));
    }
  }

  private void releaseSocket() {
    closeRefusingSocket.ifPresent(Runnable::run);
    closeRefusingSocket = Optional.empty();
  }

  /** Handles a failure that a restart with the same store would not fix. Returns false for any other. */
  private boolean recover(Throwable failure) {
    Optional<Throwable> superseded = FailureCause.chain(failure).filter(SupersededException.class::isInstance).findFirst();
    superseded.ifPresent(cause -> stopped(Kind.SUPERSEDED, cause.getMessage()));
    Optional<IOException> fault = Repairs.faultOf(failure);
    fault.ifPresent(cause -> {
      stop();
      repair(cause, 0);
    });
    return superseded.isPresent() || fault.isPresent();
  }

  /** The first attempt calls no other manager, so it does not delay the start of the agent's session. */
  private void repair(IOException fault, int attempt) {
    boolean mayStart;
    try {
      mayStart = attempt == MAX_REPAIR_ATTEMPTS || (attempt == 0 ? recovery.rebuild(fault) : recovery.rejoin(fault));
    } catch (UnrepairableStoreException unrepairable) {
      if (vital) {
        throw new IdentityException("can't initialize raft node: " + unrepairable.getMessage(), unrepairable);
      }
      stopped(Kind.DAMAGED, "the manager is stopped: " + unrepairable.getMessage());
      retry = Optional.of(loop.schedule(BACKOFF.max(), this::follow));
      return;
    } catch (IOException | RuntimeException failure) {
      stopped(isOfFile(failure) ? Kind.DISK_FAILURE : Kind.FAILED,
          "the manager is stopped, as its repair failed: " + FailureMessage.of(failure));
      whenDiskHasRoom(() -> repair(fault, 0));
      return;
    }
    if (mayStart) {
      follow();
    } else {
      refuseCalls();
      retry = Optional.of(loop.schedule(REPAIR_RETRY_DELAY, () -> repair(fault, attempt + 1)));
    }
  }

  private void whenDiskHasRoom(Runnable next) {
    retry = Optional.of(loop.schedule(STORE_RETRY_DELAY, () -> {
      if (hasRoom.getAsBoolean()) {
        next.run();
      } else {
        whenDiskHasRoom(next);
      }
    }));
  }

  /** Closes the node's own channel first: calls on it would delay the end of the control socket. */
  private void stop() {
    cancelRetry();
    Optional<Running> ended = running;
    running = Optional.empty();
    ended.ifPresent(now -> {
      log.info("the manager of this node stops");
      now.channel().shutdownNow();
      try {
        now.manager().close();
      } catch (RuntimeException failure) {
        log.warn("the manager did not stop cleanly", failure);
      }
    });
  }

  /**
   * Stops the manager; its data stays. The loop accepts no tasks from the first moment on: a certificate renewed in the meantime
   * would start another manager.
   */
  @Override
  public void close() {
    CompletableFuture.runAsync(() -> {
      loop.close();
      stop();
      releaseSocket();
    }, loop).orTimeout(CLOSE_SECONDS, TimeUnit.SECONDS)
        .exceptionally(failure -> {
          log.warn("the manager failed to stop: {}", FailureMessage.of(failure));
          return null;
        }).join();
    loop.close();
  }
}
