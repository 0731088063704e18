package io.swarmd.swarmd.swarmmode;

import io.swarmd.swarmd.flags.Options;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The daemon's command line, for the nodes that it runs one after the other.
 *
 * @param common flags for every node
 * @param first flags only for the first node, about how it enters a swarm
 */
record DaemonArguments(List<String> common, List<String> first) {

  static final String FORCED = "--force-new-cluster";
  private static final String DRILL = "--restore-drill";
  private static final String OPEN = "--restore-open";
  /** Flags that create a node in an empty directory, and are rejected once there is one. */
  private static final Set<String> IMPORT_FLAGS = Set.of("--restore", "--restore-key", DRILL, OPEN, "--take-over");
  private static final Set<String> FIRST_NODE_FLAGS = Set.of("--join-addr", "--join-token", "--restore", "--restore-key",
      DRILL, OPEN, "--take-over", FORCED);

  static DaemonArguments of(List<String> arguments) {
    return without(FIRST_NODE_FLAGS, arguments);
  }

  /** Whether a node is created from another one's data. */
  static boolean importsData(List<String> arguments) {
    return !without(IMPORT_FLAGS, arguments).first().isEmpty();
  }

  /** The flags for the next try, when the node already has its files. */
  static List<String> forRetry(List<String> arguments) {
    return without(IMPORT_FLAGS, arguments).common();
  }

  /** The flags for starting a node again that has run. */
  static List<String> forRestart(List<String> arguments) {
    return without(Set.of(FORCED), forRetry(arguments)).common();
  }

  private static DaemonArguments without(Set<String> flags, List<String> arguments) {
    List<String> common = new ArrayList<>();
    List<String> first = new ArrayList<>();
    for (int at = 0; at < arguments.size(); at++) {
      String word = arguments.get(at);
      boolean isOfFirst = flags.contains(word) && !Set.of(FORCED, DRILL, OPEN).contains(word);
      List<String> kept = flags.contains(word.replaceAll("=.*", "")) ? first : common;
      kept.add(word);
      if (isOfFirst && at + 1 < arguments.size()) {
        at++;
        kept.add(arguments.get(at));
      }
    }
    return new DaemonArguments(List.copyOf(common), List.copyOf(first));
  }

  /** The options of a node that starts with these additional flags. */
  Options with(List<String> more) {
    return Options.read(Stream.concat(common.stream(), more.stream()).toList());
  }
}
