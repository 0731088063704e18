package io.swarmd.swarmctl.command;

import io.swarmd.model.text.ClosestWord;
import io.swarmd.model.text.PastedText;
import io.swarmd.model.time.Durations;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Parses command lines like SwarmKit's program: flags can be anywhere before {@code --}, short flags can be combined, and the
 * last value wins.
 */
public final class Parser {

  private Parser() {}

  /** A parsed path, and the words after it. */
  public record Line(CommandPath place, List<String> rest) {}

  /** The flags and arguments of a command. The value of {@code --} is the number of arguments before it. */
  record Request(Map<String, List<String>> flags, List<String> arguments) {}

  /** Follows names of groups and commands as far as possible; errors in the rest are found later. */
  public static Line locate(CommandPath start, List<String> words) {
    int word = firstWord(start, words);
    Optional<CommandPath> next = word < words.size() ? start.next(words.get(word)) : Optional.empty();
    if (next.isEmpty()) {
      return new Line(start, words);
    }
    List<String> rest = new ArrayList<>(words);
    rest.remove(word);
    if (start.path().isEmpty()) { // before the command, --host is never the command's own flag
      rest.subList(0, word).replaceAll(
          flag -> flag.equals("--host") || flag.startsWith("--host=") ? "-H" + flag.substring(6) : flag);
    }
    return locate(next.get(), rest);
  }

  /** Returns the last value of a flag in a command line that may be incomplete. */
  public static Optional<String> value(Line line, String flag) {
    try {
      return Optional.ofNullable(read(line).flags().get(flag)).map(List::getLast);
    } catch (UsageException notWhole) {
      return Optional.empty();
    }
  }

  /** Returns the word that should name a command but does not. */
  public static Optional<String> strayWord(Line line) {
    int word = firstWord(line.place(), line.rest());
    return word < line.rest().size() ? Optional.of(line.rest().get(word)) : Optional.empty();
  }

  /**
   * Returns the index of the first word that is neither a flag nor a flag's value; an unknown flag is assumed to have a value.
   */
  private static int firstWord(CommandPath place, List<String> words) {
    int at = 0;
    while (at < words.size() && words.get(at).startsWith("-")) {
      String flag = words.get(at);
      if (flag.equals("--")) {
        return words.size();
      }
      boolean aloneStanding = flag.contains("=") || !flag.startsWith("--") && flag.length() != 2
          || place.flag(flag).filter(Flag::isSwitch).isPresent();
      at += aloneStanding ? 1 : 2;
    }
    return at;
  }

  /** Checks a command line without running it. */
  public static void check(Line line) {
    Request request = read(line);
    line.place().command().ifPresent(command -> command.rule().check(request.arguments()));
  }

  /** @throws UsageException for an unknown flag, or one without its value */
  static Request read(Line line) {
    Map<String, List<String>> flags = new LinkedHashMap<>();
    List<String> arguments = new ArrayList<>();
    List<String> rest = new ArrayList<>(line.rest());
    while (!rest.isEmpty()) {
      String word = rest.removeFirst();
      if (word.equals("--")) {
        flags.put(word, List.of(Integer.toString(arguments.size())));
        arguments.addAll(rest);
        rest.clear();
      } else if (word.startsWith("--")) {
        int equals = word.indexOf('=');
        String name = equals < 0 ? word : word.substring(0, equals);
        Flag flag = line.place().flag(name).orElseThrow(() -> unknown(line.place(), "unknown flag: " + name, name));
        put(flags, flag, equals < 0 ? next(flag, rest, name) : word.substring(equals + 1));
      } else if (word.startsWith("-") && word.length() > 1) {
        readShort(line.place(), word.substring(1), rest, flags);
      } else {
        arguments.add(PastedText.trimmed(word));
        if (line.place().command().filter(Command::flagsFirst).isPresent()) {
          arguments.addAll(rest);
          rest.clear();
        }
      }
    }
    return new Request(flags, arguments);
  }

  /** Reads combined short flags; the first one that needs a value gets the rest of the word. */
  private static void readShort(CommandPath place, String row, List<String> rest, Map<String, List<String>> flags) {
    String name = "-" + row.charAt(0);
    String quoted = "'" + row.charAt(0) + "' in -" + row;
    Flag flag = place.flag(name).orElseThrow(
        () -> unknown(place, "unknown shorthand flag: " + quoted, "--" + row));
    String left = row.substring(1);
    if (left.startsWith("=")) {
      put(flags, flag, left.substring(1));
    } else if (flag.isSwitch()) {
      put(flags, flag, "true");
      if (!left.isEmpty()) {
        readShort(place, left, rest, flags);
      }
    } else {
      put(flags, flag, left.isEmpty() ? next(flag, rest, quoted) : left);
    }
  }

  private static String next(Flag flag, List<String> rest, String fullName) {
    if (flag.isSwitch()) {
      return "true";
    }
    if (rest.isEmpty()) {
      throw new UsageException("flag needs an argument: " + fullName);
    }
    return rest.removeFirst();
  }

  private static void put(Map<String, List<String>> flags, Flag flag, String typed) {
    String value = flag.isFreeText() ? typed : PastedText.trimmed(typed);
    FlagValues.check(flag, value);
    // No start-up cache holds the equals() of a record: Java generates it at the first call, which takes 10 ms.
    boolean isHost = flag.name().equals(Program.HOST.name()) && flag.shorthand().equals(Program.HOST.shorthand());
    flags.computeIfAbsent(isHost ? flag.shorthand() : flag.name(), name -> new ArrayList<>())
        .add(flag.isSwitch() ? String.valueOf(FlagValues.isTrue(value)) : value);
  }

  private static UsageException unknown(CommandPath place, String message, String typed) {
    return new UsageException(message, ClosestWord.to(typed, place.flags().stream().map(Flag::name).toList())
        .map(meant -> "Did you mean " + meant + "?").orElse(""));
  }

  /** Checks that values match the type of their flag, with SwarmKit's error texts (control sheet, 17.5). */
  private static final class FlagValues {

    private static final BigInteger MAX_UNSIGNED = BigInteger.TWO.pow(64).subtract(BigInteger.ONE);
    private static final BigInteger MAX_SIGNED = BigInteger.valueOf(Long.MAX_VALUE);
    private static final BigInteger LEAST_SIGNED = BigInteger.valueOf(Long.MIN_VALUE);

    private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "TRUE", "True");
    private static final Set<String> FALSE = Set.of("0", "f", "F", "false", "FALSE", "False");

    private FlagValues() {}

    /** Returns the value of a switch, which has been checked. */
    static boolean isTrue(String value) {
      return TRUE.contains(value);
    }

    static void check(Flag flag, String value) {
      fault(flag, value).ifPresent(fault -> {
        throw flag.refusal(value, fault);
      });
    }

    private static Optional<String> fault(Flag flag, String value) {
      return switch (flag.kind()) {
        case UNSIGNED -> number("ParseUint", value, BigInteger.ZERO, MAX_UNSIGNED);
        case SIGNED -> number("ParseInt", value, LEAST_SIGNED, MAX_SIGNED);
        case SPAN -> Durations.parse(value).isPresent() ? Optional.empty() : Optional.of(Durations.fault(value));
        case SWITCH -> TRUE.contains(value) || FALSE.contains(value) ? Optional.empty()
            : Optional.of("strconv.ParseBool: parsing \"" + value + "\": invalid syntax");
        case TEXT, LIST -> Optional.empty();
      };
    }

    private static Optional<String> number(String reader, String value, BigInteger least, BigInteger most) {
      String prefix = "strconv." + reader + ": parsing \"" + value + "\": ";
      boolean signAllowed = least.signum() < 0;
      if (!value.matches(signAllowed ? "[-+]?[0-9]+" : "[0-9]+")) {
        return Optional.of(prefix + "invalid syntax");
      }
      BigInteger number = new BigInteger(value);
      boolean outside = number.compareTo(least) < 0 || number.compareTo(most) > 0;
      return outside ? Optional.of(prefix + "value out of range") : Optional.empty();
    }
  }
}
