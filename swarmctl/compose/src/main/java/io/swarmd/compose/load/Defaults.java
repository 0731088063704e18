package io.swarmd.compose.load;

import io.swarmd.compose.form.ComposeSchema;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Items;
import io.swarmd.compose.yaml.Value.Scalar;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;

/** Adds a project's implicit parts: the default network, object names, and dependencies between services. */
final class Defaults {

  private static final String DEFAULT_NETWORK = "default";
  private static final List<String> SHARED = List.of("network_mode", "ipc", "pid", "uts", "cgroup");

  private Defaults() {}

  /**
   * @param project completed
   * @param directory the default build context
   */
  static Fields apply(Fields project, String name, Path directory) {
    SequencedMap<String, Value> services = new TreeMap<>();
    if (project.get("services") instanceof Fields all) {
      all.fields().forEach((key, service) -> services.put(key, ofService((Fields) service, directory)));
    }
    SequencedMap<String, Value> networks = new TreeMap<>(project.get("networks") instanceof Fields all ? all.fields() : Map.of());
    if (services.values().stream().anyMatch(service -> usesDefaultNetwork((Fields) service))) {
      networks.putIfAbsent(DEFAULT_NETWORK, new Scalar(null, project.place()));
    }
    SequencedMap<String, Value> fields = new LinkedHashMap<>(project.fields());
    fields.remove("version");
    fields.put("name", Value.text(name, project.place()));
    fields.put("services", new Fields(services, project.place()));
    fields.put("networks", new Fields(networks, project.place()));
    if (networks.isEmpty()) {
      fields.remove("networks");
    }
    for (String kind : List.of("networks", "volumes", "secrets", "configs")) {
      if (fields.get(kind) instanceof Fields objects) {
        fields.put(kind, named(objects, name));
      }
    }
    return ComposeSchema.fileInOrder(new Fields(fields, project.place()));
  }

  private static boolean usesDefaultNetwork(Fields service) {
    return service.get("networks") instanceof Fields networks && networks.get(DEFAULT_NETWORK) != null;
  }

  private static Fields named(Fields objects, String project) {
    SequencedMap<String, Value> named = new TreeMap<>();
    objects.fields().forEach((key, object) -> {
      Fields fields = object instanceof Fields given ? given : new Fields(new LinkedHashMap<>(), object.place());
      boolean isExternal = fields.get("external") instanceof Scalar(Object external, Place _) && Boolean.TRUE.equals(external);
      fields = isExternal ? fields : fields.without("external");
      if (fields.get("name") == null) {
        SequencedMap<String, Value> withName = new LinkedHashMap<>();
        withName.put("name", Value.text(isExternal ? key : project + "_" + key, object.place()));
        withName.putAll(fields.fields());
        fields = new Fields(withName, object.place());
      }
      named.put(key, fields);
    });
    return new Fields(named, objects.place());
  }

  private static Fields ofService(Fields service, Path directory) {
    Fields changed = service;
    boolean hasNetworks = service.get("networks") instanceof Fields networks && !networks.fields().isEmpty();
    if (!hasNetworks && service.get("network_mode") == null && service.get("provider") == null) {
      SequencedMap<String, Value> networks = new TreeMap<>();
      networks.put(DEFAULT_NETWORK, new Scalar(null, service.place()));
      changed = changed.with("networks", new Fields(networks, service.place()));
    }
    if (service.get("pull_policy") instanceof Scalar(Object policy, Place place) && "if_not_present".equals(policy)) {
      changed = changed.with("pull_policy", Value.text("missing", place));
    }
    if (service.get("build") instanceof Fields build && build.get("context") == null) {
      SequencedMap<String, Value> withContext = new LinkedHashMap<>();
      withContext.put("context", Value.text(directory.toString(), build.place()));
      withContext.putAll(build.fields());
      changed = changed.with("build", new Fields(withContext, build.place()));
    }
    SequencedMap<String, Value> dependencies = new TreeMap<>();
    if (service.get("depends_on") instanceof Fields given) {
      dependencies.putAll(given.fields());
    }
    for (Value link : items(service.get("links"))) {
      depend(dependencies, beforeColon((String) Value.plain(link)), true, link.place());
    }
    for (String attribute : SHARED) {
      if (service.get(attribute) instanceof Scalar(String other, Place place) && other.startsWith("service:")) {
        depend(dependencies, other.substring("service:".length()), true, place);
      }
    }
    for (Value other : items(service.get("volumes_from"))) {
      String name = (String) Value.plain(other);
      if (!name.startsWith("container:")) {
        depend(dependencies, beforeColon(name), false, other.place());
      }
    }
    return ComposeSchema.serviceInOrder(
        dependencies.isEmpty() ? changed : changed.with("depends_on", new Fields(dependencies, service.place())));
  }

  static String beforeColon(String text) {
    int colon = text.indexOf(':');
    return colon < 0 ? text : text.substring(0, colon);
  }

  static List<Value> items(Value list) {
    return list instanceof Items(List<Value> items, Place _) ? items : List.of();
  }

  private static void depend(SequencedMap<String, Value> dependencies, String service, boolean restart, Place place) {
    SequencedMap<String, Value> dependency = new LinkedHashMap<>();
    dependency.put("condition", Value.text("service_started", place));
    if (restart) {
      dependency.put("restart", new Scalar(true, place));
    }
    dependency.put("required", new Scalar(true, place));
    dependencies.putIfAbsent(service, new Fields(dependency, place));
  }
}
