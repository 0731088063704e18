package io.swarmd.compose;

import io.swarmd.compose.file.FileAccess;
import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.Report;
import io.swarmd.compose.project.Project;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.YamlReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A directory with Compose files, in src/test/resources/samples. */
public record Sample(Path directory) {

  /** Surefire and the search for seeds name the module in {@code basedir}. The search runs in another directory. */
  private static final Path SAMPLES = Path.of(System.getProperty("basedir", ""), "src/test/resources/samples").toAbsolutePath();
  public static final Map<String, String> VARIABLES = Map.of("HOME", "/home/ann", "TOKEN", "abc");

  public static List<Sample> all() throws IOException {
    try (Stream<Path> directories = Files.list(SAMPLES)) {
      return directories.filter(Files::isDirectory).sorted().map(Sample::new).toList();
    }
  }

  public Project read() {
    return Project.read(new ComposeRequest(directory), FileAccess.local(), VARIABLES);
  }

  /** A project that was written out. */
  public static Object plain(String yaml) {
    return Value.plain(YamlReader.read(yaml, "", Attribute.root(new Report())).getFirst());
  }

  @Override
  public String toString() {
    return directory.getFileName().toString();
  }
}
