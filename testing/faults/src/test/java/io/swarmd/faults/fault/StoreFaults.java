package io.swarmd.faults.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Cluster;
import io.swarmd.api.ClusterSpec;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.UpdateClusterRequest;
import io.swarmd.api.v1.DescribeReplicaResponse;
import io.swarmd.faults.cluster.ManagerProcess;
import io.swarmd.faults.cluster.Managers;
import io.swarmd.faults.cluster.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;

/** Damaged stores, which the managers must repair by themselves. */
public final class StoreFaults {
  public static final Fault FILE_DAMAGED = new Fault("one killed, its store damaged", Fault.Needs.NOTHING,
      (managers, random) -> sample(1, random.nextLong()).getFirst().course().run(managers, random));
  public static final Fault ALL_KILLED_FILE_DAMAGED =
      new Fault("all killed, a store damaged", Fault.Needs.NOTHING, StoreFaults::killAllAndDamage);

  private StoreFaults() {}

  /** Every damage to every kind of file. */
  public static List<Fault> matrix(boolean onLeader) {
    return Arrays.stream(StoreFile.values())
        .flatMap(kind -> Arrays.stream(Damage.values()).map(damage -> of(damage, kind, onLeader))).toList();
  }

  public static List<Fault> sample(int size, long seed) {
    List<Fault> all = new ArrayList<>(matrix(true));
    all.addAll(matrix(false));
    Collections.shuffle(all, new Random(seed));
    return all.subList(0, size);
  }

  public static Fault of(Damage damage, StoreFile kind, boolean onLeader) {
    String name = damage + " of " + (onLeader ? "the leader's " : "a follower's ") + kind;
    return new Fault(name, Fault.Needs.NOTHING, (managers, random) -> {
      createFiles(managers, kind);
      ManagerProcess victim = onLeader ? managers.leader() : managers.follower(random);
      // Most files change rarely, so they return to the oldest copy.
      if (kind == StoreFile.WHOLE_STORE || !Files.exists(victim.savedState())) {
        victim.saveState();
      }
      long saved = version(victim);
      Polling.until("writes after the copy", () -> version(victim) > saved);
      victim.kill();
      // A forgotten write or vote may be lost in an election. What the others have is safe once they have a leader.
      managers.leader();
      assertThat(damage.inflict(victim, kind, random)).as("files").isPositive();
      victim.start();
      managers.awaitMembers();
      Polling.until("the admission of " + victim.name(), () -> victim.logText().contains("this node is a manager"));
      System.out.println(name + ": " + victim.logText().lines().filter(line -> line.matches(".*(store was|damaged, and).*"))
          .findFirst().orElse("no repair"));
      victim.deleteDamagedStores();
    });
  }

  private static long version(ManagerProcess manager) {
    return manager.describe(false).map(DescribeReplicaResponse::getVersion).orElse(0L);
  }

  /** A young swarm has no closed segments, tables or snapshots. */
  public static void createFiles(Managers managers, StoreFile kind) {
    if (allHave(managers, kind)) {
      return;
    }
    if (kind == StoreFile.CLOSED_SEGMENT) {
      ManagerProcess leader = managers.leader();
      leader.kill();
      leader.start();
      managers.awaitMembers();
    } else {
      // Locking replaces the data key, which ends with a snapshot.
      setAutolock(managers, true);
      Polling.until("snapshots", () -> allHave(managers, kind));
      setAutolock(managers, false);
      Polling.until("unlocked keys", () -> managers.all().stream().noneMatch(ManagerProcess::isLocked));
    }
    Polling.until("files of the kind " + kind, () -> allHave(managers, kind));
  }

  private static boolean allHave(Managers managers, StoreFile kind) {
    try {
      for (ManagerProcess manager : managers.all()) {
        if (kind.in(manager.stateDirectory()).isEmpty()) {
          return false;
        }
      }
      return true;
    } catch (IOException | UncheckedIOException changing) {
      return allHave(managers, kind);
    }
  }

  private static void setAutolock(Managers managers, boolean locked) {
    ControlGrpc.ControlBlockingStub control = Managers.control(managers.leader());
    Cluster cluster = control.listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0);
    ClusterSpec.Builder spec = cluster.getSpec().toBuilder();
    spec.getEncryptionConfigBuilder().setAutoLockManagers(locked);
    var _ = control.updateCluster(UpdateClusterRequest.newBuilder().setClusterId(cluster.getId())
        .setClusterVersion(cluster.getMeta().getVersion()).setSpec(spec).build());
  }

  private static void killAllAndDamage(Managers managers, RandomGenerator random) {
    managers.all().forEach(ManagerProcess::kill);
    ManagerProcess victim = managers.all().get(random.nextInt(managers.all().size()));
    List<StoreFile> kinds = List.of(StoreFile.values());
    Damage.BIT_FLIP.inflict(victim, kinds.get(random.nextInt(kinds.size())), random);
    managers.all().forEach(ManagerProcess::launch);
    managers.awaitMembers();
    victim.deleteDamagedStores();
  }
}
