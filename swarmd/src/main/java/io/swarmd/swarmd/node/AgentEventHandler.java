package io.swarmd.swarmd.node;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.swarmd.agent.AgentListener;
import io.swarmd.api.IssuanceStatus;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.WeightedPeer;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.Role;
import io.swarmd.identity.join.TrustedRoots;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.ConnectionFailure;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.proto.ReasonTrailer;
import io.swarmd.swarmd.failure.FailureMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles a node's events from the managers. */
final class AgentEventHandler implements AgentListener {

  private static final Logger log = LoggerFactory.getLogger(AgentEventHandler.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

  private final Environment environment;
  private final EventLoop loop;
  private final TrustedRoots roots;
  private final KnownManagers managers;
  private final Consumer<Optional<Role>> renewal;
  private final Consumer<String> fatal;
  private final NodeIdentity identity;
  private final Consumer<Boolean> policy;
  private Role wanted;
  private Role reconciled;
  private Optional<Timer> rootsRetry = Optional.empty();
  private volatile boolean removed;
  private volatile Optional<String> clockProblem = Optional.empty();

  /**
   * @param renewal requests a new certificate for a role
   * @param fatal called with the reason when the agent has ended by itself
   */
  AgentEventHandler(Environment environment, EventLoop loop, NodeIdentity identity, TrustedRoots roots, KnownManagers managers,
      Consumer<Optional<Role>> renewal, Consumer<String> fatal, Consumer<Boolean> policy) {
    this.policy = policy;
    this.environment = environment;
    this.loop = loop;
    this.identity = identity;
    this.roots = roots;
    this.managers = managers;
    this.renewal = renewal;
    this.fatal = fatal;
    this.wanted = identity.current().role();
    this.reconciled = wanted;
  }

  @Override
  public void managers(List<WeightedPeer> peers) {
    managers.learn(peers.stream()
        .map(peer -> new KnownManager(peer.getPeer().getNodeId(), peer.getPeer().getAddr())).toList());
  }

  @Override
  public void changed(Optional<Node> node, Optional<ByteString> rootCa) {
    rootCa.ifPresent(this::trust);
    node.ifPresent(this::renewWhenAsked);
  }

  @Override
  public void accessPolicy(boolean exists) {
    policy.accept(exists);
  }

  /** The managers send each bundle once, so one that a full disk refuses is tried again. */
  private synchronized void trust(ByteString bundle) {
    rootsRetry.ifPresent(Timer::cancel);
    try {
      roots.adopt(bundle.toByteArray(), environment.now());
    } catch (IdentityException refused) {
      if (refused.getCause() instanceof IOException) {
        log.warn("the managers' root certificates are not saved yet: {}", refused.getMessage());
        rootsRetry = Optional.of(loop.schedule(RETRY_DELAY, () -> trust(bundle)));
      } else {
        log.warn("the managers' root certificates were rejected: {}", refused.getMessage());
      }
    }
  }

  /**
   * Requests a new certificate when the desired role changes or the managers ask for it
   * (docs/reference/identity/certificates.md, 9.5 and 9.6). A certificate requested before the managers applied the new role
   * still has the old one; then another is requested at once.
   */
  private void renewWhenAsked(Node node) {
    Role desired = roleOf(node.getSpec().getDesiredRole());
    Role now = roleOf(node.getRole());
    boolean asked = node.getCertificate().getStatus().getState() == IssuanceStatus.State.ROTATE;
    boolean takenOver = now != reconciled && now == desired && identity.current().role() != desired;
    if (desired != wanted || asked || takenOver) {
      renewal.accept(Optional.of(desired));
    }
    wanted = desired;
    reconciled = now;
  }

  private static Role roleOf(NodeRole role) {
    return role == NodeRole.MANAGER ? Role.MANAGER : Role.WORKER;
  }

  /**
   * A removed node is never admitted again; this is logged once. Its tasks continue until the node is stopped
   * (docs/reference/identity/certificates.md, 8.3).
   */
  @Override
  public void sessionLost(Status failure) {
    clockProblem = ConnectionFailure.clockProblem(failure);
    String text = failure.getDescription();
    String reason = ReasonTrailer.read(failure.getCause());
    boolean namesThisNode = text != null && text.endsWith("node " + identity.current().nodeId() + ReasonCode.NODE_REMOVED);
    if (!removed && (reason.isEmpty() ? namesThisNode : ReasonCode.NODE_REMOVED.name().equals(reason))) {
      removed = true;
      log.error("this node was removed from its swarm: stop it, empty its state directory and join again");
    }
  }

  @Override
  public void registered() {
    clockProblem = Optional.empty();
  }

  /** Present while the node has no session because of the dates in a manager's certificate. */
  Optional<String> clockProblem() {
    return clockProblem;
  }

  @Override
  public boolean isRemoved() {
    return removed;
  }

  @Override
  public void ended(RuntimeException failure) {
    fatal.accept(FailureMessage.of(failure));
  }
}
