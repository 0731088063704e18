package io.swarmd.compose;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The options for reading a Compose project.
 *
 * @param caller the folder in which the caller is; absolute
 * @param files of {@code -f}, the later ones win; {@code -} is standard input. Without any, the usual names are looked for
 * @param envFiles of {@code --env-file}, in place of {@code .env}
 * @param profiles of {@code --profile}, in place of COMPOSE_PROFILES
 * @param name of the project; without it, it is taken from variables, files or the folder
 * @param directory where relative paths begin, in place of the first file's folder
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
