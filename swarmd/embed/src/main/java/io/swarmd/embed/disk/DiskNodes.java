package io.swarmd.embed.disk;

import io.grpc.Channel;
import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.JoinTokens;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.embed.start.Deadline;
import io.swarmd.embed.start.NodePlan;
import io.swarmd.embed.start.NodeStarter;
import io.swarmd.embed.start.StartedNode;
import io.swarmd.embed.start.TemporaryDirectory;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.identity.file.StoredNode;
import io.swarmd.identity.transport.NettyThreads;
import io.swarmd.swarmd.flags.DataPath;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.swarmd.node.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Starts the nodes of a swarm whose managers store their state in a directory. The first manager creates the swarm, and the
 * others join it; nodes that were members before just start.
 */
public final class DiskNodes implements NodeStarter {

  private static final String HOST = "127.0.0.1:";

  private final SwarmDirectory directory;
  private final NodePlan bootstrapNode;
  /** For control sockets, because their paths must be short. */
  private final TemporaryDirectory sockets;
  /** A channel to the first manager, once the swarm can be joined. */
  private final CompletableFuture<Channel> firstManager = new CompletableFuture<>();
  private final Object joining = new Object();

  /** @param nodes all nodes that will be started */
  public DiskNodes(Path directory, List<NodePlan> nodes) {
    this.directory = SwarmDirectory.open(directory.toAbsolutePath(), nodes);
    this.bootstrapNode = nodes.getFirst();
    this.sockets = TemporaryDirectory.create();
    SharedThreads.acquire();
  }

  @Override
  public StartedNode start(NodePlan plan, TaskExecutor executor) {
    try {
      Options options = options(plan, executor);
      if (plan.equals(bootstrapNode) || StoredNode.in(directory.of(plan)).exists()) {
        return started(plan, options);
      }
      JoinTokens tokens = tokens(Deadline.await(firstManager, "the first manager"));
      options.joinAddress = HOST + directory.port(bootstrapNode);
      options.joinToken = plan.isManager() ? tokens.getManager() : tokens.getWorker();
      if (!plan.isManager()) {
        return started(plan, options);
      }
      synchronized (joining) { // managers join one after the other
        return started(plan, options);
      }
    } catch (RuntimeException failed) {
      executor.close();
      if (plan.equals(bootstrapNode)) {
        firstManager.completeExceptionally(failed);
      }
      throw failed;
    }
  }

  private StartedNode started(NodePlan plan, Options options) {
    Node node = Node.start(options);
    try {
      Deadline.await(node.ready(), "the managers to let " + plan.name() + " in");
      if (plan.isManager()) {
        Deadline.until(() -> node.ownManager().isPresent(), plan.name() + " to be one of the managers");
      }
      if (plan.equals(bootstrapNode)) {
        firstManager.complete(node.ownManager().orElseThrow());
      }
      return new DiskNode(node);
    } catch (RuntimeException failed) {
      node.close();
      throw failed;
    }
  }

  private Options options(NodePlan plan, TaskExecutor executor) {
    Options options = new Options();
    options.executor = "hollow";
    options.ownExecutor = Optional.of(executor);
    // Tasks inside this program have no network of their own.
    options.dataPath.address = DataPath.OFF;
    options.hostname = plan.name();
    options.stateDirectory = directory.of(plan);
    options.listenControlApi = sockets.path().resolve(plan.name() + ".sock").toString();
    options.listenRemoteApi = HOST + (plan.isManager() ? directory.port(plan) : 0);
    options.advertiseRemoteApi = plan.isManager() ? options.listenRemoteApi : "";
    options.check();
    return options;
  }

  private static JoinTokens tokens(Channel manager) {
    return ControlGrpc.newBlockingStub(manager).withDeadlineAfter(Deadline.SECONDS, TimeUnit.SECONDS)
        .listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0).getRootCa().getJoinTokens();
  }

  @Override
  public void close() {
    sockets.close();
    SharedThreads.release();
  }

  /** The directory of a swarm: a directory for each node, by name, and the port of each manager. */
  private record SwarmDirectory(Path path) {

    /**
     * Creates the directory if it is missing.
     *
     * @throws IllegalArgumentException when it contains a node that is not in the plan
     */
    static SwarmDirectory open(Path path, List<NodePlan> nodes) {
      try {
        Files.createDirectories(path);
        try (Stream<Path> files = Files.list(path)) {
          Optional<String> unplanned = files.filter(Files::isDirectory).map(file -> file.getFileName().toString())
              .filter(name -> nodes.stream().noneMatch(node -> node.name().equals(name))).sorted().findFirst();
          if (unplanned.isPresent()) {
            throw new IllegalArgumentException("directory: " + path + " also contains the node " + unplanned.get()
                + ": use as many managers and workers as were started there, or another directory");
          }
        }
        return new SwarmDirectory(path);
      } catch (IOException unusable) {
        throw new IllegalArgumentException("directory: " + path + " cannot be used: " + unusable, unusable);
      }
    }

    Path of(NodePlan node) {
      return path.resolve(node.name());
    }

    /** The node's port. A manager's port is stable, because the other nodes connect to it. */
    int port(NodePlan node) {
      Path file = path.resolve(node.name() + ".port");
      try {
        if (Files.exists(file)) {
          return Integer.parseInt(Files.readString(file).strip());
        }
        int port = ManagerPorts.choose();
        DurableFile.write(file, (port + "\n").getBytes(StandardCharsets.UTF_8), DurableFile.PUBLIC);
        return port;
      } catch (NumberFormatException damaged) {
        throw new IllegalStateException(file
            + " contains no port: write the manager's port there, as shown in the log of its last run",
            damaged);
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }
  }

  /** Ends the threads that all nodes of this process share when the last swarm on disk is closed. */
  private static final class SharedThreads {

    private static int swarms;

    private SharedThreads() {}

    static synchronized void acquire() {
      swarms++;
    }

    static synchronized void release() {
      swarms--;
      if (swarms == 0) {
        NettyThreads.end();
      }
    }
  }

  /** A node as {@code swarmd} runs it. */
  private record DiskNode(Node node) implements StartedNode {

    @Override
    public String id() {
      return node.id();
    }

    @Override
    public Optional<Channel> manager() {
      return node.ownManager();
    }

    @Override
    public void stop() {
      node.stop();
    }

    @Override
    public void close() {
      node.close();
    }
  }
}
