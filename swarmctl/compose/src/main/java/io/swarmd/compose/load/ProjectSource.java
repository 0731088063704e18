package io.swarmd.compose.load;

import io.swarmd.compose.ComposeRequest;
import io.swarmd.compose.form.ComposeSchema;
import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.variables.Template;
import io.swarmd.compose.variables.Variables;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Scalar;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A whole project in long form.
 *
 * @param project with active services only
 * @param inactive names of services whose profiles are not active
 * @param awaited names of services whose completion others wait for, active or not
 * @param inactiveWrites the sources of the writable bind mounts of inactive services
 */
public record ProjectSource(String name, Path directory, List<Path> files, Fields project, Set<String> inactive,
    Set<String> awaited, Set<String> inactiveWrites) {

  private static final String NAME_VARIABLE = "COMPOSE_PROJECT_NAME";

  /** @param shell the caller's variables */
  public static ProjectSource read(ComposeRequest request, Sources sources, Variables shell) {
    ProjectFiles found = ProjectFiles.find(request, sources, shell);
    String name = name(found, request.name(), sources);
    Variables variables = found.variables().with(NAME_VARIABLE, name);
    Attribute root = Attribute.root(sources.report());
    String home = shell.get(shell.get("HOME") == null ? "USERPROFILE" : "HOME");
    Value merged = new Loader(sources, home).load(found.files(), found.directory(), variables);
    if (!(ComposeSchema.FILE.completed(merged, root) instanceof Fields whole)) {
      throw new ComposeException(new Problem(new Place(sources.name(found.files().getFirst()), 0), "",
          "this file is empty: write services:, and a service below it"));
    }
    sources.report().check();
    Collection<String> active = !request.profiles().isEmpty() ? request.profiles()
        : Arrays.stream(Objects.requireNonNullElse(variables.get("COMPOSE_PROFILES"), "").split(",")).map(String::strip).toList();
    Fields project = Defaults.apply(whole, name, found.directory());
    SequencedMap<String, Value> services = new TreeMap<>();
    Set<String> inactive = new TreeSet<>();
    Set<String> inactiveWrites = new TreeSet<>();
    Set<String> awaited = awaited((Fields) project.get("services"));
    Environment environment = new Environment(sources);
    ((Fields) project.get("services")).fields().forEach((key, service) -> {
      if (isActive((Fields) service, active)) {
        // It stays active wherever the written project is read.
        services.put(key, ComposeSchema.serviceInOrder(environment.ofService(key, ((Fields) service).without("profiles"))));
      } else {
        inactive.add(key);
        inactiveWrites.addAll(writtenPaths((Fields) service));
      }
    });
    project = project.with("services", new Fields(services, project.get("services").place()));
    Consistency.check(project, inactive, root);
    sources.report().check();
    return new ProjectSource(name, found.directory(), found.files(), project, inactive, awaited, inactiveWrites);
  }

  private static List<String> writtenPaths(Fields service) {
    return Defaults.items(service.get("volumes")).stream().map(Fields.class::cast)
        .filter(mount -> "bind".equals(Value.plain(mount.get("type"))))
        .filter(mount -> !Objects.equals(Value.plain(mount.get("read_only")), true))
        .map(mount -> String.valueOf(Value.plain(mount.get("source")))).toList();
  }

  private static Set<String> awaited(Fields services) {
    Set<String> awaited = new TreeSet<>();
    for (Value service : services.fields().values()) {
      if (((Fields) service).get("depends_on") instanceof Fields others) {
        others.fields().forEach((key, other) -> {
          if (other instanceof Fields waiting && "service_completed_successfully".equals(Value.plain(waiting.get("condition")))) {
            awaited.add(key);
          }
        });
      }
    }
    return awaited;
  }

  private static boolean isActive(Fields service, Collection<String> active) {
    List<Value> profiles = Defaults.items(service.get("profiles"));
    return profiles.isEmpty() || active.contains("*")
        || profiles.stream().anyMatch(profile -> active.contains(Value.plain(profile)));
  }

  private static String name(ProjectFiles found, Optional<String> given, Sources sources) {
    if (given.isPresent()) {
      return ProjectName.checked(given.get(), "the name of the project");
    }
    String ofVariable = found.variables().get(NAME_VARIABLE);
    if (ofVariable != null && !ofVariable.isEmpty()) {
      return ProjectName.checked(ofVariable, NAME_VARIABLE);
    }
    String name = ProjectName.of(Optional.ofNullable(found.directory().getFileName()).map(Path::toString).orElse(""));
    for (Path file : found.files()) {
      Problem missing = new Problem(new Place(sources.name(file), 0), "", "there is no such file: check its path");
      for (Value document : sources.documents(file, found.variables(), missing)) {
        if (document instanceof Fields fields && fields.get("name") instanceof Scalar(String text, Place place)) {
          name = ProjectName.of(interpolated(text, place, found.variables()), place, sources.report());
        }
      }
    }
    if (name.isEmpty()) {
      throw new ComposeException(new Problem(new Place(sources.name(found.files().getFirst()), 0), "",
          "the project has no name: write name: NAME at the top"));
    }
    return name;
  }

  private static String interpolated(String text, Place place, Variables variables) {
    try {
      return Template.interpolate(text, variables::get, _ -> {});
    } catch (Template.Failure failure) {
      throw new ComposeException(new Problem(place, "name", "cannot be interpolated: " + failure.getMessage()));
    }
  }
}
