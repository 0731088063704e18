package io.swarmd.swarmctl.audit;

import io.swarmd.api.v1.AuditLine;
import io.swarmd.api.v1.ReadAuditRequest;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.time.WireTime;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** {@code audit}: prints the audit log, oldest entry first. */
public final class AuditCommand {

  private static final Flag USER = Flag.text("--user", "filter by user");
  private static final Flag STACK = Flag.text("--stack", "filter by stack");
  private static final Flag SINCE =
      Flag.text("--since", "show entries since a timestamp (2026-11-21T03:12:00Z) or relative time (42m, 7d)");
  private static final Flag FORMAT =
      Flag.text("--format", "table", "output format: table, or json (one object per line)").oneOf("table", "json");

  private AuditCommand() {}

  public static Command command() {
    return Command.of("audit", "Show the audit log of changes and denied requests", "",
        ArgumentRule.none("audit command takes no arguments"), List.of(USER, STACK, SINCE, FORMAT), AuditCommand::show);
  }

  private static void show(Invocation in) {
    String form = in.text(FORMAT.name());
    if (!List.of("", "table", "json").contains(form)) {
      throw FORMAT.refusal(form, "must be table or json");
    }
    ReadAuditRequest.Builder request =
        ReadAuditRequest.newBuilder().setUser(in.text(USER.name())).setStack(in.text(STACK.name()));
    in.moment(SINCE).ifPresent(moment -> request.setSince(WireTime.timestamp(moment)));
    in.audit().readAudit(request.build()).forEachRemaining(part -> {
      for (AuditLine line : part.getLinesList()) {
        in.out().println(VisibleText.value(form.equals("json") ? line.getJson()
            : WireTime.instant(line.getAt()).truncatedTo(ChronoUnit.SECONDS) + " " + line.getText()));
      }
      in.out().flush();
    });
  }
}
