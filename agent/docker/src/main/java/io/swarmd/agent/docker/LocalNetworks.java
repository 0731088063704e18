package io.swarmd.agent.docker;

import com.github.dockerjava.api.command.CreateNetworkCmd;
import com.github.dockerjava.api.model.Network;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.engine.RecentAnswers;
import io.swarmd.agent.docker.plugin.NetworkCopies;
import io.swarmd.agent.docker.request.NetworkRequest;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.IPAMConfig;
import io.swarmd.model.network.EngineCopy;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Docker networks of this node's tasks (dispatch sheet, 5.5.1). They are created before the first task that needs them and
 * removed after the last. An existing network of the same name is used, but never removed.
 */
final class LocalNetworks {

  private static final Logger log = LoggerFactory.getLogger(LocalNetworks.class);
  /** How long an unused cluster network is kept, because another task or a manually started container may need it soon. */
  private static final Duration LINGER = Duration.ofSeconds(10);

  private final Engine engine;
  private final Map<String, Set<String>> users = new ConcurrentHashMap<>();
  /** Held while the Engine creates or removes networks. */
  private final Object lock = new Object();
  /** The name of each network that was found or created, by its id. */
  private final RecentAnswers<String, String> present = new RecentAnswers<>();
  private volatile boolean removing;

  LocalNetworks(Engine engine) {
    this.engine = engine;
  }

  /**
   * Records that a task needs the networks, so that they are kept. Must not wait for the lock: its holder may be waiting for the
   * Engine, and the Engine for this task's address.
   */
  void use(String taskId, List<NetworkRequest> networks) {
    networks.forEach(network -> users.merge(network.name(), new HashSet<>(Set.of(taskId)), (tasks, added) -> {
      tasks.addAll(added);
      return tasks;
    }));
  }

  /**
   * Creates the networks that do not exist.
   *
   * @throws IllegalArgumentException for a network that spans nodes
   */
  void make(List<NetworkRequest> networks) {
    for (NetworkRequest network : networks) {
      if (network.isOverlay()) {
        throw new IllegalArgumentException("no overlay networks on this node, as its Engine is not in the swarm "
            + "itself: for " + network.name()
            + ", use nodes whose Engine has joined, a local driver such as bridge, or ports published in host mode");
      }
      if (network.predefined()) {
        continue;
      }
      if (removing) {
        makeLocked(network);
      } else {
        present.get(network.id(), () -> Optional.of(findOrMake(network)));
      }
    }
  }

  /** The same after the Engine has missed one of them. */
  void makeAgain(List<NetworkRequest> networks) {
    networks.forEach(network -> present.forget(network.id()));
    make(networks);
  }

  private String findOrMake(NetworkRequest network) {
    if (!hasCopy(network)) {
      makeLocked(network);
    }
    return network.name();
  }

  private void makeLocked(NetworkRequest network) {
    synchronized (lock) {
      make(network);
    }
  }

  /** Whether an earlier task has made the network. That needs no lock, since no removal begins after {@link #use}. */
  private boolean hasCopy(NetworkRequest network) {
    try {
      return network.id().equals(engine.json("/networks/" + URLEncoder.encode(network.name(), StandardCharsets.UTF_8))
          .path("Labels").path(EngineCopy.LABEL).textValue());
    } catch (EngineRefusal missing) {
      return false;
    }
  }

  private void make(NetworkRequest network) {
    try {
      engine.ask(client -> withSettings(client.createNetworkCmd(), network).withName(network.name())
          .withDriver(network.driver()).withLabels(Map.of(EngineCopy.LABEL, network.id())).withCheckDuplicate(true).exec());
    } catch (EngineRefusal refused) {
      // A network with this name exists already, or another network uses its subnet.
      if (!refused.isConflict() || !isThere(network)) {
        throw refused;
      }
      if (network.isCarried()) {
        requireClusterNetwork(network);
      }
    }
  }

  /** Sets a config-only network to copy the settings from. The library has no method for it. */
  private CreateNetworkCmd withSettings(CreateNetworkCmd command, NetworkRequest network) {
    if (network.settingsFrom().isEmpty()) {
      return command.withOptions(network.driverOptions()).withIpam(ipam(network)).withInternal(network.internal())
          .withEnableIpv6(network.ipv6Enabled());
    }
    Network settings = engine.ask(client -> client.inspectNetworkCmd().withNetworkId(network.settingsFrom()).exec());
    return command.withOptions(settings.getOptions()).withIpam(settings.getIpam()).withInternal(settings.getInternal())
        .withEnableIpv6(settings.getEnableIPv6());
  }

  private boolean isThere(NetworkRequest network) {
    return engine.ask(client -> client.listNetworksCmd().exec()).stream()
        .anyMatch(found -> found.getName().equals(network.name()));
  }

  /**
   * Makes sure that the existing network of this name is the cluster's, because containers would otherwise be in the wrong
   * network. Replaces a copy of an earlier cluster network; fails for any other network.
   */
  private void requireClusterNetwork(NetworkRequest network) {
    Network found = engine.ask(client -> client.inspectNetworkCmd().withNetworkId(network.name()).exec());
    if (network.id().equals(found.getLabels().get(EngineCopy.LABEL))) {
      return;
    }
    if (found.getLabels().containsKey("com.docker.compose.project") && !found.getDriver().equals(network.driver())) {
      // With another name for the network, the task would start beside the project's containers, on their data.
      throw new IllegalStateException("Docker Compose has a network named " + network.name() + " on this node: run \"docker "
          + "compose --project-name " + found.getLabels().get("com.docker.compose.project") + " down\" there");
    }
    if (!found.getDriver().equals(network.driver())) {
      throw new IllegalStateException("this node's Engine has another network named " + network.name() + ", of the driver "
          + found.getDriver() + ", which conflicts with the cluster network: remove it or rename one of them");
    }
    try {
      engine.ask(client -> client.removeNetworkCmd(found.getId()).exec());
    } catch (EngineRefusal refused) {
      throw refused.isConflict() ? new TemporaryFailure(stillInUse(found), refused) : refused;
    }
    make(network);
  }

  /** An Engine can miscount the endpoints of a network, and counts them again only when it starts. */
  private static String stillInUse(Network former) {
    String problem = "the cluster's former network " + former.getName() + " is still in use on this node";
    List<String> names = former.getContainers().values().stream().map(Network.ContainerNetworkConfig::getName).sorted().toList();
    if (names.isEmpty()) {
      return problem + ", but the Engine lists no container in it: if this persists, restart Docker there";
    }
    return problem + ", by " + String.join(", ", names);
  }

  private static Network.Ipam ipam(NetworkRequest network) {
    Network.Ipam ipam = new Network.Ipam().withConfig(network.ipam().getConfigsList().stream()
        .filter(config -> !config.getSubnet().isEmpty()).map(LocalNetworks::ipam).toList());
    String driver = network.ipam().getDriver().getName();
    return driver.isEmpty() ? ipam : ipam.withDriver(driver);
  }

  private static Network.Ipam.Config ipam(IPAMConfig spec) {
    Network.Ipam.Config config = new Network.Ipam.Config().withSubnet(spec.getSubnet());
    if (!spec.getRange().isEmpty()) {
      config.withIpRange(spec.getRange());
    }
    if (!spec.getGateway().isEmpty()) {
      config.withGateway(spec.getGateway());
    }
    return config;
  }

  /** Connects a container to those of its networks that it is not in yet. */
  void connect(String container, List<NetworkRequest> networks, Set<String> joined) {
    for (NetworkRequest network : networks) {
      if (!joined.contains(network.name())) {
        engine.ask(client -> client.connectToNetworkCmd().withContainerId(container).withNetworkId(network.name())
            .withContainerNetwork(network.endpoint()).exec());
      }
    }
  }

  /** Records that a task has been removed, and removes the networks that no other task needs. */
  void release(String taskId, List<NetworkRequest> networks) {
    whileRemoving(() -> {
      for (NetworkRequest network : networks) {
        users.computeIfPresent(network.name(), (name, tasks) -> {
          tasks.remove(taskId);
          return tasks.isEmpty() ? null : tasks;
        });
        if (!users.containsKey(network.name()) && !network.predefined() && !network.isOverlay()) {
          if (network.isCarried()) {
            CompletableFuture.delayedExecutor(LINGER.toSeconds(), TimeUnit.SECONDS, Thread::startVirtualThread)
                .execute(this::sweepIfPossible);
          } else {
            remove(network);
          }
        }
      }
    });
  }

  private void whileRemoving(Runnable removal) {
    synchronized (lock) {
      removing = true;
      try {
        removal.run();
      } finally {
        present.forgetAll();
        removing = false;
      }
    }
  }

  private void sweepIfPossible() {
    try {
      sweep();
    } catch (RuntimeException away) {
      log.debug("cluster networks will be cleaned up when the Engine is back", away);
    }
  }

  /** Removes all unused copies of cluster networks. */
  void sweep() {
    NetworkCopies copies = new NetworkCopies(engine);
    // Before the lock, because a starting Engine answers late.
    List<Network> all = copies.list();
    whileRemoving(() -> {
      // Stopped containers count, because they could not start again without this very network.
      all.stream().filter(network -> !users.containsKey(network.getName()) && copies.containersIn(network).isEmpty())
          .forEach(network -> remove(network.getId()));
    });
  }

  private void remove(NetworkRequest network) {
    EngineRefusal.ifFound(() -> engine.ask(client -> client.inspectNetworkCmd().withNetworkId(network.name()).exec()))
        .filter(found -> found.getLabels() != null && network.id().equals(found.getLabels().get(EngineCopy.LABEL)))
        .ifPresent(found -> remove(found.getId()));
  }

  /** Does nothing if the network no longer exists or is in use. */
  private void remove(String networkId) {
    engine.tryRemove(client -> client.removeNetworkCmd(networkId).exec());
  }
}
