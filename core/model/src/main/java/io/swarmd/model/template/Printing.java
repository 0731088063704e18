package io.swarmd.model.template;

import io.swarmd.model.template.Value.Decimal;
import io.swarmd.model.template.Value.Fields;
import io.swarmd.model.template.Value.Mapping;
import io.swarmd.model.template.Value.Nothing;
import io.swarmd.model.template.Value.Sequence;
import io.swarmd.model.template.Value.Text;
import io.swarmd.model.template.Value.Truth;
import io.swarmd.model.template.Value.Whole;
import java.util.List;
import java.util.stream.Collectors;

/** Prints values in Go's default format. */
final class Printing {

  private Printing() {}

  /** Prints one value, and spends its cost from the budget. */
  static String plain(Value value, Budget budget) {
    if (value instanceof Text(String bytes)) {
      return bytes;
    }
    String printed = plain(value);
    budget.spend(printed.length());
    return printed;
  }

  private static String plain(Value value) {
    return switch (value) {
      case Text(String bytes) -> bytes;
      case Whole(long number) -> Long.toString(number);
      case Decimal(double number) -> Decimals.shortest(number);
      case Truth(boolean holds) -> Boolean.toString(holds);
      case Nothing ignored -> "<nil>";
      case Mapping(var entries) -> entries.entrySet().stream()
          .map(entry -> entry.getKey() + ":" + entry.getValue().bytes())
          .collect(Collectors.joining(" ", "map[", "]"));
      case Sequence(var values) -> values.stream().map(Printing::plain).collect(Collectors.joining(" ", "[", "]"));
      case Fields(var fields) -> fields.values().stream()
          .map(Printing::plain)
          .collect(Collectors.joining(" ", "{", "}"));
    };
  }

  /** Prints values with a space between two neighbours when neither is a text. */
  static String print(List<Value> values, Budget budget) {
    StringBuilder printed = new StringBuilder();
    for (int next = 0; next < values.size(); next++) {
      boolean apart = next > 0 && !(values.get(next) instanceof Text) && !(values.get(next - 1) instanceof Text);
      append(printed, (apart ? " " : "") + plain(values.get(next), budget), budget);
    }
    return printed.toString();
  }

  /** Prints values with spaces between them, and a line end. */
  static String printLine(List<Value> values, Budget budget) {
    StringBuilder printed = new StringBuilder();
    for (int next = 0; next < values.size(); next++) {
      append(printed, (next == 0 ? "" : " ") + plain(values.get(next), budget), budget);
    }
    return printed.append('\n').toString();
  }

  static void append(StringBuilder printed, String piece, Budget budget) {
    budget.spend(piece.length());
    budget.checkOutput(printed.length() + piece.length());
    printed.append(piece);
  }
}
