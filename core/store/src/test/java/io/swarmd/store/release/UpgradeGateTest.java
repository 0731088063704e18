package io.swarmd.store.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Service;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.release.Additions;
import io.swarmd.model.release.Release;
import io.swarmd.store.StoreException;
import io.swarmd.store.simulated.StoreFixture;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Treats some existing names as additions, so that it does not depend on what this release has added. */
class UpgradeGateTest {

  private final StoreFixture store = StoreFixture.leading(new SimulatedEnvironment(1));
  private final UpgradeGate gate = new UpgradeGate(new Additions(
      Set.of("swarmd.schedule", "docker.swarmkit.v1.Node.tunnel", "docker.swarmkit.v1.NodeDescription.version")));

  private static Node node(String name, NodeRole role, Release release) {
    Node.Builder node = Node.newBuilder().setId(name).setRole(role);
    node.getSpecBuilder().setDesiredRole(role);
    node.getDescriptionBuilder().setHostname(name).setCanManage(true).setRelease(release.number());
    return node.build();
  }

  private static Service serviceWith(String label) {
    Service.Builder service = Service.newBuilder().setId("s");
    service.getSpecBuilder().getAnnotationsBuilder().putLabels(label, "1");
    return service.build();
  }

  private void assertPasses(Message object) {
    assertThatCode(() -> gate.check(store.view(), object)).doesNotThrowAnyException();
  }

  @Test
  void additionsWaitForTheLastManager() {
    store.commit(node("m1", NodeRole.MANAGER, Release.CURRENT), node("m2", NodeRole.MANAGER, Release.PREVIOUS));
    Node.Builder withTunnel = Node.newBuilder().setId("w1");
    withTunnel.getTunnelBuilder().setAddress("100.64.0.1");

    assertThatThrownBy(() -> gate.check(store.view(), serviceWith("swarmd.schedule")))
        .isInstanceOfSatisfying(StoreException.class, refused ->
            assertThat(refused.reason()).isEqualTo(StoreException.Reason.UPGRADING))
        .hasMessageStartingWith("label swarmd.schedule needs swarmd " + Release.CURRENT
            + " on all managers: finish the upgrade of m2 (" + Release.PREVIOUS + ")");
    assertThatThrownBy(() -> gate.check(store.view(), withTunnel.build())).hasMessageStartingWith("field tunnel needs");
    assertPasses(serviceWith("swarmd.sticky"));

    store.commit(node("m2", NodeRole.MANAGER, Release.CURRENT));
    assertPasses(serviceWith("swarmd.schedule"));
    assertPasses(withTunnel.build());
  }

  @Test
  void anUpgradedNodeReportsNewFieldsInItsDescription() {
    store.commit(node("m2", NodeRole.MANAGER, Release.PREVIOUS));
    Node.Builder upgraded = Node.newBuilder().setId("w1");
    upgraded.getDescriptionBuilder().setVersion("1");

    assertPasses(upgraded.build());
  }

  @Test
  void anOutdatedWorkerHoldsNothingBack() {
    store.commit(node("m1", NodeRole.MANAGER, Release.CURRENT), node("w1", NodeRole.WORKER, new Release(1)));

    assertThat(SwarmRelease.isUpgrading(store.view())).isFalse();
  }

  @Test
  void aRaisedReleaseIsFinal() {
    store.commit(node("m2", NodeRole.MANAGER, Release.PREVIOUS));
    assertThat(SwarmRelease.of(store.view())).isEqualTo(Release.PREVIOUS);
    assertThat(SwarmRelease.isUpgrading(store.view())).isTrue();

    store.commit(SwarmRelease.current());
    assertThat(SwarmRelease.of(store.view())).isEqualTo(Release.CURRENT);
    assertThat(SwarmRelease.isUpgrading(store.view())).isFalse();
  }
}
