package io.swarmd.swarmctl.backup;

import io.swarmd.api.v1.BackUpStackRequest;
import io.swarmd.api.v1.RestorePoint;
import io.swarmd.api.v1.RestoreTestResult;
import io.swarmd.model.backup.RestoreTests;
import io.swarmd.model.resource.Amounts;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.listing.Listing;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** {@code stack backups}: lists what {@code stack restore} can return to. */
public final class RestorePointsCommand {

  private static final Flag TARGET = Flag.text("--target", "backup target; defaults to the one in use, or the only one");

  private static final Listing<RestorePoint> POINTS = Listing.<RestorePoint>of(2, RestorePointsCommand::time, Output::json)
      .column("Time", RestorePointsCommand::time)
      .column("Revision", point -> point.getRevision() == 0 ? "" : Long.toString(point.getRevision()))
      .column("Size", point -> point.hasSize() ? Amounts.bytes(point.getSize()) : "unknown")
      .column("Target", point -> String.join(", ", point.getTargetsList()))
      .column("Test", RestorePointsCommand::test)
      .column("Note", RestorePointsCommand::note);

  private RestorePointsCommand() {}

  public static Command command() {
    return Command.of("backups", "List the backups of a stack, also of a removed one", "<stack>",
        ArgumentRule.one("stack name missing", "backups command takes exactly 1 stack"), POINTS.flags(TARGET),
        in -> POINTS.show(in, () -> in.stackBackups().listRestorePoints(
            BackUpStackRequest.newBuilder().setStack(in.argument()).setTarget(in.text(TARGET.name())).build()).getPointsList()));
  }

  private static String time(RestorePoint point) {
    return Instant.ofEpochSecond(point.getTime().getSeconds()).toString();
  }

  private static String test(RestorePoint point) {
    return point.hasTest() ? RestoreTests.outcome(RestoreTestResult.newBuilder().setOutcome(point.getTest()).build()) : "";
  }

  private static String note(RestorePoint point) {
    List<String> notes = new ArrayList<>();
    if (point.getMissingCount() > 0) {
      notes.add("lacks " + String.join(", ", point.getMissingList()));
    }
    if (point.getDuringDeploy()) {
      notes.add("created during an unfinished deploy");
    }
    if (!point.getForeignSwarm().isEmpty()) {
      notes.add("from another swarm, " + point.getForeignSwarm());
    }
    return String.join("; ", notes);
  }
}
