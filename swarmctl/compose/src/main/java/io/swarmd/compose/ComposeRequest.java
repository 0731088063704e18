package io.swarmd.compose;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The options for reading a Compose project.
 *
 * @param caller the caller's absolute working directory
 * @param files from {@code -f}, later ones win; {@code -} is standard input. If empty, the default names are searched
 * @param envFiles from {@code --env-file}; replace {@code .env}
 * @param profiles from {@code --profile}; replace COMPOSE_PROFILES
 * @param name the project name; by default taken from variables, files or the directory
 * @param directory base of relative paths; by default the first file's directory
 */
public record ComposeRequest(Path caller, List<Path> files, List<Path> envFiles, List<String> profiles, Optional<String> name,
    Optional<Path> directory) {

  public ComposeRequest {
    files = List.copyOf(files);
    envFiles = List.copyOf(envFiles);
    profiles = List.copyOf(profiles);
  }

  public ComposeRequest(Path caller, Path... files) {
    this(caller, List.of(files), List.of(), List.of(), Optional.empty(), Optional.empty());
  }

  public ComposeRequest withName(String project) {
    return new ComposeRequest(caller, files, envFiles, profiles, Optional.of(project), directory);
  }

  public ComposeRequest withProfiles(String... active) {
    return new ComposeRequest(caller, files, envFiles, List.of(active), name, directory);
  }

  public ComposeRequest withEnvFiles(Path... variables) {
    return new ComposeRequest(caller, files, List.of(variables), profiles, name, directory);
  }
}
