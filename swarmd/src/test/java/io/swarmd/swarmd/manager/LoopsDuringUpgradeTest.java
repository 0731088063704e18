package io.swarmd.swarmd.manager;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.alerts.AlertsFeature;
import io.swarmd.allocator.AllocatorSettings;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Service;
import io.swarmd.backups.BackupsFeature;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.loop.Metrics;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.task.TaskStates;
import io.swarmd.routes.RoutesFeature;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.StoreFixture;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Leader loops that act automatically wait for the last manager, and start as soon as it is upgraded. */
class LoopsDuringUpgradeTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final StoreFixture store = StoreFixture.leading(environment);

  private static Node manager(boolean upgraded) {
    Node.Builder node = Node.newBuilder().setId("m2").setRole(NodeRole.MANAGER);
    node.getDescriptionBuilder().setCanManage(true).setKnowsTeams(upgraded);
    return node.build();
  }

  private static Node withKey() {
    Node.Builder node = Node.newBuilder().setId("w1");
    node.getDescriptionBuilder().getTunnelBuilder().setPublicKey(ByteString.copyFromUtf8("k".repeat(32)));
    return node.build();
  }

  /** These loops need no settings. */
  private List<Runnable> lead() {
    List<Runnable> stops = LeaderLoop.all(environment, environment, null, null, List.of()).stream()
        .filter(loop -> Set.of("tunnels", "schedules", "task-orchestrator").contains(loop.name()))
        .map(loop -> loop.start(store.store(), store.term(), Metrics.NONE)).toList();
    environment.runDue();
    return stops;
  }

  @Test
  void keysAndTheLabelsOfHelpersWait() {
    Service.Builder job = Service.newBuilder().setId("job");
    job.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
    job.getSpecBuilder().getAnnotationsBuilder().setName("job").putLabels("swarm.cronjob.enable", "true")
        .putLabels("swarm.cronjob.schedule", "0 3 1 6 *");
    store.commit(manager(false), withKey(), job.build());
    lead();
    environment.runFor(Duration.ofHours(1));
    assertThat(store.get(Table.NODE, "w1").hasTunnel()).isFalse();
    assertThat(store.get(Table.SERVICE, "job").hasScheduledRuns()).isFalse();
    assertThat(store.view().all(Table.TASK)).as("the task that the helper has asked for").singleElement()
        .matches(TaskStates::wanted);

    store.commit(manager(true));
    assertThat(store.get(Table.NODE, "w1").getTunnel().getAddress()).startsWith("100.");
    assertThat(store.get(Table.SERVICE, "job").getUpdateStatus().getMessage()).startsWith("next run");
  }

  @Test
  void aLoopStopsWhenAnOlderManagerJoins() {
    lead();
    store.commit(manager(false));
    store.commit(withKey());
    environment.runFor(Duration.ofHours(1));
    store.commit(manager(true));
    assertThat(store.get(Table.NODE, "w1").hasTunnel()).as("without the pause that follows a refusal").isTrue();
  }

  @Test
  void aLoopThatWasStoppedWhileItWaitedDoesNotBegin() {
    store.commit(manager(false), withKey());
    lead().forEach(Runnable::run);
    store.commit(manager(true));
    assertThat(store.get(Table.NODE, "w1").hasTunnel()).isFalse();
  }

  @Test
  void eachLoopHasOneName() {
    LeaderLoop.Settings settings = new LeaderLoop.Settings(new SecureRandom(), Duration.ofHours(1), null, null,
        AllocatorSettings.DEFAULTS, null, null, null, null, null, null);
    assertThat(LeaderLoop.all(environment, environment, null, settings,
        List.of(new RoutesFeature(null, null), BackupsFeature.withoutStorage(), new AlertsFeature(null, List.of()))))
        .allSatisfy(loop -> assertThat(loop.control().get().name()).isEqualTo(loop.name()));
  }
}
