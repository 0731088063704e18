package io.swarmd.swarmd.swarmmode;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.object.OverlayMembers;
import io.swarmd.dockerapi.swarm.MachineAddress;
import io.swarmd.dockerapi.swarm.NodeLife;
import io.swarmd.dockerapi.swarm.SwarmRefusal;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.file.DirectoryState;
import io.swarmd.identity.file.ImportMarker;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.identity.file.StoredNode;
import io.swarmd.identity.lock.LockedException;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.identity.transport.ControlSocket;
import io.swarmd.loop.FailureCause;
import io.swarmd.swarmd.executor.Leftovers;
import io.swarmd.swarmd.failure.FailureMessage;
import io.swarmd.swarmd.flags.InvalidOption;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.swarmd.leave.LeaveCoordinator;
import io.swarmd.swarmd.machine.StartUpMemory;
import io.swarmd.swarmd.node.Node;
import io.swarmd.swarmd.release.LargerStepException;
import io.swarmd.swarmd.swarmmode.LocalNodeState.Inactive;
import io.swarmd.swarmd.swarmmode.LocalNodeState.Locked;
import io.swarmd.swarmd.swarmmode.LocalNodeState.Running;
import io.swarmd.swarmd.swarmmode.LocalNodeState.Starting;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.ParameterException;

/**
 * Starts and stops this machine's node on behalf of {@code docker swarm init}, {@code join}, {@code leave} and {@code unlock}.
 * There is at most one {@link Node} at a time; {@code docker info} can always show its state.
 */
public final class SwarmMode implements NodeLife, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(SwarmMode.class);

  /** Enough time to free some disk space, and long enough for a readable log. */
  private static final Duration RESTART_DELAY = Duration.ofSeconds(10);
  /** How long after the daemon's start requests about containers may wait. */
  private static final Duration CONTAINER_START_TIMEOUT = Duration.ofSeconds(30);

  private final DaemonArguments arguments;
  private final Path directory;
  private final AddressFlags addresses;
  private final long startedAt = System.nanoTime();
  /** Whether the daemon started as a member of a swarm. */
  private volatile boolean resumesNode;
  private volatile LocalNodeState state = new Inactive();
  /** Why the restore or join on the command line has failed for good; no client would get this message. */
  private final CompletableFuture<RuntimeException> fatalFailure = new CompletableFuture<>();

  private SwarmMode(List<String> commandLine, Path directory) {
    this.arguments = DaemonArguments.of(commandLine);
    this.directory = directory;
    this.addresses = new AddressFlags(directory, Options.given(arguments.common(), RememberedAddresses.FLAGS));
  }

  /**
   * Starts the node in the directory or the one that the command line requests, if any, without waiting for it. A locked node is
   * reported at once.
   *
   * @param commandLine the daemon's own
   * @throws IdentityException when the directory cannot be used
   */
  public static SwarmMode start(List<String> commandLine, Path directory) {
    SwarmMode swarm = new SwarmMode(commandLine, directory);
    List<String> flags = concat(swarm.arguments.first(), swarm.addresses.flags());
    Options options = swarm.arguments.with(flags);
    DirectoryState found;
    try (StateDirectory files = StateDirectory.open(directory)) {
      // No client has been told that the node exists. It repeats its request.
      new ImportMarker(directory).rollBack();
      found = DirectoryState.of(directory);
      if (found instanceof DirectoryState.Member && isLocked(files, options)) {
        swarm.state = new Locked(flags);
        return swarm;
      }
    }
    swarm.resumesNode = found instanceof DirectoryState.Member;
    if (!(found instanceof DirectoryState.Empty) || options.entersSwarm()) {
      swarm.keepStarting(flags, found instanceof DirectoryState.Damaged(String message) ? message : "", Duration.ZERO);
    }
    return swarm;
  }

  private boolean isEmpty() {
    return DirectoryState.of(directory) instanceof DirectoryState.Empty;
  }

  /** Waits until the request on the command line fails, possibly forever, and returns the reason. */
  public RuntimeException awaitFailure() {
    return fatalFailure.join();
  }

  /** The remains of an interrupted cluster creation may be locked, too; they are replaced by a new one. */
  private static boolean isLocked(StateDirectory files, Options options) {
    options.unlockKey().ifPresent(files.certificates()::unlockWith);
    return !files.certificates().isFounding() && new StoredNode(files.certificates()).isLocked();
  }

  private static List<String> concat(List<String> some, List<String> more) {
    return Stream.concat(some.stream(), more.stream()).toList();
  }

  @Override
  public Standing standing() {
    return state.standing(addresses.advertisedHost());
  }

  @Override
  public boolean isWorker() {
    return state instanceof Running running && !running.node().isManager() && running.node().ownManager().isEmpty();
  }

  @Override
  public CompletableFuture<Void> nextChange() {
    if (state instanceof Running running) {
      CompletableFuture<Void> change = running.node().nextChange();
      if (state == running && isWorker()) {
        return CompletableFuture.anyOf(change, running.terminated()).thenApply(_ -> null);
      }
    }
    return NodeLife.super.nextChange();
  }

  @Override
  public boolean isStartingContainers() {
    if (!resumesNode || System.nanoTime() - startedAt > CONTAINER_START_TIMEOUT.toNanos()) {
      return false;
    }
    return switch (state) {
      case Starting starting -> starting.lastError().isEmpty();
      case Running running -> running.node().isStartingContainers();
      default -> false;
    };
  }

  @Override
  public boolean isManagerStarting() {
    return state.isManagerStarting();
  }

  @Override
  public Optional<String> managerFailure() {
    return state instanceof Running running ? running.node().managerFailure() : Optional.empty();
  }

  /** One try to start the node, with these additional flags. */
  private final class Attempt implements NodeStart.Attempt<Running> {

    private final NodeStart<Running> start = new NodeStart<>(this);
    private final StoredNode files = StoredNode.in(directory);
    private final boolean continuesNode = !isEmpty();
    private final boolean isForClient;
    private List<String> flags;
    private Optional<ControlSocket> refusingSocket = Optional.empty();

    Attempt(List<String> flags, boolean isForClient) {
      this.isForClient = isForClient;
      this.flags = flags;
    }

    @Override
    public Running run() {
      try {
        Options options = arguments.with(flags);
        options.check();
        if (continuesNode && !options.entersSwarm() && isEmpty()) {
          // An operator has emptied the directory between two tries. Nobody has asked for a new swarm.
          state = new Inactive();
          throw SwarmRefusal.NO_MEMBER.failure();
        }
        Running running = new Running(Node.start(options), flags, new CompletableFuture<>());
        state = running;
        StartUpMemory.releaseAfter(running.node().ready());
        Thread.ofVirtual().name("node-end").start(() -> supervise(running));
        return running;
      } catch (LargerStepException refusal) {
        state = new Inactive();
        if (!isForClient) {
          fatalFailure.complete(refusal);
        }
        throw new Failure(500, refusal.getMessage());
      } catch (RuntimeException failure) {
        throw notStarted(flags, FailureCause.of(failure));
      }
    }

    @Override
    public void failed(Failure reason, Duration pause) {
      if (state instanceof Locked || state instanceof Inactive) {
        throw reason;
      }
      if (!files.exists() && DaemonArguments.importsData(flags)) {
        if (DaemonArguments.importsData(arguments.first())) {
          fatalFailure.complete(reason);
        } else {
          state = new Inactive();
        }
        throw reason;
      }
      log.warn("the node failed to start, retrying in {} s: {}", pause.toSeconds(), reason.getMessage());
      state = new Starting(start, files, reason.getMessage());
      flags = files.exists() ? DaemonArguments.forRetry(flags) : flags;
      if (files.isManager()) {
        refuseCalls(reason.getMessage());
      }
    }

    /** Without the socket, swarmctl would take this machine for a worker. */
    private void refuseCalls(String reason) {
      try {
        refusingSocket = Optional.of(ControlSocket.refusing(Path.of(arguments.with(flags).listenControlApi),
            () -> "this manager has failed to start, and keeps trying: " + reason));
      } catch (IdentityException | InvalidOption | ParameterException unusable) {
        log.debug("the control socket cannot say why the node does not start", unusable);
      }
    }

    @Override
    public void pauseEnded() {
      refusingSocket.ifPresent(ControlSocket::close);
      refusingSocket = Optional.empty();
    }
  }

  private Failure notStarted(List<String> flags, Throwable cause) {
    if (cause instanceof LockedException) {
      state = new Locked(flags);
      return SwarmRefusal.IS_LOCKED.failure();
    }
    return new Failure(cause instanceof InvalidOption || cause instanceof ParameterException ? 400 : 500,
        FailureMessage.of(cause));
  }

  /** Starts a node for a caller who waits for it. */
  private NodeStart<Running> begin(List<String> flags) {
    return begin(new Attempt(flags, true), "", Duration.ZERO);
  }

  private NodeStart<Running> begin(Attempt attempt, String lastError, Duration after) {
    state = new Starting(attempt.start, attempt.files, lastError);
    attempt.start.begin(after);
    return attempt.start;
  }

  /**
   * Starts a node that nobody waits for, and retries until it runs.
   *
   * @param lastError why it does not run; empty when nothing has gone wrong
   */
  private void keepStarting(List<String> flags, String lastError, Duration after) {
    Attempt attempt = new Attempt(flags, false);
    attempt.start.keepTrying();
    begin(attempt, lastError, after).outcome().thenRun(addresses::rememberAgain);
  }

  /** For a start that a client requested: its addresses also apply to later starts, even if the client has gone. */
  private CompletableFuture<Running> whenStarted(NodeStart<Running> start, UnaryOperator<Running> wait) {
    return start.outcome().thenApplyAsync(running -> {
      addresses.remember();
      return wait.apply(running);
    }, Thread::startVirtualThread);
  }

  /** Waits for the end of a node. If it ended by itself, starts it again, because the cause may be gone by then. */
  private void supervise(Running running) {
    Optional<String> failure = running.node().awaitEnd().filter(_ -> !running.node().isLeaving());
    running.node().close();
    if (state == running) {
      failure.ifPresentOrElse(reason -> {
        log.error("the node stopped, restarting in {} s: {}", RESTART_DELAY.toSeconds(), reason);
        keepStarting(DaemonArguments.forRestart(running.flags()), reason, RESTART_DELAY);
      }, () -> state = new Inactive());
    }
    running.terminated().complete(null);
  }

  @Override
  public String found(Founding founding) {
    // Validate before anything is stopped.
    String requested = orDefault(founding.advertiseAddress());
    String advertised = addresses.isSetByDaemon() || !requested.isEmpty() ? requested : MachineAddress.toAdvertise(founding);
    List<String> flags = RequestFlags.of(founding, addresses.choose(
        founding.listenAddress(), advertised, founding.dataPathAddress()));
    // A manager that continues alone restarts from its own data; its tasks keep running.
    end(Node::close);
    return enter(flags, ClientTimeout.INITIALIZING).node().id();
  }

  @Override
  public void join(Joining joining) {
    enter(RequestFlags.of(joining, addresses.choose(
        joining.listenAddress(), orDefault(joining.advertiseAddress()), joining.dataPathAddress())), ClientTimeout.JOINING);
  }

  private String orDefault(String advertiseAddress) {
    if (!advertiseAddress.isEmpty()) {
      return advertiseAddress;
    }
    return AddressFlags.resolveDefault(arguments.with(List.of()).engineApi.defaultAdvertiseAddress());
  }

  /** Starts a node, and waits until the managers have admitted it. */
  private Running enter(List<String> flags, ClientTimeout timeout) {
    boolean isFirst = DirectoryState.of(directory) instanceof DirectoryState.Empty(boolean hasRoots) && !hasRoots;
    Set<Path> before = isFirst ? entries() : Set.of();
    if (isFirst) {
      rememberBeforeFirstStart();
    }
    NodeStart<Running> start = begin(flags);
    CompletableFuture<Running> entered = whenStarted(start, Running::awaitReady);
    try {
      Running running = timeout.await(entered);
      if (state == running) {
        return running;
      }
      throw new Failure(500, standing().error());
    } catch (Failure refused) {
      // A locked node does this after it is unlocked.
      if (!(state instanceof Locked) && (entered.isDone() || !start.keepTrying())) {
        restorePrevious(isFirst, before, refused.getMessage());
      }
      throw refused;
    }
  }

  /** A node whose first start is cut off must come back with the addresses that the client chose. */
  private void rememberBeforeFirstStart() {
    try {
      addresses.remember();
    } catch (UncheckedIOException unwritable) {
      log.debug("cannot save the addresses; the start reports the cause", unwritable);
    }
  }

  private Set<Path> entries() {
    try (StateDirectory files = StateDirectory.open(directory)) {
      return files.entries();
    } catch (IdentityException unusable) {
      throw new Failure(500, FailureMessage.of(unusable));
    }
  }

  /** Restores the state before a client's request that failed. */
  private void restorePrevious(boolean isFirst, Set<Path> before, String lastError) {
    cancelStart();
    if (isFirst) {
      // Data of a swarm that did not admit the node would block the next one.
      try (StateDirectory files = StateDirectory.open(directory)) {
        Leftovers.undoFirstStart(files, before);
      }
      state = new Inactive();
    } else if (!isEmpty()) {
      keepStarting(addresses.restore(), lastError, Duration.ZERO);
    } else {
      state = new Inactive();
    }
  }

  @Override
  public void leave(boolean force) {
    LocalNodeState before = state;
    if (before instanceof Running running) {
      leave(running, force);
      return;
    }
    if (!force && DirectoryState.managerData(directory).isPresent() && StoredNode.in(directory).id().isEmpty()) {
      // Without a certificate, only the data shows that this is a manager.
      throw SwarmRefusal.LEAVES_MANAGERS.failure();
    }
    cancelStart();
    if (state == before) {
      deleteMemberData();
    } else {
      leave(force); // the start got further before it could be cancelled
    }
  }

  private void leave(Running running, boolean force) {
    Node node = running.node();
    boolean mayLeave = force || !node.isManager();
    try {
      node.leaveCoordinator().leave(mayLeave, progress -> { });
    } catch (LeaveCoordinator.Refused refused) {
      if (!mayLeave || !node.hasEnded()) {
        throw new Failure(503, refused.getMessage());
      }
      // The node has just failed, so its next start must be cancelled.
      running.terminated().join();
      leave(force);
      return;
    }
    node.leaveCoordinator().end(Optional.empty());
    running.terminated().join();
  }

  private void cancelStart() {
    if (state instanceof Starting(NodeStart<Running> start, StoredNode files, String lastError)) {
      start.cancel().join();
    }
  }

  /** The managers cannot be informed: reaching them needs the keys that are locked here. */
  private void deleteMemberData() {
    try (StateDirectory files = StateDirectory.open(directory)) {
      Leftovers.eraseNode(files);
    }
    state = new Inactive();
  }

  @Override
  public void unlock(String key) {
    LocalNodeState before = state;
    if (!(before instanceof Locked(List<String> flags))) {
      throw SwarmRefusal.NOT_LOCKED.failure();
    }
    try {
      UnlockKey.parse(key);
    } catch (IdentityException malformed) {
      throw Failure.invalid(malformed.getMessage());
    }
    List<String> unlocked = concat(flags, List.of("--unlock-key", key));
    NodeStart<Running> start = begin(unlocked);
    try {
      ClientTimeout.UNLOCKING.await(whenStarted(start, Running::awaitReadyOrLeaderless));
    } catch (Failure failure) {
      if (state instanceof Locked) {
        state = before;
        throw SwarmRefusal.WRONG_KEY.failure();
      }
      if (!start.keepTrying()) {
        keepStarting(unlocked, failure.getMessage(), RESTART_DELAY);
      }
      throw failure;
    }
  }

  @Override
  public Optional<String> admit(String network) {
    return state instanceof Running(Node node, List<String> flags, CompletableFuture<Void> gone) ? node.admission().admit(network)
        : Optional.empty();
  }

  @Override
  public boolean enter(String network, List<String> names, List<String> addresses, ObjectNode request) {
    return state instanceof Running(Node node, List<String> flags, CompletableFuture<Void> gone)
        && node.admission().enter(network, names, addresses, request);
  }

  @Override
  public OverlayMembers overlayMembers(String networkId) {
    return state instanceof Running running ? running.node().overlayMembers(networkId) : OverlayMembers.NONE;
  }

  @Override
  public boolean keepsVolume(String name) {
    return switch (state) {
      case Running running -> running.node().keepsVolume(name);
      case Inactive _ -> false;
      default -> throw new Failure(503, "this node is starting or locked, so it cannot tell which volumes have a home");
    };
  }

  @Override
  public Optional<String> registryLogin(String image) {
    return state instanceof Running(Node node, List<String> flags, CompletableFuture<Void> gone) ? node.registryLogin(image)
        : Optional.empty();
  }

  /** Stops the current node, or its start, if there is one. */
  private void end(Consumer<Node> how) {
    cancelStart();
    if (state instanceof Running(Node node, List<String> flags, CompletableFuture<Void> gone)) {
      how.accept(node);
      gone.join();
    }
  }

  /** Stops the node as at the end of the daemon; the next start continues with it. */
  @Override
  public void close() {
    end(Node::stop);
  }

  /**
   * How long a client waits for an operation that continues without it.
   *
   * @param timeoutError the error on timeout
   */
  private record ClientTimeout(int seconds, Failure timeoutError) {

    /** Docker Engine's value. */
    static final ClientTimeout JOINING = new ClientTimeout(20, SwarmRefusal.STILL_JOINING.failure());
    static final ClientTimeout INITIALIZING =
        new ClientTimeout(60, new Failure(503, "the new swarm is not ready yet; \"docker info\" shows when it is"));
    static final ClientTimeout UNLOCKING =
        new ClientTimeout(60, new Failure(503,
            "the node is unlocked and still starting; \"docker info\" shows when it is ready"));

    /** Returns the result; fails with the message for the client. */
    <T> T await(CompletableFuture<T> work) {
      try {
        return work.get(seconds, TimeUnit.SECONDS);
      } catch (TimeoutException late) {
        throw timeoutError;
      } catch (ExecutionException failed) {
        throw FailureCause.of(failed) instanceof Failure known ? known : new Failure(500, FailureMessage.of(failed));
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new Failure(503, "swarmd is stopping");
      }
    }
  }
}
