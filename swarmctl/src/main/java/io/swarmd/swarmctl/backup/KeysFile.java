package io.swarmd.swarmctl.backup;

import io.swarmd.model.text.SavedText;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the keys of a target from a {@code .env} file. At a recovery a shell reads the same file, so a value that it would read
 * differently gets a warning.
 */
final class KeysFile {

  static final String FLAG = "--keys";
  static final String ACCESS_KEY = "AWS_ACCESS_KEY_ID";
  static final String SECRET_KEY = "AWS_SECRET_ACCESS_KEY";
  static final String REGION = "AWS_DEFAULT_REGION";
  static final String PASSWORD = "RESTIC_PASSWORD";
  static final String REPOSITORY = "RESTIC_REPOSITORY";
  static final String RESTORE_KEY = "RESTORE_KEY";
  static final String OTHER_REGION = "AWS_REGION";
  static final List<String> VARIABLES = List.of(ACCESS_KEY, SECRET_KEY, REGION, OTHER_REGION, PASSWORD);
  /** "cluster backup-keys" also writes these, and a heading for each target. */
  private static final List<String> FOR_RECOVERY = List.of(REPOSITORY, RESTORE_KEY, "UNLOCK_KEY");
  private static final Pattern HEADING = Pattern.compile("# target ([^\\s,]+)(, on node .*)?");
  private static final int MAX_KEYS_FILE_BYTES = 64 << 10;
  /** Single quotes, double quotes, an escaped quote, or characters that mean nothing to a shell. */
  private static final Pattern PART =
      Pattern.compile("\\G(?:'([^']*)'|\"((?:[^\"\\\\$`]|\\\\.)*+)\"|\\\\(')|([^\\s'\"\\\\$`;&|<>()]+))");

  private KeysFile() {}

  /**
   * The variables of a file.
   *
   * @param target the name in the heading of the chosen target; empty without headings
   */
  record Keys(String target, Map<String, String> variables) {}

  /** For {@code backup target add}. */
  static Map<String, String> read(Invocation in, String file) {
    return read(in, file, FLAG, in.argument(), "use one of these names, or a file with only one target").variables();
  }

  /**
   * Errors name the line and never repeat it.
   *
   * @param subject begins each message
   * @param target counts if the file has several
   * @param advice for the case that it is none of them
   */
  static Keys read(Invocation in, String file, String subject, String target, String advice) {
    List<String> lines;
    try (InputStream input = file.equals("-") ? in.input() : Files.newInputStream(Path.of(file))) {
      lines = SavedText.of(input.readNBytes(MAX_KEYS_FILE_BYTES)).lines().toList();
    } catch (IOException | InvalidPathException unreadable) {
      throw new CommandException(subject + ": cannot read " + file);
    }
    Map<String, String> keys = new HashMap<>();
    SortedMap<String, Map<String, String>> sections = new TreeMap<>();
    Map<String, String> section = keys;
    for (int at = 0; at < lines.size(); at++) {
      String line = lines.get(at).replace("\ufeff", "").strip().replaceFirst("^export\\s+", "");
      String[] parts = line.split("\\s*=(\\s++(?!#))?", 2);
      Matcher heading = HEADING.matcher(line);
      String where = subject + ": line " + (at + 1);
      if (heading.matches()) {
        section = sections.computeIfAbsent(heading.group(1), _ -> new HashMap<>());
      } else if (parts.length == 2 && (VARIABLES.contains(parts[0]) || FOR_RECOVERY.contains(parts[0]))) {
        section.put(parts[0], shellValue(parts[1]).orElseGet(() -> literalValue(in, parts[1], where)));
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        throw new CommandException(where + " sets none of " + String.join(", ", VARIABLES));
      }
    }
    if (sections.size() > 1 && !sections.containsKey(target)) {
      throw new CommandException(subject + ": the file has the keys of the targets " + String.join(", ", sections.keySet()) + ": "
          + advice);
    }
    keys.putAll(sections.getOrDefault(target, section));
    return new Keys(sections.size() == 1 ? sections.firstKey() : target, keys);
  }

  private static String literalValue(Invocation in, String text, String where) {
    in.warn(List.of(where + " is taken literally, but a shell would read it differently: put its value in single quotes"));
    return text.replaceFirst("^([\"'])(.*)\\1$", "$2");
  }

  /** Empty if a shell would expand or split the text. */
  private static Optional<String> shellValue(String text) {
    StringBuilder value = new StringBuilder();
    Matcher part = PART.matcher(text);
    int end = 0;
    while (part.find()) {
      value.append(part.group(2) != null ? part.group(2).replaceAll("\\\\([\"\\\\$`])", "$1")
          : Stream.of(part.group(1), part.group(3), part.group(4)).filter(Objects::nonNull).findFirst().orElseThrow());
      end = part.end();
    }
    return text.substring(end).matches("(\\s+#.*)?") ? Optional.of(value.toString()) : Optional.empty();
  }
}
