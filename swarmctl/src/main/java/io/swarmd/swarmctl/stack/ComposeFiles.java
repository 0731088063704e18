package io.swarmd.swarmctl.stack;

import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.compose.ComposeRequest;
import io.swarmd.compose.file.FileAccess;
import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.Project;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Reads the Compose files of a command line. Only commands that read some load this class, and the module behind it. */
final class ComposeFiles {

  private ComposeFiles() {}

  static void print(Invocation in) {
    in.out().print(read(in, Optional.empty()).toYaml());
  }

  static TestDeploymentRequest specs(Invocation in) {
    return StackTranslation.forMember(in, read(in, Optional.of(in.argument())));
  }

  static void deploy(Invocation in) {
    in.connectEarly();
    StackDeployment.run(in, read(in, Optional.of(in.argument())));
  }

  /**
   * Also prints warnings.
   *
   * @param name the project name; by default derived from the files and directory
   */
  private static Project read(Invocation in, Optional<String> name) {
    ComposeRequest request = new ComposeRequest(Path.of("").toAbsolutePath(), paths(in, StackCommands.FILES),
        paths(in, StackCommands.ENV_FILES), in.list(StackCommands.PROFILES.name()), name, Optional.empty());
    try {
      Project project = Project.read(request, FileAccess.local(), System.getenv());
      warn(in, project.warnings());
      return project;
    } catch (ComposeException wrong) {
      warn(in, wrong.warnings());
      throw new CommandException(wrong.getMessage());
    }
  }

  private static List<Path> paths(Invocation in, Flag flag) {
    return in.list(flag.name()).stream().map(Path::of).toList();
  }

  private static void warn(Invocation in, List<Problem> warnings) {
    warnings.forEach(warning -> in.err().println("Warning: " + warning));
  }
}
