package io.swarmd.interop;

import io.swarmd.testtools.engine.Output;
import java.util.function.Supplier;

/** Handles transient command errors on a busy machine as a user would. */
public final class Commands {

  private static final int MAX_ATTEMPTS = 20;

  private Commands() {}

  /** Retries a command while it is rejected because the swarm updated its object between the read and the write. */
  public static Output retryOnConflict(Supplier<Output> command) {
    Output output = command.get();
    for (int attempt = 1; attempt < MAX_ATTEMPTS && isOutOfSequence(output); attempt++) {
      output = command.get();
    }
    return output;
  }

  private static boolean isOutOfSequence(Output output) {
    return !output.succeeded()
        && (output.text().contains("update out of sequence") || output.text().contains("somebody changed it at the same time"));
  }

  /** Fails unless a node has joined or still joins. Docker waits only 20 s, so the caller must wait for the node. */
  public static void joinedOrJoining(Output join) {
    if (!join.text().contains("will continue in the background")) {
      join.orFail();
    }
  }
}
