package io.swarmd.swarmd.manager;

import io.grpc.ManagedChannel;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.NodeChannels;
import io.swarmd.loop.Environment;
import io.swarmd.membership.join.Admission;
import io.swarmd.membership.join.ChannelJoinCall;
import io.swarmd.membership.join.ManagerJoin;
import io.swarmd.raftstore.RaftSettings;
import io.swarmd.raftstore.sealing.KeyRing;
import io.swarmd.raftstore.sealing.KeyRingService;
import io.swarmd.raftstore.sealing.LiveKeyRing;
import io.swarmd.raftstore.state.DamagedState;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.swarmd.failure.FailureMessage;
import io.swarmd.swarmd.repair.RaftDirectories;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a manager starts: by creating a cluster, by fetching the key ring and asking the leader to be added, or from its own disk.
 */
public final class ManagerStart {

  private static final Logger log = LoggerFactory.getLogger(ManagerStart.class);
  private static final Duration KEY_RING_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(2);

  private final ManagerData data;
  private final NodeIdentity identity;
  private final KnownManagers managers;
  private final boolean founder;
  private final boolean alone;

  /**
   * @param alone whether to continue from this manager's data without the other managers
   * @param external whether a cluster created here leaves certificates to an external authority, which has signed this manager's
   */
  public ManagerStart(StateDirectory directory, NodeIdentity identity, KnownManagers managers, boolean alone,
      boolean external) {
    this.alone = alone;
    this.data = ManagerData.in(directory);
    this.identity = identity;
    this.managers = managers;
    NodeCredentials self = identity.current();
    boolean wasRepaired = new RaftDirectories(directory.path()).wasRepaired();
    // The CA's key is on disk only until the new cluster's object has it. A rollback may bring it back.
    this.founder = directory.certificates().readAuthority(self.roots()).isPresent() && !wasRepaired
        || external && !data.holdsMember() && managers.all().isEmpty();
  }

  public RaftSettings.Start logStart() {
    if (alone) {
      return new RaftSettings.Start.Alone(raftId());
    }
    return founder ? new RaftSettings.Start.Found(raftId()) : new RaftSettings.Start.Join();
  }

  private static long raftId() {
    return new SecureRandom().nextLong(1, Long.MAX_VALUE);
  }

  /** The keys that decrypt this manager's data: its own, or the current ones of the cluster it joins. */
  public LiveKeyRing keys() {
    if (data.holdsMember()) {
      requireRing();
    } else if (!founder && others().isEmpty() && !managers.all().isEmpty()) {
      throw missingStore();
    } else if (!founder || data.keyRing().load().isEmpty()) {
      data.keyRing().save(founder ? KeyRing.create() : fetch(otherManager()));
    }
    return new LiveKeyRing(data.keyRing(), this::otherRings);
  }

  /** A new ring could not decrypt data that was encrypted with the lost one. */
  private void requireRing() {
    try {
      if (data.keyRing().load().isEmpty()) {
        throw new IdentityException("the data keys are missing in swarm-node.key");
      }
    } catch (IdentityException lost) {
      throw damaged("it cannot be decrypted, as " + lost.getMessage());
    }
  }

  private UncheckedIOException missingStore() {
    return damaged("its files are missing");
  }

  private UncheckedIOException damaged(String what) {
    return new UncheckedIOException(new DamagedState(data.raft(), what));
  }

  private List<KnownManager> others() {
    return managers.all().stream().filter(manager -> !manager.nodeId().equals(identity.current().nodeId())).toList();
  }

  /** The key rings of all managers that this one knows. */
  private Optional<List<KeyRing>> otherRings() {
    List<KnownManager> others = others();
    return others.isEmpty() ? Optional.empty()
        : Optional.of(others.stream().map(this::fetched).flatMap(Optional::stream).toList());
  }

  private Optional<KeyRing> fetched(KnownManager manager) {
    try {
      return Optional.of(fetch(manager));
    } catch (IdentityException unanswered) {
      log.warn("{}", unanswered.getMessage());
      return Optional.empty();
    }
  }

  private KeyRing fetch(KnownManager manager) {
    ManagedChannel channel = NodeChannels.toManager(identity, manager.address()).build();
    try {
      return KeyRingService.fetch(channel, KEY_RING_TIMEOUT);
    } catch (RuntimeException failed) {
      managers.failed(manager);
      throw new IdentityException("cannot get the cluster's keys from manager " + manager.address() + ": "
          + FailureMessage.of(failed), failed);
    } finally {
      channel.shutdownNow();
    }
  }

  /**
   * Asks the leader to add this manager, unless it is a member already. Fails with one line when the leader refuses, or does not
   * answer in time. Cancelling the future stops the requests.
   */
  CompletableFuture<?> joinGroup(ManagerGroup group, String address, Environment environment) {
    return founder ? CompletableFuture.completedFuture(null) : Admission.of(group, () -> ask(group, address, environment));
  }

  private CompletableFuture<?> ask(ManagerGroup group, String address, Environment environment) {
    ManagerJoin join = new ManagerJoin(environment, new ChannelJoinCall(this::anyOtherManager));
    CompletableFuture<?> answer = join.join(address, JOIN_TIMEOUT).thenAccept(response -> {
      // The leader has added nobody: it knows this node as a member whose files are not here.
      if (response.getRaftId() != group.ownRaftId()) {
        throw missingStore();
      }
    });
    answer.whenComplete((joined, failure) -> join.close());
    return answer;
  }

  private ManagedChannel anyOtherManager() {
    return NodeChannels.toManager(identity, otherManager().address()).build();
  }

  private KnownManager otherManager() {
    return managers.select(Set.of(identity.current().nodeId()));
  }
}
