package io.swarmd.swarmd;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.swarmd.api.Annotations;
import io.swarmd.api.Cluster;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateExtensionRequest;
import io.swarmd.api.CreateResourceRequest;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.BackupBegin;
import io.swarmd.api.v1.BackupGrpc;
import io.swarmd.api.v1.BackupPart;
import io.swarmd.api.v1.TakeBackupRequest;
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
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import picocli.CommandLine;

/** Nodes of one swarm in this process, each as {@code bin/swarmd} would run it, on loopback. */
final class LocalSwarm implements AutoCloseable {

  private static final int CALL_SECONDS = 20;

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

  Node join(String name, String through, String token) throws IOException {
    return start(name, "--join-addr", address(through), "--join-token", token);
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
