package io.swarmd.compose.load;

import io.swarmd.compose.file.FileAccess;
import io.swarmd.compose.file.TextFile;
import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.problem.Report;
import io.swarmd.compose.variables.EnvFile;
import io.swarmd.compose.variables.Variables;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.YamlReader;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Reads files, and tracks which variables apply to each. */
public final class Sources {

  private final FileAccess files;
  private final Path caller;
  private final Report report;
  private final Map<Path, List<Value>> documents = new HashMap<>();
  /** By the file's name in messages. */
  private final Map<String, Variables> variables = new HashMap<>();

  /** @param caller the directory that paths in messages are relative to */
  public Sources(FileAccess files, Path caller, Report report) {
    this.files = files;
    this.caller = caller;
    this.report = report;
  }

  public Report report() {
    return report;
  }

  public boolean isFile(Path path) {
    return files.isFile(path);
  }

  /** Returns the path as the caller would write it. */
  public String name(Path file) {
    return file.startsWith(caller) ? caller.relativize(file).toString() : file.toString();
  }

  /**
   * The documents of a Compose file.
   *
   * @param missing the error if the file does not exist
   */
  List<Value> documents(Path file, Variables itsVariables, Problem missing) {
    variables.put(name(file), itsVariables);
    List<Value> known = documents.get(file);
    if (known == null) {
      known = YamlReader.read(TextFile.decode(bytes(file, missing), name(file)), name(file), Attribute.root(report));
      report.check();
      documents.put(file, known);
    }
    return known;
  }

  /** Returns the variables that apply in the file of this position. */
  public Variables variablesAt(Place place) {
    return variables.getOrDefault(place.file(), new Variables(Map.of()));
  }

  /**
   * @param missing the error if the file does not exist
   * @param outer see {@link EnvFile#read}
   * @param earlier variables from earlier files
   */
  Map<String, String> variables(Path file, String format, Problem missing, UnaryOperator<String> outer,
      Map<String, String> earlier) {
    String text = TextFile.decodeLeniently(bytes(file, missing), name(file));
    Map<String, String> read = format.equals("raw") ? EnvFile.readRaw(text, name(file), outer, earlier)
        : EnvFile.read(text, name(file), outer, earlier, report);
    report.count(new Place(name(file), 0), Math.max(text.length(), read.values().stream().mapToLong(String::length).sum()));
    return read;
  }

  private byte[] bytes(Path file, Problem missing) {
    try {
      return files.read(file);
    } catch (NoSuchFileException failure) {
      throw new ComposeException(missing);
    } catch (IOException failure) {
      throw new ComposeException(new Problem(new Place(name(file), 0), "", "this file cannot be read: " + failure.getMessage()));
    }
  }

  /** The error for an attribute that names a missing file. */
  Problem missing(Path file, Place place, String attribute, String advice) {
    return new Problem(place, attribute, "names " + name(file) + ", and there is no such file: " + advice);
  }

  /** Resolves the path in an attribute, and rejects remote ones. */
  static Path local(String path, Place place, String attribute) {
    if (path.contains("://") || path.startsWith("git@")) {
      throw new ComposeException(new Problem(place, attribute,
          "names " + path + ", but only local files are supported: download it and use the local path"));
    }
    return Path.of(path);
  }
}
