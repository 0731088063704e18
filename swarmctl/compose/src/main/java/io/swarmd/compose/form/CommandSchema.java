package io.swarmd.compose.form;

import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Items;
import io.swarmd.compose.yaml.Value.Reset;
import io.swarmd.compose.yaml.Value.Scalar;
import java.util.ArrayList;
import java.util.List;

/** A command: a list of arguments, or a string split as by a shell. Later files replace it, even with null. */
final class CommandSchema extends Schema {

  private static final Schema ARGUMENTS = ListSchema.of(ScalarSchema.TEXT);

  private final boolean healthCheck;

  CommandSchema() {
    this(false);
  }

  /** @param healthCheck if true, a string is a shell command, and a list's first item gives the type of the test */
  CommandSchema(boolean healthCheck) {
    this.healthCheck = healthCheck;
  }

  @Override
  protected Value nullValue(Place place) {
    return new Reset(place);
  }

  @Override
  protected Value read(Value written, Attribute at) {
    if (!(written instanceof Scalar(String text, Place place))) {
      return ARGUMENTS.normalize(written, at);
    }
    List<String> words = healthCheck ? List.of("CMD-SHELL", text) : words(text, place, at);
    return new Items(words.stream().map(word -> (Value) Value.text(word, place)).toList(), place);
  }

  @Override
  protected Value complete(Value merged, Attribute at) {
    return Value.unmarked(merged);
  }

  private static List<String> words(String text, Place place, Attribute at) {
    List<String> words = new ArrayList<>();
    StringBuilder word = new StringBuilder();
    boolean inWord = false;
    char quote = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '\\' && quote != '\'' && i + 1 < text.length()) {
        char escaped = text.charAt(++i);
        // Compose knows these two escapes, and no others.
        word.append(escaped == 'n' ? '\n' : escaped == 't' ? '\t' : escaped);
        inWord = true;
      } else if (quote != 0) {
        if (c == quote) {
          quote = 0;
        } else {
          word.append(c);
        }
      } else if (c == '"' || c == '\'') {
        quote = c;
        inWord = true;
      } else if (";&|<>".indexOf(c) >= 0) {
        at.warn(place, "ends at " + c + ", as no shell runs it: write [sh, -c, \"...\"]");
        break;
      } else if (Character.isWhitespace(c)) {
        if (inWord) {
          words.add(word.toString());
        }
        word.setLength(0);
        inWord = false;
      } else {
        word.append(c);
        inWord = true;
      }
    }
    if (quote != 0) {
      at.error(place, "has a quote " + quote + " that is not closed");
    }
    if (inWord) {
      words.add(word.toString());
    }
    return words;
  }
}
