package io.swarmd.swarmctl.command;

/** Exits silently with the exit code of a program run for the user. */
public final class CommandExit extends RuntimeException {

  private final int exitCode;

  public CommandExit(int exitCode) {
    super("", null, false, false);
    this.exitCode = exitCode;
  }

  int exitCode() {
    return exitCode;
  }
}
