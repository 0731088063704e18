package io.swarmd.swarmctl.command;

import io.swarmd.api.ListServicesRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** In Docker's log commands {@code -n 2} means {@code --tail 2}, while our {@code -n} is {@code --no-resolve}. */
final class TailShorthand {

  private static final String TAIL = "--tail";

  private TailShorthand() {}

  /** Gives the line Docker's meaning, unless it also works with ours. */
  static Parser.Line expand(Parser.Line line, Function<Parser.Request, Invocation> invocation) {
    if (line.place().flag(TAIL).isEmpty()) {
      return line;
    }
    List<String> words = new ArrayList<>(line.rest());
    words.replaceAll(word -> word.replaceFirst("^-n(\\d+)$", TAIL + "=$1"));
    for (int at = 0; at < words.size() - 1; at++) {
      String flags = words.get(at);
      String count = words.get(at + 1);
      if (flags.matches("-[ft]*n") && count.matches("\\d{1,9}|all")
          && !isArgument(count, invocation.apply(Parser.read(new Parser.Line(line.place(), words))))) {
        words.set(at, flags.equals("-n") ? TAIL : flags.replace("n", ""));
        words.set(at + 1, flags.equals("-n") ? count : TAIL + "=" + count);
      }
    }
    return new Parser.Line(line.place(), words);
  }

  private static boolean isArgument(String word, Invocation in) {
    return in.arguments().size() == 1 || in.control().listServices(ListServicesRequest.newBuilder()
        .setFilters(ListServicesRequest.Filters.newBuilder().addNames(word)).build()).getServicesCount() > 0;
  }
}
