package io.swarmd.swarmd;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Creates the start-up caches of {@code bin/swarmd} by a {@link Training}. Not a test: the build's package phase runs it once the
 * jar exists. The program works without them, so nothing here fails the build; what is missing is printed, and kept in
 * {@code start/notices.log}.
 */
@Tag("start-up-cache")
class StartUpCache {

  private static final BuiltProgram PROGRAM = new BuiltProgram("swarmd");
  /** Includes the time to write the caches. */
  private static final Duration TIMEOUT = Training.MAX_WORK_TIME.plusMinutes(7);

  private final List<String> notices = new ArrayList<>();

  @TempDir private Path base;

  @Test
  void isMade() throws Exception {
    String built = System.getProperty("program.jar");
    assumeTrue(built != null, "the package step of the build makes the start-up cache");
    Path jar = Path.of(built);
    Path start = PROGRAM.prepareTraining(jar);
    train(jar, start.resolve("training.log"));
    for (String profile : List.of("manager", "worker")) {
      if (!PROGRAM.installCacheInChunks(jar, profile)) {
        notices.add("the cache of a " + profile + " is missing");
      }
    }
    Files.write(start.resolve("notices.log"), notices);
    notices.forEach(notice -> System.err.println("[WARNING] swarmd will start more slowly: " + notice + ". See " + start));
  }

  private void train(Path jar, Path log) throws IOException, InterruptedException {
    Optional<String> obstacle = SampleMachines.obstacle();
    obstacle.ifPresent(reason -> notices.add("it was trained without networks (" + reason + ")"));
    List<String> command = Daemon.java(Training.class, jar.toString(), base.toString(), Boolean.toString(obstacle.isEmpty()));
    Process training = new ProcessBuilder(obstacle.isEmpty() ? SampleMachines.isolated(command) : command)
        .redirectErrorStream(true).redirectOutput(log.toFile()).start();
    if (!training.waitFor(TIMEOUT)) {
      training.descendants().forEach(ProcessHandle::destroyForcibly);
      training.destroyForcibly().waitFor();
    }
    Files.readAllLines(log).stream().filter(line -> line.startsWith(Training.NOTICE))
        .forEach(line -> notices.add(line.substring(Training.NOTICE.length())));
  }
}
