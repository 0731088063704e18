package io.swarmd.dockerapi.access;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.WatchActionKind;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.WatchRequest;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.GetPolicyRequest;
import io.swarmd.api.v1.GetPolicyResponse;
import io.swarmd.api.v1.ReportEnforcementRequest;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.swarm.ManagerGate;
import io.swarmd.dockerapi.swarm.NodeLife;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.Rights;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's cached view of the access policy (docs/reference/teams/docker-api.md, 4.3). A manager watches the policy, so that
 * requests need no extra call in a cluster without one. Thread-safe.
 */
public final class KnownPolicy implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(KnownPolicy.class);

  /** Stands for a policy that exists but cannot be read here. It gives rights to the machine's owner alone. */
  static final Policy UNREADABLE = new Policy(AccessPolicy.getDefaultInstance());

  /** How long a request waits for the leader before the last known policy counts. */
  private static final long LEADER_TIMEOUT_MILLIS = 1000;
  private static final WatchRequest CHANGES = WatchRequest.newBuilder().addEntries(WatchRequest.WatchEntry.newBuilder()
      .setKind(Policy.ID).setActionValue(WatchActionKind.WATCH_ACTION_CREATE_VALUE | WatchActionKind.WATCH_ACTION_UPDATE_VALUE
          | WatchActionKind.WATCH_ACTION_REMOVE_VALUE)).build();

  private final NodeLife node;
  private final Managers managers;
  private final PolicyMarker marker;
  private final Context.CancellableContext watching = Context.ROOT.withCancellation();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private volatile Optional<Policy> last;
  private volatile boolean following;
  private volatile Runnable onChange = () -> { };

  private KnownPolicy(NodeLife node, Path stateDirectory) {
    this.node = node;
    this.managers = ManagerGate.managers(node);
    this.marker = new PolicyMarker(stateDirectory);
    this.last = byMarker();
  }

  public static KnownPolicy start(NodeLife node, Path stateDirectory) {
    KnownPolicy policy = new KnownPolicy(node, stateDirectory);
    Thread.ofVirtual().name("access-policy").start(policy.watching.wrap(policy::keepWatching));
    return policy;
  }

  /** Sets what runs after {@link #last} has changed. */
  void onChange(Runnable action) {
    onChange = action;
  }

  /** Returns the last known policy, and never blocks. */
  Optional<Policy> last() {
    return last;
  }

  /**
   * The rights of a user admitted as a non-admin. The watch may lag behind the leader, and then grants only the rights it knows.
   */
  public Rights rightsOfLimited(User user) {
    return last.orElse(UNREADABLE).rightsOf(user);
  }

  /** Whether clients may come without a certificate: with a token, or to log in. */
  public boolean isTlsOpen() {
    return last.filter(policy -> policy.message().getTokensCount() > 0 || policy.message().hasOidc()).isPresent();
  }

  /** Returns the leader's policy, so that a change counts for the very next request; without a leader the last known one. */
  Optional<Policy> current() {
    // In this order: the watch sets the policy first, so an empty one that is read afterwards is not older than the watch.
    if (following && last.isEmpty()) {
      return Optional.empty();
    }
    try {
      return fetch();
    } catch (Failure | StatusRuntimeException unanswered) {
      return last.or(this::byMarker);
    }
  }

  private Optional<Policy> fetch() {
    GetPolicyResponse answer = managers.access().withDeadlineAfter(LEADER_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .getPolicy(GetPolicyRequest.getDefaultInstance());
    return !answer.hasPolicy() ? Optional.empty()
        : last.filter(known -> known != UNREADABLE && known.message().equals(answer.getPolicy()))
            .or(() -> Optional.of(new Policy(answer.getPolicy())));
  }

  private void keepWatching() {
    while (!watching.isCancelled()) {
      CompletableFuture<Void> change = node.nextChange();
      if (node.isWorker()) {
        setIfChanged(byMarker());
      } else {
        watchUntilError();
      }
      CompletableFuture.anyOf(change, closed).join();
    }
  }

  private void watchUntilError() {
    try (Context.CancellableContext attempt = watching.withCancellation()) {
      attempt.run(this::watch);
    } catch (Failure noManager) {
      withoutManager();
    } catch (StatusRuntimeException broken) {
      log.debug("the access policy is not watched: {}", broken.getStatus());
    }
    following = false;
  }

  private void watch() {
    Iterator<WatchMessage> messages = managers.watch().watch(CHANGES);
    // The first message confirms that the watch runs, so no change after the response below is missed.
    if (messages.hasNext()) {
      set(fetch());
      following = true;
    }
    while (messages.hasNext()) {
      for (WatchMessage.Event event : messages.next().getEventsList()) {
        if (event.getObject().getResource().getId().equals(Policy.ID)) {
          set(event.getAction() == WatchActionKind.WATCH_ACTION_REMOVE ? Optional.empty()
              : Optional.of(Policy.of(event.getObject().getResource())));
        }
      }
    }
  }

  /** A worker never reads the policy, and what it read as a manager goes out of date. Leaving the swarm deletes the marker. */
  private void withoutManager() {
    NodeLife.Standing standing = node.standing();
    if (!standing.isManager() || standing.state() == NodeLife.State.INACTIVE) {
      setIfChanged(byMarker());
    }
  }

  private Optional<Policy> byMarker() {
    return marker.exists() ? Optional.of(UNREADABLE) : Optional.empty();
  }

  private void setIfChanged(Optional<Policy> known) {
    if (!known.equals(last)) {
      last = known;
      onChange.run();
    }
  }

  private void set(Optional<Policy> policy) {
    last = policy;
    onChange.run();
    marker.set(policy.isPresent());
    report(policy);
  }

  /** A change of the policy waits for this, so it comes after all effects. */
  private void report(Optional<Policy> policy) {
    ReportEnforcementRequest.Builder request = ReportEnforcementRequest.newBuilder();
    policy.ifPresent(known -> request.setPolicy(known.message()));
    managers.enforcement().reportEnforcement(request.build());
  }

  @Override
  public void close() {
    watching.cancel(null);
    closed.complete(null);
  }
}
