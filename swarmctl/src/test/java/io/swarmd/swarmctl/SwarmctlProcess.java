package io.swarmd.swarmctl;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs swarmctl from the test's class path in its own JVM, for behavior that only a real process has. */
final class SwarmctlProcess {

  private SwarmctlProcess() {}

  static ProcessBuilder of(String... arguments) {
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", System.getProperty("java.class.path"),
        SwarmctlMain.class.getName()));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command);
  }
}
