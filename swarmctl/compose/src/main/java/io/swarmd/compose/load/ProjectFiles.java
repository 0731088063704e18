package io.swarmd.compose.load;

import io.swarmd.compose.ComposeRequest;
import io.swarmd.compose.file.FileAccess;
import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.variables.Variables;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The files of a project, and the variables that they see.
 *
 * @param directory base of relative paths
 */
record ProjectFiles(List<Path> files, Path directory, Variables variables) {

  private static final List<String> NAMES = List.of("compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml");
  private static final List<String> OVERRIDES = List.of("compose.override.yml", "compose.override.yaml",
      "docker-compose.override.yml", "docker-compose.override.yaml");

  static ProjectFiles find(ComposeRequest request, Sources sources, Variables shell) {
    Path caller = request.caller();
    Path start = request.directory().map(caller::resolve)
        .orElseGet(() -> directory(absolute(caller, request.files()), caller));
    List<Path> explicit = absolute(caller,
        request.envFiles().isEmpty() ? split(shell.get("COMPOSE_ENV_FILES"), ",") : request.envFiles());
    boolean isOff = Boolean.parseBoolean(shell.get("COMPOSE_DISABLE_ENV_FILE"))
        || "1".equals(shell.get("COMPOSE_DISABLE_ENV_FILE"));
    Variables variables = shell;
    if (!explicit.isEmpty()) {
      variables = with(variables, explicit, sources);
    } else if (!isOff) {
      variables = withDefault(variables, start, sources);
    }
    String separator = variables.get("COMPOSE_PATH_SEPARATOR");
    List<Path> files = absolute(caller, !request.files().isEmpty() ? request.files()
        : split(variables.get("COMPOSE_FILE"), separator == null || separator.isEmpty() ? File.pathSeparator : separator));
    if (files.isEmpty()) {
      files = search(sources, start).orElseThrow(() -> new ComposeException(new Problem(new Place(caller.toString(), 0), "",
          "there is no " + String.join(", ", NAMES) + " here or in a parent directory: create one, or specify a file with -c")));
    }
    Path directory = request.directory().isPresent() ? start : directory(files, caller);
    if (explicit.isEmpty() && !isOff && !directory.equals(start)) {
      variables = withDefault(variables, directory, sources);
    }
    return new ProjectFiles(files, directory, variables);
  }

  private static List<Path> split(String paths, String separator) {
    return paths == null || paths.isEmpty() ? List.of()
        : Arrays.stream(paths.split(Pattern.quote(separator))).filter(path -> !path.isBlank()).map(Path::of).toList();
  }

  private static List<Path> absolute(Path caller, List<Path> paths) {
    return paths.stream()
        .map(path -> path.equals(FileAccess.STANDARD_INPUT) ? path : caller.resolve(path).normalize()).toList();
  }

  private static Path directory(List<Path> files, Path caller) {
    return files.stream().filter(file -> !file.equals(FileAccess.STANDARD_INPUT)).findFirst().map(Path::getParent).orElse(caller);
  }

  private static Variables withDefault(Variables variables, Path directory, Sources sources) {
    Path file = directory.resolve(".env");
    return sources.isFile(file) ? with(variables, List.of(file), sources) : variables;
  }

  private static Variables with(Variables variables, List<Path> files, Sources sources) {
    Map<String, String> read = Map.of();
    for (Path file : files) {
      Problem missing = new Problem(new Place(sources.name(file), 0), "", "there is no such env file: check its path");
      read = sources.variables(file, "", missing, variables::get, read);
    }
    return variables.or(read);
  }

  private static Optional<List<Path>> search(Sources sources, Path start) {
    for (Path directory = start; directory != null; directory = directory.getParent()) {
      Optional<Path> found = first(sources, directory, NAMES);
      if (found.isPresent()) {
        List<Path> files = new ArrayList<>(List.of(found.get()));
        first(sources, directory, OVERRIDES).ifPresent(files::add);
        return Optional.of(files);
      }
    }
    return Optional.empty();
  }

  private static Optional<Path> first(Sources sources, Path directory, List<String> names) {
    return names.stream().map(directory::resolve).filter(sources::isFile).findFirst();
  }
}
