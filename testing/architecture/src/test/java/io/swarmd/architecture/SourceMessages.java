package io.swarmd.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Extracts user-facing messages from source code. Runtime values appear as "...". */
final class SourceMessages {

  private SourceMessages() {}

  /**
   * The first argument of each such call in the Java files below a directory.
   *
   * @param call up to and with the parenthesis that opens its arguments
   */
  static List<String> in(Path directory, Pattern call) {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.toString().endsWith(".java")).sorted().flatMap(file -> in(read(file), call).stream())
          .toList();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  static List<String> in(String source, Pattern call) {
    List<String> texts = new ArrayList<>();
    Matcher calls = call.matcher(source);
    while (calls.find()) {
      String text = text(source, calls.end());
      if (text.replace("...", "").codePoints().filter(Character::isLetter).count() > 2) {
        texts.add(text);
      }
    }
    return texts;
  }

  /** Concatenates the literals from here to the end of the argument, with "..." for everything between them. */
  private static String text(String source, int from) {
    StringBuilder text = new StringBuilder();
    int depth = 0;
    for (int at = from; at < source.length(); at++) {
      char c = source.charAt(at);
      if (depth == 0 && (c == ',' || c == ')' || c == ';')) {
        break;
      } else if (c == '"') {
        int end = at + 1;
        while (source.charAt(end) != '"') {
          end += source.charAt(end) == '\\' ? 2 : 1;
        }
        add(text, depth == 0 ? source.substring(at + 1, end).replace("\\\"", "\"").replace("{}", "...") : "...");
        at = end;
      } else if (c == '(' || c == ')') {
        depth += c == '(' ? 1 : -1;
      } else if (c == '\'') {
        at += source.charAt(at + 1) == '\\' ? 3 : 2;
      } else if (Character.isJavaIdentifierPart(c)) {
        add(text, "...");
      }
    }
    return text.toString();
  }

  private static void add(StringBuilder text, String more) {
    boolean isRepeated = more.equals("...") && text.toString().endsWith("...");
    text.append(isRepeated ? "" : more);
  }
}
