package io.swarmd.swarmd.leave;

import io.swarmd.identity.file.StateDirectory;
import io.swarmd.swarmd.executor.Leftovers;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code swarmd clean}. The packages run it before they are removed. */
@Command(name = "swarmd clean", sortOptions = false, usageHelpAutoWidth = true, description = {
    "Removes what a stopped swarmd left on this machine: tasks that are processes, packet rules, interfaces and namespaces.",
    "The node stays in its swarm, and its next start creates its networks again."})
public final class CleanCommand {

  @Option(names = {"-d", "--state-dir"}, paramLabel = "DIR", description = "State directory (default ${DEFAULT-VALUE})")
  Path stateDirectory = Path.of("/var/lib/swarmd");

  @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help and exit")
  boolean help;

  /** @throws RuntimeException with one line, also while a daemon uses the directory */
  public void run() {
    if (!Files.isDirectory(stateDirectory)) {
      throw new IllegalArgumentException("--state-dir: " + stateDirectory + " is not a directory");
    }
    try (StateDirectory directory = StateDirectory.open(stateDirectory)) {
      Leftovers.remove(directory);
    }
  }
}
