package io.swarmd.swarmd.leave;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.GetNodeRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.RaftMemberStatus.Reachability;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.Evacuation;
import io.swarmd.api.v1.LeaveSwarmRequest;
import io.swarmd.dockerapi.swarm.SwarmRefusal;
import io.swarmd.loop.FailureCause;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.proto.ReasonTrailer;
import io.swarmd.swarmd.failure.FailureMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a node leave its cluster. It is evacuated, and a manager is removed from the Raft group, so that no dead member counts
 * towards the quorum; then its tasks stop, the managers are notified, and its state is erased
 * (docs/reference/identity/members.md, 13.6 and 15.6). Once started, this continues regardless of the managers' responses;
 * the caller is warned about failed notifications. Blocks; thread-safe.
 */
public final class LeaveCoordinator {

  private static final Logger log = LoggerFactory.getLogger(LeaveCoordinator.class);
  private static final int DEMOTION_SECONDS = 30;
  private static final int STOP_TASKS_SECONDS = 60;

  /**
   * A progress message for the caller.
   *
   * @param warning whether the caller must do something about it
   */
  public record Progress(String text, boolean warning) {}

  /** The node stays as it is; the message is one line with the reason. */
  public static final class Refused extends RuntimeException {
    Refused(String text) {
      super(text);
    }
  }

  private final LeavingNode node;
  private final LeaveNotifier notifier;
  private final AtomicBoolean leaving = new AtomicBoolean();

  public LeaveCoordinator(LeavingNode node, LeaveNotifier notifier) {
    this.node = node;
    this.notifier = notifier;
  }

  /**
   * Leaves as a Docker Engine does: the node stays listed as down until it is removed. Call {@link #end} afterwards, unless this
   * is rejected.
   *
   * @param force whether a manager may leave
   * @throws Refused if the node stays unchanged
   */
  public void leave(boolean force, Consumer<Progress> listener) {
    leave(LeaveSwarmRequest.newBuilder().setForce(force).build(), listener, report -> notifier.reportDown(node.nodeId()));
  }

  /** As {@link #leave(boolean, Consumer)}, but the node is removed, too. */
  void leaveAndRemove(LeaveSwarmRequest request, Consumer<Progress> listener) {
    leave(request, listener, this::removeNode);
  }

  /** Empty if the managers have no part in this leave, or if it will be refused anyway. */
  ChangePlan plan(LeaveSwarmRequest request) {
    if (node.isClone() || (node.isManager() && !request.getForce())) {
      return ChangePlan.getDefaultInstance();
    }
    try (OwnEvacuation evacuation = new OwnEvacuation(node, notifier, Evacuation.Cause.LEAVE)) {
      return evacuation.plan();
    }
  }

  /**
   * Tells the managers that this node stops its tasks, so that it does not get their replacements.
   *
   * @param awaitsMoves whether to wait until those that can move have done so
   */
  public void announceShutdown(boolean awaitsMoves) {
    if (node.isClone()) {
      return;
    }
    try (OwnEvacuation evacuation = new OwnEvacuation(node, notifier, Evacuation.Cause.SHUTDOWN)) {
      evacuation.run(awaitsMoves ? OwnEvacuation.SHORT_TIMEOUT : Duration.ZERO, line -> log.info("stopping: {}", line))
          .ifPresent(reason -> log.info("stopping without a complete evacuation: {}", reason));
    }
  }

  private void leave(LeaveSwarmRequest request, Consumer<Progress> listener, Consumer<Reporter> notifyManagers) {
    if (!leaving.compareAndSet(false, true)) {
      throw new Refused("this node is already leaving");
    }
    try {
      leave(request, new Reporter(listener), notifyManagers);
    } catch (Refused refused) {
      leaving.set(false);
      throw refused;
    }
  }

  /**
   * Exits the process; call it once the caller has its response.
   *
   * @param failure why the leave was aborted, if it was
   */
  public void end(Optional<String> failure) {
    node.end(failure);
  }

  private void leave(LeaveSwarmRequest request, Reporter report, Consumer<Reporter> notifyManagers) {
    // A clone would have the original demoted, marked as down or removed.
    boolean isClone = node.isClone();
    if (node.isManager() && !request.getForce()) {
      OwnManager manager = new OwnManager(node);
      throw new Refused(LeaveErrors.of(manager.isInTouch(), manager.counts()));
    }
    if (!isClone) {
      evacuate(request.getAwaitMoves(), report);
      if (node.isManager()) {
        stepDown(new OwnManager(node), report);
      }
    }
    if (!node.beginEnd()) {
      throw new Refused("this node is already stopping");
    }
    report.info("stopping the tasks of this node");
    long seconds = STOP_TASKS_SECONDS + node.longestGrace().toSeconds();
    awaitFailure(node.endTasks(), seconds).ifPresent(reason -> report.warn("tasks did not stop cleanly: " + reason));
    if (!node.isManager() && !isClone) {
      report.info("notifying the managers");
      notifyManagers.accept(report);
    }
    report.info("erasing the state of this node");
    node.erase();
    report.info("Node left the swarm.");
  }

  private void evacuate(boolean isRequired, Reporter report) {
    try (OwnEvacuation evacuation = new OwnEvacuation(node, notifier, Evacuation.Cause.LEAVE)) {
      evacuation.run(isRequired ? Evacuations.DEFAULT_TIMEOUT : OwnEvacuation.SHORT_TIMEOUT, report::info).ifPresent(reason -> {
        if (isRequired) {
          throw new Refused("this node stays in the swarm, because its tasks have not moved (" + reason + ")"
              + (evacuation.cancel() ? "" : "; if it gets no new tasks, restart swarmd"));
        }
        report.warn("tasks stop before their replacements run (" + reason + ")");
      });
    }
  }

  private void stepDown(OwnManager manager, Reporter report) {
    if (manager.counts().filter(ManagerCounts::isLastManager).isPresent()) {
      report.info("this is the last manager: the swarm will be deleted");
      return;
    }
    report.info("leaving the managers");
    Optional<String> failure = manager.demote().or(() -> awaitFailure(node.becomesWorker(), DEMOTION_SECONDS));
    failure.ifPresent(reason -> report.warn("the other managers have not removed this one and may count it as lost ("
        + reason + "): once they have quorum, check there with 'swarmctl node ls', then 'swarmctl node demote "
        + node.nodeId() + "' and 'swarmctl node rm " + node.nodeId() + "'"));
  }

  private void removeNode(Reporter report) {
    notifier.removeNode(node.nodeId()).ifPresent(reason -> report.warn("this node is still listed ("
        + reason + "): remove it on a manager with 'swarmctl node rm --force " + node.nodeId() + "'"));
  }

  /** Waits for the work; returns the reason if it failed. */
  private static Optional<String> awaitFailure(CompletableFuture<Void> work, long seconds) {
    try {
      work.orTimeout(seconds, TimeUnit.SECONDS).join();
      return Optional.empty();
    } catch (RuntimeException failure) {
      return Optional.of(FailureCause.of(failure) instanceof TimeoutException
          ? "not done within " + seconds + " s" : FailureMessage.of(failure));
    }
  }

  /** Sends progress to the caller and to the log. */
  private record Reporter(Consumer<Progress> listener) {

    void info(String text) {
      log.info("leaving: {}", text);
      listener.accept(new Progress(text, false));
    }

    void warn(String text) {
      log.warn("leaving: {}", text);
      listener.accept(new Progress(text, true));
    }
  }

  /** Calls the leader through the leaving node's own manager. Blocks for a few seconds at most. */
  private static final class OwnManager {

    private static final int CALL_SECONDS = 10;
    /** Retries on conflicts: others, such as status reports, may update the node at the same time. */
    private static final int MAX_ATTEMPTS = 5;

    private final LeavingNode node;
    private final Optional<ControlGrpc.ControlBlockingStub> control;

    OwnManager(LeavingNode node) {
      this.node = node;
      this.control = node.manager().map(ControlGrpc::newBlockingStub);
    }

    boolean isInTouch() {
      return control.isPresent();
    }

    private ControlGrpc.ControlBlockingStub call() {
      return control.orElseThrow().withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    /** Empty if there is no response. */
    Optional<ManagerCounts> counts() {
      if (control.isEmpty()) {
        return Optional.empty();
      }
      try {
        return Optional.of(
            ManagerCounts.of(call().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList()));
      } catch (StatusRuntimeException unanswered) {
        return Optional.empty();
      }
    }

    /** Demotes the node; returns the reason if that fails. */
    Optional<String> demote() {
      if (control.isEmpty()) {
        return Optional.of("this manager has no leader");
      }
      for (int left = MAX_ATTEMPTS; ; left--) {
        try {
          requestWorkerRole();
          return Optional.empty();
        } catch (StatusRuntimeException refused) {
          if (left == 1 || !isOutOfSequence(refused)) {
            return Optional.of(FailureMessage.of(refused));
          }
        }
      }
    }

    private void requestWorkerRole() {
      Node stored = call().getNode(GetNodeRequest.newBuilder().setNodeId(node.nodeId()).build()).getNode();
      if (stored.getSpec().getDesiredRole() != NodeRole.WORKER) {
        call().updateNode(UpdateNodeRequest.newBuilder()
            .setNodeId(stored.getId())
            .setNodeVersion(stored.getMeta().getVersion())
            .setSpec(NodeSpec.newBuilder(stored.getSpec()).setDesiredRole(NodeRole.WORKER)).build());
      }
    }

    private static boolean isOutOfSequence(StatusRuntimeException refused) {
      return refused.getStatus().getCode() == Status.Code.UNKNOWN
          && ReasonCode.OUT_OF_SEQUENCE.matches(ReasonTrailer.read(refused), refused.getMessage());
    }
  }

  /**
   * Docker Engine's messages for a manager that is asked to leave without force (docs/reference/identity/members.md, section 17).
   * Pure.
   */
  static final class LeaveErrors {

    private static final String MANAGER =
        "You are attempting to leave the swarm on a node that is participating as a manager. ";
    private static final String LAST =
        "Removing the last manager erases all current state of the swarm. Use `--force` to ignore this message. ";
    private static final String CONSENSUS = "The only way to restore a swarm that has lost consensus is to reinitialize it "
        + "with `--force-new-cluster`. Use `--force` to suppress this message.";

    private LeaveErrors() {}

    /**
     * @param hasLeader whether the node's own manager has a leader
     * @param counts the number of managers, if known
     */
    static String of(boolean hasLeader, Optional<ManagerCounts> counts) {
      if (!hasLeader) {
        return SwarmRefusal.LEAVES_MANAGERS.text();
      }
      if (counts.filter(ManagerCounts::isLastManager).isPresent()) {
        return MANAGER + LAST;
      }
      return MANAGER + counts.filter(ManagerCounts::losesQuorum).map(LeaveErrors::quorum).orElse("") + CONSENSUS;
    }

    private static String quorum(ManagerCounts counts) {
      return "Removing this node leaves %d managers out of %d. Without a Raft quorum your swarm will be inaccessible. "
          .formatted(counts.reachable() - 1, counts.all());
    }
  }

  /** The number of managers, including this one. */
  record ManagerCounts(long reachable, long unreachable) {

    static ManagerCounts of(List<Node> nodes) {
      return new ManagerCounts(count(nodes, Reachability.REACHABLE), count(nodes, Reachability.UNREACHABLE));
    }

    private static long count(List<Node> nodes, Reachability reachability) {
      return nodes.stream()
          .filter(node -> node.hasManagerStatus() && node.getManagerStatus().getReachability() == reachability).count();
    }

    long all() {
      return reachable + unreachable;
    }

    boolean isLastManager() {
      return reachable == 1 && unreachable == 0;
    }

    /** Docker Engine's rule: the node counts as lost, but still as a member. */
    boolean losesQuorum() {
      return reachable - 2 <= unreachable;
    }
  }
}
