package io.swarmd.architecture.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FuzzTest {

  @ParameterizedTest
  @EnumSource
  void knownInputsAreParsedOrRejected(Target target) throws IOException {
    try (Stream<Path> files = Files.list(target.inputs())) {
      assertThat(files).isNotEmpty().allSatisfy(file ->
          assertThatCode(() -> target.read(Files.readAllBytes(file))).as("%s", file).doesNotThrowAnyException());
    }
  }

  /** Findings are saved in {@code target/fuzz}. Copy one to the target's inputs to make it a test. */
  @Tag("soak")
  @ParameterizedTest
  @EnumSource
  void jazzerFindsNothing(Target target) throws IOException, InterruptedException {
    Path corpus = Files.createDirectories(Path.of("target/fuzz", target.name()));
    Path log = corpus.resolveSibling(target + ".log");
    Process jazzer = new ProcessBuilder(List.of(ProcessHandle.current().info().command().orElseThrow(), "-Xmx512m", "-Xss512k",
        "-XX:+UseSerialGC", "-XX:+EnableDynamicAgentLoading", "-Dfuzz.target=" + target, "-cp",
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
        "com.code_intelligence.jazzer.Jazzer", "--target_class=" + Target.class.getName(), "--keep_going=20",
        "--instrumentation_includes=io.swarmd.**", "--instrumentation_excludes=io.swarmd.api.**",
        "--reproducer_path=target/fuzz", "-artifact_prefix=" + corpus + "-", "-timeout=20", "-rss_limit_mb=0",
        "-max_total_time=" + Integer.getInteger("fuzz.seconds", 60), corpus.toString(), target.inputs().toString()))
        .redirectErrorStream(true).redirectOutput(log.toFile()).start();

    assertThat(jazzer.waitFor()).as("see %s", log).isZero();
    // With --keep_going, Jazzer exits with 0 even after a finding.
    assertThat(Files.readString(log, StandardCharsets.ISO_8859_1).lines().filter(line -> line.startsWith("== Java Exception")))
        .as("see %s", log).isEmpty();
  }
}
