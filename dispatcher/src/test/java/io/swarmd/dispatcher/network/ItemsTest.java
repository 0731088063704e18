package io.swarmd.dispatcher.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.EndpointSpec.ResolutionMode;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworkService;
import io.swarmd.api.v1.TunnelEnd;
import io.swarmd.dispatcher.network.PublishedServices.ServiceItems;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.RunningMessage;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.release.Release;
import io.swarmd.model.service.Stack;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which network items follow from stored objects. */
class ItemsTest {

  private static final NodeDescription HOST = NodeDescription.newBuilder().setHostname("host").build();

  private static Task.Builder task(TaskState state) {
    return NetworkSamples.task("t", "n", "web", state, List.of("net")).toBuilder();
  }

  private static NetworkEndpoint endpoint(Task.Builder task) {
    return AttachedTask.of(task.build(), HOST, TaskSets.ONE, false).orElseThrow().endpoints().getFirst();
  }

  @Test
  void aTaskIsFoundByTheNamesOfItsContainer() {
    Task.Builder task = task(TaskState.RUNNING);
    task.getStatusBuilder().getContainerBuilder().setContainerId("0123456789abcdef");
    task.getSpecBuilder().getContainerBuilder().setHostname("{{.Service.Name}}-{{.Task.Slot}}-{{.Node.Hostname}}");
    task.getNetworksBuilder(0).addAliases("of-the-service");
    assertThat(endpoint(task).getNamesList()).containsExactly("web.1.t", "web-1-host", "0123456789ab");

    task.getSpecBuilder().getContainerBuilder().setHostname("{{.Nothing}}");
    assertThat(endpoint(task).getNamesList()).containsExactly("web.1.t", "0123456789ab");
  }

  @Test
  void aContainerAttachedByHandIsFoundByItsOwnNames() {
    Task.Builder task = task(TaskState.RUNNING).clearServiceId().clearServiceAnnotations().clearSlot();
    task.getSpecBuilder().getAttachmentBuilder().setContainerId("fedcba9876543210");
    task.getNetworksBuilder(0).addAliases("db");
    assertThat(endpoint(task)).matches(NetworkEndpoint::getServing)
        .extracting(NetworkEndpoint::getNamesList).isEqualTo(List.of("fedcba987654", "db"));
  }

  @ParameterizedTest
  @CsvSource({"ASSIGNED, RUNNING, false", "STARTING, RUNNING, false", "RUNNING, RUNNING, true",
      "RUNNING, SHUTDOWN, false", "RUNNING, REMOVE, false"})
  void taskServesWhileActualAndDesiredStateAreRunning(TaskState observed, TaskState desired, boolean serving) {
    assertThat(endpoint(task(observed).setDesiredState(desired)).getServing()).isEqualTo(serving);
  }

  @ParameterizedTest
  @CsvSource({"PENDING", "COMPLETE", "SHUTDOWN", "FAILED", "ORPHANED"})
  void unassignedOrFinishedTaskIsInNoNetwork(TaskState observed) {
    assertThat(AttachedTask.of(task(observed).build(), HOST, TaskSets.ONE, false)).isEmpty();
  }

  @Test
  void aTaskThatStopsWithItsNodeDoesNotServe() {
    Task.Builder task = task(TaskState.RUNNING);
    task.getStatusBuilder().setMessage(ReasonCode.STOPPING_WITH_NODE.toString());
    assertThat(endpoint(task).getServing()).isFalse();
  }

  @Test
  void aTaskThatItsNodeReportsAsDownDoesNotServe() {
    for (RunningMessage.Phase phase : RunningMessage.Phase.values()) {
      Task.Builder task = task(TaskState.RUNNING);
      task.getStatusBuilder().setMessage(new RunningMessage(phase, 1, TaskReason.other("exit code 0")).text());
      assertThat(endpoint(task).getServing()).as("%s", phase).isEqualTo(phase == RunningMessage.Phase.SERVING);
    }
  }

  @Test
  void nodeLocalNetworksAreNotPublished() {
    Task.Builder task = task(TaskState.RUNNING);
    NetworkAttachment.Builder attachment = task.getNetworksBuilder(0);
    attachment.getNetworkBuilder().getDriverStateBuilder().setName("bridge");
    assertThat(AttachedTask.of(task.build(), HOST, TaskSets.ONE, false)).isEmpty();
  }

  @Test
  void serviceIsPublishedWithOrWithoutAddress() {
    Service service = NetworkSamples.service("web", List.of("net", "bridge"));
    NetworkService item = NetworkService.newBuilder().setServiceId("web").setNetworkId("net").setName("web")
        .addAliases("alias-web").addVirtualAddresses("10.0.1.3").build();
    assertThat(ServiceItems.of(service, "net"::equals)).containsExactly(item);

    Service.Builder byTasks = service.toBuilder();
    byTasks.getEndpointBuilder().clearVirtualIps().getSpecBuilder().setMode(ResolutionMode.DNSRR);
    assertThat(ServiceItems.of(byTasks.build(), "net"::equals))
        .containsExactly(item.toBuilder().clearVirtualAddresses().build());
  }

  @Test
  void serviceAwaitingAddressIsNotPublishedWithoutOne() {
    Service.Builder service = NetworkSamples.service("web", List.of("net")).toBuilder();
    service.getEndpointBuilder().clearVirtualIps();
    assertThat(ServiceItems.of(service.build(), id -> true)).isEmpty();
    assertThat(ServiceItems.of(service.clearEndpoint().build(), id -> true)).isEmpty();
  }

  private static NetworkNode itemOf(Node node) {
    return NodeItem.of(node, Optional.of("ingress"));
  }

  @Test
  void usesAdvertisedAddressElseObservedOne() {
    Node.Builder node = NetworkSamples.node("n", NodeStatus.State.READY).toBuilder()
        .addAttachments(NetworkSamples.attachment("net", "10.0.1.9/24"));
    assertThat(itemOf(node.build())).isEqualTo(NetworkNode.newBuilder().setNodeId("n").setDataAddress("192.168.2.1")
        .addIngressAddresses("10.0.0.2/24").setReady(true).setEncryption(NetworkNode.Encryption.UNSUPPORTED).build());

    node.getDescriptionBuilder().getEngineBuilder().putLabels(NetworkLabels.ADDRESS, "198.51.100.7");
    assertThat(itemOf(node.build()).getDataAddress()).isEqualTo("198.51.100.7");
  }

  @Test
  void tellsWhetherANodeIsSilentAndAnswersProbes() {
    Node.Builder node = NetworkSamples.node("n", NodeStatus.State.DOWN).toBuilder();
    node.getDescriptionBuilder().setCanManage(true).setRelease(4);
    assertThat(itemOf(node.build())).matches(item -> !item.getReady() && item.getSilent() && !item.getAnswersProbes());

    node.getDescriptionBuilder().setRelease(Release.PREVIOUS.number());
    assertThat(itemOf(node.build()).getAnswersProbes()).isTrue();
  }

  @Test
  void nothingIsSentToANodeThatCarriesNoNetworks() {
    Node.Builder without = NetworkSamples.node("n", NodeStatus.State.READY).toBuilder();
    without.getDescriptionBuilder().getEngineBuilder().putLabels(NetworkLabels.CARRIES, NetworkLabels.NONE);
    assertThat(itemOf(without.build())).matches(node -> node.getDataAddress().isEmpty() && !node.getReady());
  }

  @ParameterizedTest
  @CsvSource({
      "192.168.2.1, '', '', '', 192.168.2.1:51820, 192.168.2.1:51820",
      "127.0.0.1, '', '', '', 192.168.2.1:51820, 192.168.2.1:51820",
      "203.0.113.9, '', '', 203.0.113.9, 192.168.2.1:51820, ''",
      "203.0.113.9, '', 203.0.113.9:7000, 203.0.113.9, 192.168.2.1:51820, 203.0.113.9:7000",
      "::1, 2001:db8::1, '', '', [2001:db8::1]:51820, [2001:db8::1]:51820",
      "2001:DB8::2, 2001:db8:0::2, '', '', [2001:db8:0::2]:51820, [2001:db8:0::2]:51820"})
  void aNodeBehindARouterIsReachedFromItsSiteOnly(
      String seenAt, String ownIpv6, String reported, String site, String inside, String outside) {
    Node.Builder node = NetworkSamples.withTunnel(NetworkSamples.node("n", NodeStatus.State.READY), seenAt).toBuilder();
    node.getDescriptionBuilder().getTunnelBuilder().setOutsideEndpoint(reported);
    node.getDescriptionBuilder().getEngineBuilder().putLabels(NetworkLabels.ADDRESS, "192.168.2.1");
    if (!ownIpv6.isEmpty()) {
      node.getDescriptionBuilder().getTunnelBuilder().addOwnAddresses(ownIpv6);
      node.getDescriptionBuilder().getEngineBuilder().putLabels(NetworkLabels.ADDRESS, ownIpv6);
    }
    assertThat(itemOf(node.build()).getTunnel()).isEqualTo(TunnelEnd.newBuilder()
        .setPublicKey(node.getTunnel().getPublicKey()).setAddress("100.64.0.7")
        .setSite(site).setInsideEndpoint(inside).setOutsideEndpoint(outside).build());
  }

  @Test
  @Tag("encrypted-networks-16")
  void nodeWithRejectedKeyHasNoTunnel() {
    Node.Builder node =
        NetworkSamples.withTunnel(NetworkSamples.node("n", NodeStatus.State.READY), "192.168.2.1").toBuilder();
    assertThat(itemOf(node.build()).hasTunnel()).isTrue();
    node.getTunnelBuilder().clearPublicKey().setRefusal("node m has the same key");
    assertThat(itemOf(node.build()).hasTunnel()).isFalse();
  }

  private static Node engine() {
    return NetworkSamples.node("e", NodeStatus.State.READY).toBuilder().clearDescription()
        .addAttachments(NetworkSamples.attachment("net", "10.0.1.9/24")).build();
  }

  @Test
  void aDockerEngineIsReachedWhereItWasSeenAndSendsFromItsBalancers() {
    assertThat(itemOf(engine())).matches(node -> node.getEngine() && node.getReady())
        .extracting(NetworkNode::getDataAddress).isEqualTo("192.168.2.1");
    assertThat(EngineItems.balancers(engine())).hasSize(2).contains(NetworkEndpoint.newBuilder()
        .setTaskId("e").setNodeId("e").setNetworkId("net").addAddresses("10.0.1.9/24").build());
    assertThat(EngineItems.balancers(NetworkSamples.node("n", NodeStatus.State.READY))).isEmpty();
  }

  @Test
  void callersOfPortsAreSentStraightToTasksOfDockerEngines() {
    Task task = NetworkSamples.publishing(
        NetworkSamples.task("t", "e", "web", TaskState.RUNNING, List.of("ingress")), 8080);
    assertThat(AttachedTask.of(task, engine().getDescription(), TaskSets.ONE, false).orElseThrow()).satisfies(item -> {
      assertThat(item.own()).isEmpty();
      assertThat(item.endpoints()).singleElement().matches(endpoint -> endpoint.getNamesCount() == 0
          && endpoint.getIngressPorts(0).getPublishedPort() == 8080);
    });
  }

  /** They would publish them on all their addresses. */
  @Test
  void dockerEnginesDoNotGetPortsThatAreLimitedToSomeAddresses() {
    Task.Builder task = NetworkSamples.publishing(
        NetworkSamples.task("t", "n", "web", TaskState.RUNNING, List.of("ingress")), 8080, 8081).toBuilder();
    task.getServiceAnnotationsBuilder().putLabels("swarmd.host-ip", "127.0.0.1:8080:80");
    AttachedTask attached = AttachedTask
        .of(task.build(), NetworkSamples.node("n", NodeStatus.State.READY).getDescription(), TaskSets.ONE, false)
        .orElseThrow();
    assertThat(attached.own().getFirst().getIngressPortsList()).extracting(IngressPort::getPublishedPort).containsExactly(8081);
    assertThat(attached.ports().getFirst().getHostAddressesList()).containsExactly("127.0.0.1");
    assertThat(attached.ports().getLast().getHostAddressesList()).isEmpty();
  }

  @Test
  void tasksOfDockerEnginesAreReachedByIpv4Alone() {
    Task.Builder task = task(TaskState.RUNNING);
    task.getNetworksBuilder(0).addAddresses("fd00::7/64");
    assertThat(endpoint(task).getAddressesList()).containsExactly("10.0.1.7/24");
  }

  @ParameterizedTest
  @CsvSource({"PREPARING, RUNNING, ''", "STARTING, RUNNING, shop", "STARTING, SHUTDOWN, ''", "RUNNING, RUNNING, ''"})
  void startingTaskNamesItsStack(TaskState observed, TaskState desired, String stack) {
    Task.Builder task = task(observed).setDesiredState(desired);
    task.getServiceAnnotationsBuilder().putLabels(Stack.LABEL, "shop");
    assertThat(endpoint(task).getStartingInStack()).isEqualTo(stack);
  }
}
