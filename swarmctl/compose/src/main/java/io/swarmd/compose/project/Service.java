package io.swarmd.compose.project;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A service with all its attributes.
 *
 * @param pullPolicy always, never, missing, build, daily, weekly or every_TIME
 * @param dependsOn by service; missing optional dependencies are omitted
 * @param provider provides the service instead of containers
 * @param models keys of the project's models
 * @param attributes names of the attributes set, such as {@code ports}; see {@link Project#place}
 * @param extensions the attributes that begin with {@code x-}
 */
public record Service(
    String name,
    Optional<String> image,
    Optional<Build> build,
    Optional<String> platform,
    Optional<String> pullPolicy,
    Optional<String> pullRefreshAfter,
    Container container,
    Isolation isolation,
    Resources resources,
    Networking networking,
    Storage storage,
    Deploy deploy,
    Map<String, Dependency> dependsOn,
    Hooks hooks,
    Optional<String> provider,
    Set<String> models,
    Set<String> attributes,
    Map<String, Object> extensions) {

  /** The state that a dependency must reach first. */
  public enum Condition { SERVICE_STARTED, SERVICE_HEALTHY, SERVICE_COMPLETED_SUCCESSFULLY }

  /**
   * @param restart an update or restart of the other service restarts this one
   * @param required whether the other one has to be there
   */
  public record Dependency(Condition condition, boolean restart, boolean required) {}

  /** Lifecycle hooks of a container. */
  public record Hooks(List<Hook> preStart, List<Hook> postStart, List<Hook> preStop) {}

  public record Hook(Optional<List<String>> command, Optional<String> image, Optional<String> user, boolean privileged,
      Optional<String> workingDir, Map<String, Optional<String>> environment, boolean perReplica) {

    static Hook read(Attributes hook) {
      return new Hook(hook.command("command"), hook.text("image"), hook.text("user"), hook.flag("privileged"),
          hook.text("working_dir"), hook.variables("environment"), hook.flag("per_replica"));
    }
  }

  /** @param services those of the project */
  static Service read(String name, Attributes service, Set<String> services) {
    Map<String, Dependency> dependencies = new LinkedHashMap<>(service.named("depends_on", (_, dependency) -> new Dependency(
        Condition.valueOf(dependency.text("condition").orElseThrow().toUpperCase(Locale.ROOT)),
        dependency.flag("restart"), dependency.flag("required"))));
    dependencies.keySet().retainAll(services);
    return new Service(
        name,
        service.text("image"),
        service.object("build", Build::read),
        service.text("platform"),
        service.text("pull_policy"),
        service.text("pull_refresh_after"),
        Container.read(service),
        Isolation.read(service),
        Resources.read(service),
        Networking.read(service),
        Storage.read(service),
        Deploy.read(service),
        Collections.unmodifiableMap(dependencies),
        new Hooks(service.objects("pre_start", Hook::read), service.objects("post_start", Hook::read),
            service.objects("pre_stop", Hook::read)),
        service.nested("provider").text("type"),
        service.named("models", (_, model) -> model).keySet(),
        service.fields().fields().keySet(),
        service.extensions());
  }
}
