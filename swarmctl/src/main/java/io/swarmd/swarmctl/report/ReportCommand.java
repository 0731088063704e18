package io.swarmd.swarmctl.report;

import io.swarmd.swarmctl.cluster.AtomicFile;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.connection.SshTarget;
import io.swarmd.swarmctl.provision.MachineDiagnosis;
import java.io.IOException;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** {@code cluster report}: writes an archive for a bug report. */
public final class ReportCommand {

  private static final Flag OUTPUT =
      Flag.text("--output", "swarmd-report-TIME.zip", "file to write; it must not exist").shorthand("-o");

  private ReportCommand() {}

  public static Command command() {
    return Command.of("report", "Write an archive for a bug report, without secrets or variable values",
        "[<[user@]host[:port]>...]", _ -> { }, List.of(OUTPUT), ReportCommand::run);
  }

  private static void run(Invocation in) {
    List<SshTarget> machines = MachineDiagnosis.targets(in);
    String time = in.now().truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
    Path path = Path.of(in.given(OUTPUT.name()) ? in.text(OUTPUT.name()) : OUTPUT.shownDefault().replace("TIME", time));
    try {
      // Fails early, and leaves no file behind if the slow part is interrupted.
      AtomicFile.create(path).close();
      byte[] archive = ClusterReport.create(in, machines);
      try (AtomicFile file = AtomicFile.create(path)) {
        file.write(archive);
        file.keep();
      }
    } catch (IOException failure) {
      throw new CommandException("cannot write " + path + ": " + AtomicFile.reason(failure));
    }
    if (machines.isEmpty()) {
      in.warn(List.of("the report has no daemon logs: name the machines, such as root@server1"));
    }
    in.err().println("The report shows names, images and IP addresses. Read it before you publish it.");
    in.out().println(path);
  }
}
