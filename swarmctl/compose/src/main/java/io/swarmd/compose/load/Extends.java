package io.swarmd.compose.load;

import io.swarmd.compose.form.ComposeSchema;
import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.variables.Variables;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Replacement;
import io.swarmd.compose.yaml.Value.Scalar;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Resolves {@code extends}, within one file or across files. */
final class Extends {

  private record Link(Path file, String service) {}

  /**
   * @param services a file's services in long form, by name; null if absent
   * @param resolved the services already resolved, so that a chain is followed once
   */
  private record Source(Path file, Function<String, Value> services, Map<String, Value> resolved) {

    Source(Path file, Function<String, Value> services) {
      this(file, services, new HashMap<>());
    }
  }

  private static final int MAX_CHAIN_LENGTH = 1000;

  private final Map<Path, Source> others = new HashMap<>();
  private final Sources sources;
  private final String home;
  private final Variables variables;

  Extends(Sources sources, String home, Variables variables) {
    this.sources = sources;
    this.home = home;
    this.variables = variables;
  }

  /** @param document in long form */
  Fields apply(Fields document, Path file) {
    if (!(document.get("services") instanceof Fields services)) {
      return document;
    }
    Source source = new Source(file, services::get);
    SequencedMap<String, Value> extended = new LinkedHashMap<>();
    services.fields().forEach((name, service) -> extended.put(name, extended(service, name, source, List.of())));
    return document.with("services", new Fields(extended, services.place()));
  }

  private Value extended(Value service, String name, Source source, List<Link> chain) {
    if (service instanceof Replacement(Value by)) {
      return new Replacement(extended(by, name, source, chain));
    }
    if (!(service instanceof Fields fields) || !(Value.unmarked(fields.get("extends")) instanceof Fields base)) {
      return service;
    }
    Place place = base.place();
    String attribute = "services." + name + ".extends";
    List<Link> links = new ArrayList<>(chain);
    links.add(new Link(source.file, name));
    if (links.indexOf(links.getLast()) < links.size() - 1) {
      throw new ComposeException(new Problem(place, attribute, "forms a cycle: " + links.stream()
          .map(link -> link.service + " in " + sources.name(link.file)).collect(Collectors.joining(" extends "))));
    }
    if (links.size() > MAX_CHAIN_LENGTH) {
      throw new ComposeException(new Problem(place, attribute, "is in a chain of more than " + MAX_CHAIN_LENGTH + " services"));
    }
    if (!(base.get("service") instanceof Scalar(String baseName, Place _))) {
      throw new ComposeException(new Problem(place, attribute, "lacks service: write service: NAME"));
    }
    Source from = base.get("file") instanceof Scalar(String path, Place _)
        ? others.computeIfAbsent(Sources.local(path, place, attribute), file -> other(file, place, attribute)) : source;
    if (from.resolved.containsKey(baseName)) {
      return ComposeSchema.SERVICE.merged(from.resolved.get(baseName), fields.without("extends"));
    }
    Value extending = from.services.apply(baseName);
    if (extending == null) {
      throw new ComposeException(new Problem(place, attribute,
          "names the service " + baseName + ", which is not in " + sources.name(from.file)));
    }
    Value resolved = Value.unmarked(extended(extending, baseName, from, links));
    from.resolved.put(baseName, resolved);
    return ComposeSchema.SERVICE.merged(resolved, fields.without("extends"));
  }

  /** Only the requested services are checked: others in that file may have errors. */
  private Source other(Path file, Place place, String attribute) {
    List<Value> documents = sources.documents(file, variables, sources.missing(file, place, attribute, "check its path"));
    return new Source(file, name -> {
      Value merged = null;
      for (Value document : documents) {
        if (document instanceof Fields top && top.get("services") instanceof Fields services && services.get(name) != null) {
          Attribute at = Attribute.root(sources.report()).child("services").child(name);
          Value service = ComposeSchema.SERVICE.normalize(Interpolation.interpolate(services.get(name), variables, at), at);
          sources.report().check();
          merged = ComposeSchema.SERVICE.merged(merged, new RelativePaths(file.getParent(), home).ofService(service));
        }
      }
      return merged;
    });
  }
}
