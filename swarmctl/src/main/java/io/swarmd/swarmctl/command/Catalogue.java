package io.swarmd.swarmctl.command;

import java.util.List;

/**
 * All commands of the program. The parser, help, completion and manual use it.
 *
 * @param flags that every command accepts
 * @param firstSteps examples for new users
 * @param hidden commands for other programs, which help does not list
 */
public record Catalogue(String program, String summary, List<Flag> flags, List<Example> firstSteps,
    List<Section> sections, List<Command> hidden) {

  public static final List<Example> EXIT_CODES = List.of(
      new Example("0", "success; also for help, or a group given without a command"),
      new Example("1", "'status': there are problems, or the answer is incomplete; 'network check': a path failed"),
      new Example("255",
          "failed: invalid usage, manager unreachable, request rejected, or timeout; standard error begins with 'Error: '"),
      new Example("130", "interrupted from the keyboard"),
      new Example("others", "'task exec': the exit code of the command in the task"));

  /** Returns the path of the program itself. */
  public CommandPath top() {
    return new CommandPath(this, List.of());
  }
}
