package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.swarmd.api.Config;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfigRequest;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.store.Table;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Calls to a current leader with a follower of the first release. */
class OlderManagersCallsTest {

  private static final String REJECTED = " needs a newer swarmd on all managers: upgrade m2 (0.1) first";

  private final ControlFixture control = new ControlFixture();

  @AfterEach
  void close() {
    control.close();
  }

  private Node node(String name, NodeRole role, boolean upgraded) {
    Node.Builder node = Node.newBuilder().setId(name).setRole(role);
    node.getSpecBuilder().setDesiredRole(role);
    node.getDescriptionBuilder().setHostname(name).setCanManage(true).setKnowsTeams(upgraded).getEngineBuilder()
        .putLabels(NetworkCarrier.EXECUTOR_LABEL, "process");
    control.store.commit(node.build());
    return control.store.get(Table.NODE, name);
  }

  private static ServiceSpec.Builder spec(String name, long replicas, Map<String, String> labels) {
    ServiceSpec.Builder spec = ControlFixture.spec(name);
    spec.getAnnotationsBuilder().putAllLabels(labels);
    spec.getReplicatedBuilder().setReplicas(replicas);
    return spec;
  }

  private Service update(Service service, ServiceSpec.Builder spec) {
    return control.call(stub -> stub.updateService(UpdateServiceRequest.newBuilder().setServiceId(service.getId())
        .setServiceVersion(service.getMeta().getVersion()).setSpec(spec).build())).getService();
  }

  @Test
  void newLabelIsRejectedUntilUpgradeThenExcludesOlderManagers() {
    node("m2", NodeRole.MANAGER, false);
    ServiceSpec.Builder nightly = spec("nightly", 1, Map.of("swarmd.schedule", "0 3 * * *"));
    assertThatThrownBy(() -> control.create(nightly))
        .hasMessageStartingWith("FAILED_PRECONDITION: label swarmd.schedule of service nightly" + REJECTED);

    node("m2", NodeRole.MANAGER, true);
    control.create(nightly);
    Node worker = node("w1", NodeRole.WORKER, false);
    assertThatThrownBy(() -> control.call(stub -> stub.updateNode(UpdateNodeRequest.newBuilder().setNodeId("w1")
        .setNodeVersion(worker.getMeta().getVersion()).setSpec(worker.getSpec().toBuilder().setDesiredRole(NodeRole.MANAGER))
        .build()))).hasMessageStartingWith("FAILED_PRECONDITION: node w1 cannot be a manager: its swarmd is of an older release")
        .hasMessageContaining("label swarmd.schedule of service nightly");
  }

  @Test
  void thirdPartyControllersKeepWorking() {
    node("m2", NodeRole.MANAGER, false);
    Map<String, String> cronjob = Map.of("swarm.cronjob.enable", "true", "swarm.cronjob.schedule", "0 3 * * *");
    Service job = update(control.create(spec("job", 0, cronjob)), spec("job", 1, cronjob));
    assertThat(EffectiveService.of(job).getSpec().getReplicated().getReplicas()).isOne();

    Map<String, String> autoscaler = Map.of("swarm.autoscaler", "true", "swarm.autoscaler.maximum", "3");
    Service web = update(control.create(spec("web", 9, autoscaler)), spec("web", 7, autoscaler));
    assertThat(web.getSpec().getReplicated().getReplicas()).isEqualTo(7);

    node("m2", NodeRole.MANAGER, true);
    assertThat(EffectiveService.isScheduled(control.create(spec("later", 1, cronjob)))).as("no task starts early").isTrue();
  }

  @Test
  void aServiceThatGotACanaryLabelFromAnOlderLeaderCanLoseIt() {
    Service web = control.create(spec("web", 2, Map.of("swarmd.canary", "1")));
    node("m2", NodeRole.MANAGER, false);
    ServiceSpec.Builder next = spec("web", 2, Map.of("swarmd.canary", "1"));
    next.getTaskBuilder().getContainerBuilder().setImage("other");
    assertThatThrownBy(() -> update(web, next)).hasMessageContaining("canaries or blue-green for service web" + REJECTED);

    next.getAnnotationsBuilder().clearLabels();
    assertThat(update(web, next).hasRollout()).isFalse();
  }

  @Test
  void rejectsNewDataAndKeepsOld() {
    node("m2", NodeRole.MANAGER, false);
    ConfigSpec.Builder spec = ConfigSpec.newBuilder().setData(ByteString.copyFromUtf8("old"));
    spec.getAnnotationsBuilder().setName("setting");
    Config old = control.call(stub -> stub.createConfig(CreateConfigRequest.newBuilder().setSpec(spec).build())).getConfig();

    assertThatThrownBy(() -> control.call(stub -> stub.updateConfig(UpdateConfigRequest.newBuilder().setConfigId(old.getId())
        .setConfigVersion(old.getMeta().getVersion()).setSpec(spec.setData(ByteString.copyFromUtf8("new"))).build())))
        .hasMessageContaining("new data for config setting" + REJECTED);
    assertThat(control.store.view().all(Table.CONFIG)).containsExactly(old);
  }

  @Test
  void rejectsEncryptedNetworkOnlyIfItWouldUseWireGuard() {
    node("m2", NodeRole.MANAGER, false);
    CreateNetworkRequest.Builder request = CreateNetworkRequest.newBuilder();
    request.getSpecBuilder().getAnnotationsBuilder().setName("safe");
    request.getSpecBuilder().getDriverConfigBuilder().setName("overlay").putOptions("encrypted", "");
    assertThatThrownBy(() -> control.call(stub -> stub.createNetwork(request.build())))
        .hasMessageContaining("WireGuard for network safe" + REJECTED);

    Node.Builder engine = Node.newBuilder().setId("e1");
    engine.getDescriptionBuilder().setHostname("e1");
    control.store.commit(engine.build());
    assertThat(control.call(stub -> stub.createNetwork(request.build())).getNetwork().getId()).isNotEmpty();
  }
}
