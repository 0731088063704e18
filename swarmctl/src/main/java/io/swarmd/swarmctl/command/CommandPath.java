package io.swarmd.swarmctl.command;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A path in the catalogue: the program itself, a group or a command. Knows which words can follow. */
public record CommandPath(Catalogue catalogue, List<Entry> path) {

  static final Flag HELP = Flag.toggle("--help", "-h", "show this help");
  /** Only the program itself has it, so that commands may use these names for other things. */
  static final Flag VERSION = Flag.toggle("--version", "-v", "print the version");

  /** Returns the path as users type it. */
  public String fullName() {
    return Stream.concat(Stream.of(catalogue.program()), path.stream().map(Entry::name))
        .collect(Collectors.joining(" "));
  }

  public String summary() {
    return path.isEmpty() ? catalogue.summary() : path.getLast().summary();
  }

  /** Returns the command, if the path leads to one. */
  public Optional<Command> command() {
    return !path.isEmpty() && path.getLast() instanceof Command command ? Optional.of(command) : Optional.empty();
  }

  /** Returns the entries that can follow. */
  public List<Entry> entries() {
    if (path.isEmpty()) {
      return catalogue.sections().stream().flatMap(section -> section.entries().stream()).toList();
    }
    return path.getLast() instanceof Group group ? List.copyOf(group.commands()) : List.of();
  }

  /** Returns the paths of all commands below this one, also those in groups within a group. */
  public List<CommandPath> commands() {
    return entries().stream().map(this::child)
        .flatMap(place -> place.command().isPresent() ? Stream.of(place) : place.commands().stream()).toList();
  }

  Optional<CommandPath> next(String typed) {
    Stream<? extends Entry> hidden = path.isEmpty() ? catalogue.hidden().stream() : Stream.empty();
    return Stream.concat(entries().stream(), hidden).filter(entry -> entry.isCalled(typed)).findFirst().map(this::child);
  }

  public CommandPath child(Entry entry) {
    List<Entry> longer = new ArrayList<>(path);
    longer.add(entry);
    return new CommandPath(catalogue, List.copyOf(longer));
  }

  /** Returns examples: of a command, or first steps with the program; groups have none. */
  public List<Example> examples() {
    return path.isEmpty() ? catalogue.firstSteps()
        : Examples.of(path.stream().map(Entry::name).collect(Collectors.joining(" ")));
  }

  /** Returns only the flags of this command, or of the program itself. */
  public List<Flag> ownFlags() {
    return path.isEmpty() ? List.of(VERSION) : command().map(Command::flags).orElse(List.of());
  }

  /** Returns all flags that can be used here. */
  public List<Flag> flags() {
    return Stream.of(ownFlags(), catalogue.flags(), List.of(HELP)).flatMap(List::stream).toList();
  }

  /** Finds a flag by its long or short name, including dashes. */
  public Optional<Flag> flag(String typed) {
    return flags().stream().filter(flag -> flag.name().equals(typed) || flag.shorthand().equals(typed)).findFirst();
  }

  /** Examples from a resource file, which is read only for help. */
  private static final class Examples {

    private static final String FILE = "examples.txt";
    private static final String SEPARATOR = " :: ";

    private Examples() {}

    /** @param command its name without the program's */
    static List<Example> of(String command) {
      return read().lines().dropWhile(line -> !line.equals(command)).skip(1).takeWhile(line -> line.startsWith("  "))
          .map(line -> line.strip().split(SEPARATOR, 2)).map(parts -> new Example(parts[0], parts[1])).toList();
    }

    private static String read() {
      try (InputStream file = Examples.class.getResourceAsStream(FILE)) {
        return new String(file.readAllBytes(), StandardCharsets.UTF_8);
      } catch (IOException broken) {
        throw new UncheckedIOException(broken);
      }
    }
  }
}
