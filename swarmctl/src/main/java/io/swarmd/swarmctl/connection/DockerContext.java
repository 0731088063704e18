package io.swarmd.swarmctl.connection;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
import io.swarmd.http.Executables;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.text.CommaSeparated;
import io.swarmd.model.text.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A docker CLI context, as stored in docker's files.
 *
 * @param home docker's directory
 * @param host empty if the context does not exist
 * @param isLogin whether {@code swarmctl login} wrote it
 */
public record DockerContext(Path home, String name, String host, boolean isLogin, KnownSwarm swarm) {

  private static final String MARK = "swarmctl login";
  /** docker keeps members of the metadata that it does not know. */
  private static final String SWARM = "swarmd";
  private static final String SETTINGS = "config.json";

  static Optional<String> variable(Function<String, String> environment, String name) {
    return Optional.ofNullable(environment.apply(name)).filter(value -> !value.isEmpty());
  }

  /** docker's directory. */
  public static Path home(Function<String, String> environment) {
    String userHome = variable(environment, Executables.IS_WINDOWS ? "USERPROFILE" : "HOME")
        .orElseGet(() -> System.getProperty("user.home"));
    return variable(environment, "DOCKER_CONFIG").map(Path::of).orElseGet(() -> Path.of(userHome, ".docker"));
  }

  public static DockerContext named(String name, Function<String, String> environment) throws IOException {
    DockerContext missing = new DockerContext(home(environment), name, "", false, KnownSwarm.NONE);
    return Files.exists(missing.file()) ? read(missing.home, missing.file()) : missing;
  }

  /** The context that docker uses now, if a login wrote it. */
  public static Optional<DockerContext> currentLogin(Function<String, String> environment) throws IOException {
    if (variable(environment, "DOCKER_HOST").isPresent()) {
      return Optional.empty();
    }
    return Optional.of(named(currentName(environment), environment)).filter(DockerContext::isLogin);
  }

  /** Empty if none is chosen. */
  static String currentName(Function<String, String> environment) throws IOException {
    Optional<String> chosen = variable(environment, "DOCKER_CONTEXT");
    return chosen.isPresent() ? chosen.get() : text(settings(environment), "currentContext");
  }

  private static Struct settings(Function<String, String> environment) throws IOException {
    Path file = home(environment).resolve(SETTINGS);
    return Files.isReadable(file) ? json(file) : Struct.getDefaultInstance();
  }

  /** The headers that docker adds to each request, such as a token. Error messages contain no part of them. */
  static Map<String, String> headers(Function<String, String> environment) throws IOException {
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    String source = "DOCKER_CUSTOM_HEADERS";
    Optional<String> custom = variable(environment, source);
    if (custom.isPresent()) {
      CommaSeparated.parse(custom.get()).forEach(pair ->
          headers.put(pair.substring(0, Math.max(0, pair.indexOf('='))).strip(), pair.substring(pair.indexOf('=') + 1)));
    } else {
      source = "HttpHeaders of " + home(environment).resolve(SETTINGS);
      // Go reads the members of JSON objects in any case.
      settings(environment).getFieldsMap().entrySet().stream().filter(member -> member.getKey().equalsIgnoreCase("HttpHeaders"))
          .flatMap(member -> member.getValue().getStructValue().getFieldsMap().entrySet().stream())
          .forEach(header -> headers.put(header.getKey(), header.getValue().getStringValue()));
    }
    headers.replaceAll((_, value) -> value.strip());
    if (!headers.entrySet().stream().allMatch(header -> isHeader(header.getKey(), header.getValue()))) {
      throw new IOException(source + " has a header with an invalid name or value");
    }
    return headers;
  }

  private static boolean isHeader(String name, String value) {
    return name.matches("[\\w.-]+") && value.chars().noneMatch(Character::isISOControl);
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
    String host = text(meta, "Endpoints", "docker", "Host");
    return new DockerContext(home, text(meta, "Name"), host, text(meta, "Metadata", "Description").startsWith(MARK),
        KnownSwarm.fromJson(member(meta, "Metadata", SWARM).getStructValue(), host));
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
    return member(object, path).getStringValue();
  }

  static Value member(Struct object, String... path) {
    Value value = Values.of(object);
    for (String member : path) {
      value = value.getStructValue().getFieldsOrDefault(member, Value.getDefaultInstance());
    }
    return value;
  }

  private static Struct with(Struct object, List<String> path, Value value) {
    return object.toBuilder().putFields(path.getFirst(), path.size() == 1 ? value
        : Values.of(with(member(object, path.getFirst()).getStructValue(), path.subList(1, path.size()), value))).build();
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

  /** Changes an existing context, and keeps its other settings. */
  public void update(String address, KnownSwarm known) throws IOException {
    Struct meta = with(json(file()), List.of("Endpoints", "docker", "Host"), Values.of(address));
    replace(file(), JsonFormat.printer().omittingInsignificantWhitespace()
        .print(with(meta, List.of("Metadata", SWARM), Values.of(known.toJson(address)))));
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
