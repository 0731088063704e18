package io.swarmd.model.placement;

import io.swarmd.api.EngineDescription;
import io.swarmd.api.Mount;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Node;
import io.swarmd.api.PluginDescription;
import io.swarmd.api.Task;
import io.swarmd.model.node.NetworkCarrier;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The node's engine has the volume, network and log plugins that the task needs (scheduling sheet, 2.4). A node without an
 * engine description passes. For overlay networks on nodes that run swarmd see {@link RequestedNetworks}.
 *
 * @param logDriver empty for the engine's default
 */
record RequestedPlugins(Set<String> volumeDrivers, Set<String> networkDrivers, String logDriver) {

  private static final String OVERLAY = "overlay";

  static Optional<NodeRule> rule(Task task) {
    String logDriver = task.getSpec().getLogDriver().getName();
    RequestedPlugins plugins = new RequestedPlugins(volumeDrivers(task), networkDrivers(task),
        logDriver.equals("none") ? "" : logDriver);
    return plugins.asksNothing() ? Optional.empty()
        : Optional.of(NodeRule.of(plugins.asksFor(), "missing plugin", plugins::passes));
  }

  private boolean passes(Node node) {
    if (!node.getDescription().hasEngine()) {
      return true;
    }
    EngineDescription engine = node.getDescription().getEngine();
    return volumeDrivers.stream().allMatch(name -> lists(engine, "Volume", name))
        && networkDrivers.stream().allMatch(name -> lists(engine, "Network", name)
            || name.equals(OVERLAY) && NetworkCarrier.of(node) != NetworkCarrier.DOCKER_ENGINE)
        && (logDriver.isEmpty() || listsNoLogPlugin(engine) || lists(engine, "Log", logDriver));
  }

  private String asksFor() {
    // Every Engine has the overlay driver, so it is named only if nothing else can be missing.
    String others = Stream.of(volumeDrivers.stream().sorted(), networkDrivers.stream().sorted(), Stream.of(logDriver))
        .flatMap(names -> names).filter(name -> !name.isEmpty() && !name.equals(OVERLAY)).collect(Collectors.joining(", "));
    return "plugin " + (others.isEmpty() ? OVERLAY : others);
  }

  private boolean asksNothing() {
    return volumeDrivers.isEmpty() && networkDrivers.isEmpty() && logDriver.isEmpty();
  }

  private static Set<String> volumeDrivers(Task task) {
    List<Mount> mounts = task.getSpec().getContainer().getMountsList();
    return mounts.stream().filter(mount -> mount.getType() == Mount.Type.VOLUME)
        .map(mount -> mount.getVolumeOptions().getDriverConfig().getName())
        .filter(name -> !name.isEmpty() && !name.equals("local"))
        .collect(Collectors.toUnmodifiableSet());
  }

  private static Set<String> networkDrivers(Task task) {
    List<NetworkAttachment> networks = task.getNetworksList();
    return networks.stream().map(attachment -> attachment.getNetwork().getDriverState().getName())
        .filter(name -> !name.isEmpty())
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Plugins installed without a tag are listed as {@code name:latest}. */
  private static boolean lists(EngineDescription engine, String type, String name) {
    return engine.getPluginsList().stream().anyMatch(plugin -> plugin.getType().equals(type)
        && (plugin.getName().equals(name) || plugin.getName().equals(name + ":latest")));
  }

  private static boolean listsNoLogPlugin(EngineDescription engine) {
    return engine.getPluginsList().stream().map(PluginDescription::getType).noneMatch("Log"::equals);
  }
}
