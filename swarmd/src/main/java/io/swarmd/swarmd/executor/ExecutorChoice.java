package io.swarmd.swarmd.executor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.swarmd.agent.NodeFeatures;
import io.swarmd.agent.docker.DeferredExecutor;
import io.swarmd.agent.docker.DockerExecutor;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineInfo;
import io.swarmd.agent.exec.MachineDescription;
import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.agent.hollow.HollowExecutor;
import io.swarmd.agent.network.TaskNetworks;
import io.swarmd.agent.process.ProcessExecutor;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.network.NetworkedExecutor;
import io.swarmd.network.NoNetworks;
import io.swarmd.network.NodeNetworks;
import io.swarmd.network.proxy.ProxyExecutor;
import io.swarmd.swarmd.flags.InvalidOption;
import io.swarmd.swarmd.flags.Options;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.StreamSupport;

/** The values of {@code --executor}. */
public enum ExecutorChoice {
  /** Containers if a Docker Engine is present or appears later; processes until then. */
  AUTO,
  PROCESS,
  DOCKER,
  HOLLOW,
  /** Not a value of the flag: the Engine on this machine is itself a node and runs the tasks. */
  BESIDE;

  private static final int HOLLOW_CPUS = 1024;
  private static final long HOLLOW_MEMORY_BYTES = 1L << 44;

  /** @throws IllegalArgumentException naming the valid values, for any other text */
  public static ExecutorChoice parse(String text) {
    for (ExecutorChoice choice : List.of(AUTO, PROCESS, DOCKER, HOLLOW)) {
      if (choice.name().toLowerCase(Locale.ROOT).equals(text)) {
        return choice;
      }
    }
    throw new IllegalArgumentException("executor \"" + text + "\" is not one of auto, process, docker or hollow");
  }

  /**
   * Resolves the choice by asking the Engine; call it before doing anything that needs one. If the user gave the Engine's
   * address, this waits for the Engine.
   *
   * @throws InvalidOption when containers are requested and no Engine is at the default address
   */
  public ExecutorChoice resolveChoice(Options options) {
    if (this != AUTO && this != DOCKER) {
      return this;
    }
    try {
      requireEngine(options);
      return DOCKER;
    } catch (IllegalStateException away) {
      if (this == DOCKER && options.configuredEngine.isEmpty()) {
        throw new InvalidOption(away.getMessage()
            + "; start it, give its address with --engine-addr, or use --executor process");
      }
      return options.configuredEngine.isEmpty() ? AUTO : DOCKER;
    }
  }

  /** Choosing the Engine stops tasks that run as processes, so in that case it must actually respond. */
  private void requireEngine(Options options) {
    if (this == AUTO && options.configuredEngine.isEmpty() && ProcessExecutor.hasTasks(records(options.stateDirectory))) {
      try (Engine engine = new Engine(options.engineAddress())) {
        EngineInfo.requirePing(engine);
      }
    } else {
      DockerExecutor.requireAnswer(options.engineAddress());
    }
  }

  /**
   * Corrects the choice once the managers are known: if this machine's Engine is a node of the same swarm, this node runs no
   * tasks. An explicit choice of processes is kept. If the Engine times out, its last response is used.
   */
  public ExecutorChoice beside(LocalEngine engine, Collection<KnownManager> managers, Path stateDirectory) throws IOException {
    if (this == PROCESS || managers.isEmpty()) {
      return this;
    }
    Path marker = stateDirectory.resolve("beside-engine");
    boolean isBeside =
        EngineMembership.at(engine.address()).map(swarm -> swarm.sharesManagerWith(managers))
        .orElseGet(() -> Files.exists(marker));
    if (isBeside) {
      Files.write(marker, new byte[0]);
    } else {
      Files.deleteIfExists(marker);
    }
    return isBeside ? BESIDE : this;
  }

  /**
   * Opens the executor of a resolved choice, together with the networks of its tasks.
   *
   * @param stateDirectory the node's; records of processes are stored below it
   * @param nodeId the node whose tasks it runs
   * @param features where the executor's images, volumes and networks register
   * @throws IOException when the directory cannot be written
   * @throws IllegalStateException when this machine lacks something the executor needs, with a message that names it
   */
  public TaskExecutor open(Path stateDirectory, LocalEngine engine, String nodeId, Networks networks, NodeFeatures features)
      throws IOException {
    return switch (this) {
      case HOLLOW, BESIDE -> new HollowExecutor(MachineDescription.hostname(), HOLLOW_CPUS, HOLLOW_MEMORY_BYTES, engine.labels());
      case PROCESS -> processes(stateDirectory, nodeId, networks, features, (processes, _) -> processes);
      case AUTO -> processes(stateDirectory, nodeId, networks, features, (processes, taskNetworks) -> DeferredExecutor.start(
          engine.addressSupplier(), Optional.of(processes),
          () -> beside(stateDirectory, engine, nodeId, taskNetworks).register(features, taskNetworks)));
      case DOCKER -> {
        stopProcesses(stateDirectory);
        yield DeferredExecutor.start(
            engine.addressSupplier(), Optional.empty(), () -> containers(stateDirectory, engine, nodeId, networks, features));
      }
    };
  }

  private static TaskExecutor processes(Path stateDirectory, String nodeId, Networks networks, NodeFeatures features,
      BiFunction<TaskExecutor, TaskNetworks, TaskExecutor> wrap) throws IOException {
    TaskNetworks taskNetworks = networks.open(nodeId);
    try {
      return networked(wrap.apply(ProcessExecutor.open(records(stateDirectory), real(taskNetworks)), taskNetworks), taskNetworks,
          stateDirectory, features);
    } catch (IOException | RuntimeException failure) {
      taskNetworks.close();
      throw failure;
    }
  }

  private static TaskExecutor networked(TaskExecutor executor, TaskNetworks networks, Path stateDirectory,
      NodeFeatures features) {
    if (networks instanceof NodeNetworks real) {
      real.saveIn(Networks.savedState(stateDirectory), features::localProxyItems);
    }
    NetworkedExecutor networked = new NetworkedExecutor(
        networks instanceof NodeNetworks real ? new ProxyExecutor(executor, real, proxies(stateDirectory)) : executor, networks);
    features.onNetworks(networked);
    return networked;
  }

  static Path records(Path stateDirectory) {
    return stateDirectory.resolve("worker").resolve("processes");
  }

  /** Separate from other processes, because proxies keep running when an Engine appears. */
  static Path proxies(Path stateDirectory) {
    return stateDirectory.resolve("worker").resolve("doors");
  }

  /** Stops the tasks that ran as processes before there was an Engine; nothing else would manage them. */
  private static void stopProcesses(Path stateDirectory) throws IOException {
    if (Files.exists(records(stateDirectory))) {
      ProcessExecutor.open(records(stateDirectory)).sweep(Set.of());
    }
  }

  /** For an Engine that appears while processes run: it uses the same networks. */
  private static DockerExecutor beside(Path stateDirectory, LocalEngine engine, String nodeId, TaskNetworks taskNetworks) {
    if (real(taskNetworks).isEmpty()) {
      return engine.open(stateDirectory, nodeId, Optional.empty());
    }
    if (!EngineSocket.isInThisNetwork(engine.address())) {
      throw new IllegalStateException("the Docker Engine at " + engine.address() + " is not in the network of swarmd: name it "
          + "with --engine-addr to run containers without networks of the cluster");
    }
    return engine.open(stateDirectory, nodeId, Optional.of(taskNetworks));
  }

  /** An Engine that does not support our networks can still run containers. */
  private static TaskExecutor containers(Path stateDirectory, LocalEngine engine, String nodeId, Networks networks,
      NodeFeatures features) {
    TaskNetworks taskNetworks = networks.open(nodeId, engine.address());
    if (real(taskNetworks).isPresent()) {
      try {
        return networked(engine.open(stateDirectory, nodeId, Optional.of(taskNetworks)).register(features, taskNetworks),
            taskNetworks,
            stateDirectory, features);
      } catch (IllegalStateException refusal) {
        taskNetworks.close();
        taskNetworks = Networks.unsupported(refusal.getMessage());
      }
    }
    return networked(engine.open(stateDirectory, nodeId, Optional.empty()).register(features, taskNetworks), taskNetworks,
        stateDirectory,
        features);
  }

  private static Optional<TaskNetworks> real(TaskNetworks networks) {
    return Optional.of(networks).filter(found -> !(found instanceof NoNetworks));
  }

  /**
   * The swarm that this machine's Docker Engine belongs to as a node of its own. The Engine receives tasks for the machine
   * directly, so a swarmd node on the same machine only acts as a manager.
   *
   * @param managers the managers that the Engine reports
   */
  record EngineMembership(JsonNode managers) {

    private static final int SECONDS = 10;

    /** Queries the Engine; a missing one is in no swarm. Empty on timeout. */
    static Optional<EngineMembership> at(String address) {
      return CompletableFuture.supplyAsync(() -> {
        try (Engine engine = new Engine(address)) {
          return Optional.of(of(engine.json("/info")));
        }
      }, work -> Thread.ofVirtual().name("engine-membership").start(work))
          .completeOnTimeout(Optional.empty(), SECONDS, TimeUnit.SECONDS).exceptionally(away -> Optional.of(none())).join();
    }

    static EngineMembership of(JsonNode info) {
      return new EngineMembership(info.path("Swarm").path("RemoteManagers"));
    }

    private static EngineMembership none() {
      return new EngineMembership(MissingNode.getInstance());
    }

    /** Whether the Engine uses one of these managers, too. */
    boolean sharesManagerWith(Collection<KnownManager> others) {
      return StreamSupport.stream(managers.spliterator(), false)
          .map(manager -> new KnownManager(manager.path("NodeID").asText(), manager.path("Addr").asText()))
          .anyMatch(manager -> others.stream().anyMatch(other -> isSame(manager, other)));
    }

    /** Compares host names as well, because an operator may have entered one in place of the address. */
    private static boolean isSame(KnownManager one, KnownManager other) {
      return !one.nodeId().isEmpty() && one.nodeId().equals(other.nodeId())
          || resolved(one).isPresent() && resolved(one).equals(resolved(other));
    }

    private static Optional<InetSocketAddress> resolved(KnownManager manager) {
      try {
        HostAndPort address = HostAndPort.parse(manager.address());
        return Optional.of(new InetSocketAddress(address.host(), address.port())).filter(found -> !found.isUnresolved());
      } catch (IdentityException none) {
        return Optional.empty();
      }
    }
  }
}
