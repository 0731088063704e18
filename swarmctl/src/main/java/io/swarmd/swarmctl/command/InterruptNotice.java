package io.swarmd.swarmctl.command;

/** Prints a line if the user interrupts the command before this is closed. */
public final class InterruptNotice implements AutoCloseable {

  private final Thread hook;

  public InterruptNotice(Invocation in, String text) {
    hook = new Thread(() -> {
      in.err().println();
      in.err().println(text);
      in.err().flush();
    }, "interrupt-notice");
    Runtime.getRuntime().addShutdownHook(hook);
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException interrupted) {
      // The program is already exiting, and the hook runs.
    }
  }
}
