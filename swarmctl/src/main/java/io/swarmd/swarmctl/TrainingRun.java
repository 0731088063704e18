package io.swarmd.swarmctl;

import io.swarmd.swarmctl.connection.Destination;

/**
 * Runs several command lines in one process, so that the JVM can record the classes that the program needs. The build runs it
 * once, and {@code bin/swarmctl} starts from the resulting cache.
 */
final class TrainingRun {

  private TrainingRun() {}

  /** Each argument is a whole command line, with blanks between the words. */
  public static void main(String... lines) {
    for (String line : lines) {
      SwarmctlMain.run(line.split(" "));
    }
    Destination.closeAll();
    Runtime.getRuntime().exit(0);
  }
}
