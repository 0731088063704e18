package io.swarmd.swarmctl.logs;

import io.swarmd.api.LogSubscriptionOptions;
import io.swarmd.model.time.WireTime;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.text.Moments;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The flags of the log commands, as docker has them (control sheet, 18.2). */
final class ReadingOptions {

  static final Flag FOLLOW = Flag.toggle("--follow", "-f", "follow log output");
  static final Flag TAIL = Flag.text("--tail", "all", "number of lines to show from the end of each task's log");
  static final Flag SINCE =
      Flag.text("--since", "show logs since a timestamp (2026-11-21T03:12:00Z) or relative time (42m)");
  static final Flag TIMESTAMPS = Flag.toggle("--timestamps", "-t", "show timestamps");
  static final Flag DETAILS = Flag.toggle("--details", "show extra details from the log driver");
  static final Flag RAW = Flag.toggle("--raw", "do not show which task wrote a line");
  static final Flag TASK_IDS = Flag.toggle("--task-ids", "show the ids of tasks");
  static final Flag NO_TASK_IDS = Flag.toggle("--no-task-ids", "do not show task ids (the default)");
  static final Flag NO_TRUNC = Flag.toggle("--no-trunc", "show task ids without truncation");
  static final Flag FORMAT =
      Flag.text(Output.FORMAT.name(), "table", "output format: table, or json (one object per line)");
  static final Flag PAST = Flag.toggle("--past", "include logs of removed tasks and services, which nodes keep for 7 days");
  static final List<Flag> ALL =
      List.of(FOLLOW, TAIL, SINCE, TIMESTAMPS, DETAILS, RAW, TASK_IDS, NO_TASK_IDS, NO_TRUNC, FORMAT);

  private ReadingOptions() {}

  /** @throws UsageException for an invalid value, with its flag */
  static LogSubscriptionOptions of(Invocation in) {
    String form = in.text(FORMAT.name());
    if (!List.of("", "table", "json").contains(form)) {
      throw FORMAT.refusal(form, "must be table or json");
    }
    LogSubscriptionOptions.Builder options =
        LogSubscriptionOptions.newBuilder().setFollow(in.on(FOLLOW.name())).setTail(tail(in));
    since(in).ifPresent(moment -> options.setSince(WireTime.timestamp(moment)));
    return options.build();
  }

  /** In the request, the last n lines are −(n+1), and zero means all (dispatch sheet, 7.8). */
  private static long tail(Invocation in) {
    String text = in.text(TAIL.name());
    if (text.isEmpty() || text.equals("all")) {
      return 0;
    }
    try {
      return -Math.addExact(Integer.parseUnsignedInt(text), 1L);
    } catch (NumberFormatException notANumber) {
      throw TAIL.refusal(text, "must be a number of lines, or all");
    }
  }

  private static Optional<Instant> since(Invocation in) {
    String text = in.text(SINCE.name());
    if (text.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(Moments.parse(text, in.now()).orElseThrow(
        () -> SINCE.refusal(text, "must be a time like 2026-11-21T03:12:00Z, seconds since 1970, or a duration like 42m")));
  }
}
