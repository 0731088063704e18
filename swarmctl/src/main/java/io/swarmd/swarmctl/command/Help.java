package io.swarmd.swarmctl.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints the help for the program, a group or a command. */
public final class Help {

  private static final String END = System.lineSeparator();

  private Help() {}

  public static Command command(Supplier<Catalogue> catalogue) {
    return Command.of("help", "Help about any command", "[command]", arguments -> {}, List.of(), in -> {
      Parser.Line asked = Parser.locate(catalogue.get().top(), in.arguments());
      if (asked.place().path().isEmpty() && !asked.rest().isEmpty()) {
        in.err().println("Unknown help topic " + asked.rest().stream().collect(Collectors.joining("` `", "[`", "`]")));
        in.err().print(usage(asked.place()));
      } else {
        in.out().print(whole(asked.place()));
      }
    });
  }

  /** Returns the text after an error message: the usage, and how to get help. */
  static String usage(CommandPath place) {
    return "Usage:" + END + "  " + synopsis(place) + END + END
        + "Run '" + place.fullName() + " --help' for flags and examples." + END;
  }

  static String whole(CommandPath place) {
    List<String> blocks = new ArrayList<>(List.of(place.summary(), block("Usage", List.of(synopsis(place)))));
    aliases(place).ifPresent(names -> blocks.add(block("Aliases", List.of(names))));
    if (place.path().isEmpty()) {
      blocks.add(block("First steps", examples(place.examples())));
      place.catalogue().sections().forEach(section -> blocks.add(block(section.title(), entries(section.entries()))));
    } else if (place.command().isEmpty()) {
      blocks.add(block("Commands", entries(place.entries())));
    }
    if (place.command().isPresent() && !place.examples().isEmpty()) {
      blocks.add(block("Examples", examples(place.examples())));
    }
    if (!place.ownFlags().isEmpty()) {
      blocks.add(block("Flags", flags(place.ownFlags())));
    }
    blocks.add(block("Global flags", flags(Stream.concat(
        place.catalogue().flags().stream(), Stream.of(CommandPath.HELP)).toList())));
    if (place.path().isEmpty()) {
      blocks.add(block("Exit codes", aligned(Catalogue.EXIT_CODES.stream()
          .map(code -> List.of(code.line(), code.does())).toList())));
    }
    if (place.command().isEmpty()) {
      blocks.add("Run '" + place.fullName() + " <command> --help' for flags and examples of a command.");
    }
    return blocks.stream().map(String::stripTrailing).collect(Collectors.joining(END + END, "", END));
  }

  /** Returns the usage line. */
  public static String synopsis(CommandPath place) {
    return place.command().map(command -> (command.flagsFirst()
        ? Stream.of(place.fullName(), "[flags]", command.arguments())
        : Stream.of(place.fullName(), command.arguments(), "[flags]"))
        .filter(part -> !part.isEmpty()).collect(Collectors.joining(" "))).orElse(place.fullName() + " <command>");
  }

  /** Returns a flag's names and the type of its value. */
  public static String label(Flag flag) {
    String value = switch (flag.kind()) {
      case SWITCH -> "";
      case LIST -> " strings";
      case TEXT -> " string";
      case UNSIGNED -> " uint";
      case SIGNED -> " int";
      case SPAN -> " duration";
    };
    return (flag.shorthand().isEmpty() ? "    " : flag.shorthand() + ", ") + flag.name() + value;
  }

  /** Returns a flag's description and default value. */
  public static String purpose(Flag flag) {
    return flag.help() + (flag.shownDefault().isEmpty() ? "" : " (default " + flag.shownDefault() + ")");
  }

  private static Optional<String> aliases(CommandPath place) {
    return place.path().isEmpty() || place.path().getLast().aliases().isEmpty() ? Optional.empty()
        : Optional.of(String.join(", ", place.path().getLast().aliases()));
  }

  private static String block(String title, List<String> lines) {
    return lines.stream().map(line -> "  " + line).collect(Collectors.joining(END, title + ":" + END, ""));
  }

  private static List<String> entries(List<Entry> entries) {
    return aligned(entries.stream().map(entry -> List.of(entry.name(), entry.summary())).toList());
  }

  private static List<String> flags(List<Flag> flags) {
    return aligned(flags.stream().map(flag -> List.of(label(flag), purpose(flag))).toList());
  }

  /** Puts each explanation in a comment above its line, so that users can paste both. */
  private static List<String> examples(List<Example> examples) {
    return examples.stream().flatMap(example -> Stream.of("# " + example.does(), example.line())).toList();
  }

  private static List<String> aligned(List<List<String>> rows) {
    int width = rows.stream().mapToInt(row -> row.getFirst().length()).max().orElse(0);
    return rows.stream().map(row -> row.getFirst() + " ".repeat(width - row.getFirst().length() + 3) + row.getLast())
        .toList();
  }
}
