package io.swarmd.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The task status texts of the page's scripts, run with Node.js. */
@Tag("longer")
@Needs("node")
class TaskWordsTest {

  private static final Path PAGE = Path.of("src/main/resources/io/swarmd/web/page");

  @TempDir private Path directory;

  private String printed(String script) throws IOException {
    try (Stream<Path> files = Files.list(PAGE.resolve("data"))) {
      for (Path file : files.toList()) {
        Files.copy(file, directory.resolve(file.getFileName()));
      }
    }
    // Without it, Node.js does not take the scripts for modules.
    Files.writeString(directory.resolve("package.json"), "{\"type\": \"module\"}");
    Path main = Files.writeString(directory.resolve("test.js"), script);
    Process node = new ProcessBuilder("node", main.toString()).redirectErrorStream(true).start();
    return new String(node.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  @Test
  void taskStateIsUnknownOnDownNode() throws IOException {
    assertThat(printed("""
        const {taskStatus} = await import('./tasks.js');
        const {applyMessage} = await import('./state.js');

        applyMessage({nodes: {up: {state: 'ready'}, down: {state: 'down'}}}, true);
        for (const task of [
          {node: 'up', state: 'running', ends: true},
          {node: 'down', state: 'running', ends: true},
          {node: 'down', state: 'preparing', error: 'no node has it'},
          {node: 'down', state: 'failed', ends: true, error: 'it hangs'},
          {state: 'pending', error: 'no suitable node'}]) {
          console.log(`${taskStatus(task).state} (${taskStatus(task).reason})`);
        }
        """).lines()).containsExactly("Stopping ()", "Unknown (its node is down)", "Unknown (its node is down)",
        "Failed (it hangs)", "Pending (no suitable node)");
  }
}
