package io.swarmd.agent.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("longer")
class FileWritesTest {

  @TempDir
  private Path directory;

  @ParameterizedTest
  @CsvSource({"3<>data, true", "3>data, true", "3>>data, false", "3<data, false", "2>data, false"})
  void countsOnlyFilesThatAreNoLogs(String redirection, boolean counts) throws IOException {
    Path data = Files.createFile(directory.resolve("data"));
    Process shell = new ProcessBuilder("sh", "-c", "exec " + redirection + "; echo open; read line").directory(directory.toFile())
        .start();
    try (BufferedReader output = shell.inputReader()) {
      assertThat(output.readLine()).isEqualTo("open");
      Instant written = Files.getLastModifiedTime(data).toInstant();

      assertThat(FileWrites.last(List.of(shell.pid()))).isEqualTo(counts ? Optional.of(written) : Optional.empty());
    } finally {
      shell.destroyForcibly();
    }
  }
}
