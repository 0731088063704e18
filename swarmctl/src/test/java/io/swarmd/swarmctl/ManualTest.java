package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual in the docs is up to date with the commands. */
class ManualTest {

  private static final Path DOCS = Checkout.file("docs/swarmctl");

  @TempDir private Path directory;

  private Map<String, String> written(String form) throws IOException {
    try (CommandLineFixture line = new CommandLineFixture()) {
      line.shows("__manual", form, directory.toString());
    }
    return files(directory);
  }

  private static Map<String, String> files(Path place) throws IOException {
    Map<String, String> files = new TreeMap<>();
    try (Stream<Path> paths = Files.list(place)) {
      for (Path path : paths.toList()) {
        files.put(path.getFileName().toString(), Files.readString(path));
      }
    }
    return files;
  }

  @Test
  void docsMatchTheCommands() throws IOException {
    assertThat(files(DOCS)).as("docs/swarmctl is not what the program says; renew it and commit it: "
        + "mvn -q package -DskipTests -pl swarmctl -am && rm -r docs/swarmctl && "
        + "env -u SWARM_SOCKET bin/swarmctl __manual markdown docs/swarmctl").isEqualTo(written("markdown"));
  }

  @Test
  void thereIsAManPageForEachGroup() throws IOException {
    Map<String, String> pages = written("man");

    assertThat(pages).containsKeys("swarmctl.1", "swarmctl-node.1", "swarmctl-service.1", "swarmctl-version.1");
    assertThat(pages.get("swarmctl-node.1")).startsWith(".TH SWARMCTL-NODE 1\n")
        .contains("\\fBswarmctl node drain <node ID>... [flags]\\fR", "\\fB\\-q, \\-\\-quiet\\fR");
  }
}
