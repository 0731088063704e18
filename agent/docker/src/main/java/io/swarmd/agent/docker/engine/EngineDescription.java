package io.swarmd.agent.docker.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.github.dockerjava.api.model.Info;
import io.swarmd.agent.exec.MachineDescription;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Platform;
import io.swarmd.api.PluginDescription;
import io.swarmd.api.Resources;
import io.swarmd.model.container.NodeRequirement;
import io.swarmd.model.engine.EngineApi;
import io.swarmd.model.network.NetworkDrivers;
import io.swarmd.model.schedule.ThirdPartyProgram;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Describes a node by the data of its Docker Engine (dispatch sheet, 5.6.5). */
public final class EngineDescription {

  private static final long NANOS_PER_CPU = 1_000_000_000L;
  private static final Comparator<PluginDescription> ORDER =
      Comparator.comparing(PluginDescription::getType).thenComparing(PluginDescription::getName);

  private EngineDescription() {}

  /** @param info as the Engine reports it */
  static NodeDescription describe(Engine engine, Info info) {
    JsonNode plugins = plugins(engine);
    NodeDescription.Builder node = of(info, plugins).toBuilder();
    SortedMap<String, NetworkDrivers.Scope> drivers = networkDrivers(engine, plugins);
    if (!drivers.isEmpty()) {
      node.getEngineBuilder().putLabels(NetworkDrivers.LABEL, NetworkDrivers.label(drivers));
    }
    List<ThirdPartyProgram> controllers = StandaloneControllers.in(engine);
    if (!controllers.isEmpty()) {
      node.getEngineBuilder().putLabels(ThirdPartyProgram.LABEL, ThirdPartyProgram.label(controllers));
    }
    engine.api().ifPresent(api -> node.getEngineBuilder().putLabels(EngineApi.LABEL, api.toString()));
    node.getEngineBuilder().putLabels(NodeRequirement.RUNTIMES,
        info.getRuntimes() == null ? "" : String.join(",", new TreeSet<>(info.getRuntimes().keySet())));
    return node.build();
  }

  /** The scopes of the managed network plugins. Docker accepts no legacy plugins for swarm networks either. */
  private static SortedMap<String, NetworkDrivers.Scope> networkDrivers(Engine engine, JsonNode plugins) {
    SortedMap<String, NetworkDrivers.Scope> scopes = new TreeMap<>();
    for (PluginDescription plugin : plugins(Map.of(), plugins)) {
      if (plugin.getType().equals("Network") && NetworkDrivers.isThirdParty(plugin.getName())) {
        try {
          engine.postJson("/networks/create", NetworkDrivers.scopeProbe(plugin.getName()));
        } catch (EngineRefusal expected) {
          NetworkDrivers.scopeByProbe(expected.status()).ifPresent(scope -> scopes.put(plugin.getName(), scope));
        }
      }
    }
    return scopes;
  }

  /** The Engine's plugins; empty if the call fails. Podman does not have it, and a proxy may refuse it. */
  private static JsonNode plugins(Engine engine) {
    try {
      return engine.json("/plugins");
    } catch (EngineRefusal unknown) {
      return MissingNode.getInstance();
    }
  }

  static NodeDescription of(Info info, JsonNode plugins) {
    NodeDescription.Builder node = NodeDescription.newBuilder()
        .setHostname(text(info.getName()))
        .setPlatform(Platform.newBuilder().setArchitecture(text(info.getArchitecture())).setOs(text(info.getOsType())))
        .setResources(Resources.newBuilder()
            .setNanoCpus(number(info.getNCPU()) * NANOS_PER_CPU)
            .setMemoryBytes(number(info.getMemTotal())));
    node.getEngineBuilder()
        .setEngineVersion(text(info.getServerVersion()))
        .putAllLabels(labels(info.getLabels()))
        .addAllPlugins(plugins(info.getPlugins(), plugins));
    return node.build();
  }

  private static String text(String given) {
    return given == null ? "" : given;
  }

  private static long number(Number given) {
    return given == null ? 0 : given.longValue();
  }

  /** The Engine's labels, and one that names the executor. */
  private static Map<String, String> labels(String[] given) {
    Map<String, String> labels = new TreeMap<>();
    for (String label : given == null ? new String[0] : given) {
      int equals = label.indexOf('=');
      if (equals >= 0) {
        labels.put(label.substring(0, equals), label.substring(equals + 1));
      }
    }
    labels.put(MachineDescription.EXECUTOR_LABEL, "docker");
    return labels;
  }

  private static List<PluginDescription> plugins(Map<String, List<String>> builtIn, JsonNode added) {
    Set<PluginDescription> plugins = new LinkedHashSet<>();
    if (builtIn != null) {
      builtIn.forEach((type, names) -> {
        if (names != null) {
          names.forEach(name -> plugins.add(MachineDescription.plugin(type, name)));
        }
      });
    }
    // Every Engine lists this driver. If it was missing, tasks with such networks would wait without a reason; so they come here
    // and are refused with one.
    plugins.add(MachineDescription.plugin("Network", "overlay"));
    // Podman takes Docker's name for its own driver that writes files, but does not list it.
    if (plugins.contains(MachineDescription.plugin("Log", "k8s-file"))) {
      plugins.add(MachineDescription.plugin("Log", "json-file"));
    }
    added.forEach(plugin -> addTo(plugins, plugin));
    List<PluginDescription> sorted = new ArrayList<>(plugins);
    sorted.sort(ORDER);
    return sorted;
  }

  private static void addTo(Set<PluginDescription> plugins, JsonNode plugin) {
    if (!plugin.path("Enabled").asBoolean()) {
      return;
    }
    plugin.path("Config").path("Interface").path("Types").forEach(type -> {
      String kind = type.isTextual() ? type.asText()
          : type.path("Prefix").asText() + "." + type.path("Capability").asText();
      if (kind.startsWith("docker.")) {
        plugins.add(MachineDescription.plugin(typeOf(kind.substring("docker.".length())), plugin.path("Name").asText()));
      }
    });
  }

  /** Converts a type such as {@code volumedriver/1.0} to the one that the scheduler uses. */
  private static String typeOf(String kind) {
    int slash = kind.indexOf('/');
    String capability = slash < 0 ? kind : kind.substring(0, slash);
    return switch (capability) {
      case "volumedriver" -> "Volume";
      case "networkdriver" -> "Network";
      case "logdriver" -> "Log";
      default -> capability;
    };
  }
}
