package io.swarmd.compose.load;

import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Scalar;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Checks a project for undefined references, cycles and conflicting attributes. */
final class Consistency {

  /** Service attributes that have an equivalent under deploy. */
  private static final Map<String, List<String>> DEPLOY_EQUIVALENTS = Map.of(
      "scale", List.of("replicas"),
      "cpus", List.of("resources", "limits", "cpus"),
      "mem_limit", List.of("resources", "limits", "memory"),
      "pids_limit", List.of("resources", "limits", "pids"),
      "mem_reservation", List.of("resources", "reservations", "memory"));

  private static final String SERVICE = "service:";
  private static final int MAX_CHAIN_LENGTH = 500;

  private final Fields project;
  private final Fields services;
  private final Set<String> inactive;
  private final Attribute root;

  private Consistency(Fields project, Set<String> inactive, Attribute root) {
    this.project = project;
    this.services = (Fields) project.get("services");
    this.inactive = inactive;
    this.root = root;
  }

  /**
   * @param project with active services only
   * @param inactive names of services whose profiles are not active
   */
  static void check(Fields project, Set<String> inactive, Attribute root) {
    Consistency consistency = new Consistency(project, inactive, root);
    consistency.services.fields().forEach((name, service) ->
        consistency.service((Fields) service, root.child("services").child(name)));
    consistency.checkCycles();
  }

  private void service(Fields service, Attribute at) {
    if (service.get("image") == null && service.get("build") == null && service.get("provider") == null) {
      at.error(service.place(), "has neither image nor build: write image: NAME");
    }
    if (service.get("network_mode") != null && service.get("networks") instanceof Fields) {
      at.error(service.get("network_mode").place(), "has both network_mode and networks: use only one");
    }
    names(service, "networks").forEach((name, place) -> checkDeclared("networks", name, place, at));
    names(service, "models").forEach((name, place) -> checkDeclared("models", name, place, at));
    for (String kind : List.of("configs", "secrets")) {
      Defaults.items(service.get(kind)).forEach(file -> checkDeclared(kind, text(file, "source"), file.place(), at));
    }
    if (service.get("build") instanceof Fields build) {
      Defaults.items(build.get("secrets"))
          .forEach(file -> checkDeclared("secrets", text(file, "source"), file.place(), at.child("build")));
      if (build.get("additional_contexts") instanceof Fields contexts) {
        contexts.fields().values().forEach(context -> baseService(context, at.child("build").child("additional_contexts")));
      }
    }
    mounts(service, at);
    names(service, "depends_on").forEach((name, place) -> dependency(service, name, place, at.child("depends_on")));
    checkEquivalents(service, at);
  }

  private static Map<String, Place> names(Fields service, String attribute) {
    Map<String, Place> names = new HashMap<>();
    if (service.get(attribute) instanceof Fields fields) {
      fields.fields().forEach((name, value) -> names.put(name, value.place()));
    }
    return names;
  }

  private static String text(Value object, String name) {
    return object instanceof Fields fields && fields.get(name) instanceof Scalar(String text, Place _) ? text : "";
  }

  private void checkDeclared(String kind, String name, Place place, Attribute at) {
    if (!(project.get(kind) instanceof Fields declared) || !declared.fields().containsKey(name)) {
      at.child(kind).error(place, "refers to " + name + ", which is not declared: add \"" + name + ":\" below " + kind
          + ": at the top level");
    }
  }

  private void mounts(Fields service, Attribute at) {
    Set<String> targets = new HashSet<>();
    Defaults.items(service.get("tmpfs")).forEach(tmpfs -> targets.add(Defaults.beforeColon((String) Value.plain(tmpfs))));
    for (Value mount : Defaults.items(service.get("volumes"))) {
      String source = text(mount, "source");
      if (text(mount, "type").equals("volume") && !source.isEmpty()) {
        checkDeclared("volumes", source, mount.place(), at);
      }
      if (!targets.add(text(mount, "target"))) {
        at.child("volumes").error(mount.place(), "mounts " + text(mount, "target") + ", where something is mounted already");
      }
    }
  }

  private void baseService(Value context, Attribute at) {
    if (!(context instanceof Scalar(String text, Place place)) || !text.startsWith(SERVICE)) {
      return;
    }
    String name = text.substring(SERVICE.length());
    if (!services.fields().containsKey(name)) {
      at.error(place, whyMissing(name) + (inactive.contains(name) ? "" : ": check the name"));
    }
  }

  private String whyMissing(String service) {
    return inactive.contains(service) ? "names " + service + ", whose profiles are not active: add one with --profile"
        : "names " + service + ", and there is no such service";
  }

  private void dependency(Fields service, String name, Place place, Attribute at) {
    if (services.fields().containsKey(name)) {
      return;
    }
    boolean isRequired = !(service.get("depends_on") instanceof Fields all && all.get(name) instanceof Fields dependency
        && Boolean.FALSE.equals(Value.plain(dependency.get("required"))));
    String cause = whyMissing(name);
    if (isRequired) {
      at.error(place, cause + (inactive.contains(name) ? ", or write required: false" : ": check the name"));
    } else if (!inactive.contains(name)) {
      at.warn(place, cause + ": the dependency is ignored");
    }
  }

  private static void checkEquivalents(Fields service, Attribute at) {
    DEPLOY_EQUIVALENTS.forEach((name, path) -> {
      Value below = service.get("deploy");
      for (String step : path) {
        below = below instanceof Fields fields ? fields.get(step) : null;
      }
      Value own = service.get(name);
      if (own != null && below != null && !Objects.equals(Value.plain(own), Value.plain(below))) {
        at.child(name).error(own.place(), "is " + Value.plain(own) + ", but deploy." + String.join(".", path) + " is "
            + Value.plain(below) + ": use only one");
      }
      if (own != null && name.equals("scale") && Value.plain(own) instanceof Long scale && scale < 0) {
        at.child(name).error(own.place(), "must not be negative");
      }
    });
  }

  private void checkCycles() {
    Set<String> done = new HashSet<>();
    services.fields().keySet().forEach(name -> visit(name, new ArrayList<>(), done));
  }

  private void visit(String name, List<String> path, Set<String> done) {
    int before = path.indexOf(name);
    path.add(name);
    if (before >= 0) {
      root.child("services").child(name).child("depends_on").error(((Fields) services.get(name)).get("depends_on").place(),
          "forms a dependency cycle: " + String.join(" -> ", path.subList(before, path.size())));
    } else if (path.size() > MAX_CHAIN_LENGTH) {
      root.child("services").child(path.getFirst()).child("depends_on").error(services.get(path.getFirst()).place(),
          "begins a chain of more than " + MAX_CHAIN_LENGTH + " services");
    } else if (done.add(name) && services.get(name) instanceof Fields service
        && service.get("depends_on") instanceof Fields needed) {
      needed.fields().keySet().forEach(other -> visit(other, path, done));
    }
    path.removeLast();
  }
}
