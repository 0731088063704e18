package io.swarmd.swarmd.swarmmode;

import io.swarmd.swarmd.flags.Options;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The daemon's command line, for the nodes that it runs one after the other.
 *
 * @param lasting flags for every node
 * @param first flags only for the first node, about how it enters a swarm
 */
record DaemonArguments(List<String> lasting, List<String> first) {

  private static final String FORCED = "--force-new-cluster";
  /** Flags that create a node in an empty directory, and are rejected once there is one. */
  private static final Set<String> FILLING = Set.of("--restore", "--restore-key", "--take-over");
  private static final Set<String> OF_FIRST = Set.of("--join-addr", "--join-token", "--restore", "--restore-key",
      "--take-over", FORCED);

  static DaemonArguments of(List<String> arguments) {
    return without(OF_FIRST, arguments);
  }

  /** Whether a node is created from another one's data. */
  static boolean fill(List<String> arguments) {
    return !without(FILLING, arguments).first().isEmpty();
  }

  /** The flags for the next try, when the node already has its files. */
  static List<String> afterFirstTry(List<String> arguments) {
    return without(FILLING, arguments).lasting();
  }

  /** The flags for starting a node again that has run. */
  static List<String> afterEnd(List<String> arguments) {
    return without(Set.of(FORCED), afterFirstTry(arguments)).lasting();
  }

  private static DaemonArguments without(Set<String> flags, List<String> arguments) {
    List<String> lasting = new ArrayList<>();
    List<String> first = new ArrayList<>();
    for (int at = 0; at < arguments.size(); at++) {
      String word = arguments.get(at);
      boolean isOfFirst = flags.contains(word) && !word.equals(FORCED);
      List<String> kept = flags.contains(word.replaceAll("=.*", "")) ? first : lasting;
      kept.add(word);
      if (isOfFirst && at + 1 < arguments.size()) {
        at++;
        kept.add(arguments.get(at));
      }
    }
    return new DaemonArguments(List.copyOf(lasting), List.copyOf(first));
  }

  /** The options of a node that starts with these additional flags. */
  Options with(List<String> more) {
    return Options.read(Stream.concat(lasting.stream(), more.stream()).toList());
  }
}
