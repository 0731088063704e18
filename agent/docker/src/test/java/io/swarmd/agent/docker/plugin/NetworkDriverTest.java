package io.swarmd.agent.docker.plugin;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.swarmd.agent.docker.TestTasks;
import io.swarmd.agent.network.ContainerEndpoint;
import io.swarmd.agent.network.ContainerNetwork;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(TEST_SECONDS)
class NetworkDriverTest {

  private static final ObjectMapper JSON = new ObjectMapper();
  /** Refers to an existing namespace, like the file of a running container. */
  private static final String NAMESPACE = "/proc/self/ns/net";
  private static final String NOT_YET = "/no/such/place";

  private final Executor threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Task task = TestTasks.task("task1", spec -> {}).addNetworks(NetworkAttachment.newBuilder()
      .setNetwork(Network.newBuilder().setId("n1")).addAddresses("10.0.9.21/24").addAddresses("fd00:9::21/64")).build();
  private FakeNetworks networks = new FakeNetworks();
  private NetworkDriver driver;
  private final TaskContainers containers = new TaskContainers();
  private Endpoints endpoints;
  private NamespaceOpener openings;
  private final BlockingQueue<Runnable> timeouts = new LinkedBlockingQueue<>();
  private final StartupBudget budget = new StartupBudget(timeouts::add);

  @BeforeEach
  void start() {
    start(WAIT_TIMEOUT);
  }

  private void start(Duration limit) {
    openings = new NamespaceOpener(networks, threads);
    endpoints = new Endpoints(networks, openings, containers, threads);
    driver = new NetworkDriver(endpoints, new ManualContainers(endpoints, budget), threads, limit);
    endpoints.add(task);
  }

  private JsonNode call(String method, String arguments) {
    try {
      return driver.handle("NetworkDriver." + method, JSON.readTree(arguments.replace('\'', '"'))).orElseThrow();
    } catch (JsonProcessingException malformed) {
      throw new IllegalArgumentException(malformed);
    }
  }

  private JsonNode create(String id, String taskId, String networkId) {
    return call("CreateEndpoint", "{'EndpointID':'" + id + "','Options':{'swarmd.task':'" + taskId
        + "','swarmd.network':'" + networkId + "'}}");
  }

  private JsonNode join(String id, String sandboxKey) {
    return call("Join", "{'EndpointID':'" + id + "','SandboxKey':'" + sandboxKey + "'}");
  }

  @Test
  void setsUpAddressesInterfaceAndNamespace() {
    assertThat(create("e1", "task1", "n1").toString()).isEqualTo("{\"Interface\":{\"Address\":\"10.0.9.21/24\","
        + "\"MacAddress\":\"02:42:0a:00:09:15\",\"AddressIPv6\":\"fd00:9::21/64\"}}");
    assertThat(networks.connected).isEmpty();
    assertThat(join("e1", NAMESPACE).toString())
        .isEqualTo("{\"InterfaceName\":{\"SrcName\":\"swe1\",\"DstPrefix\":\"eth\"}}");
    assertThat(networks.connected.get("swe1")).isEqualTo(
        new ContainerEndpoint("e1", "task1", task.getNetworks(0).getNetwork(), task.getNetworks(0).getAddressesList()));
    ContainerNetwork bare = new ContainerNetwork(Path.of(NAMESPACE), "", List.of());
    assertThat(networks.opened.get("task1")).as("before the answer").containsExactly(bare);

    ContainerNetwork whole = new ContainerNetwork(Path.of(NAMESPACE), "bridge", List.of("172.18.0.2"));
    openings.complete(task, () -> whole);
    openings.complete(task, () -> whole);
    assertThat(networks.opened.get("task1")).containsExactly(bare, whole);
    assertThat(call("DeleteEndpoint", "{'EndpointID':'e1'}").toString()).isEqualTo("{}");
    assertThat(networks.connected).isEmpty();
  }

  @Test
  void aContainerReachesAllSubnetsOfItsNetwork() {
    Network.Builder network = Network.newBuilder().setId("n2");
    network.getIpamBuilder().addConfigsBuilder().setSubnet("10.0.10.0/24");
    network.getIpamBuilder().addConfigsBuilder().setSubnet("10.0.11.0/24");
    endpoints.add(task.toBuilder().setId("task2").clearNetworks()
        .addNetworks(NetworkAttachment.newBuilder().setNetwork(network).addAddresses("10.0.11.5/24")).build());
    create("e2", "task2", "n2");

    assertThat(join("e2", NAMESPACE).path("StaticRoutes").toString())
        .isEqualTo("[{\"Destination\":\"10.0.10.0/24\",\"RouteType\":1}]");
  }

  @Test
  void aStartingEngineWaitsOnceForAllItsContainers() throws InterruptedException {
    call("CreateNetwork", "{'NetworkID':'known','Options':{'com.docker.network.generic':{'swarmd.network':'n1'}}}");
    CompletableFuture<JsonNode> first =
        CompletableFuture.supplyAsync(() -> call("CreateEndpoint", "{'EndpointID':'e1','NetworkID':'known'}"), threads);
    timeouts.take().run();

    assertThat(List.of(first.join(), call("CreateEndpoint", "{'EndpointID':'e2','NetworkID':'known'}"),
        call("CreateEndpoint", "{'EndpointID':'e3','NetworkID':'of-an-earlier-process'}")))
        .allSatisfy(answer -> assertThat(answer.path("Err").asText()).contains("the Engine is still starting"));
    assertThat(timeouts).isEmpty();
  }

  @Test
  void theStartupTimeoutAppliesOnlyWhileTheEngineStarts() {
    CompletableFuture<Void> early = budget.exhausted();
    budget.setEngineServes(true);
    timeouts.remove().run();
    assertThat(List.of(early, budget.exhausted())).noneMatch(CompletableFuture::isDone);
    assertThat(timeouts).isEmpty();

    budget.setEngineServes(false);
    CompletableFuture<Void> nextStart = budget.exhausted();
    timeouts.remove().run();
    assertThat(nextStart).isDone();
  }

  private JsonNode createWithInterface(String name) {
    return call("CreateEndpoint", "{'EndpointID':'e1','Options':{'swarmd.task':'task1','swarmd.network':'n1',"
        + "'com.docker.network.endpoint.ifname':'" + name + "'}}");
  }

  @Test
  void anInterfaceIsRenamedOnceAfterItHasJoined() {
    createWithInterface("front");
    call("EndpointOperInfo", "{'EndpointID':'e1'}");
    assertThat(networks.renamed).isEmpty();
    join("e1", NAMESPACE);
    call("EndpointOperInfo", "{'EndpointID':'e1'}");
    call("EndpointOperInfo", "{'EndpointID':'e1'}");
    assertThat(networks.renamed).containsExactly("front");
  }

  @ParameterizedTest
  @ValueSource(strings = {"sixteen-letters-", "a b", "a/b", "a:1", "eth%d", ".."})
  void anInvalidInterfaceNameIsRejected(String name) {
    assertThat(createWithInterface(name).path("Err").asText()).startsWith("invalid com.docker.network.endpoint.ifname");
    assertThat(endpoints.has("e1")).isFalse();
  }

  @Test
  void setsUpTaskAgainAfterNetworkChange() {
    ContainerNetwork before = new ContainerNetwork(Path.of(NAMESPACE), "docker_gwbridge", List.of("172.18.0.2"));
    ContainerNetwork after = new ContainerNetwork(Path.of(NAMESPACE), "docker0", List.of("172.17.0.2"));
    openings.complete(task, () -> before);
    openings.complete(task, () -> after);
    assertThat(networks.opened.get("task1")).containsExactly(before);
    openings.reopen("task1");
    openings.complete(task, () -> after);
    assertThat(networks.opened.get("task1")).containsExactly(before, after);
  }

  /** Creates an endpoint for a manually started container. */
  private JsonNode attachManually(String name) {
    Task.Builder held = Task.newBuilder().setId(name).addNetworks(NetworkAttachment.newBuilder()
        .setNetwork(Network.newBuilder().setId("n-" + name)).addAddresses("10.0.9.1/24"));
    held.getSpecBuilder().getAttachmentBuilder().setContainerId("e-" + name);
    endpoints.add(held.build());
    create("e-" + name, name, "n-" + name);
    return join("e-" + name, NAMESPACE);
  }

  @Test
  void anEndpointThatTheEngineNeverDeletesIsRemovedWithItsTask() {
    attachManually("a");
    endpoints.add(task.toBuilder().setId("task2").build());
    for (String id : List.of("1", "2")) {
      create("e" + id, "task" + id, "n1");
      join("e" + id, NAMESPACE);
    }
    endpoints.forget("a");
    endpoints.forget("task1");
    await().untilAsserted(() -> assertThat(networks.connected).containsOnlyKeys("swe2", "swe-a"));
  }

  @Test
  void rejectsManualAttachOfTaskContainer() {
    containers.register("c1", NAMESPACE, "task1");
    assertThat(attachManually("a").path("Err").asText()).startsWith("this container runs a task of the swarm");
    assertThat(networks.connected).isEmpty();
    endpoints.forget("task1");
    assertThat(attachManually("b").has("Err")).isFalse();
  }

  @Test
  void setsUpAllNetworksOfManualContainer() {
    List.of("a", "b").forEach(this::attachManually);
    assertThat(networks.last.getId()).isEqualTo("a");
    assertThat(networks.last.getNetworksList()).extracting(place -> place.getNetwork().getId())
        .containsExactly("n-a", "n-b");
    call("DeleteEndpoint", "{'EndpointID':'e-a'}");
    await().until(() -> networks.last.getId().equals("b"));
    assertThat(networks.last.getNetworksCount()).isEqualTo(1);
    assertThat(networks.released).containsExactly("a");
  }

  @Test
  void aContainerWithoutANamespaceIsServedWhenItRuns() {
    create("e1", "task1", "n1");
    assertThat(join("e1", NOT_YET).has("Err")).isFalse();
    assertThat(networks.opened).isEmpty();
    openings.complete(task, () -> new ContainerNetwork(Path.of(NAMESPACE), "", List.of()));
    assertThat(networks.opened.get("task1")).hasSize(1);
  }

  @Test
  void explainsInvalidRequests() {
    assertThat(create("e1", "task2", "n1").path("Err").asText()).isEqualTo("task task2 is not on this node");
    assertThat(create("e1", "task1", "n2").path("Err").asText())
        .isEqualTo("task task1 has no address in this network");
    assertThat(join("e9", NAMESPACE).path("Err").asText()).isEqualTo("there is no endpoint e9");
    assertThat(call("CreateNetwork", "{'Options':{}}").path("Err").asText()).contains("with the driver overlay");
    assertThat(call("CreateNetwork", "{'Options':{'com.docker.network.generic':{'swarmd.network':'n1'}}}").toString())
        .isEqualTo("{}");
    assertThat(driver.handle("VolumeDriver.Create", JSON.nullNode())).isEmpty();
  }

  @Test
  void propagatesNetworkErrorToEngine() {
    networks = new FakeNetworks() {
      @Override
      public void open(Task of, ContainerNetwork network) {
        throw new IllegalStateException("no room");
      }
    };
    start();
    create("e1", "task1", "n1");
    assertThat(join("e1", NAMESPACE).path("Err").asText()).isEqualTo("no room");
    call("DeleteEndpoint", "{'EndpointID':'e1'}");
    assertThat(networks.connected).isEmpty();
  }

  @Test
  void removesInterfaceCreatedAfterTimeout() {
    CompletableFuture<Void> stuck = new CompletableFuture<>();
    networks = new FakeNetworks() {
      @Override
      public String connect(ContainerEndpoint endpoint) {
        stuck.join();
        return super.connect(endpoint);
      }
    };
    start(Duration.ofMillis(100));
    create("e1", "task1", "n1");
    assertThat(join("e1", NAMESPACE).path("Err").asText()).startsWith("this node's network is not ready after");
    assertThat(call("DeleteEndpoint", "{'EndpointID':'e1'}").toString()).isEqualTo("{}");
    stuck.complete(null);
    await().until(() -> networks.opened.containsKey("task1"));
    await().until(networks.connected::isEmpty);
  }
}
