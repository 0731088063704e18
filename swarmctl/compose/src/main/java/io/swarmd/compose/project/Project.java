package io.swarmd.compose.project;

import io.swarmd.compose.ComposeRequest;
import io.swarmd.compose.file.FileAccess;
import io.swarmd.compose.load.ProjectSource;
import io.swarmd.compose.load.Sources;
import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.problem.Report;
import io.swarmd.compose.variables.Variables;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Items;
import io.swarmd.compose.yaml.YamlWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A parsed Compose project. Services, networks and so on are sorted by their keys in the files.
 *
 * @param directory base of relative paths
 * @param files the top-level files, without those they include or extend
 * @param inactiveServices those whose profiles are not active
 * @param awaitedServices those whose completion any service, active or not, waits for
 * @param inactiveWrites the host paths that inactive services mount writable
 * @param warnings to show to the user
 * @param source the whole project in long form, with positions
 */
public record Project(
    String name,
    Path directory,
    List<Path> files,
    Map<String, Service> services,
    Map<String, Network> networks,
    Map<String, Volume> volumes,
    Map<String, FileObject> configs,
    Map<String, FileObject> secrets,
    Set<String> inactiveServices,
    Set<String> awaitedServices,
    Set<String> inactiveWrites,
    Map<String, Object> extensions,
    List<Problem> warnings,
    Fields source) {

  /**
   * @param variables of the caller
   * @throws ComposeException if something is wrong, with a line for each problem
   */
  public static Project read(ComposeRequest request, FileAccess files, Map<String, String> variables) {
    Sources sources = new Sources(files, request.caller(), new Report());
    try {
      return of(ProjectSource.read(request, sources, new Variables(variables)), sources);
    } catch (ComposeException failure) {
      throw new ComposeException(failure.problems(), sources.report().warnings());
    }
  }

  private static Project of(ProjectSource read, Sources sources) {
    Attributes project = new Attributes(read.project());
    Set<String> services = project.named("services", (_, service) -> service).keySet();
    return new Project(
        read.name(),
        read.directory(),
        read.files(),
        project.named("services", (name, service) -> Service.read(name, service, services)),
        project.named("networks", (_, network) -> Network.read(network)),
        project.named("volumes", (_, volume) -> Volume.read(volume)),
        project.named("configs", (_, config) -> FileObject.read(config, sources.variablesAt(config.fields().place()))),
        project.named("secrets", (_, secret) -> FileObject.read(secret, sources.variablesAt(secret.fields().place()))),
        read.inactive(),
        read.awaited(),
        read.inactiveWrites(),
        project.extensions(),
        sources.report().warnings(),
        read.project());
  }

  /**
   * The position of an attribute, for messages.
   *
   * @param path such as {@code "services", "web", "ports", "0"}. If absent, the position of its nearest parent is used
   */
  public Place place(String... path) {
    Value value = source;
    Place place = source.place();
    for (String step : path) {
      value = switch (value) {
        case Fields fields -> fields.get(step);
        case Items(List<Value> items, Place _) when step.matches("\\d{1,9}") && Integer.parseInt(step) < items.size() ->
            items.get(Integer.parseInt(step));
        case null, default -> null;
      };
      if (value == null) {
        return place;
      }
      place = value.place();
    }
    return place;
  }

  /** An error or a warning about an attribute. The text continues the sentence that the attribute begins. */
  public Problem problem(String text, String... path) {
    return new Problem(place(path), String.join(".", path), text);
  }

  /** @param path below the service */
  public Problem problem(Service service, String text, String... path) {
    return problem(text, Stream.concat(Stream.of("services", service.name()), Stream.of(path)).toArray(String[]::new));
  }

  /**
   * The data of a config or a secret that is not external.
   *
   * @param kind configs or secrets
   * @throws ComposeException if its file or its variable is missing
   */
  public byte[] content(String kind, String key, FileAccess access) {
    FileObject object = (kind.equals("configs") ? configs : secrets).get(key);
    Optional<Path> file = object.file();
    if (file.isPresent()) {
      try {
        return access.read(file.get());
      } catch (NoSuchFileException | AccessDeniedException missing) {
        throw new ComposeException(problem("cannot be read: there is no readable file " + file.get(), kind, key, "file"));
      } catch (IOException failure) {
        throw new ComposeException(problem("cannot be read from " + file.get() + ": " + failure.getMessage(), kind, key, "file"));
      }
    }
    return object.content().orElseThrow(() -> new ComposeException(object.environment()
        .map(variable -> problem("needs the variable " + variable + ", which is not set: set it, or add it to .env",
            kind, key, "environment"))
        .orElseGet(() -> problem("has no data here: its driver has it", kind, key)))).getBytes(StandardCharsets.UTF_8);
  }

  /** As {@code docker compose config} writes it. Reading it gives the same project again. */
  public String toYaml() {
    return YamlWriter.write(source);
  }
}
