package io.swarmd.compose.load;

import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.problem.Report;
import java.util.Locale;

/** Determines the project name, which prefixes the names of its objects. */
final class ProjectName {

  private ProjectName() {}

  /** Derives the name from a directory, and drops invalid characters. */
  static String of(String directory) {
    return directory.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_-]", "").replaceAll("^[_-]+", "");
  }

  /** Takes the name from a file. */
  static String of(String written, Place place, Report report) {
    String name = of(written);
    if (name.isEmpty()) {
      throw new ComposeException(new Problem(place, "name", "is \"" + written + "\", but needs Latin letters or digits"));
    }
    if (!name.equals(written.toLowerCase(Locale.ROOT))) {
      report.warn(new Problem(place, "name", "is \"" + written + "\", and becomes " + name
          + ": only Latin letters, digits, \"_\" and \"-\" are kept"));
    }
    return name;
  }

  /** Validates a name from the caller. Capitals are allowed, as in Docker's stacks. */
  static String checked(String name, String from) {
    if (!name.matches("[a-zA-Z0-9][a-zA-Z0-9_.-]*")) {
      throw new ComposeException(new Problem(new Place(from, 0), "",
          "\"" + name + "\" is not a valid name: use letters, digits, \"_\" and \"-\", and begin with a letter or a digit"));
    }
    return name;
  }
}
