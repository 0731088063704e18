package io.swarmd.swarmctl.service.option;

import io.swarmd.api.ServiceSpec;
import io.swarmd.model.text.SavedText;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.text.Pairs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Options for environment variables: from flags, from files, and from the local environment. */
final class EnvironmentOptions {

  private static final Items<String> VARIABLES = new Items<>("env", "environment variables (KEY=value)",
      variable -> Pairs.lenient(variable).getKey(), EnvironmentOptions::resolved,
      spec -> spec.getTask().getContainer().getEnvList(), EnvironmentOptions::replace);

  static final Option ENV = new Option(
      Flag.list("--env", "environment variables (KEY=value); replaces all"),
      (given, spec) -> replace(spec, given.dockers() ? resolved(given) : given.list()));
  /** Applied after the flags for single variables, which take precedence. */
  static final List<Option> CREATE = List.of(new Option(
      Flag.text("--env-file", "files with environment variables, one per line"), EnvironmentOptions::complete));
  static final List<Option> UPDATE = VARIABLES.update();

  private EnvironmentOptions() {}

  private static void replace(ServiceSpec.Builder spec, List<String> variables) {
    spec.getTaskBuilder().getContainerBuilder().clearEnv().addAllEnv(variables);
  }

  private static List<String> resolved(OptionValue given) {
    return lastOfEach(given.readAll(variable -> EnvironmentFile.resolve(variable, given.in()::variable)));
  }

  private static void complete(OptionValue given, ServiceSpec.Builder spec) {
    List<String> variables = new ArrayList<>();
    given.whole().forEach(file -> variables.addAll(EnvironmentFile.read(file, given.in()::variable)));
    variables.addAll(spec.getTask().getContainer().getEnvList());
    replace(spec, lastOfEach(variables));
  }

  private static List<String> lastOfEach(List<String> variables) {
    Function<String, String> name = variable -> Pairs.lenient(variable).getKey();
    List<String> last = new ArrayList<>();
    for (String variable : variables) {
      last.removeIf(earlier -> name.apply(earlier).equals(name.apply(variable)));
      last.add(variable);
    }
    return last;
  }

  /** A file with environment variables in docker's format. Those without a value are copied from the local environment. */
  private static final class EnvironmentFile {

    private EnvironmentFile() {}

    /** Returns the variables of a file, without empty lines and comments. */
    static List<String> read(String file, Function<String, Optional<String>> environment) {
      try {
        return SavedText.of(Files.readAllBytes(Path.of(file))).lines().map(String::stripLeading)
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .map(line -> checked(file, line)).map(line -> resolve(line, environment)).toList();
      } catch (NoSuchFileException missing) {
        throw new UsageException("open " + file + ": no such file or directory");
      } catch (IOException unreadable) {
        throw new UsageException("cannot read env file " + file + ": " + unreadable.getMessage());
      } catch (IllegalArgumentException noText) {
        throw new UsageException("invalid env file (" + file + "): " + noText.getMessage());
      }
    }

    private static String checked(String file, String line) {
      String name = Pairs.lenient(line).getKey();
      if (name.isEmpty()) {
        throw new UsageException("invalid env file (" + file + "): no variable name on line '" + line + "'");
      }
      if (name.chars().anyMatch(Character::isWhitespace)) {
        throw new UsageException("invalid env file (" + file + "): variable '" + name + "' contains whitespaces");
      }
      return line;
    }

    /** Returns a variable with its local value; without a value if it has none here either. */
    static String resolve(String variable, Function<String, Optional<String>> environment) {
      if (variable.isEmpty() || variable.startsWith("=")) {
        throw new IllegalArgumentException("invalid environment variable: " + variable);
      }
      return variable.indexOf('=') >= 0 ? variable
          : environment.apply(variable).map(value -> variable + "=" + value).orElse(variable);
    }
  }
}
