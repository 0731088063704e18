package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.swarmd.DockerDrivenNode.CommandResult;
import io.swarmd.testtools.engine.Folder;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The docker client shows the warnings that the leader sends with its response. */
@Timeout(300)
@Tag("longer")
class DockerLabelWarningsTest {

  private static final String STACK = """
      services:
        db:
          image: host
          labels:
            swarmd.sticky: "true"
      """;

  @Test
  void labelsWithoutEffectAreAcceptedWithAWarning() throws IOException {
    try (Folder directory = Folder.create(); DockerDrivenNode node = new DockerDrivenNode(directory.path(), "alpha")
        .createSwarm()) {
      assertThat(printed(node.docker("service", "create", "-d", "--name", "web", "--no-resolve-image",
          "--label", "swarmd.host_ip=127.0.0.1", "--constraint", "node.hostname==beta", "host")))
          .contains("label swarmd.host_ip is unknown and has no effect: did you mean swarmd.host-ip?",
              "no node meets node.hostname");

      assertThat(printed(node.docker("service", "update", "-d", "--label-rm", "swarmd.host_ip",
          "--label-add", "swarmd.rebalance=yes", "web")))
          .contains("label swarmd.rebalance: 'yes' counts as false: write true or false").doesNotContain("host_ip");
      assertThat(printed(node.docker("service", "update", "-d", "--label-add", "swarmd.rebalance=true", "web")))
          .doesNotContain("label");
      assertThat(node.docker("service", "update", "-d", "--label-add", "swarmd.canary.fro=1m", "web").errorMessage())
          .contains("there is no such label");

      // docker stack deploy prints the warnings of updates only.
      String[] deploy = {"stack", "deploy", "--resolve-image", "never", "-c", "-", "shop"};
      node.dockerWithInput(STACK, deploy).orFail();
      assertThat(printed(node.dockerWithInput(STACK, deploy))).contains("label swarmd.sticky has no effect on a container");
    }
  }

  private static String printed(CommandResult result) {
    return result.orFail() + result.err();
  }
}
