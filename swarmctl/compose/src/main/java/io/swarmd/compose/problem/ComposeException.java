package io.swarmd.compose.problem;

import java.util.List;
import java.util.stream.Collectors;

/** The Compose files are invalid. The message has a line for each problem. */
public final class ComposeException extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final transient List<Problem> problems;
  private final transient List<Problem> warnings;

  /** @param warnings those found before the errors, such as unset variables */
  public ComposeException(List<Problem> problems, List<Problem> warnings) {
    super(problems.stream().map(Problem::toString).collect(Collectors.joining("\n")));
    this.problems = List.copyOf(problems);
    this.warnings = List.copyOf(warnings);
  }

  public ComposeException(Problem problem) {
    this(List.of(problem), List.of());
  }

  public List<Problem> problems() {
    return problems;
  }

  /** Warnings may explain the cause, so show them too. */
  public List<Problem> warnings() {
    return warnings;
  }
}
