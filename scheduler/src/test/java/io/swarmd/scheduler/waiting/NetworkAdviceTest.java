package io.swarmd.scheduler.waiting;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus.State;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.store.Table;
import io.swarmd.store.state.StoreState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The warnings that users get when they create or change a service. */
class NetworkAdviceTest {

  private final List<Message> objects = new ArrayList<>();

  @BeforeEach
  void networks() {
    for (String id : new String[] {"back", "ingress"}) {
      Network.Builder network = Network.newBuilder().setId(id);
      network.getSpecBuilder().setIngress(id.equals("ingress")).getAnnotationsBuilder().setName(id);
      objects.add(network.build());
    }
  }

  private void node(String id, String... labels) {
    Node.Builder node = Node.newBuilder().setId(id);
    node.getStatusBuilder().setState(State.READY);
    for (int i = 0; i < labels.length; i += 2) {
      node.getDescriptionBuilder().getEngineBuilder().putLabels(labels[i], labels[i + 1]);
    }
    objects.add(node.build());
  }

  private void rootless(String id) {
    node(id, NetworkCarrier.EXECUTOR_LABEL, "process", NetworkLabels.CARRIES, NetworkLabels.NONE,
        NetworkLabels.MISSING, "swarmd does not run as root");
  }

  private void swarmd(String id) {
    node(id, NetworkCarrier.EXECUTOR_LABEL, "process", NetworkLabels.CARRIES, NetworkLabels.OVERLAY);
  }

  private void running(String id, String serviceId, String nodeId, Consumer<Task.Builder> more) {
    Task.Builder task = Task.newBuilder().setId(id).setServiceId(serviceId).setNodeId(nodeId)
        .setDesiredState(TaskState.RUNNING);
    task.getStatusBuilder().setState(TaskState.RUNNING);
    more.accept(task);
    objects.add(task.build());
  }

  private static void onHostPort(Task.Builder task) {
    task.getEndpointBuilder().addPortsBuilder().setPublishMode(PublishMode.HOST).setPublishedPort(80);
  }

  private Optional<String> advice(Consumer<ServiceSpec.Builder> spec) {
    Service.Builder service = Service.newBuilder().setId("web");
    spec.accept(service.getSpecBuilder());
    List<Message> all = new ArrayList<>(objects);
    all.add(service.build());
    StoreState state = StoreState.of(all.toArray(Message[]::new));
    return ServiceAdvice.onNetworks(state.get(Table.SERVICE, "web").orElseThrow(), state);
  }

  private static void joinsBack(ServiceSpec.Builder spec) {
    spec.getTaskBuilder().addNetworksBuilder().setTarget("back");
  }

  private static void publishes(ServiceSpec.Builder spec, PublishMode mode) {
    spec.getEndpointBuilder().addPortsBuilder().setPublishMode(mode).setTargetPort(80).setPublishedPort(80);
  }

  @Test
  void theWarningHasTheReasonTheNumberOfNodesAndASolution() {
    rootless("n1");
    rootless("n2");
    node("n3", NetworkCarrier.EXECUTOR_LABEL, "docker");
    assertThat(advice(NetworkAdviceTest::joinsBack)).contains("no suitable node (swarmd does not run as root: overlay networks "
        + "not available on 2 nodes; its swarmd is too old to support networks: overlay networks not available on 1 node); its "
        + "tasks wait for one");
    assertThat(advice(spec -> publishes(spec, PublishMode.INGRESS)).orElseThrow())
        .startsWith("no suitable node (swarmd does not run as root: published ports not available on 2 nodes; ")
        .endsWith("; its tasks wait for one, while ports published with mode=host would not need it");
  }

  @Test
  void oneNodeThatSuitsIsEnough() {
    rootless("n1");
    swarmd("n2");
    assertThat(advice(NetworkAdviceTest::joinsBack)).isEmpty();
    assertThat(advice(spec -> publishes(spec, PublishMode.INGRESS))).isEmpty();
  }

  @Test
  void limitsOfIpv6OnDockerEnginesAreShown() {
    Network.Builder six = Network.newBuilder().setId("six");
    six.getSpecBuilder().setIpv6Enabled(true).getAnnotationsBuilder().setName("six");
    objects.add(six.build());
    Consumer<ServiceSpec.Builder> joinsSix = spec -> spec.getTaskBuilder().addNetworksBuilder().setTarget("six");
    node("engine");
    swarmd("n1");
    assertThat(advice(joinsSix)).contains(
        "network six: tasks on Docker Engines reach those of other machines by IPv4 only");
    assertThat(advice(NetworkAdviceTest::joinsBack)).isEmpty();
    objects.removeIf(object -> object instanceof Node node && node.getId().equals("engine"));
    assertThat(advice(joinsSix)).isEmpty();
  }

  @Test
  void hostNetworkHasNoIngressPorts() {
    Network.Builder machines = Network.newBuilder().setId("host");
    machines.getSpecBuilder().getDriverConfigBuilder().setName("host");
    objects.add(machines.build());
    swarmd("n1");
    Consumer<ServiceSpec.Builder> joins = spec -> spec.getTaskBuilder().addNetworksBuilder().setTarget("host");
    assertThat(advice(joins.andThen(spec -> publishes(spec, PublishMode.INGRESS))).orElseThrow())
        .startsWith("network host cannot be combined with ingress ports: remove the ports");
    assertThat(advice(joins.andThen(spec -> publishes(spec, PublishMode.HOST)))).isEmpty();
  }

  @Test
  void aServiceWithoutNetworksAndPortsHasNoWarning() {
    rootless("n1");
    assertThat(advice(spec -> spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.id==other"))).isEmpty();
    assertThat(advice(spec -> publishes(spec, PublishMode.HOST))).isEmpty();
  }

  @Test
  void otherReasonsAreNotAttributedToNetworks() {
    rootless("n1");
    assertThat(advice(spec -> {
      joinsBack(spec);
      spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.id==other");
    })).isEmpty();
  }

  @Test
  void hostPortsOfOtherServicesAreShownButNotItsOwn() {
    swarmd("n1");
    running("w", "web", "n1", NetworkAdviceTest::onHostPort);
    assertThat(advice(spec -> publishes(spec, PublishMode.HOST))).isEmpty();
    running("other", "other", "n1", NetworkAdviceTest::onHostPort);
    assertThat(advice(spec -> publishes(spec, PublishMode.HOST)))
        .contains("no suitable node (host-mode port already in use on 1 node); its tasks wait for one");
  }
}
