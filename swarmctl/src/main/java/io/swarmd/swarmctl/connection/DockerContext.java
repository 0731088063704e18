package io.swarmd.swarmctl.connection;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.text.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A docker CLI context, as stored in docker's files.
 *
 * @param home docker's directory
 * @param host empty if the context does not exist
 * @param isLogin whether {@code swarmctl login} wrote it
 */
public record DockerContext(Path home, String name, String host, boolean isLogin) {

  private static final String MARK = "swarmctl login";
  private static final String SETTINGS = "config.json";

  static Optional<String> variable(Function<String, String> environment, String name) {
    return Optional.ofNullable(environment.apply(name)).filter(value -> !value.isEmpty());
  }

  static Path home(Function<String, String> environment) {
    return variable(environment, "DOCKER_CONFIG").map(Path::of)
        .orElseGet(() -> Path.of(variable(environment, "HOME").orElseGet(() -> System.getProperty("user.home")), ".docker"));
  }

  public static DockerContext named(String name, Function<String, String> environment) throws IOException {
    DockerContext missing = new DockerContext(home(environment), name, "", false);
    return Files.exists(missing.file()) ? read(missing.home, missing.file()) : missing;
  }

  /** The context that docker uses now, if a login wrote it. */
  public static Optional<DockerContext> currentLogin(Function<String, String> environment) throws IOException {
    if (variable(environment, "DOCKER_HOST").isPresent()) {
      return Optional.empty();
    }
    Path settings = home(environment).resolve(SETTINGS);
    Optional<String> chosen = variable(environment, "DOCKER_CONTEXT");
    String name = chosen.isPresent() ? chosen.get() : Files.isReadable(settings) ? text(json(settings), "currentContext") : "";
    return Optional.of(named(name, environment)).filter(DockerContext::isLogin);
  }

  /** A context with this address; one of a login if there are several. */
  public static Optional<DockerContext> at(String host, Function<String, String> environment) throws IOException {
    Path all = home(environment).resolve("contexts/meta");
    List<DockerContext> found = new ArrayList<>();
    try (Stream<Path> directories = Files.isDirectory(all) ? Files.list(all) : Stream.empty()) {
      for (Path file : directories.sorted().map(directory -> directory.resolve("meta.json")).filter(Files::exists).toList()) {
        found.add(read(home(environment), file));
      }
    }
    found.removeIf(context -> !context.host.equals(host));
    return found.stream().filter(DockerContext::isLogin).findFirst().or(() -> found.stream().findFirst());
  }

  private static DockerContext read(Path home, Path file) throws IOException {
    Struct meta = json(file);
    return new DockerContext(home, text(meta, "Name"), text(meta, "Endpoints", "docker", "Host"),
        text(meta, "Metadata", "Description").startsWith(MARK));
  }

  private static Struct json(Path file) throws IOException {
    try {
      String text = SavedText.of(Files.readAllBytes(file));
      return text.isBlank() ? Struct.getDefaultInstance() : parse(text);
    } catch (InvalidProtocolBufferException | IllegalArgumentException malformed) {
      throw new IOException(file + " is not a valid docker CLI JSON file", malformed);
    } catch (IOException unreadable) {
      throw new IOException(file + " cannot be read", unreadable);
    }
  }

  /** Parses a JSON object. */
  public static Struct parse(String json) throws InvalidProtocolBufferException {
    Struct.Builder object = Struct.newBuilder();
    JsonFormat.parser().merge(json, object);
    return object.build();
  }

  /** Returns a text in a JSON object, or in objects within it; empty if it is missing. */
  public static String text(Struct object, String... path) {
    Value value = Values.of(object);
    for (String member : path) {
      value = value.getStructValue().getFieldsOrDefault(member, Value.getDefaultInstance());
    }
    return value.getStringValue();
  }

  private String id() {
    return Sha256.hex(name);
  }

  private Path file() {
    return home.resolve("contexts/meta").resolve(id()).resolve("meta.json");
  }

  /** The directory with {@code ca.pem}, {@code cert.pem} and {@code key.pem}. */
  public Path certificates() {
    return home.resolve("contexts/tls").resolve(id()).resolve("docker");
  }

  ApiEndpoint endpoint() throws IOException {
    if (host.isEmpty()) {
      throw new IOException("there is no docker context " + name + ": see 'docker context ls', or run 'swarmctl login'");
    }
    return new ApiEndpoint(ApiEndpoint.normalize(host), certificates());
  }

  /**
   * Writes the context of a login. Only the user can read its files.
   *
   * @param files by their names in {@link #certificates}; an empty text removes the file
   */
  public void save(String address, String user, Map<String, String> files) throws IOException {
    for (Map.Entry<String, String> file : files.entrySet()) {
      replace(certificates().resolve(file.getKey()), file.getValue());
    }
    describe(address, MARK + ": " + user);
  }

  /** Creates or replaces the context, as {@code docker context create} does. */
  public void save(SshTarget manager, String description) throws IOException {
    describe(manager.url(), description);
  }

  /** Makes this the current context, as {@code docker context use} does. Other settings are kept. */
  public void use() throws IOException {
    Path file = home.resolve(SETTINGS);
    Struct.Builder settings = Files.exists(file) ? json(file).toBuilder() : Struct.newBuilder();
    // The file may be a link into a repository of the user's settings.
    replace(Files.exists(file) ? file.toRealPath() : file,
        JsonFormat.printer().print(settings.putFields("currentContext", Values.of(name))) + "\n");
  }

  private void describe(String address, String description) throws IOException {
    replace(file(), JsonFormat.printer().omittingInsignificantWhitespace().print(Structs.of("Name", Values.of(name),
        "Metadata", Values.of(Structs.of("Description", Values.of(description))),
        "Endpoints", Values.of(Structs.of("docker",
            Values.of(Structs.of("Host", Values.of(address), "SkipTLSVerify", Values.of(false))))))));
  }

  private static void replace(Path file, String text) throws IOException {
    if (text.isEmpty()) {
      Files.deleteIfExists(file);
      return;
    }
    Path unfinished = Files.createTempFile(Files.createDirectories(file.getParent()), ".", ".unfinished");
    try {
      Files.move(Files.writeString(unfinished, text), file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(unfinished);
    }
  }
}
