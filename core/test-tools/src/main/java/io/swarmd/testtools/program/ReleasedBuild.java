package io.swarmd.testtools.program;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** The programs of a release, for upgrade tests. {@code bin/build-release} builds them once, from the history. */
public final class ReleasedBuild {

  private static final int COMMIT_IS_MISSING = 3;

  private ReleasedBuild() {}

  /** Skips the test if this copy of the repository does not have the commit. */
  public static BuiltProgram program(String commit, String name) throws IOException, InterruptedException {
    ProcessBuilder command = new ProcessBuilder(Checkout.file("bin/build-release").toString(), commit);
    // Surefire passes on the path of the local Maven repository.
    command.environment().put("MAVEN_REPOSITORY", System.getProperty("localRepository", ""));
    Process build = command.redirectErrorStream(true).start();
    String said = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    assumeFalse(build.waitFor() == COMMIT_IS_MISSING, said);
    if (build.exitValue() != 0) {
      throw new IllegalStateException("release " + commit + " cannot be built: " + said);
    }
    return new BuiltProgram(Path.of(said.lines().toList().getLast()), name);
  }
}
