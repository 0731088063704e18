package io.swarmd.compose;

import io.swarmd.compose.file.FileAccess;
import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.Project;
import io.swarmd.compose.project.Service;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Files and variables of a user who is in the directory {@code /shop}. Nothing is on disk. */
public final class UserFiles implements FileAccess {

  public static final Path DIRECTORY = Path.of("/shop");

  private final Map<Path, byte[]> files = new HashMap<>();
  private final Map<String, String> variables = new HashMap<>(Map.of("HOME", "/home/ann"));

  /** With this compose.yaml. */
  public static UserFiles with(String compose) {
    return new UserFiles().file("compose.yaml", compose);
  }

  /** With one service, a, that has an image and these attributes. */
  public static UserFiles withService(String attributes) {
    return with("services:\n  a:\n    image: x\n" + attributes.indent(4));
  }

  /** @param path {@code -} is standard input */
  public UserFiles file(String path, String text) {
    return file(path, text.getBytes(StandardCharsets.UTF_8));
  }

  public UserFiles file(String path, byte[] bytes) {
    files.put(DIRECTORY.resolve(path).normalize(), bytes);
    return this;
  }

  public UserFiles variable(String name, String value) {
    variables.put(name, value);
    return this;
  }

  public Project read() {
    return read(request -> request);
  }

  public Project read(UnaryOperator<ComposeRequest> change) {
    return Project.read(change.apply(new ComposeRequest(DIRECTORY)), this, variables);
  }

  /** With {@code -f} for each. */
  public Project readFiles(String... names) {
    return read(_ -> new ComposeRequest(DIRECTORY, List.of(names).stream().map(Path::of).toArray(Path[]::new)));
  }

  /** The service a. */
  public Service service() {
    return read().services().get("a");
  }

  /** The variables of the service a; null for those without a value. */
  public Map<String, String> environment() {
    return environment(service());
  }

  static Map<String, String> environment(Service service) {
    Map<String, String> values = new HashMap<>();
    service.container().environment().forEach((name, value) -> values.put(name, value.orElse(null)));
    return values;
  }

  /** An attribute of the service a in long form, as maps, lists and texts; null if it is not there. */
  public Object written(String attribute) {
    return ((Map<?, ?>) ((Map<?, ?>) ((Map<?, ?>) Sample.plain(read().toYaml())).get("services")).get("a")).get(attribute);
  }

  /** The errors, one per line. */
  public String error() {
    try {
      read();
    } catch (ComposeException failure) {
      return failure.getMessage();
    }
    throw new AssertionError("it was read without an error");
  }

  public List<String> warnings() {
    return read().warnings().stream().map(Problem::toString).toList();
  }

  @Override
  public byte[] read(Path file) throws NoSuchFileException {
    byte[] bytes = files.get(DIRECTORY.resolve(file));
    if (bytes == null) {
      throw new NoSuchFileException(file.toString());
    }
    return bytes;
  }

  @Override
  public boolean isFile(Path path) {
    return files.containsKey(path);
  }
}
