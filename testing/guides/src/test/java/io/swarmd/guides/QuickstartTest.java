package io.swarmd.guides;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the README's first command with the programs of this build. */
class QuickstartTest {

  private static final String LAST_LINE = "The web UI: ";

  @TempDir private Path base;

  @Test
  void endsWithAWebPageThatAnswersUntilItIsStopped() throws Exception {
    URI page;
    List<ProcessHandle> onMachines;
    try {
      List<String> lines = quickstart();
      assertThat(lines.getLast()).startsWith(LAST_LINE);
      page = URI.create(lines.getLast().substring(LAST_LINE.length()));
      assertThat(fetch(page)).contains("<title>");
      assertThat(quickstart("status")).contains(LAST_LINE + page).anyMatch(line -> line.contains(" hits_page "));
      onMachines = processesOnMachines();
    } finally {
      quickstart("stop");
    }
    assertThatThrownBy(() -> fetch(page)).isInstanceOf(ConnectException.class);
    await("no process is left").untilAsserted(() -> assertThat(onMachines).noneMatch(QuickstartTest::runs));
    assertThat(quickstart("stop")).containsExactly("No swarm runs.");
  }

  /** None where the nodes share this machine's network. */
  private List<ProcessHandle> processesOnMachines() throws IOException, InterruptedException {
    if (!Files.exists(base.resolve("swarm/place"))) {
      return List.of();
    }
    return quickstart("run", "sh", "-c", "ls /run/netns | xargs -n 1 ip netns pids").stream()
        .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream()).toList();
  }

  /** A process that has ended has no command any more, even if nobody has collected its exit code. */
  private static boolean runs(ProcessHandle process) {
    return process.isAlive() && process.info().command().isPresent();
  }

  private static String fetch(URI page) throws IOException {
    try (InputStream content = page.toURL().openStream()) {
      return new String(content.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** The script limits its own waits. */
  private List<String> quickstart(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(new BuiltProgram("swarmd").root().resolve("bin/quickstart").toString()));
    command.addAll(List.of(arguments));
    Path output = base.resolve("output");
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().put("QUICKSTART_DIR", base.resolve("swarm").toString());
    builder.environment().put("QUICKSTART_BUILD", "no");
    int code = builder.start().waitFor();
    assertThat(code).as(Files.readString(output)).isZero();
    return Files.readAllLines(output);
  }
}
