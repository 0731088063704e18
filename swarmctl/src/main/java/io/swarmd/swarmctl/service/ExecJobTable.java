package io.swarmd.swarmctl.service;

import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.v1.ScheduledCommand;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.schedule.ExecJob;
import io.swarmd.model.schedule.ExecRuns;
import io.swarmd.model.schedule.PlannedTimes;
import io.swarmd.model.text.VisibleText;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.lookup.Resources;
import io.swarmd.swarmctl.text.Columns;
import io.swarmd.swarmctl.text.Times;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Prints the last and next runs of the scheduled commands in services' tasks
 * (docs/reference/orchestration/nodes-order-and-schedules.md, 21.5).
 */
final class ExecJobTable {

  private ExecJobTable() {}

  /** Prints nothing if the services have no labels of ofelia. */
  static void print(Invocation in, List<Service> services) {
    Columns table = Columns.table(2, "Service", "Command", "Last run", "Task", "Next run", "Result");
    List<String> below = new ArrayList<>();
    boolean any = false;
    for (Service service : services) {
      String name = service.getSpec().getAnnotations().getName();
      List<ExecJob> jobs = ExecJob.of(service.getSpec());
      Optional<Resource> stored =
          jobs.isEmpty() ? Optional.empty() : Resources.find(in, ExecRuns.resourceId(service.getId()));
      if (stored.filter(InternalRecord::isUnreadable).isPresent()) {
        in.warn(List.of(UnreadableRecordException.message(stored.get().getId())));
        continue;
      }
      for (ExecJob job : jobs) {
        any = true;
        ScheduledCommand last = ExecRuns.of(job.name(), stored);
        table.line(name, job.name(), last.hasStarted() ? Times.relative(last.getStarted(), in.now()) : "never", last.getTask(),
            next(service, job, last, in.now()), result(last));
        if (!last.getEnd().getOutput().isBlank()) {
          below.add("The output of " + job.name() + " in " + name + " ended with:");
          last.getEnd().getOutput().lines().forEach(line -> below.add("  " + line));
        }
      }
      ExecJob.warnings(service.getSpec()).forEach(warning -> below.add("Warning for " + name + ": " + warning));
    }
    if (any) {
      in.out().println();
      table.print(in.out(), in.terminalWidth());
    }
    if (!below.isEmpty()) {
      in.out().println();
      below.forEach(line -> in.out().println(VisibleText.message(line)));
    }
  }

  private static String next(Service service, ExecJob job, ScheduledCommand last, Instant now) {
    return EffectiveService.isStopped(service.getSpec()) ? "stopped"
        : PlannedTimes.of(last.getTimes(), job.schedule(), now).next()
        .map(time -> time.atOffset(ZoneOffset.UTC).toString()).orElse("never");
  }

  private static String result(ScheduledCommand last) {
    return switch (last.getEnd().getHowCase()) {
      case EXIT_CODE -> "exit code " + last.getEnd().getExitCode();
      case ERROR -> last.getEnd().getError();
      case HOW_NOT_SET -> last.hasStarted() ? "running" : "";
    };
  }
}
