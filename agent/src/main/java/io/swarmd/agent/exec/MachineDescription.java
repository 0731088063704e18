package io.swarmd.agent.exec;

import io.swarmd.api.EngineDescription;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Platform;
import io.swarmd.api.PluginDescription;
import io.swarmd.api.Resources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Describes a node without a Docker Engine in the way an Engine would (dispatch sheet, 5.6.5): the kernel's name for the
 * architecture, all processors, all memory, and the default network drivers, which the scheduler's plugin filter requires.
 */
public final class MachineDescription {

  /** The engine label that names the executor, for constraints such as {@code engine.labels.executor==process}. */
  public static final String EXECUTOR_LABEL = "executor";

  private static final Path HOSTNAME = Path.of("/proc/sys/kernel/hostname");
  private static final long NANOS_PER_CPU = 1_000_000_000L;
  private static final List<String> NETWORK_DRIVERS = List.of("bridge", "host", "ipvlan", "macvlan", "null", "overlay");

  private MachineDescription() {}

  /** A description of the given size. The caller sets the host name. */
  public static NodeDescription of(String executor, String version, int cpus, long memoryBytes) {
    EngineDescription.Builder engine =
        EngineDescription.newBuilder().setEngineVersion(version).putAllLabels(Map.of(EXECUTOR_LABEL, executor));
    NETWORK_DRIVERS.forEach(driver -> engine.addPlugins(plugin("Network", driver)));
    engine.addPlugins(plugin("Volume", "local"));
    return NodeDescription.newBuilder()
        .setPlatform(Platform.newBuilder().setArchitecture(architecture(System.getProperty("os.arch"))).setOs("linux"))
        .setResources(Resources.newBuilder().setNanoCpus(cpus * NANOS_PER_CPU).setMemoryBytes(memoryBytes))
        .setEngine(engine)
        .build();
  }

  /** Converts Java's name of an architecture to the kernel's: {@code amd64} to {@code x86_64}. */
  static String architecture(String javaName) {
    return switch (javaName) {
      case "amd64" -> "x86_64";
      case "x86", "i386" -> "i686";
      case "arm" -> "armv7l";
      default -> javaName;
    };
  }

  /** The host name as set in the kernel. It does not need to resolve to an address. */
  public static String hostname() {
    try {
      return Files.readString(HOSTNAME).strip();
    } catch (IOException unreadable) {
      return "localhost";
    }
  }

  public static PluginDescription plugin(String type, String name) {
    return PluginDescription.newBuilder().setType(type).setName(name).build();
  }
}
