package io.swarmd.swarmd.flags;

import io.swarmd.identity.file.DirectoryState;
import io.swarmd.model.text.PastedText;
import io.swarmd.model.text.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/**
 * The flags that take a key or a token. Each has a twin with the suffix {@code -file}, because every user of a machine can read
 * a process's arguments. The launcher passes their values that way too (bin/swarmd-secrets.sh).
 */
public final class SecretFlags {

  static final Set<String> NAMES = Set.of("--join-token", "--unlock-key", "--restore-key");

  private static final String SUFFIX = "-file";
  private static final String STANDARD_INPUT = "-";
  private static final int MAX_BYTES = 4096;

  private SecretFlags() {}

  /**
   * Replaces each {@code --NAME-file FILE} with {@code --NAME=VALUE}. A pipe can be read only once, while the arguments are
   * parsed for each start of the node.
   *
   * @param arguments ones that have been parsed without errors
   * @throws InvalidOption for a file that cannot be read or does not hold one value
   */
  public static List<String> withValues(List<String> arguments) {
    List<String> resolved = new ArrayList<>();
    for (Iterator<String> words = arguments.iterator(); words.hasNext(); ) {
      String word = words.next();
      String[] parts = word.split("=", 2);
      String name = parts[0].replaceFirst(SUFFIX + "$", "");
      if (parts[0].endsWith(SUFFIX) && NAMES.contains(name)) {
        String file = PastedText.trimmed(parts.length == 2 ? parts[1] : words.next());
        if (!isObsolete(name, file, arguments)) {
          resolved.add(name + "=" + read(parts[0], file));
        }
      } else {
        resolved.add(word);
      }
    }
    return resolved;
  }

  /** A member needs neither its join token nor its restore key again, so deleting their file must not prevent a restart. */
  private static boolean isObsolete(String name, String file, List<String> arguments) {
    return !name.equals("--unlock-key") && !file.equals(STANDARD_INPUT) && Files.notExists(Path.of(file))
        && DirectoryState.of(Options.read(arguments).stateDirectory) instanceof DirectoryState.Member;
  }

  /** Whether the argument is one of these flags with standard input as its file. */
  static boolean readsStandardInput(String argument) {
    return NAMES.stream().anyMatch(name -> argument.equals(name + SUFFIX + "=" + STANDARD_INPUT));
  }

  /**
   * Returns the one value in a file.
   *
   * @param file {@code -} for standard input
   */
  public static String read(String flag, String file) {
    String source = file.equals(STANDARD_INPUT) ? "standard input" : file;
    try {
      byte[] bytes = bytes(flag, file);
      String value = PastedText.trimmed(SavedText.of(bytes));
      if (value.isEmpty()) {
        throw new InvalidOption(flag + ": " + source + " is empty");
      }
      if (bytes.length > MAX_BYTES || value.lines().count() > 1) {
        throw new InvalidOption(flag + ": " + source + " holds more than one key or token");
      }
      return value;
    } catch (NoSuchFileException missing) {
      // The name is left out if it may be the secret itself.
      throw new InvalidOption(flag + (file.startsWith("SWM") ? " takes a file, not its content" : ": there is no file " + file));
    } catch (IOException unreadable) {
      throw new InvalidOption(flag + ": " + source + " cannot be read: " + unreadable.getMessage());
    } catch (IllegalArgumentException noText) {
      throw new InvalidOption(flag + ": " + source + " " + noText.getMessage());
    }
  }

  private static byte[] bytes(String flag, String file) throws IOException {
    if (file.equals(STANDARD_INPUT)) {
      return System.in.readNBytes(MAX_BYTES + 1);
    }
    SecretFile.warn(flag, Path.of(file));
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      return in.readNBytes(MAX_BYTES + 1);
    }
  }
}
