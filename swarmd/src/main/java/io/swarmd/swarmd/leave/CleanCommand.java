package io.swarmd.swarmd.leave;

import io.swarmd.agent.system.Sockets;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.swarmd.executor.Leftovers;
import io.swarmd.swarmd.flags.InstalledOptions;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code swarmd clean}. The packages run it before they are removed. */
@Command(name = "swarmd clean", sortOptions = false, usageHelpAutoWidth = true, description = {
    "Remove what a stopped swarmd left on this machine: process tasks, packet rules, interfaces and namespaces.",
    "The node stays in its swarm, and its next start creates its networks again."})
public final class CleanCommand {

  @Mixin
  InstalledOptions installed = new InstalledOptions();

  @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help and exit")
  boolean help;

  /** @throws RuntimeException with one line, also while a daemon uses the directory */
  public void run(PrintStream out) {
    Path stateDirectory = installed.stateDirectory();
    if (!Files.isDirectory(stateDirectory)) {
      throw new IllegalArgumentException("--state-dir: " + stateDirectory + " is not a directory");
    }
    if (Sockets.isServed(NodeSocket.in(stateDirectory))) {
      throw new IllegalStateException(
          "swarmd is running on " + stateDirectory + ": stop it first, with 'systemctl stop swarmd swarmd.socket'");
    }
    try (StateDirectory directory = StateDirectory.open(stateDirectory)) {
      List<String> removed = Leftovers.remove(directory);
      out.println(removed.isEmpty() ? "Nothing was left to remove." : "Removed " + String.join(" and ", removed) + ".");
    }
  }
}
