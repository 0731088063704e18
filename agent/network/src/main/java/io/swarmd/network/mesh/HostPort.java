package io.swarmd.network.mesh;

import io.swarmd.api.PortConfig;
import io.swarmd.model.port.PortRange;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A port published on this node only (host mode).
 *
 * @param gateway the bridge of the task
 * @param target the task's addresses, one per address family
 */
record HostPort(String taskId, PortRange key, int targetPort, ListenAddresses listenAddresses, String gateway,
    List<Target> target) {

  private static final String PREFIX = "host";
  private static final int WORDS = 5;

  /** Returns the name of the port's chain. From it, the next daemon learns which port a task has. */
  String chain() {
    return chain(key.protocol(), taskId, targetPort) + key.first();
  }

  private static String chain(PortConfig.Protocol protocol, String taskId, int targetPort) {
    return String.join("_", PREFIX, protocol.name().toLowerCase(Locale.ROOT), taskId, Integer.toString(targetPort), "");
  }

  /** Returns the port that a chain publishes, or empty for other chains. */
  static Optional<PortRange> keyIn(String chain) {
    String[] words = chain.split("_");
    return words.length == WORDS && words[0].equals(PREFIX) ? Optional.of(new PortRange(
        PortConfig.Protocol.valueOf(words[1].toUpperCase(Locale.ROOT)), Integer.parseInt(words[WORDS - 1]))) : Optional.empty();
  }

  /** Returns whether the chain publishes a port of the task. */
  static boolean isOf(String chain, String taskId) {
    return keyIn(chain).isPresent() && chain.contains("_" + taskId + "_");
  }

  /** Returns the port number that the chain gives to this port of the task, or empty for other chains. */
  static Optional<Integer> numberIn(String chain, PortConfig port, String taskId) {
    String beginning = chain(port.getProtocol(), taskId, port.getTargetPort());
    return chain.startsWith(beginning)
        ? Optional.of(Integer.parseInt(chain.substring(beginning.length()))) : Optional.empty();
  }
}
