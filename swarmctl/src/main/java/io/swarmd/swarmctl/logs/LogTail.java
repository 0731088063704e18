package io.swarmd.swarmctl.logs;

import io.grpc.Status;
import io.swarmd.api.SubscribeLogsRequest;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.text.VisibleText;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.FailureReason;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.logs.LogReader.LineFeed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The last log lines of a failed task, for an error message. */
public final class LogTail {

  private static final int MAX_LINES = 15;
  /** Many may be left out, as they only record a deploy's own requests, or are stack frames. */
  private static final int MAX_READ_LINES = 1000;
  /** Well above the manager's own limit for a search, so that its result also arrives on a busy machine. */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final int MAX_STACK_FRAMES = 2;

  /** Indented by more than the two spaces that each line gets here. Rake prints a place in a file and a method, and no more. */
  private static final Pattern STACK_FRAME = Pattern.compile(" {2}((\\s|\\\\t)+(at|from) |\\S+:\\d+:in [`'][^']*'$)");

  private LogTail() {}

  /** The task may have been removed already; its node then has saved them. */
  public static List<String> of(Invocation in, String service, String taskId) {
    SubscribeLogsRequest.Builder request = SubscribeLogsRequest.newBuilder();
    request.getSelectorBuilder().addTaskIds(taskId);
    request.getOptionsBuilder().setTail(-MAX_READ_LINES - 1);
    request.getPastBuilder().addServiceNames(service).getSearchBuilder().setTaskId(taskId).setLimit(MAX_READ_LINES);
    List<String> lines = new ArrayList<>();
    Status end = read(in, request.build(), taskId, lines);
    // A node that reconnects ends its streams, which the manager reports as UNKNOWN. A new subscription waits for the node.
    if (lines.isEmpty() && end.getCode() == Status.Code.UNKNOWN) {
      end = read(in, request.build(), taskId, lines);
    }
    lines.removeIf(line -> line.contains(DeployLabels.USER_AGENT));
    dropDeepStackFrames(lines);
    lines.subList(0, Math.max(0, lines.size() - MAX_LINES)).clear();
    if (lines.isEmpty()) {
      return end.isOk() ? List.of() : List.of("Its log is unavailable: " + FailureReason.of(end));
    }
    lines.addFirst("Last log lines of " + service + ":");
    return lines;
  }

  /** Java, Node.js and Ruby print the cause above a stack trace, which would push it out of the last lines. */
  private static void dropDeepStackFrames(List<String> lines) {
    int depth = 0;
    for (Iterator<String> rest = lines.iterator(); rest.hasNext();) {
      depth = STACK_FRAME.matcher(rest.next()).lookingAt() ? depth + 1 : 0;
      if (depth > MAX_STACK_FRAMES) {
        rest.remove();
      }
    }
  }

  /** Adds the task's lines to the list, and returns the final status of the stream. */
  private static Status read(Invocation in, SubscribeLogsRequest request, String taskId, List<String> lines) {
    LineFeed feed = LineFeed.open(in.logs().withDeadlineAfter(TIMEOUT), request);
    Optional<Status> end = Optional.empty();
    try {
      while (end.isEmpty()) {
        Optional<LineFeed.Piece> piece = feed.next(TIMEOUT);
        piece.stream().flatMap(received -> received.lines().stream()).filter(line -> line.getContext().getTaskId().equals(taskId))
            .forEach(line -> lines.add("  " + VisibleText.value(line.getData().toStringUtf8().stripTrailing())));
        end = piece.flatMap(LineFeed.Piece::end);
      }
    } catch (InterruptedException interrupted) {
      throw CommandException.interrupted();
    }
    return end.get();
  }
}
