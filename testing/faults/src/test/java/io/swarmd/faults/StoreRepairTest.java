package io.swarmd.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Annotations;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.Node;
import io.swarmd.api.RemoveNodeRequest;
import io.swarmd.api.v1.ListStatusesRequest;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.StatusesGrpc;
import io.swarmd.faults.cluster.Ext4Disk;
import io.swarmd.faults.cluster.ManagerProcess;
import io.swarmd.faults.cluster.Managers;
import io.swarmd.faults.cluster.Polling;
import io.swarmd.faults.fault.Damage;
import io.swarmd.faults.fault.StoreFaults;
import io.swarmd.faults.fault.StoreFile;
import io.swarmd.model.status.NextStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What operators see when stores are rolled back, damaged, split or frozen. */
@Tag("soak")
@Timeout(900)
class StoreRepairTest {
  private final RandomGenerator random = new Random(1);
  private Managers managers;

  private List<ManagerProcess> start(String name, int count) throws IOException {
    managers = Managers.start(Path.of("target", "faults", name).toAbsolutePath(), count, false);
    return managers.all();
  }

  @AfterEach
  void stop() {
    managers.close();
  }

  @Test
  void aRollbackLosesNoLaterWrite() throws IOException {
    List<ManagerProcess> all = start("rollback", 3);
    ManagerProcess m1 = all.get(0);
    ManagerProcess m2 = all.get(1);
    ManagerProcess m3 = all.get(2);
    List<String> nodes = nodeIds(m1);
    m2.kill();
    m3.saveState();
    create(m1, "forgotten");
    m3.kill();
    m1.stop();
    m3.restoreState();
    m2.launch();
    m3.start();
    create(m2, "later");

    m1.start();

    assertThat(awaitStatus(m2, "m1", "Repaired").getReason()).contains("differs from the majority's", "raft-damaged-");
    create(m1, "last");
    managers.leader().kill();
    assertThat(configs(managers.leader())).containsExactlyInAnyOrder("later", "last");
    assertThat(nodeIds(managers.leader())).isEqualTo(nodes);
  }

  @Test
  void nothingIsSetAsideWithoutAMajority() throws IOException {
    List<ManagerProcess> all = start("minority", 3);
    ManagerProcess damaged = all.get(1);
    create(damaged, "kept");
    all.get(2).kill();
    damaged.kill();
    Damage.DELETION.inflict(damaged, StoreFile.DURABLE_MARK, random);

    damaged.launch();
    Polling.until("the report", () -> damaged.logText().contains("stopped until a majority of managers can repair"));
    assertThat(Polling.within(Duration.ofSeconds(5), () -> !damaged.damagedStores().isEmpty())).isFalse();
    assertThat(awaitStatus(all.get(0), "m1", "No leader").getNextStep()).isEqualTo(NextStep.RESTORE_QUORUM.text());
    all.get(2).start();

    assertThat(awaitStatus(all.get(0), "m2", "Repaired").getNextStep()).isEqualTo(NextStep.CHECK_REPAIRED_DISK.text("m2"));
    assertThat(damaged.damagedStores()).hasSize(1);
    assertThat(configs(damaged)).containsExactly("kept");
  }

  @Test
  void theOldGroupStopsAfterAForcedNewClusterAndCanRejoin() throws IOException {
    List<ManagerProcess> all = start("split", 3);
    ManagerProcess m1 = all.getFirst();
    managers.network().unplug(0);
    m1.kill();
    m1.launch("--force-new-cluster");
    create(m1, "new");
    create(all.get(1), "old");

    managers.network().plug(0);

    assertThat(awaitStatus(m1, "m2", "Superseded").getNextStep()).isEqualTo(NextStep.REJOIN.text("m2"));
    awaitStatus(m1, "m3", "Superseded");
    ManagerProcess m2 = all.get(1);
    assertThat(m2.describe(false)).isEmpty();
    m2.stop();
    Files.move(m2.stateDirectory().resolve("raft"), m2.stateDirectory().resolve("raft-old"));
    m2.start();
    assertThat(configs(m2)).containsExactly("new");
  }

  @Test
  void removedManagersOfTheOldGroupStop() throws IOException {
    List<ManagerProcess> all = start("removed", 3);
    ManagerProcess m1 = all.getFirst();
    all.forEach(ManagerProcess::kill);
    m1.launch("--force-new-cluster");
    create(m1, "new");
    for (Node node : Managers.control(m1).listNodes(ListNodesRequest.getDefaultInstance()).getNodesList()) {
      if (!node.getManagerStatus().getLeader()) {
        var _ = Managers.control(m1).removeNode(RemoveNodeRequest.newBuilder().setNodeId(node.getId()).setForce(true).build());
      }
    }

    List<ManagerProcess> removed = all.subList(1, 3);
    removed.forEach(ManagerProcess::launch);

    Polling.until("their stop", () -> removed.stream().allMatch(old -> old.logText().contains("its own manager has stopped")));
    assertThat(removed).allSatisfy(old -> assertThat(old.stateDirectory().resolve("raft/member")).exists());
  }

  /** The only manager has the swarm in its memory alone, so it must not stop. */
  @ParameterizedTest
  @CsvSource({"3, Repaired", "1, Damaged"})
  void aStoreThatDisappearsUnderARunningManagerIsNoticed(int count, String state) throws IOException {
    ManagerProcess victim = start("deleted", count).getLast();
    create(victim, "kept");

    Files.move(victim.stateDirectory().resolve("raft"), victim.stateDirectory().resolve("gone"));

    assertThat(awaitStatus(victim, victim.name(), state).getReason()).contains("it was deleted");
    // Longer than the delay after which the state is flushed.
    Awaitility.await().during(Duration.ofSeconds(10)).atMost(Duration.ofSeconds(40))
        .untilAsserted(() -> assertThat(configs(victim)).containsExactly("kept"));
  }

  @Test
  void aLeaderWhoseDiskHangsIsReplaced() throws IOException {
    List<ManagerProcess> all = start("frozen", 3);
    all.forEach(ManagerProcess::kill);
    List<Ext4Disk> disks = all.stream().map(Ext4Disk::mount).toList();
    try {
      all.forEach(ManagerProcess::launch);
      managers.awaitMembers();
      ManagerProcess leader = managers.leader();
      ManagerProcess follower = managers.follower(random);
      create(follower, "before");

      disks.get(leader.number()).freeze();
      long began = System.nanoTime();
      create(follower, "during");
      System.out.println("writes resumed after " + Duration.ofNanos(System.nanoTime() - began));

      assertThat(awaitStatus(follower, leader.name(), "Disk failure").getNextStep())
          .isEqualTo(NextStep.CHECK_DISK.text(leader.name()));
      disks.get(leader.number()).thaw();
      managers.awaitMembers();
      assertThat(configs(leader)).containsExactlyInAnyOrder("before", "during");
    } finally {
      disks.forEach(Ext4Disk::close);
    }
  }

  @Test
  void theOnlyManagerRebuildsWhatItCanDerive() throws IOException {
    ManagerProcess manager = start("derived", 1).getFirst();
    List<String> written = new ArrayList<>();
    for (StoreFile kind : EnumSet.complementOf(EnumSet.of(StoreFile.WHOLE_STORE))) {
      StoreFaults.createFiles(managers, kind);
      written.add(kind.name());
      create(manager, kind.name());
      boolean isLog = kind == StoreFile.OPEN_SEGMENT || kind == StoreFile.CLOSED_SEGMENT;
      if (isLog) {
        manager.stop();
      } else {
        manager.kill();
      }
      Damage.TRUNCATION.inflict(manager, kind, random);

      manager.start();

      assertThat(configs(manager)).as(kind.name()).containsExactlyInAnyOrderElementsOf(written);
    }
  }

  @Test
  void theOnlyManagerDropsWritesOnlyWhenForced() throws IOException {
    ManagerProcess manager = start("forced", 1).getFirst();
    create(manager, "flushed");
    manager.stop();
    manager.start();
    create(manager, "only-in-log");
    manager.kill();
    Damage.DELETION.inflict(manager, StoreFile.OPEN_SEGMENT, random);
    Path backups = Files.createDirectories(manager.stateDirectory().resolve("backups"));
    Files.createFile(backups.resolve("swarm-20260101-000000.backup"));
    Path newest = Files.createFile(backups.resolve("swarm-20260102-000000.backup"));

    manager.launch();
    assertThat(manager.ended()).isEqualTo(1);
    assertThat(manager.logText()).contains("restore its newest backup, " + newest, "to continue without entries ");
    assertThat(manager.damagedStores()).isEmpty();

    manager.launch("--force-new-cluster");
    assertThat(awaitStatus(manager, "m1", "Repaired").getReason()).contains("rebuilt without entries ");
    assertThat(configs(manager)).containsExactly("flushed");
  }

  private static ObjectStatus awaitStatus(ManagerProcess through, String node, String state) {
    ObjectStatus found = await(through, node + " " + state, () -> StatusesGrpc.newBlockingStub(through.channel())
        .listStatuses(ListStatusesRequest.getDefaultInstance()).getStatusesList().stream()
        .filter(status -> status.getName().equals(node) && status.getState().equals(state)).findFirst());
    assertThat(found.getAlertsList()).isNotEmpty();
    return found;
  }

  /** The outcome of a failed call is unknown, so this looks first. */
  private static void create(ManagerProcess through, String name) {
    await(through, "the config " + name, () -> {
      if (!configs(through).contains(name)) {
        var _ = Managers.control(through).createConfig(CreateConfigRequest.newBuilder().setSpec(ConfigSpec.newBuilder()
            .setAnnotations(Annotations.newBuilder().setName(name)).setData(ByteString.copyFromUtf8(name))).build());
      }
      return Optional.of(name);
    });
  }

  private static List<String> configs(ManagerProcess through) {
    return await(through, "a list of configs", () -> Optional.of(Managers.control(through)
        .listConfigs(ListConfigsRequest.getDefaultInstance()).getConfigsList().stream()
        .map(config -> config.getSpec().getAnnotations().getName()).toList()));
  }

  private static List<String> nodeIds(ManagerProcess through) {
    return await(through, "a list of nodes", () -> Optional.of(Managers.control(through)
        .listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream().map(Node::getId).toList()));
  }

  private static <T> T await(ManagerProcess through, String what, Supplier<Optional<T>> call) {
    List<T> results = new ArrayList<>();
    Polling.until(what, () -> {
      try {
        through.channel().resetConnectBackoff();
        return call.get().map(results::add).isPresent();
      } catch (StatusRuntimeException notYet) {
        return false;
      }
    });
    return results.getFirst();
  }
}
