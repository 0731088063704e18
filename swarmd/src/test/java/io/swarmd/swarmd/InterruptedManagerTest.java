package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("longer")
class InterruptedManagerTest {

  @Test
  void closesItsFilesAndKeepsTheInterrupt(@TempDir Path directory) throws IOException {
    LoneManager manager = new LoneManager(directory);
    assertThat(openFiles(directory)).anyMatch(file -> file.toString().contains("raft"));

    boolean interrupted;
    // A connection that never completes its handshake makes the manager wait for its server.
    try (Socket _ = new Socket("127.0.0.1", URI.create("//" + manager.address()).getPort())) {
      Thread.currentThread().interrupt();
      manager.close();
    } finally {
      interrupted = Thread.interrupted();
    }

    assertThat(interrupted).isTrue();
    assertThat(openFiles(directory)).isEmpty();
  }

  private static List<Path> openFiles(Path directory) throws IOException {
    Path root = directory.toRealPath();
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      return descriptors.flatMap(InterruptedManagerTest::target).filter(file -> file.startsWith(root)).toList();
    }
  }

  private static Stream<Path> target(Path descriptor) {
    try {
      return Stream.of(Files.readSymbolicLink(descriptor));
    } catch (IOException closedMeanwhile) {
      return Stream.empty();
    }
  }
}
