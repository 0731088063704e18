package io.swarmd.faults;

import io.swarmd.faults.history.Operation;
import io.swarmd.faults.history.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Summarizes the clients' calls and their response times. Has no side effects. */
final class CallTable {

  private static final String ALL = "all";
  private static final double NANOS_PER_MILLI = 1e6;

  private CallTable() {}

  /**
   * Returns a line for each call: answers per second; median, 99th percentile and maximum in milliseconds; and the number of
   * refusals.
   *
   * @param span how long the clients worked
   */
  static String of(Collection<Operation> operations, Duration span) {
    Map<String, List<Operation>> byCall = operations.stream()
        .collect(Collectors.groupingBy(operation -> name(operation.request()), TreeMap::new, Collectors.toList()));
    byCall.put(ALL, new ArrayList<>(operations));
    return byCall.entrySet().stream().map(call -> line(call.getKey(), call.getValue(), span)).collect(
        Collectors.joining("\n", String.format("%-16s %8s %10s %10s %10s %8s%n",
            "call", "a second", "median ms", "99 % ms", "longest ms", "refused"), ""));
  }

  private static String name(Request request) {
    return request.kind() + " " + switch (request) {
      case Request.Create create -> "create";
      case Request.Update update -> "update";
      case Request.Remove remove -> "remove";
      case Request.Read read -> "get";
      case Request.ReadAll readAll -> "list";
    };
  }

  private static String line(String call, List<Operation> operations, Duration span) {
    long[] took = operations.stream().filter(operation -> !operation.answer().isRefusal())
        .mapToLong(operation -> operation.end() - operation.start()).sorted().toArray();
    return String.format(Locale.ROOT, "%-16s %8.1f %10.1f %10.1f %10.1f %8d", call,
        took.length * 1000.0 / span.toMillis(), millis(took, 0.5), millis(took, 0.99), millis(took, 1),
        operations.size() - took.length);
  }

  /** The percentile of the response times. */
  private static double millis(long[] sorted, double share) {
    return sorted.length == 0 ? 0 : sorted[(int) Math.ceil(share * sorted.length) - 1] / NANOS_PER_MILLI;
  }
}
