package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.swarmd.api.Annotations;
import io.swarmd.api.Cluster;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateExtensionRequest;
import io.swarmd.api.CreateResourceRequest;
import io.swarmd.api.GetNodeRequest;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.Resource;
import io.swarmd.api.UpdateClusterRequest;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.v1.BackupBegin;
import io.swarmd.api.v1.BackupGrpc;
import io.swarmd.api.v1.BackupPart;
import io.swarmd.api.v1.DescribeReplicaRequest;
import io.swarmd.api.v1.ReplicaGrpc;
import io.swarmd.api.v1.TakeBackupRequest;
import io.swarmd.identity.boringssl.BoringSsl;
import io.swarmd.identity.transport.ControlSocket;
import io.swarmd.swarmd.flags.DataPath;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.swarmd.node.Node;
import io.swarmd.testtools.CallDeadline;
import io.swarmd.testtools.Ports;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import picocli.CommandLine;

/** Nodes of one swarm in this process, each as {@code bin/swarmd} would run it, on loopback. */
final class LocalSwarm implements AutoCloseable {

  /** Five seconds. With the default of one, managers lose their leader when the machine is busy. */
  static final int ELECTION_TICKS = 50;

  static final String OUT_OF_SEQUENCE = "update out of sequence";

  private static final int CALL_SECONDS = 20;
  private static final Duration POLL = Duration.ofMillis(20);

  static {
    // As the daemon does. The JDK's TLS takes ten times as long.
    BoringSsl.use();
  }

  private record Running(Node node, ManagedChannel control, int port) {}

  private final Path base;
  private final String host;
  private final Map<String, Running> nodes = new LinkedHashMap<>();

  LocalSwarm(Path base) {
    this(base, "127.0.0.1");
  }

  /** @param host an address of this machine that nodes elsewhere can reach */
  LocalSwarm(Path base, String host) {
    this.base = base;
    this.host = host;
  }

  /** Starts a node with additional flags. */
  Node start(String name, String... flags) throws IOException {
    int port = Ports.free();
    Node node = Node.start(options(name, port, flags));
    nodes.put(name, new Running(node, ControlSocket.channel(socket(name)).build(), port));
    return node;
  }

  /** The options with which the node would be started. */
  Options options(String name, int port, String... flags) {
    Options options = new Options();
    options.executor = "hollow";
    // These nodes run in the network namespace of the test process.
    options.dataPath.address = DataPath.OFF;
    options.electionTick = ELECTION_TICKS;
    new CommandLine(options).parseArgs(flags);
    options.stateDirectory = base.resolve(name);
    options.listenControlApi = socket(name).toString();
    options.listenRemoteApi = host + ":" + port;
    if (options.advertiseRemoteApi.isEmpty()) {
      // Set explicitly, so that no manager warns that others may not reach loopback.
      options.advertiseRemoteApi = options.listenRemoteApi;
    }
    options.hostname = name;
    options.check();
    return options;
  }

  /** Starts a node that joins. A manager is a member when this returns. */
  Node join(String name, String through, String token) throws IOException {
    Node node = start(name, "--join-addr", address(through), "--join-token", token);
    if (node.isManager()) {
      await(name + " is a member").pollInterval(POLL).until(() -> node.ownManager().isPresent());
    }
    return node;
  }

  /** Waits until all running managers are members, and have applied all that was committed before this call. */
  void awaitApplied() {
    List<Running> managers = nodes.values().stream().filter(running -> running.node().isManager()).toList();
    await("all managers are members").pollInterval(POLL)
        .until(() -> managers.stream().allMatch(manager -> manager.node().ownManager().isPresent()));
    long committed = managers.stream().mapToLong(LocalSwarm::version).max().orElseThrow();
    await("all managers have version " + committed).pollInterval(POLL)
        .until(() -> managers.stream().allMatch(manager -> version(manager) >= committed));
  }

  private static long version(Running manager) {
    return ReplicaGrpc.newBlockingStub(manager.control()).withWaitForReady().withInterceptors(new CallDeadline(CALL_SECONDS))
        .describeReplica(DescribeReplicaRequest.getDefaultInstance()).getVersion();
  }

  /** Changes the spec that a node has now. */
  void updateNode(String manager, String nodeId, Consumer<NodeSpec.Builder> change) {
    untilInSequence(() -> {
      var node = control(manager).getNode(GetNodeRequest.newBuilder().setNodeId(nodeId).build()).getNode();
      UpdateNodeRequest.Builder request =
          UpdateNodeRequest.newBuilder().setNodeId(nodeId).setNodeVersion(node.getMeta().getVersion()).setSpec(node.getSpec());
      change.accept(request.getSpecBuilder());
      control(manager).updateNode(request.build());
    });
  }

  /** Sends a request that begins with the cluster as it is now. */
  void updateCluster(String manager, Consumer<UpdateClusterRequest.Builder> change) {
    untilInSequence(() -> {
      Cluster cluster = cluster(manager);
      UpdateClusterRequest.Builder request = UpdateClusterRequest.newBuilder().setClusterId(cluster.getId())
          .setClusterVersion(cluster.getMeta().getVersion()).setSpec(cluster.getSpec());
      change.accept(request);
      control(manager).updateCluster(request.build());
    });
  }

  /** The leader writes to these objects too. If that comes between a client's read and its update, the client begins again. */
  private static void untilInSequence(Runnable readAndUpdate) {
    await("an update in sequence").pollDelay(Duration.ZERO).pollInSameThread()
        .ignoreExceptionsMatching(refused -> String.valueOf(refused.getMessage()).contains(OUT_OF_SEQUENCE))
        .untilAsserted(readAndUpdate::run);
  }

  /** Stops a node without notifying the others; closes its port and socket. */
  void stop(String name) {
    end(nodes.remove(name));
  }

  private static void end(Running running) {
    running.control().shutdownNow();
    running.node().close();
  }

  String address(String name) {
    return host + ":" + nodes.get(name).port();
  }

  /** A channel to a manager's control socket. */
  Channel channel(String name) {
    return nodes.get(name).control();
  }

  /** A manager's control API, as swarmctl uses it. */
  ControlGrpc.ControlBlockingStub control(String name) {
    return ControlGrpc.newBlockingStub(channel(name)).withInterceptors(new CallDeadline(CALL_SECONDS));
  }

  Cluster cluster(String manager) {
    return control(manager).listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0);
  }

  /** Creates a kind called car and one resource of it, whose payload has a type unknown to the managers. */
  Resource createResource(String manager, String payloadType, String payload) {
    Annotations car = Annotations.newBuilder().setName("car").build();
    control(manager).createExtension(CreateExtensionRequest.newBuilder().setAnnotations(car).build());
    return control(manager).createResource(CreateResourceRequest.newBuilder().setAnnotations(car).setKind("car")
        .setPayload(Any.newBuilder().setTypeUrl(payloadType).setValue(ByteString.copyFromUtf8(payload)))
        .build()).getResource();
  }

  /** Writes a backup and returns the manager's description of it. */
  BackupBegin backup(String manager, Path file) throws IOException {
    BackupBegin begin = BackupBegin.getDefaultInstance();
    Iterator<BackupPart> parts = BackupGrpc.newBlockingStub(channel(manager))
        .takeBackup(TakeBackupRequest.getDefaultInstance());
    try (OutputStream out = Files.newOutputStream(file)) {
      while (parts.hasNext()) {
        BackupPart part = parts.next();
        begin = part.hasBegin() ? part.getBegin() : begin;
        part.getData().writeTo(out);
      }
    }
    return begin;
  }

  private Path socket(String name) {
    return base.resolve(name + ".sock");
  }

  /** A short path, because the length of socket names is limited. */
  static Path temporaryDirectory() throws IOException {
    return Files.createTempDirectory("swarm");
  }

  /** Stops all at once: one after the other, the last managers would wait for those already gone. */
  @Override
  public void close() {
    List<Running> all = List.copyOf(nodes.values());
    nodes.clear();
    try (ExecutorService each = Executors.newVirtualThreadPerTaskExecutor()) {
      all.forEach(running -> each.execute(() -> end(running)));
    }
  }
}
