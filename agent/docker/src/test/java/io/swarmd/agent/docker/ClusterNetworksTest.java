package io.swarmd.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.agent.docker.plugin.FakeNetworks;
import io.swarmd.agent.network.ContainerNetwork;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Output;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Containers of a real Engine in cluster networks, limited to one machine. */
@Tag("longer")
class ClusterNetworksTest extends NetworkedEngine {

  /** A task runs before its program listens. */
  private static final String QUERY_SERVER = "until ask 10.9.0.7 80; do sleep 0.1; done";

  @Test
  @Tag("containers-19")
  void tasksReachEachOtherByAddress() {
    Task.Builder server = tools(spec -> spec.addCommand("serve").addArgs("80").setStopGracePeriod(seconds(0)))
        .addNetworks(overlay("ingress", "10.0.0.5/24"))
        .addNetworks(overlay("back", "10.9.0.7/24", "fd00:9::7/64").addAliases("db"));
    server.getNetworksBuilder(0).getNetworkBuilder().getSpecBuilder().setIngress(true);
    server.getEndpointBuilder().addPorts(PortConfig.newBuilder().setTargetPort(80).setPublishedPort(8081)
        .setPublishMode(PortConfig.PublishMode.HOST));
    node.assign(server);
    node.await(server, TaskState.RUNNING);
    Task.Builder client = shell(QUERY_SERVER + "; cat /proc/net/if_inet6", QUICK_END)
        .addNetworks(overlay("back", "10.9.0.8/24", "fd00:9::8/64"));
    node.assign(client);
    node.await(client, TaskState.COMPLETE);

    String host = inspect(server, "{{.Config.Hostname}}");
    assertThat(output(client)).contains(host).anyMatch(line -> line.startsWith("fd000009000000000000000000000008 "));
    assertThat(machine.run("bash", "-c", "exec 3<> /dev/tcp/127.0.0.1/8081 && cat <&3").orFail()).isEqualTo(host);
    assertThat(inspect(server, "{{with .NetworkSettings.Networks.back}}{{.IPAddress}} {{.GlobalIPv6Address}} {{.MacAddress}}"
        + "{{end}} {{.HostConfig.Dns}}")).isEqualTo("10.9.0.7 fd00:9::7 02:42:0a:09:00:07 [10.9.0.1]");
    assertThat(inspect(server, "{{.HostConfig.DnsOptions}}")).as("the Engine's own stay").isEqualTo("[timeout:3 attempts:5]");
    assertThat(networks.tasks.get(server.getId()).getSpec().getContainer().getDnsConfig().getNameserversList())
        .as("names of the outside are asked where the Engine would").containsExactly("192.0.2.53");
    assertThat(served(server).gatewayLink()).isEqualTo("docker_gwbridge");
    assertThat(served(server).gatewayAddresses()).singleElement().asString().startsWith("172.");
    assertThat(Output.of(new ProcessBuilder("nsenter", "--net=" + served(server).namespace(), "ip", "-o", "address"))
        .orFail()).as("found from here, where the Engine's mounts are not seen").contains(" 10.9.0.7/24 ");

    node.remove(client);
    node.remove(server);
    await().atMost(TIMEOUT).until(() -> engineNetworks().isEmpty());
    await().atMost(TIMEOUT).until(() -> !networks.hasLinks());
  }

  @Test
  @Tag("containers-16")
  void reportsAttachFailureAndCleansUp() {
    engine.docker("network", "create", "taken").orFail();
    Task.Builder clashing = shell("sleep 600", QUICK_END).addNetworks(overlay("taken", "10.9.0.7/24"));
    Task.Builder refused = shell("sleep 600", QUICK_END)
        .addNetworks(overlay("front", "10.9.0.8/24")).addNetworks(overlay("full", "10.9.0.8/24"));
    Task.Builder homeless = shell("sleep 600", QUICK_END).addNetworks(overlay("back"));
    List.of(clashing, refused, homeless).forEach(node::assign);
    assertThat(node.await(clashing, TaskState.REJECTED).getErr())
        .startsWith("this node's Engine has another network named taken, of the driver bridge");
    assertThat(node.await(refused, TaskState.FAILED).getErr()).contains("network full has no room");
    assertThat(node.await(homeless, TaskState.FAILED).getErr())
        .contains("task " + homeless.getId() + " has no address in this network");
    await().atMost(TIMEOUT).until(() -> !networks.hasLinks());
    engine.docker("network", "rm", "taken").orFail();
  }

  /** A network with a gateway replaces the Engine's default bridge. */
  @Test
  void taskIsReachableInManuallyConnectedNetwork() {
    Task.Builder task = shell("sleep 600", QUICK_END).addNetworks(overlay("back", "10.9.0.7/24"));
    node.assign(task);
    node.await(task, TaskState.RUNNING);
    await().atMost(TIMEOUT).until(() -> served(task).gatewayLink().equals("docker_gwbridge"));
    engine.docker("network", "connect", "bridge", "web.1." + task.getId()).orFail();
    await().atMost(TIMEOUT).until(() -> served(task).gatewayLink().equals("docker0"));
    engine.docker("network", "disconnect", "bridge", "web.1." + task.getId()).orFail();
    await().atMost(TIMEOUT).until(() -> served(task).gatewayLink().equals("docker_gwbridge"));
  }

  @Test
  @Tag("containers-20")
  void aNetworkStaysAsLongAsAContainerIsInIt() {
    Task.Builder server = tools(spec -> spec.addCommand("serve").addArgs("80").setStopGracePeriod(seconds(0)))
        .addNetworks(overlay("back", "10.9.0.7/24"));
    node.assign(server);
    node.await(server, TaskState.RUNNING);
    assertThat(engine.docker("network", "rm", "back").text()).contains("has active endpoints");
    Task.Builder client = shell(QUERY_SERVER, QUICK_END).addNetworks(overlay("back", "10.9.0.8/24"));
    node.assign(client);
    node.await(client, TaskState.COMPLETE);
    node.remove(client, server);
    await().atMost(TIMEOUT).until(() -> engineNetworks().isEmpty());
  }

  @Test
  void taskOfRecreatedNetworkWaitsForContainersOfFormerOne() {
    Task.Builder former = shell("sleep 600", QUICK_END).addNetworks(overlay("again", "10.9.0.7/24"));
    node.assign(former);
    node.await(former, TaskState.RUNNING);
    Task.Builder next = shell("sleep 600", QUICK_END).addNetworks(overlay("again", "10.9.0.8/24"));
    next.getNetworksBuilder(0).getNetworkBuilder().setId("id-recreated");
    node.assign(next);
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(node.status(next).getErr())
        .isEqualTo("the cluster's former network again is still in use on this node, by web.1." + former.getId()));

    node.remove(former);
    node.await(next, TaskState.RUNNING);
  }

  @Test
  @Tag("containers-4")
  void manualContainersAcquireAndReleaseAddresses() {
    String forNobody = managers.attach("", "id-front", List.of(), List.of()).join();
    await().atMost(TIMEOUT).until(() -> engineNetworks().contains("front"));
    managers.detach(forNobody);
    engine.docker("run", "-d", "--name", "mine", "--network", "name=front,driver-opt=swarmd.names=db",
        EngineImage.NAME, "sleep", "600").orFail();
    assertThat(engine.docker("inspect", "-f", "{{.NetworkSettings.Networks.front.IPAddress}}", "mine").orFail())
        .isEqualTo("10.9.0.2");
    assertThat(managers.held.values()).singleElement().satisfies(task -> {
      assertThat(task.getNetworks(0).getAliasesList()).containsExactly("db");
      await().atMost(TIMEOUT).until(() -> networks.opened.containsKey(task.getId()));
    });

    node.close();
    node = newNode(node.database());
    await().atMost(TIMEOUT).until(() -> !networks.opened.isEmpty());
    engine.docker("rm", "-f", "mine").orFail();
    await().atMost(TIMEOUT).until(managers.held::isEmpty);

    engine.docker("network", "create", "-d", "swarmd", "--ipam-driver", "null", "-o", "swarmd.network=id-back", "back")
        .orFail();
    assertThat(engine.docker("run", "--rm", "--network", "back", EngineImage.NAME, "date").text()).contains("Could not "
        + "attach to network id-back: rpc error: code = PermissionDenied desc = network id-back not manually attachable");
    await().atMost(TIMEOUT).until(() -> !networks.hasLinks());
  }

  @Test
  void containersKeepTheirNetworksThroughRestarts() {
    Task.Builder inside = shell("sleep 600", QUICK_END).addNetworks(overlay("inside", "10.9.0.7/24"));
    inside.getNetworksBuilder(0).getNetworkBuilder().getSpecBuilder().setInternal(true);
    Task.Builder published = shell("sleep 600", QUICK_END).addNetworks(overlay("ingress", "10.0.0.5/24"))
        .addNetworks(inside.getNetworksBuilder(0).clone().clearAddresses().addAddresses("10.9.0.11/24"));
    published.getNetworksBuilder(0).getNetworkBuilder().getSpecBuilder().setIngress(true);
    Task.Builder ends = shell("sleep 600", QUICK_END).addNetworks(overlay("back", "10.9.0.8/24"));
    List.of(inside, published, ends).forEach(node::assign);
    TaskStatus before = node.await(inside, TaskState.RUNNING);
    node.await(ends, TaskState.RUNNING);
    ContainerNetwork first = served(inside);
    assertThat(first.gatewayLink()).as("there is no way out of it").isEmpty();
    node.await(published, TaskState.RUNNING);
    assertThat(served(published).gatewayLink()).as("its ports are reached over this").isEqualTo("docker0");

    node.close();
    node = newNode(node.database());
    await().atMost(TIMEOUT).until(() -> networks.opened.size() == 3);
    assertThat(served(inside)).isEqualTo(first);
    assertThat(node.status(inside).getContainer()).isEqualTo(before.getContainer());

    managers.attach("", "id-front", List.of(), List.of()).join();
    await().atMost(TIMEOUT).until(() -> engineNetworks().contains("front"));
    engine.docker("run", "-d", "--name", "always", "--restart", "always", "--stop-timeout", "0", "--network", "front",
        EngineImage.NAME, "sleep", "600").orFail();
    engine.stop();
    engine.start();
    await().atMost(TIMEOUT).until(() -> engine.in("always", "true").succeeded());
    engine.docker("rm", "-f", "always").orFail();
    assertThat(node.await(ends, TaskState.FAILED).getErr()).startsWith("task: non-zero exit (");
    await().atMost(TIMEOUT).until(() -> !networks.hasLinks());
    Task.Builder next = shell("sleep 600", QUICK_END).addNetworks(overlay("back", "10.9.0.9/24"));
    node.assign(next);
    node.await(next, TaskState.RUNNING);
    assertThat(networks.connected.keySet())
        .containsExactly(FakeNetworks.link(inspect(next, "{{.NetworkSettings.Networks.back.EndpointID}}")));
  }
}
