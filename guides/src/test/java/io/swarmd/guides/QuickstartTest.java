package io.swarmd.guides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.agent.program.BuiltProgram;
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
    try {
      List<String> lines = quickstart();
      assertThat(lines.getLast()).startsWith(LAST_LINE);
      page = URI.create(lines.getLast().substring(LAST_LINE.length()));
      assertThat(fetch(page)).contains("<title>");
      assertThat(quickstart("status")).contains(LAST_LINE + page).anyMatch(line -> line.contains(" hits_page "));
    } finally {
      quickstart("stop");
    }
    assertThatThrownBy(() -> fetch(page)).isInstanceOf(ConnectException.class);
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
