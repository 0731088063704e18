package io.swarmd.compose.load;

import io.swarmd.compose.form.ComposeSchema;
import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.variables.Variables;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Items;
import io.swarmd.compose.yaml.Value.Scalar;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/** Reads files with all that they include and extend, and merges them into one in long form. */
final class Loader {

  private static final List<String> RESOURCES = List.of("services", "networks", "volumes", "configs", "secrets", "models");

  private static final int MAX_INCLUDES = 1000;
  private static final int MAX_DEPTH = 100;

  private final Sources sources;
  private final String home;
  private int includes;

  /** @param home the user's home directory; null if unknown */
  Loader(Sources sources, String home) {
    this.sources = sources;
    this.home = home;
  }

  /**
   * @param files later ones win
   * @param directory base of relative paths
   */
  Value load(List<Path> files, Path directory, Variables variables) {
    return load(files, directory, variables, List.of(), null);
  }

  /** @param include where the files are named; null for those of the caller */
  private Value load(List<Path> files, Path directory, Variables variables, List<Path> including, Place include) {
    Value merged = null;
    for (Path file : files) {
      List<Path> chain = new ArrayList<>(including);
      chain.add(file);
      Problem missing = include != null ? sources.missing(file, include, "include", "check its path")
          : new Problem(new Place(sources.name(file), 0), "", "there is no such file: check its path");
      for (Value document : sources.documents(file, variables, missing)) {
        Attribute root = Attribute.root(sources.report());
        Value read = ComposeSchema.FILE.normalize(Interpolation.interpolate(document, variables, root), root);
        sources.report().check();
        if (read instanceof Fields fields) {
          Fields complete = included(fields, directory, variables, chain);
          merged = ComposeSchema.FILE.merged(merged, new Extends(sources, home, variables).apply(complete, file));
        }
      }
    }
    return merged;
  }

  /** Merges a document with its includes. Its own attributes win, then those of the first include. */
  private Fields included(Fields document, Path directory, Variables variables, List<Path> including) {
    Fields file = (Fields) new RelativePaths(directory, home).ofFile(document);
    if (!(Value.unmarked(file.get("include")) instanceof Items(List<Value> named, Place _))) {
      return file;
    }
    Value all = file.without("include");
    for (Value include : named) {
      all = ComposeSchema.FILE.merged(resources(include((Fields) include, variables, including)), all);
    }
    return (Fields) all;
  }

  private Value include(Fields include, Variables variables, List<Path> including) {
    Place place = include.place();
    List<Path> files = paths(include.get("path"), place);
    if (files.isEmpty()) {
      throw new ComposeException(new Problem(place, "include", "lacks path: write path: other/compose.yaml"));
    }
    if (++includes > MAX_INCLUDES || including.size() > MAX_DEPTH) {
      throw new ComposeException(new Problem(place, "include", including.size() > MAX_DEPTH
          ? "is nested more than " + MAX_DEPTH + " deep" : "is used more than " + MAX_INCLUDES + " times in this project"));
    }
    Path again = files.stream().filter(including::contains).findFirst().orElse(null);
    if (again != null) {
      List<Path> cycle = new ArrayList<>(including.subList(including.indexOf(again), including.size()));
      cycle.add(again);
      throw new ComposeException(new Problem(place, "include", "forms a cycle: "
          + String.join(" includes ", cycle.stream().map(sources::name).toList())));
    }
    Path directory = include.get("project_directory") instanceof Scalar(String path, Place _) ? Path.of(path)
        : files.getFirst().getParent();
    Map<String, String> own = Map.of();
    List<Path> envFiles = new ArrayList<>(paths(include.get("env_file"), place));
    if (envFiles.isEmpty() && sources.isFile(directory.resolve(".env"))) {
      envFiles.add(directory.resolve(".env"));
    }
    envFiles.remove(Path.of("/dev/null"));
    for (Path file : envFiles) {
      Problem missing = sources.missing(file, place, "include", "create it, or remove its name");
      own = sources.variables(file, "", missing, variables::get, own);
    }
    return load(files, directory, variables.or(own), including, place);
  }

  private static List<Path> paths(Value list, Place place) {
    return list instanceof Items(List<Value> items, Place _)
        ? items.stream().map(item -> Sources.local((String) Value.plain(item), place, "include")).toList() : List.of();
  }

  private static Value resources(Value included) {
    SequencedMap<String, Value> fields = new LinkedHashMap<>();
    if (included instanceof Fields file) {
      RESOURCES.stream().filter(file.fields()::containsKey).forEach(name -> fields.put(name, file.get(name)));
    }
    return included == null ? null : new Fields(fields, included.place());
  }
}
