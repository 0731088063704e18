package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.v1.AdviseOnServiceResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Warnings about labels without effect, and about a service that no node can run. */
class ManagerWarningsTest {

  private final CommandLineFixture line = new CommandLineFixture();

  @AfterEach
  void close() {
    line.close();
  }

  @Test
  void warningsOfTheResponseAreShown() {
    line.control.advice = Optional.of(AdviseOnServiceResponse.newBuilder().addWarnings("from the leader").build());

    line.shows("service", "create", "--name", "web", "-p", "80:80", "--label", "swarmd.stiky=true", "img");
    assertThat(line.err).isEqualTo("Warning: from the leader\n");
    line.shows("service", "update", "web", "--label-add", "a=b");
    assertThat(line.err).isEqualTo("Warning: from the leader\n");
  }

  @Test
  void labelsOfStacksAreChecked(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("compose.yaml"), """
        services:
          db: {image: host}
        networks:
          default: {labels: {swarmd.relay: "true"}}
        """);
    line.shows("stack", "deploy", "-d", "--resolve-image", "never", "-c", file.toString(), "shop");

    assertThat(line.err).contains("swarmd.relay has no effect on a network");
  }

  @Test
  void labelsOfOtherObjectsAreChecked() {
    line.control.nodes.add(Node.newBuilder().setId("n1").build());

    line.shows("node", "update", "n1", "--label-add", "swarmd.prune-images=nope");
    assertThat(line.err).isEqualTo("Warning: label swarmd.prune-images: 'nope' counts as false: write true or false\n");
    line.shows("node", "update", "n1", "--label-add", "swarmd.relai=true");
    assertThat(line.err).contains("did you mean swarmd.relay?");
    line.shows("network", "create", "--name", "back", "--label", "swarmd.sticky=true");
    assertThat(line.err).contains("has no effect on a network");
    line.typed = "data";
    line.shows("config", "create", "site", "--label", "swarmd.registry=ghcr.io");
    assertThat(line.err).contains("has no effect on a config: set it on a secret");
  }

  @Test
  void managerWithoutWarningsIsNoError() {
    assertThat(line.shows("service", "create", "-p", "80:80", "img")).isEqualTo("created-id\n");
    assertThat(line.err).isEmpty();
  }
}
