package io.swarmd.swarmd.leave;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.agent.system.Sockets;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.DepartureGrpc;
import io.swarmd.api.v1.LeaveSwarmProgress;
import io.swarmd.api.v1.LeaveSwarmRequest;
import io.swarmd.dockerapi.swarm.SwarmRefusal;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.file.DirectoryState;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.identity.file.StoredNode;
import io.swarmd.identity.transport.ControlSocket;
import io.swarmd.model.text.VisibleText;
import io.swarmd.swarmd.executor.Leftovers;
import java.io.Console;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code swarmd leave}: makes the node that runs on a state directory leave, or erases the directory if none runs. */
@Command(name = "swarmd leave", sortOptions = false, usageHelpAutoWidth = true, description = {
    "Leave the swarm: move or stop this node's tasks, remove it from the swarm, erase its state and stop swarmd.",
    "A manager needs --force, and is demoted first."})
public final class LeaveCommand {

  @Option(names = {"-d", "--state-dir"}, paramLabel = "DIR", description = "State directory (default ${DEFAULT-VALUE})")
  Path stateDirectory = Path.of("/var/lib/swarmd");

  @Option(names = {"-f", "--force"}, description =
      "Leave even as a manager; if swarmd is not running, clean up and erase the state")
  boolean force;

  @Option(names = "--wait", description = "Give tasks 10 minutes to move instead of 45 s, and stay in the swarm if they have not")
  boolean awaitsMoves;

  @Option(names = {"-y", "--yes"}, description = "Do not ask, even if data or images stay behind")
  boolean yes;

  @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help and exit")
  boolean help;

  /**
   * Leaves the cluster and prints the progress.
   *
   * @throws IdentityException with one line: nothing was done, or not everything
   */
  public void run(PrintStream out, PrintStream warnings) {
    Path socket = NodeSocket.in(stateDirectory);
    if (Sockets.isServed(socket)) {
      ask(socket, out, warnings);
    } else {
      erase(out, warnings);
    }
  }

  private void ask(Path socket, PrintStream out, PrintStream warnings) {
    ManagedChannel channel = ControlSocket.channel(socket).build();
    try {
      LeaveSwarmRequest request = LeaveSwarmRequest.newBuilder().setForce(force).setAwaitMoves(awaitsMoves).build();
      review(DepartureGrpc.newBlockingStub(channel).planLeave(request), out, warnings);
      Iterator<LeaveSwarmProgress> steps = DepartureGrpc.newBlockingStub(channel).leave(request);
      while (steps.hasNext()) {
        LeaveSwarmProgress progress = steps.next();
        (progress.getWarning() ? warnings : out)
            .println(progress.getWarning() ? "Warning: " + progress.getText() : progress.getText());
      }
    } catch (StatusRuntimeException failed) {
      throw new IdentityException(failed.getStatus().getCode() == Status.Code.UNAVAILABLE
          ? "swarmd exited before this node had left: 'swarmd leave --force -d " + stateDirectory + "' erases what is left"
          : failed.getStatus().getDescription(), failed);
    } finally {
      channel.shutdownNow();
    }
  }

  /** Scripts get the warnings, but no question. */
  private void review(ChangePlan plan, PrintStream out, PrintStream warnings) {
    Optional<Console> terminal = Optional.ofNullable(System.console()).filter(Console::isTerminal);
    if (terminal.isPresent() || awaitsMoves) {
      plan.getChangesList().forEach(change -> out.println(VisibleText.message(change)));
    }
    plan.getWarningsList().forEach(warning -> warnings.println("Warning: " + VisibleText.message(warning)));
    if (terminal.isPresent() && !yes && plan.getWarningsCount() > 0) {
      String answer = String.valueOf(terminal.get().readLine("Leave anyway? [y/N] ")).strip();
      if (!answer.equalsIgnoreCase("y") && !answer.equalsIgnoreCase("yes")) {
        throw new IdentityException("this node stays in the swarm; 'swarmctl node drain NODE' says how to move its data");
      }
    }
  }

  private void erase(PrintStream out, PrintStream warnings) {
    StoredNode node = StoredNode.in(stateDirectory);
    if (DirectoryState.of(stateDirectory) instanceof DirectoryState.Empty) {
      throw new IdentityException(SwarmRefusal.NO_MEMBER.text());
    }
    try (StateDirectory directory = StateDirectory.open(stateDirectory)) {
      if (!force) {
        throw new IdentityException(node.isLocked() ? SwarmRefusal.LEAVES_LOCKED.text()
            : "swarmd is not running on " + stateDirectory
            + ": start it, so that it can inform the managers, or use `--force` to only "
                + "erase its state");
      }
      Leftovers.eraseNode(directory);
    }
    warnings.println("Warning: the managers were not informed, and this node is still listed in 'swarmctl node ls': on a "
        + "manager, run 'swarmctl node demote' if it was a manager, then 'swarmctl node rm'");
    out.println("Node left the swarm.");
  }
}
