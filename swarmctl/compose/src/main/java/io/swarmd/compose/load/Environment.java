package io.swarmd.compose.load;

import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.variables.Variables;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Scalar;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Loads a service's env and label files, and fills variables without a value from the caller's environment. */
final class Environment {

  private final Sources sources;

  Environment(Sources sources) {
    this.sources = sources;
  }

  /** Returns the service with its {@code env_file} and {@code label_file} resolved. */
  Fields ofService(String name, Fields service) {
    Fields changed = service;
    if (service.get("build") instanceof Fields build && build.get("args") instanceof Fields args) {
      SequencedMap<String, Value> known = new TreeMap<>(fromCaller(args).fields());
      known.values().removeIf(value -> Value.plain(value) == null);
      changed = changed.with("build", known.isEmpty() ? build.without("args")
          : build.with("args", new Fields(known, args.place())));
    }
    Fields own = service.get("environment") instanceof Fields given ? fromCaller(given) : null;
    Map<String, String> values = Map.of();
    for (Value file : Defaults.items(service.get("env_file"))) {
      Variables caller = sources.variablesAt(file.place());
      values = read(name, (Fields) file, variable -> {
        String value = caller.get(variable);
        return value != null || own == null ? value : (String) Value.plain(own.get(variable));
      }, values);
    }
    changed = with(changed, "environment", own, values);
    Map<String, String> labels = Map.of();
    for (Value file : Defaults.items(service.get("label_file"))) {
      Path path = Path.of((String) Value.plain(file));
      Problem missing = sources.missing(path, file.place(), "services." + name + ".label_file", "create it, or remove its name");
      labels = sources.variables(path, "", missing, _ -> null, labels);
    }
    changed = with(changed, "labels", service.get("labels") instanceof Fields given ? given : null, labels);
    return changed.without("env_file").without("label_file");
  }

  private static Fields with(Fields service, String attribute, Fields own, Map<String, String> read) {
    if (read.isEmpty()) {
      return own == null ? service : service.with(attribute, own);
    }
    Place place = own == null ? service.place() : own.place();
    SequencedMap<String, Value> all = new TreeMap<>();
    read.forEach((name, value) -> all.put(name, Value.text(value, place)));
    if (own != null) {
      all.putAll(own.fields());
    }
    return service.with(attribute, new Fields(all, place));
  }

  private Map<String, String> read(String service, Fields file, UnaryOperator<String> outer, Map<String, String> earlier) {
    Path path = Path.of((String) Value.plain(file.get("path")));
    boolean isRequired = Boolean.TRUE.equals(Value.plain(file.get("required")));
    if (!isRequired && !sources.isFile(path)) {
      return earlier;
    }
    String format = file.get("format") instanceof Scalar(String given, Place _) ? given : "";
    String attribute = "services." + service + ".env_file";
    if (!List.of("", ".env", "raw").contains(format)) {
      throw new ComposeException(new Problem(file.place(), attribute,
          "has the format " + format + ": write raw, or leave it out"));
    }
    return sources.variables(path, format, sources.missing(path, file.place(), attribute,
        "create it, or write {path: " + path.getFileName() + ", required: false}"), outer, earlier);
  }

  private Fields fromCaller(Fields variables) {
    SequencedMap<String, Value> known = new TreeMap<>();
    variables.fields().forEach((name, value) -> {
      String given = Value.plain(value) == null ? sources.variablesAt(value.place()).get(name) : null;
      known.put(name, given == null ? value : Value.text(given, value.place()));
    });
    return new Fields(known, variables.place());
  }
}
