package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Cluster;
import io.swarmd.api.v1.BackupPlace;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.SwarmBackupState;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.backup.SwarmBackupRecord;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.time.WireTime;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.store.Table;
import io.swarmd.store.local.LocalStore;
import io.swarmd.store.simulated.LogFaults;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Managers back up the swarm automatically. */
class SwarmBackupsTest {

  private static final List<String> LOCATIONS = List.of("manager-1", "manager-2", "manager-3", "offsite");

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final CheckedCluster cluster = new CheckedCluster(environment, 1, LogFaults.NONE);

  SwarmBackupsTest() {
    cluster.network().conditions(Conditions.GOOD);
    cluster.backups().enable();
    cluster.start();
    // Heartbeats are most of the events of a day.
    store().update(tx -> {
      Cluster.Builder calm = tx.all(Table.CLUSTER).iterator().next().toBuilder();
      calm.getSpecBuilder().getDispatcherBuilder().setHeartbeatPeriod(WireTime.span(Duration.ofMinutes(30)));
      tx.create(Table.SECRET, TargetSecrets.secret(BackupTarget.newBuilder().setName("offsite").build()));
      return tx.update(Table.CLUSTER, calm.build());
    });
  }

  @Test
  void everyLocationGetsTwoBackupsADayUnderAnyLeader() {
    advance(Duration.ofHours(5));
    String key = key();
    changeLeader();
    advance(Duration.ofHours(20));
    assertThat(LOCATIONS).allSatisfy(place -> assertThat(cluster.backups().in(place)).hasSize(3));
    assertThat(key()).startsWith("SWMKEY-1-").isEqualTo(key);
    assertThat(SwarmBackupRecord.problems(state(), environment.now())).isEmpty();
    assertThat(SwarmBackupRecord.problems(state(), environment.now().plus(Duration.ofHours(13))))
        .hasSize(4).contains("the backup of the swarm to target offsite is overdue");
  }

  @Test
  void backupIsRetriedAfterLeaderLoss() {
    for (int second = 0; second < 1000 && state().getPlacesCount() == 0; second++) {
      advance(Duration.ofSeconds(1));
    }
    advance(Duration.ofSeconds(1));
    changeLeader();
    assertThat(state().getPlacesList()).hasSize(4).allMatch(place -> place.getBackupsCount() == 2);
  }

  @Test
  void failingLocationKeepsItsBackupsAndBlocksNoOther() {
    advance(Duration.ofHours(1));
    cluster.backups().failing().add("offsite");
    advance(Duration.ofHours(12));
    assertThat(SwarmBackupRecord.problems(state(), environment.now()))
        .containsExactly("the backup of the swarm to target offsite failed: no space left");
    assertThat(state().getPlacesList()).map(BackupPlace::getBackupsCount).containsExactly(2, 2, 2, 1);

    cluster.backups().failing().clear();
    advance(Duration.ofMinutes(11));
    assertThat(SwarmBackupRecord.problems(state(), environment.now())).isEmpty();
    assertThat(state().getPlacesList()).allMatch(place -> place.getBackupsCount() == 2);
  }

  private void changeLeader() {
    SimulatedManager old = cluster.leader().orElseThrow();
    cluster.crash(old);
    cluster.group().elect((old.member() + 1) % cluster.managers().size());
    cluster.start(old);
    advance(Duration.ofMinutes(1));
  }

  private String key() {
    return SwarmBackupRecord.key(store().view().get(Table.SECRET, SwarmBackupRecord.KEY_ID));
  }

  private SwarmBackupState state() {
    return SwarmBackupRecord.read(store().view().get(Table.RESOURCE, SwarmBackupRecord.ID));
  }

  private LocalStore store() {
    return cluster.leader().flatMap(SimulatedManager::store).orElseThrow();
  }

  private void advance(Duration span) {
    environment.runFor(span);
    cluster.violations().throwIfAny();
  }
}
