package io.swarmd.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.CAGrpc;
import io.swarmd.api.Cluster;
import io.swarmd.api.ClusterSpec;
import io.swarmd.api.GetUnlockKeyRequest;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.UpdateClusterRequest;
import io.swarmd.faults.cluster.Ext4Disk;
import io.swarmd.faults.cluster.ManagerProcess;
import io.swarmd.faults.cluster.Managers;
import io.swarmd.faults.cluster.Polling;
import io.swarmd.faults.fault.Damage;
import io.swarmd.faults.fault.DiskBreakage;
import io.swarmd.faults.fault.StoreFaults;
import io.swarmd.faults.fault.StoreFile;
import io.swarmd.identity.lock.UnlockKey;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Disks of ext4 fail at the worst moments while clients write. Afterwards nobody has to act, and nothing is lost. */
@Tag("soak")
@Timeout(1500)
class DiskFaultsSoakTest {
  private enum Moment { ELECTION, SNAPSHOT, REPAIR, RENEWAL }

  /** It includes the start of processes, which a busy machine may need more time for. */
  private static final Duration MAX_RECOVERY = Duration.ofSeconds(Long.getLong("faults.recovery-seconds", 30));
  /** Longer than the delay after which a manager flushes its state, and so needs a new file. */
  private static final Duration FAULT = Duration.ofSeconds(8);
  private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(2500);
  private static final Pattern FAILURE = Pattern.compile("the manager is stopped|^Error: |could not be renewed|not saved yet");
  private static final int MAX_FILES_LEFT = 10;
  /** A start creates more files before it reaches the store. */
  private static final int MAX_FILES_LEFT_AT_START = 30;
  private static final int MAX_DELAY_MILLIS = 800;

  private final Pattern selected = Pattern.compile(System.getProperty("faults.only", ""));
  private FaultRun run;
  private Managers managers;
  private RandomGenerator random;
  private List<Ext4Disk> disks = List.of();
  private String[] startFlags = {};

  @AfterEach
  void stop() {
    disks.forEach(Ext4Disk::close);
    run.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void theSwarmReturnsWithItsDisks(int count) throws IOException {
    run = FaultRun.start("disks-" + count, count, Long.getLong("faults.seed", 1) + count, false);
    managers = run.managers();
    random = run.random();
    // The watchers must see how the nodes were created, which no manager remembers after a restart.
    run.awaitWrites();
    run.check();
    managers.all().forEach(ManagerProcess::stop);
    disks = managers.all().stream().map(Ext4Disk::mount).toList();
    managers.all().forEach(ManagerProcess::launch);
    managers.awaitMembers();

    for (Moment moment : Moment.values()) {
      for (DiskBreakage breakage : DiskBreakage.values()) {
        String name = count + " " + moment + " " + breakage;
        if (selected.matcher(name).find()) {
          runCase(name, moment, breakage);
        }
      }
    }
  }

  private void runCase(String name, Moment moment, DiskBreakage breakage) {
    System.out.println(name);
    run.awaitWrites();
    List<ManagerProcess> victims = victims(moment);
    List<Integer> logged = victims.stream().map(victim -> victim.logText().length()).toList();
    breakDuring(moment, breakage, victims);
    Polling.letLast(FAULT);
    victims.forEach(victim -> printReason(victim, logged.get(victims.indexOf(victim))));
    if (moment == Moment.ELECTION && random.nextBoolean()) {
      victims.forEach(ManagerProcess::kill);
    }

    victims.forEach(victim -> breakage.undo(disks.get(victim.number()), victim));
    long began = System.nanoTime();
    // As systemd does.
    run.awaitWrites(() -> managers.all().stream().filter(manager -> !manager.isRunning())
        .forEach(manager -> manager.launch(startFlags)));
    Duration recovery = Duration.ofNanos(System.nanoTime() - began);

    System.out.println("  every manager accepts writes after " + recovery.toMillis() + " ms");
    assertThat(recovery).as(name).isLessThan(MAX_RECOVERY);
    finish(moment);
    assertThat(run.check().copies()).hasSameSizeAs(disks);
  }

  /** In an election, all that could vote. A repair needs the others. */
  private List<ManagerProcess> victims(Moment moment) {
    List<ManagerProcess> victims = new ArrayList<>(managers.all());
    if (moment == Moment.ELECTION) {
      return victims;
    }
    int count = moment == Moment.REPAIR ? 1 : random.nextInt(1, victims.size() + 1);
    while (victims.size() > count) {
      victims.remove(random.nextInt(victims.size()));
    }
    return victims;
  }

  private void breakDuring(Moment moment, DiskBreakage breakage, List<ManagerProcess> victims) {
    ManagerProcess leader = managers.leader();
    if (moment == Moment.REPAIR) {
      damageStore(victims.getFirst());
    }
    Runnable operation = switch (moment) {
      case ELECTION -> () -> interrupt(leader);
      case REPAIR -> victims.getFirst()::launch;
      case SNAPSHOT -> () -> lock(leader);
      case RENEWAL -> () -> updateCluster(leader,
          spec -> spec.getCaConfigBuilder().setForceRotate(spec.getCaConfig().getForceRotate() + 1));
    };
    if (!breakage.leavesRoom()) {
      operation.run();
      awaitBeginning(moment, victims.getFirst());
      Polling.letLast(Duration.ofMillis(random.nextInt(MAX_DELAY_MILLIS)));
    }
    int maxFiles = switch (moment) {
      case ELECTION -> 1;
      case REPAIR -> MAX_FILES_LEFT_AT_START;
      case SNAPSHOT -> MAX_FILES_LEFT;
      case RENEWAL -> breakage == DiskBreakage.NO_BLOCKS ? 1 : 2;
    };
    victims.forEach(victim -> breakage.inflict(disks.get(victim.number()), random.nextInt(maxFiles)));
    if (breakage.leavesRoom()) {
      operation.run();
    }
  }

  /** Of two managers both must vote, and a process cannot start on a broken disk. */
  private void interrupt(ManagerProcess leader) {
    if (disks.size() == 2) {
      leader.pause();
      Polling.letLast(ELECTION_TIMEOUT);
      leader.resume();
    } else {
      leader.kill();
      leader.launch();
    }
  }

  private void awaitBeginning(Moment moment, ManagerProcess victim) {
    if (moment == Moment.REPAIR) {
      Polling.until("the repair", () -> victim.logText().contains("damaged") || !victim.damagedStores().isEmpty());
    }
  }

  /** One of two managers has no majority to repair it, so it gets damage that it repairs from its own files. */
  private void damageStore(ManagerProcess victim) {
    StoreFile kind = disks.size() == 2 ? StoreFile.STATE_MANIFEST : StoreFile.DURABLE_MARK;
    StoreFaults.createFiles(managers, StoreFile.SNAPSHOT_TABLE);
    victim.kill();
    assertThat(Damage.TRUNCATION.inflict(victim, kind, random)).isPositive();
  }

  /** Locking replaces the data key, which rewrites the key file and the state, and ends with a snapshot. */
  private void lock(ManagerProcess leader) {
    updateCluster(leader, spec -> spec.getEncryptionConfigBuilder().setAutoLockManagers(true));
    try {
      byte[] key = CAGrpc.newBlockingStub(leader.channel()).withDeadlineAfter(FAULT.toSeconds(), TimeUnit.SECONDS)
          .getUnlockKey(GetUnlockKeyRequest.getDefaultInstance()).getUnlockKey().toByteArray();
      startFlags = key.length == 0 ? new String[0] : new String[] {"--unlock-key", UnlockKey.of(key).text()};
    } catch (StatusRuntimeException stopped) {
      System.out.println("  no unlock key: " + stopped.getStatus().getDescription());
    }
  }

  private void finish(Moment moment) {
    if (moment == Moment.SNAPSHOT) {
      Polling.until("the unlocking", () ->
          updateCluster(managers.leader(), spec -> spec.getEncryptionConfigBuilder().setAutoLockManagers(false)));
      Polling.until("unlocked keys", () -> managers.all().stream().noneMatch(ManagerProcess::isLocked));
      startFlags = new String[0];
    }
    Polling.until("the end of the root's rotation",
        () -> cluster(managers.leader()).filter(cluster -> !cluster.getRootCa().hasRootRotation()).isPresent());
    managers.awaitMembers();
    managers.all().forEach(ManagerProcess::deleteDamagedStores);
  }

  private static Optional<Cluster> cluster(ManagerProcess through) {
    try {
      return Optional.of(Managers.control(through).listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0));
    } catch (StatusRuntimeException stopped) {
      return Optional.empty();
    }
  }

  /** Returns false if the managers have stopped before. */
  private static boolean updateCluster(ManagerProcess through, Consumer<ClusterSpec.Builder> change) {
    Optional<Cluster> cluster = cluster(through);
    if (cluster.isEmpty()) {
      return false;
    }
    ClusterSpec.Builder spec = cluster.get().getSpec().toBuilder();
    change.accept(spec);
    try {
      var _ = Managers.control(through).withDeadlineAfter(FAULT.toSeconds(), TimeUnit.SECONDS)
          .updateCluster(UpdateClusterRequest.newBuilder().setClusterId(cluster.get().getId())
              .setClusterVersion(cluster.get().getMeta().getVersion()).setSpec(spec).build());
      return true;
    } catch (StatusRuntimeException stopped) {
      return false;
    }
  }

  /** Shows where each seed has hit. */
  private static void printReason(ManagerProcess victim, int loggedBefore) {
    String log = victim.logText();
    String reason = log.substring(loggedBefore <= log.length() ? loggedBefore : 0).lines()
        .filter(FAILURE.asPredicate()).findFirst().orElse("kept running");
    System.out.println("  " + victim.name() + ": " + reason.replace(victim.stateDirectory().toString(), ""));
  }
}
