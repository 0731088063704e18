package io.swarmd.swarmctl;

import com.google.common.base.Suppliers;
import io.swarmd.model.release.ProgramVersion;
import io.swarmd.swarmctl.access.AccessCommands;
import io.swarmd.swarmctl.audit.AuditCommand;
import io.swarmd.swarmctl.backup.BackupCommands;
import io.swarmd.swarmctl.cluster.ClusterCommands;
import io.swarmd.swarmctl.cluster.WebhookCommands;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Catalogue;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandContext;
import io.swarmd.swarmctl.command.Example;
import io.swarmd.swarmctl.command.Help;
import io.swarmd.swarmctl.command.LocalTerminal;
import io.swarmd.swarmctl.command.Program;
import io.swarmd.swarmctl.command.Section;
import io.swarmd.swarmctl.completion.CompletionCommands;
import io.swarmd.swarmctl.connection.Destination;
import io.swarmd.swarmctl.dependency.DependencyCommands;
import io.swarmd.swarmctl.extension.ExtensionCommands;
import io.swarmd.swarmctl.health.HealthCommand;
import io.swarmd.swarmctl.image.ImageCommands;
import io.swarmd.swarmctl.login.LoginCommands;
import io.swarmd.swarmctl.manual.ManualCommand;
import io.swarmd.swarmctl.network.NetworkCommands;
import io.swarmd.swarmctl.node.NodeCommands;
import io.swarmd.swarmctl.provision.ClusterRestore;
import io.swarmd.swarmctl.provision.ClusterUpgrade;
import io.swarmd.swarmctl.provision.NodeReboot;
import io.swarmd.swarmctl.provision.ProvisionCommands;
import io.swarmd.swarmctl.reach.PortForward;
import io.swarmd.swarmctl.registry.RegistryCommands;
import io.swarmd.swarmctl.report.ReportCommand;
import io.swarmd.swarmctl.route.RouteCommands;
import io.swarmd.swarmctl.service.ServiceCommands;
import io.swarmd.swarmctl.stack.StackCommands;
import io.swarmd.swarmctl.status.StatusCommand;
import io.swarmd.swarmctl.task.TaskCommands;
import io.swarmd.swarmctl.volume.VolumeCommands;
import io.swarmd.swarmctl.watch.EventsCommand;
import io.swarmd.swarmctl.watch.WatchCommand;
import io.swarmd.swarmctl.web.WebCommand;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.logging.LogManager;

/** The program {@code swarmctl}. */
public final class SwarmctlMain {

  private static final String NAME = "swarmctl";
  /** Bits of the mode of a file, as in inode(7). */
  private static final int FILE_TYPE = 0xf000;
  private static final int PIPE = 0x1000;
  private static final int SOCKET = 0xc000;
  private static final List<Example> FIRST_STEPS = List.of(
      new Example("swarmctl node ls", "list the nodes of the swarm"),
      new Example("swarmctl service create --name web --image nginx --replicas 3 --wait", "run three containers"),
      new Example("swarmctl service ps web", "list their current and past tasks"),
      new Example("swarmctl service scale web=5", "scale to five replicas"),
      new Example("swarmctl service logs --follow web", "follow their logs"),
      new Example("swarmctl service rm web", "remove the service"));
  private static final Command VERSION = Command.of("version", "Print the version", "",
      ArgumentRule.none("version command takes no arguments"), List.of(),
      in -> in.out().println(NAME + " swarmd " + ProgramVersion.TEXT));

  private SwarmctlMain() {}

  public static void main(String... arguments) {
    int code = run(arguments);
    Destination.closeAll();
    // All output is written, and shutdown hooks are only for interrupted commands. A normal exit would first load classes for
    // logging.
    Runtime.getRuntime().halt(code);
  }

  /** Runs a command line with this process's streams, and returns the exit code. */
  static int run(String... arguments) {
    LogManager.getLogManager().reset(); // users see errors as one line, not the logs of libraries
    PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.UTF_8);
    PrintStream err = new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
    CommandContext session = new CommandContext(System.in, out, err, System::getenv, new Destination(System::getenv)::connect,
        Instant::now, System::nanoTime, Thread::sleep, Suppliers.memoize(LocalTerminal::outputWidth)::get);
    int code = program(session).run(arguments);
    // Keys or a dump that a full disk has cut off must not count as saved.
    if (code == 0 && out.checkError() && !writesToProgram()) {
      err.println("Error: cannot write to standard output: the disk may be full");
      return Program.FAILED;
    }
    return code;
  }

  /** A program such as {@code head} may stop reading when it has enough. */
  private static boolean writesToProgram() {
    try {
      int type = (int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & FILE_TYPE;
      return type == PIPE || type == SOCKET;
    } catch (IOException | UnsupportedOperationException unknown) {
      return true;
    }
  }

  /** Creates the command line with the given I/O, clock and connections. */
  public static Program program(CommandContext session) {
    return new Program(catalogue(session.environment()), session);
  }

  /** Returns all commands, with the defaults that an environment sets. */
  static Catalogue catalogue(Function<String, String> environment) {
    Supplier<Catalogue> whole = () -> catalogue(environment);
    return new Catalogue(NAME, "Control a swarm cluster", Program.flags(environment), FIRST_STEPS, List.of(
        Section.of("Workloads", ServiceCommands.group(), StackCommands.group(), TaskCommands.group(), RouteCommands.group(),
            PortForward.command()),
        Section.of("Resources", DependencyCommands.configs(), ImageCommands.group(), NetworkCommands.group(),
            RegistryCommands.group(), DependencyCommands.secrets(), VolumeCommands.group()),
        Section.of("Swarm management", AccessCommands.group(), AuditCommand.command(), BackupCommands.group(),
            ClusterCommands.group(ProvisionCommands::clusterCreate, ClusterRestore::command, ClusterUpgrade::command,
                ReportCommand::command),
            NodeCommands.group(ProvisionCommands::nodeAdd, NodeReboot::command),
            StatusCommand.command(), HealthCommand.command(),
            EventsCommand.command(), WatchCommand.command(), WebCommand.command(), WebhookCommands.group()),
        Section.of("Extensions", ExtensionCommands.group(), DependencyCommands.resources()),
        Section.of("Client", LoginCommands.login(), LoginCommands.logout(), CompletionCommands.group(),
            Help.command(whole), VERSION)),
        List.of(CompletionCommands.suggest(whole), ManualCommand.of(whole)));
  }
}
