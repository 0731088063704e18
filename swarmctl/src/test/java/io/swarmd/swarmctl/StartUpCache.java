package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.swarmd.api.Cluster;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.Driver;
import io.swarmd.api.GenericResource;
import io.swarmd.api.IPAMConfig;
import io.swarmd.api.IPAMOptions;
import io.swarmd.api.IssuanceStatus;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.NamedGenericResource;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.NodeTLSInfo;
import io.swarmd.api.Platform;
import io.swarmd.api.PluginDescription;
import io.swarmd.api.Resources;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.release.Release;
import io.swarmd.swarmctl.connection.SocketConnection;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Creates the cache for the start of {@code bin/swarmctl}: loaded and linked classes, and method profiles. It has to be created
 * by the JDK that uses it, with commands that a manager answers. This is no test: the build runs it in the package phase, when
 * the jar exists.
 */
@Tag("start-up-cache")
class StartUpCache {

  private static final BuiltProgram PROGRAM = new BuiltProgram("swarmctl");
  private static final List<String> LINES = List.of("node ls", "node inspect alpha", "service ls", "service inspect web",
      "service ps web", "service scale web=2", "service create --name db --image host --env A=1 --replicas 2",
      "task ls", "node ls -q", "network ls", "network inspect net", "cluster inspect default", "node ls --format json",
      "secret ls", "config ls", "service create", "nowhere", "node ls --help", "--help", "__complete -- node rm a");

  @TempDir private Path directory;

  @Test
  void createCache() throws Exception {
    String built = System.getProperty("program.jar");
    assumeTrue(built != null, "the package step of the build makes the start-up cache");
    Path jar = Path.of(built);
    Path socket = directory.resolve("m.sock");
    try (FakeManager manager = new FakeManager(socket); FakeGateway gateway = new FakeGateway(directory)) {
      fill(manager.control);
      // The first request to a manager may be so slow that the program would take it for one that requires TLS.
      ControlGrpc.newBlockingStub(SocketConnection.connect(socket.toString())).listNodes(ListNodesRequest.getDefaultInstance());
      Stream<String> local = Stream.concat(deploys(), LINES.stream()).map(line -> "--socket " + socket + " " + line);
      List<String> lines = Stream.concat(local, FakeGateway.LINES.stream()).toList();
      Path start = PROGRAM.prepareTraining(jar);
      ProcessBuilder training = PROGRAM.trainingRun(jar, "", TrainingRun.class.getName(), lines);
      training.environment().putAll(gateway.environment());
      assertThat(training.start().waitFor()).as("see swarmctl.log in " + start).isZero();
      assertThat(start.resolve("swarmctl.log")).as("deploys train all of their steps").content()
          .containsSubsequence("Creating service shop_app", "converged", "shop_app is up to date", "converged");
      if (System.getProperty("program.java") != null) { // only packaging needs the list, for the client archive
        manager.control.services.removeIf(service -> !service.getId().equals("s")); // the run creates them again
        assertThat(PROGRAM.startListingRun(jar, TrainingRun.class.getName(), lines, gateway.environment()).waitFor()).isZero();
      }
    }
    PROGRAM.installCache(jar, "");
  }

  /** The first deploy of a stack, and one that changes nothing. */
  private Stream<String> deploys() throws IOException {
    Path file = Files.writeString(directory.resolve("compose.yaml"), """
        services:
          app:
            image: app
            command: sleep 1
            environment: {A: "${A:-1}"}
            ports: ["8080:80"]
            x-route: "shop.test:80 plain"
            volumes: ["data:/data"]
            healthcheck: {test: "true", interval: 1s}
            deploy: {replicas: 1, update_config: {monitor: 1ms}}
        volumes: {data: {}}
        """);
    return Collections.nCopies(2, "stack deploy --timeout 20s -c " + file + " shop").stream();
  }

  /** Sets all fields that real nodes have: classes that are not used here would be loaded from the jars at each start. */
  private static Node node() {
    Node.Builder node = Node.newBuilder().setId("n");
    node.getMetaBuilder().setCreatedAt(Timestamp.newBuilder().setSeconds(1)).getVersionBuilder().setIndex(1);
    node.getSpecBuilder().getAnnotationsBuilder().putLabels("rack", "1");
    node.getDescriptionBuilder().setHostname("alpha").setPlatform(Platform.newBuilder().setOs("linux"))
        .setTlsInfo(NodeTLSInfo.newBuilder().setTrustRoot(ByteString.copyFromUtf8("root")))
        .setResources(Resources.newBuilder().setNanoCpus(1).addGeneric(GenericResource.newBuilder()
            .setNamedResourceSpec(NamedGenericResource.newBuilder().setKind("gpu").setValue("1"))))
        .getEngineBuilder().setEngineVersion("1").putLabels("disk", "ssd")
        .addPlugins(PluginDescription.newBuilder().setType("Network").setName("overlay"));
    node.setRole(NodeRole.MANAGER).getDescriptionBuilder().setCanManage(true).setRelease(Release.CURRENT.number());
    node.getTunnelBuilder();
    node.getDescriptionBuilder().getTunnelBuilder();
    node.getDescriptionBuilder().getNetworkBuilder();
    node.getManagerStatusBuilder().setLeader(true);
    node.getStatusBuilder().setAddr("127.0.0.1").setState(NodeStatus.State.READY);
    node.getCertificateBuilder().setCn("n").getStatusBuilder().setState(IssuanceStatus.State.ISSUED);
    Driver driver = Driver.newBuilder().setName("overlay").putOptions("id", "4096").build();
    node.addAttachmentsBuilder().addAddresses("10.0.0.2/24").getNetworkBuilder().setId("w").setDriverState(driver)
        .setIpam(IPAMOptions.newBuilder().setDriver(driver).addConfigs(IPAMConfig.newBuilder().setSubnet("10.0.0.0/24")))
        .getSpecBuilder().setDriverConfig(driver).getAnnotationsBuilder().setName("ingress");
    return node.build();
  }

  private static void fill(FakeControl control) {
    control.nodes.add(node());
    control.nodes.add(node().toBuilder().setId("o").mergeDescription(NodeDescription.newBuilder().setHostname("beta").build())
        .setRole(NodeRole.WORKER).clearManagerStatus().build());
    Service.Builder service = Service.newBuilder().setId("s");
    service.getSpecBuilder().getAnnotationsBuilder().setName("web");
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("host");
    control.services.add(service.build());
    control.tasks.add(Task.newBuilder().setId("t").setNodeId("n").setServiceId("s").setSpec(service.getSpec().getTask())
        .build());
    Task.Builder deployed = Task.newBuilder().setId("u").setNodeId("n").setServiceId("shop_app").setSlot(1);
    deployed.setDesiredState(TaskState.RUNNING).getStatusBuilder().setState(TaskState.RUNNING)
        .setTimestamp(Timestamp.newBuilder().setSeconds(1)).getContainerBuilder().setContainerId("c");
    control.tasks.add(deployed.build());
    control.onListTasks = () -> control.tasks.set(1, deployed.setSpec(control.services.getLast().getSpec().getTask()).build());
    Network.Builder network = Network.newBuilder().setId("w");
    network.getSpecBuilder().getAnnotationsBuilder().setName("net");
    control.networks.add(network.build());
    Cluster.Builder cluster = Cluster.newBuilder().setId("c");
    cluster.getSpecBuilder().getAnnotationsBuilder().setName("default");
    control.clusters.add(cluster.build());
  }
}
