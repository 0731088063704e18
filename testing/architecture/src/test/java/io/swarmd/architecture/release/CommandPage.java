package io.swarmd.architecture.release;

import static io.swarmd.architecture.release.DocumentedNames.find;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Reads the commands, aliases and flags of a generated reference page. Pure. */
final class CommandPage {

  private static final String COMMAND = "(?m)^(?=##? swarm(?:d|ctl)\\b)";
  private static final String COMMON_FLAGS = "## Common flags";

  private CommandPage() {}

  /** @param index the page that has the flags which several commands share */
  static List<String> names(String page, String index) {
    // The shared flags are not those of the top command.
    String own = page.split(COMMON_FLAGS, -1)[0].replaceAll("(?ms)^```.*?^```$", "");
    List<String> sections = Stream.of(own.split(COMMAND, -1)).filter(section -> section.startsWith("#")).toList();
    List<String> names = new ArrayList<>();
    for (String section : sections) {
      String command = command(section);
      String parent = command.substring(0, command.lastIndexOf(' ') + 1);
      names.add(command);
      spans("Also called", section).forEach(alias -> names.add(parent + alias));
      flags(section, sections, index).forEach(flag -> names.add(command + " " + flag));
    }
    return names;
  }

  private static String command(String section) {
    return find("^#+ (.*)", section).findFirst().orElseThrow();
  }

  private static List<String> flags(String section, List<String> sections, String index) {
    List<String> flags = new ArrayList<>();
    rows(section).forEach(flags::addAll);
    String common = index.substring(Math.max(0, index.indexOf(COMMON_FLAGS)));
    spans("\\[Common flags]", section).forEach(flag -> flags.addAll(withShorthand(flag, common)));
    for (String other : sections) {
      spans("Flags as for \\S+\\(#" + command(other).replace(' ', '-') + "\\)", section)
          .forEach(flag -> flags.addAll(withShorthand(flag, other + common)));
    }
    return flags;
  }

  private static List<String> withShorthand(String flag, String table) {
    return rows(table).filter(row -> row.contains(flag)).findFirst().orElse(List.of(flag));
  }

  /** The names of each flag in a table. */
  private static Stream<List<String>> rows(String table) {
    return find("(?m)^\\| (`-.*?`) \\|", table).flatMap(cell -> find("`((?:-\\w, )?--[\\w-]+)", cell))
        .map(names -> List.of(names.split(", ", -1)));
  }

  /** The code spans of the lines with this beginning. */
  private static Stream<String> spans(String beginning, String section) {
    return find("(?m)^" + beginning + "(.*)", section).flatMap(line -> find("`([^`]+)`", line));
  }
}
