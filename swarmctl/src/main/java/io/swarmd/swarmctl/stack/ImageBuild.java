package io.swarmd.swarmctl.stack;

import io.swarmd.compose.project.Build;
import io.swarmd.compose.project.FileObject;
import io.swarmd.compose.project.Project;
import io.swarmd.compose.project.Service;
import io.swarmd.compose.project.Storage.FileMount;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.engine.DockerProgram;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Builds a service's image with the installed {@code docker}, so that its builder finds secrets, keys and caches.
 *
 * @param imageOf the image of another service that this one is built from
 * @param defaultPlatform for a service that sets none
 */
record ImageBuild(Project project, Service service, Build build, UnaryOperator<String> imageOf,
    Optional<String> defaultPlatform) {

  private static final String SERVICE = "service:";

  /** Whether the build context exists. People who only run a program often have just its Compose file. */
  static boolean isSourceHere(Build build) {
    if (!isLocal(build)) {
      return true;
    }
    Path directory = Path.of(build.context());
    // With the usual file next to it, a missing one is misspelled, and the build says so.
    return Files.isDirectory(directory) && (build.dockerfileInline().isPresent() || Files.exists(directory.resolve("Dockerfile"))
        || Files.exists(directory.resolve(build.dockerfile().orElse("Dockerfile"))));
  }

  /** A context may also be a URL, which is no valid {@link Path} on Windows. */
  private static boolean isLocal(Build build) {
    return new File(build.context()).isAbsolute();
  }

  /** @param names the image's tags, in addition to those in the file */
  void run(DockerProgram docker, List<String> names, boolean quiet) {
    List<String> command = new ArrayList<>(List.of("build"));
    names.forEach(name -> command.addAll(List.of("--tag", name)));
    if (quiet) {
      command.add("--quiet");
    }
    command.addAll(arguments());
    // Attestations have the time of the build: the same source would give another image each time.
    Map<String, String> variables = new TreeMap<>(Map.of("BUILDX_NO_DEFAULT_ATTESTATIONS", "1"));
    build.secrets().forEach(secret -> {
      FileObject object = project.secrets().get(secret.source());
      object.environment().ifPresent(variable -> object.content().ifPresent(value -> variables.put(variable, value)));
    });
    if (!docker.runVisibly(command, build.dockerfileInline().orElse(""), variables, quiet)) {
      throw new CommandException(project.problem(service, "cannot be built: see docker's output above"
          + service.image().map(image -> "; write pull_policy: missing to take " + image + " from its registry").orElse(""),
          "build").toString());
    }
  }

  private List<String> arguments() {
    Arguments arguments = new Arguments();
    boolean isLocal = isLocal(build);
    arguments.add("--file", build.dockerfileInline().map(_ -> Optional.of("-")).orElse(build.dockerfile()
        .map(file -> isLocal ? Path.of(build.context()).resolve(file).toString() : file)));
    arguments.addPairs("--build-arg", build.args());
    arguments.add("--target", build.target());
    arguments.addPairs("--label", build.labels());
    build.additionalContexts().forEach((name, place) -> arguments.add("--build-context", Optional.of(name + "="
        + (place.startsWith(SERVICE) ? "docker-image://" + imageOf.apply(place.substring(SERVICE.length())) : place))));
    service.image().ifPresent(name -> arguments.add("--tag", Optional.of(name)));
    arguments.addAll("--tag", build.tags());
    arguments.addAll("--cache-from", build.cacheFrom());
    arguments.addAll("--cache-to", build.cacheTo());
    arguments.addAll("--no-cache-filter", build.noCacheFilter());
    arguments.addIf("--no-cache", build.noCache());
    arguments.addIf("--pull", build.pull());
    arguments.add("--network", build.network());
    arguments.addAll("--add-host", build.extraHosts().stream().map(host -> host.replaceFirst("=", ":")).toList());
    build.secrets().forEach(secret -> arguments.add("--secret", Optional.of(secret(secret))));
    build.ssh().forEach((id, path) -> arguments.add("--ssh", Optional.of(id + path.map(file -> "=" + file).orElse(""))));
    arguments.add("--shm-size", build.shmSize().map(String::valueOf));
    arguments.addAll("--ulimit", limits());
    arguments.addAll("--allow", build.entitlements());
    arguments.add("--allow", build.privileged() ? Optional.of("security.insecure") : Optional.empty());
    arguments.add("--provenance", build.provenance());
    arguments.add("--sbom", build.sbom());
    arguments.add("--isolation", build.isolation().filter(word -> !word.equals("default")));
    // An Engine keeps images of one platform unless it was set up for more, so that several are for pushing only.
    arguments.add("--platform", service.platform().or(() ->
        build.platforms().size() == 1 ? Optional.of(build.platforms().getFirst()) : defaultPlatform));
    arguments.list.add(build.context());
    return arguments.list;
  }

  private String secret(FileMount secret) {
    String id = "id=" + secret.target().orElse(secret.source());
    FileObject object = project.secrets().get(secret.source());
    return object.file().map(file -> id + ",src=" + file).or(() -> object.environment().map(name -> id + ",env=" + name))
        .orElseThrow(() -> new CommandException(project.problem(service, "needs secret " + secret.source()
            + ", whose data is not available locally: set its file or environment attribute", "build", "secrets").toString()));
  }

  private List<String> limits() {
    Fields written = (Fields) ((Fields) project.source().get("services")).get(service.name());
    return !(Value.plain(((Fields) written.get("build")).get("ulimits")) instanceof Map<?, ?> limits) ? List.of()
        : limits.entrySet().stream().map(limit -> limit.getKey() + "=" + (limit.getValue() instanceof Map<?, ?> both
            ? both.get("soft") + ":" + both.get("hard") : limit.getValue())).toList();
  }

  /** Flags with their values. */
  private static final class Arguments {

    final List<String> list = new ArrayList<>();

    void add(String flag, Optional<String> value) {
      value.ifPresent(text -> list.addAll(List.of(flag, text)));
    }

    void addAll(String flag, List<String> values) {
      values.forEach(value -> add(flag, Optional.of(value)));
    }

    void addPairs(String flag, Map<String, String> pairs) {
      pairs.forEach((name, value) -> add(flag, Optional.of(name + "=" + value)));
    }

    void addIf(String flag, boolean wanted) {
      if (wanted) {
        list.add(flag);
      }
    }
  }
}
