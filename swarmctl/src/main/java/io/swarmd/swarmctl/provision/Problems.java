package io.swarmd.swarmctl.provision;

import io.grpc.StatusRuntimeException;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.FailureReason;
import java.util.ArrayList;
import java.util.List;

/** Collects the failures of all machines, so that one run reports them all. Thread-safe. */
final class Problems {

  static final String UNCHANGED = "Nothing was changed.";
  static final String REPEAT = "Fix this and repeat the command: it continues where it stopped.";
  static final String INTERRUPTED = "Interrupted. Repeat the command: it continues where it stopped.";

  private final List<String> lines = new ArrayList<>();

  /** Runs the work, and records its failure. */
  void attempt(String machine, Runnable work) {
    try {
      work.run();
    } catch (CommandException failure) {
      add(machine, failure.getMessage());
    } catch (StatusRuntimeException failure) {
      add(machine, FailureReason.of(failure.getStatus()));
    }
  }

  private synchronized void add(String machine, String text) {
    lines.add(machine + ": " + text.replace("\n", "\n  "));
  }

  synchronized void failIfAny(String conclusion) {
    if (!lines.isEmpty()) {
      throw new CommandException(String.join("\n", lines) + "\n" + conclusion);
    }
  }
}
