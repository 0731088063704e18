package io.swarmd.swarmctl.command;

/** A failed command, for a reason that showing its usage would not explain. */
public final class CommandException extends RuntimeException {

  public CommandException(String message) {
    super(message, null, false, false);
  }

  /** Also restores the thread's interrupt status. */
  public static CommandException interrupted() {
    Thread.currentThread().interrupt();
    return new CommandException("interrupted");
  }
}
