package io.swarmd.swarmctl.status;

import io.swarmd.api.v1.ListStatusesRequest;
import io.swarmd.api.v1.ListStatusesResponse;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.model.status.StatusRules;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandExit;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.text.Times;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/** Lists the swarm's problems by cause. */
public final class StatusCommand {

  private static final Flag FORMAT =
      Flag.text(Output.FORMAT.name(), "table", "output format: table or json").oneOf("table", "json");

  private StatusCommand() {}

  public static Command command() {
    return Command.of("status", "List problems with their causes and next steps", "",
        ArgumentRule.none("status command takes no arguments"), List.of(FORMAT), StatusCommand::run);
  }

  private static void run(Invocation in) {
    if (in.given(FORMAT.name()) && !FORMAT.values().contains(in.text(FORMAT.name()))) {
      throw FORMAT.refusal(in.text(FORMAT.name()), "must be table or json");
    }
    ListStatusesResponse response = ManagerStatuses.list(in, ListStatusesRequest.newBuilder().setWithForecast(true));
    // A stack only repeats the problems of its parts.
    List<ObjectStatus> all =
        response.getStatusesList().stream().filter(status -> !status.getKind().equals(StatusRules.STACK)).toList();
    List<ObjectStatus> problems = all.stream().filter(StatusRules::isProblem).toList();
    boolean complete = response.getIncomplete().isEmpty();
    if (in.json()) {
      in.out().print(Output.jsonWithZeros(response.toBuilder().clearStatuses().addAllStatuses(problems).build()) + "\n");
    } else {
      problems.stream().collect(Collectors.groupingBy(StatusCommand::groupKey, LinkedHashMap::new, Collectors.toList()))
          .values().forEach(group -> print(in, group));
      all.stream().filter(StatusCommand::isNote).forEach(note -> print(in, List.of(note)));
      in.out().println(complete ? summary(problems.size(), all) : "Incomplete: " + response.getIncomplete());
      List<String> losses = LossReport.lines(response.getForecast(), _ -> true);
      if (!losses.isEmpty()) {
        in.out().println();
        losses.forEach(in.out()::println);
      }
    }
    if (!problems.isEmpty() || !complete) {
      throw new CommandExit(1);
    }
  }

  /** Data that works, but that one command would make safer. */
  private static boolean isNote(ObjectStatus status) {
    return status.getKind().equals(StatusRules.VOLUME) && status.getLevel() == ObjectStatus.Level.OK
        && !status.getNextStep().isEmpty();
  }

  private static String groupKey(ObjectStatus status) {
    return status.getCause().isEmpty() ? status.getKind() + "/" + status.getId() : status.getCause();
  }

  private static void print(Invocation in, List<ObjectStatus> group) {
    ObjectStatus root = group.getFirst();
    String level = isNote(root) ? "NOTE" : root.getLevel().name();
    in.out().println(level + " " + root.getKind() + " " + root.getName() + ": " + root.getState()
        + (root.hasSince() ? " (began " + Times.relative(root.getSince(), in.now()) + ")" : ""));
    in.out().println("  Reason:     " + root.getReason());
    group.stream().skip(1).collect(Collectors.groupingBy(ObjectStatus::getKind, LinkedHashMap::new,
            Collectors.mapping(ObjectStatus::getName, Collectors.toList())))
        .forEach((kind, names) ->
            in.out().println("  Same cause: " + plural(kind, names.size()) + " " + String.join(", ", names)));
    if (!root.getNextStep().isEmpty()) {
      in.out().println("  Next step:  " + root.getNextStep());
    }
    in.out().println();
  }

  private static String summary(int problems, List<ObjectStatus> all) {
    return (problems == 0 ? "No" : Integer.toString(problems)) + " " + plural("problem", problems)
        + count(all, ObjectStatus.Level.PROGRESS, "in progress") + count(all, ObjectStatus.Level.UNKNOWN, "not checked yet");
  }

  private static String count(List<ObjectStatus> all, ObjectStatus.Level level, String description) {
    long count = all.stream().filter(status -> status.getLevel() == level).count();
    return count == 0 ? "" : "; " + count + " " + plural("object", count) + " " + description;
  }

  private static String plural(String noun, long count) {
    return count == 1 ? noun : noun + "s";
  }
}
