package io.swarmd.guides;

import java.util.List;
import java.util.regex.Pattern;

/**
 * A command of a page and its expected output.
 *
 * @param from the line on which the command starts, counted from 0
 * @param answer the line on which the output starts
 * @param machine where it runs: the word before the {@code $}, by default {@code m1}
 * @param command one or more lines
 */
record Step(int from, int answer, String machine, String command, List<String> shown) {

  private static final Pattern READS =
      Pattern.compile("\\b(ls|ps|services|inspect|logs|info|health|status|top|version|join-token|unlock-key)\\b|--dry-run"
          + "|\\bnetwork check |^swarmctl audit |\\btask exec \\S+ cat |^curl -si? [\\d.]+:");
  private static final Pattern CHANGES = Pattern.compile("--rotate|--wait|--join|\\b(create|update|rm|scale|init|join(?!-))\\b");

  /** Whether the command only reads. In that case it can be repeated until its output is as expected. */
  boolean reads() {
    return READS.matcher(command).find() && !CHANGES.matcher(command).find();
  }

  boolean leavesOut() {
    return shown.stream().anyMatch(line -> line.contains(OutputComparison.GAP));
  }
}
