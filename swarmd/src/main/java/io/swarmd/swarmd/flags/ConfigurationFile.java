package io.swarmd.swarmd.flags;

import io.swarmd.model.text.PastedText;
import io.swarmd.model.text.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * The file given with {@code --config-file}: flags as on the command line, one per line. A {@code #} at the start of a line or
 * after a blank begins a comment, except in quotes.
 */
public final class ConfigurationFile {

  private static final Pattern FLAG = Pattern.compile("(-[^\\s=]+)\\s*=?\\s*(.*)");
  private static final Pattern QUOTED = Pattern.compile("\"[^\"]*\"|'[^']*'");
  private static final Pattern COMMENT = Pattern.compile("(?<=\\h)#");
  private static final Pattern SECOND_FLAG = Pattern.compile("(?<=\\h)--[a-z-]+");

  private ConfigurationFile() {}

  /**
   * The command line, with the file's flags before it, so that the command line takes precedence.
   *
   * @throws InvalidOption for a file that cannot be read, or a line that is not a flag
   */
  public static List<String> prependTo(Path file, List<String> commandLine) {
    List<String> words = readArguments(file);
    if (words.stream().anyMatch(word -> SecretFlags.NAMES.contains(word.replaceAll("=.*", "")))) {
      SecretFile.warn("--config-file", file);
    }
    return Stream.concat(words.stream(), commandLine.stream()).toList();
  }

  private static List<String> readArguments(Path file) {
    List<String> words = new ArrayList<>();
    int number = 0;
    for (String saved : text(file).lines().toList()) {
      number++;
      String line = PastedText.trimmed(saved);
      if (!line.isEmpty() && !line.startsWith("#")) {
        words.add(toArgument(file + ", line " + number + ": ", line));
      }
    }
    parse(file + ": ", words);
    return words;
  }

  private static String text(Path file) {
    try {
      return SavedText.of(Files.readAllBytes(file));
    } catch (NoSuchFileException missing) {
      throw new InvalidOption("--config-file: there is no file " + file);
    } catch (IOException unreadable) {
      throw new InvalidOption("--config-file: " + file + " cannot be read: " + unreadable.getMessage());
    } catch (IllegalArgumentException noText) {
      throw new InvalidOption("--config-file: " + file + " " + noText.getMessage());
    }
  }

  /** The line as one argument of a command line. */
  private static String toArgument(String location, String line) {
    Matcher flag = FLAG.matcher(line);
    if (!flag.matches()) {
      throw new InvalidOption(location + "'" + line + "' is not a flag: write one per line, such as --log-level info");
    }
    String value = PastedText.trimmed(withoutComment(location, line.substring(flag.end(1)), flag.group(2)));
    String word = value.isEmpty() ? flag.group(1) : flag.group(1) + "=" + value;
    Options alone = parse(location, List.of(word));
    if (alone.help || alone.version || alone.configurationFile != null) {
      throw new InvalidOption(location + flag.group(1) + " is for the command line only");
    }
    if (SecretFlags.readsStandardInput(word)) {
      throw new InvalidOption(location + flag.group(1) + " reads standard input on the command line only");
    }
    return word;
  }

  /**
   * Returns a value without its comment, and rejects a second flag in it.
   *
   * @param rest all that follows the flag's name
   */
  private static String withoutComment(String location, String rest, String value) {
    Matcher quoted = QUOTED.matcher(value);
    int from = rest.length() - value.length();
    int unquoted = from + (quoted.lookingAt() ? quoted.end() : 0);
    Matcher comment = COMMENT.matcher(rest).useTransparentBounds(true).region(unquoted, rest.length());
    int end = comment.find() ? comment.start() : rest.length();
    CommandSpec known = Options.newParser(new Options()).getCommandSpec();
    SECOND_FLAG.matcher(rest).useTransparentBounds(true).region(unquoted, end).results().map(MatchResult::group)
        .filter(name -> known.findOption(name) != null).findFirst().ifPresent(name -> {
          throw new InvalidOption(location + name + " is a second flag: write one per line");
        });
    return rest.substring(from, end);
  }

  private static Options parse(String location, List<String> words) {
    Options options = new Options();
    try {
      Options.newParser(options).parseArgs(words.toArray(String[]::new));
      return options;
    } catch (ParameterException unreadable) {
      throw new InvalidOption(location + unreadable.getMessage());
    }
  }
}
