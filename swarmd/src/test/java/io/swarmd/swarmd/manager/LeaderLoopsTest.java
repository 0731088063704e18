package io.swarmd.swarmd.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.alerts.AlertsFeature;
import io.swarmd.allocator.AllocatorSettings;
import io.swarmd.api.Cluster;
import io.swarmd.api.ClusterSpec;
import io.swarmd.api.Extension;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.backups.BackupsFeature;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.loop.Metrics;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.release.Release;
import io.swarmd.model.release.UpgradeHeartbeat;
import io.swarmd.model.time.WireTime;
import io.swarmd.routes.RoutesFeature;
import io.swarmd.store.Table;
import io.swarmd.store.fixture.GivenGroup;
import io.swarmd.store.release.SwarmRelease;
import io.swarmd.store.simulated.StoreFixture;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderLoopsTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final StoreFixture store = StoreFixture.leading(environment);
  private final GivenGroup managers = new GivenGroup(GivenGroup.member(1, "m1"), GivenGroup.member(2, "m2"));

  private static Node manager(String id, Release release) {
    Node.Builder node = Node.newBuilder().setId(id).setRole(NodeRole.MANAGER);
    node.getDescriptionBuilder().setCanManage(true).setRelease(release.number());
    return node.build();
  }

  private void lead(String name) {
    LeaderLoop.all(environment, environment, managers, null, List.of()).stream()
        .filter(loop -> loop.name().equals(name))
        .forEach(loop -> loop.start(store.store(), store.term(), Metrics.NONE));
    environment.runDue();
  }

  @Test
  void theReleaseIsRaisedOnceTheLastManagerReportsIt() {
    store.commit(manager("m1", Release.CURRENT), manager("m2", Release.PREVIOUS));
    lead("swarm-release");
    environment.runFor(Duration.ofHours(1));
    assertThat(SwarmRelease.of(store.view())).isEqualTo(Release.PREVIOUS);

    store.commit(manager("m2", Release.CURRENT));
    environment.runDue();
    assertThat(SwarmRelease.of(store.view())).isEqualTo(Release.CURRENT);
  }

  @Test
  void aMemberThatHasNotRegisteredDelaysIt() {
    lead("swarm-release");
    environment.runFor(Duration.ofHours(1));

    assertThat(SwarmRelease.of(store.view())).isEqualTo(Release.PREVIOUS);
  }

  @Test
  void theDescriptionsInARestoredBackupDoNotDelayIt() {
    Release old = new Release(5);
    Extension.Builder record = SwarmRelease.current().toBuilder();
    record.getAnnotationsBuilder().putLabels("release", "4");
    store.commit(record.build(), manager("m1", old), manager("m2", Release.CURRENT), manager("lost", old));

    lead("swarm-release");

    assertThat(SwarmRelease.of(store.view())).isEqualTo(Release.CURRENT);
    assertThat(SwarmRelease.isUpgrading(store.view())).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"60, 5", "20, 20"})
  void anAbandonedUpgradeGetsItsHeartbeatPeriodBackUnlessAUserHasChangedIt(int seconds, int expected) {
    ClusterSpec.Builder usual = ClusterSpec.newBuilder();
    usual.getDispatcherBuilder().setHeartbeatPeriod(WireTime.span(Duration.ofSeconds(5)));
    ClusterSpec.Builder left = UpgradeHeartbeat.extended(usual.build()).orElseThrow().toBuilder();
    left.getDispatcherBuilder().setHeartbeatPeriod(WireTime.span(Duration.ofSeconds(seconds)));
    lead("heartbeat-reset");
    store.commit(Cluster.newBuilder().setId("c").setSpec(left).build());

    environment.runFor(Duration.ofMinutes(14));
    store.commit(store.get(Table.CLUSTER, "c"));
    environment.runFor(Duration.ofMinutes(14));
    assertThat(store.get(Table.CLUSTER, "c").getSpec()).as("14 minutes after the upgrade's last node").isEqualTo(left.build());

    environment.runFor(Duration.ofMinutes(2));
    ClusterSpec restored = store.get(Table.CLUSTER, "c").getSpec();
    assertThat(UpgradeHeartbeat.periodOf(restored)).hasSeconds(expected);
    assertThat(restored.getAnnotations().getLabelsMap()).isEmpty();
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
