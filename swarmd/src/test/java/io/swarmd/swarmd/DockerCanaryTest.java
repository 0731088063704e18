package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A canary, as users of {@code docker} see it. */
@Timeout(300)
@Tag("longer")
class DockerCanaryTest {

  private static List<String> images(DockerDrivenNode node) {
    return node.output("service", "ps", "-f", "desired-state=running", "--format", "{{.Image}}", "web").lines().toList();
  }

  @Test
  @Tag("automation-25")
  @Tag("automation-28")
  void aCanaryWaitsUntilItIsPromotedAndARollbackBringsTheOldVersion() throws IOException {
    try (DockerDrivenNode node = new DockerDrivenNode(LocalSwarm.temporaryDirectory(), "alpha").createSwarm()) {
      node.output("service", "create", "-d", "--no-resolve-image", "--name", "web", "--replicas", "3",
          "--label", "swarmd.canary=1", "--update-monitor", "1ms", "--rollback-monitor", "1ms", "img:1");
      await().atMost(WAIT_TIMEOUT).until(() -> node.output("service", "ls", "--format", "{{.Replicas}}").equals("3/3"));

      for (int deploys = 0; deploys < 2; deploys++) {
        DockerDrivenNode.CommandResult update = node.docker("service", "update", "--no-resolve-image", "--image", "img:2", "web");
        assertThat(update.exitCode()).isEqualTo(1);
        assertThat(update.err()).startsWith("promote the new version with the label swarmd.promote=true, or roll it back")
            .endsWith("service update paused: 1 of 3 tasks runs the new version\n");
        assertThat(images(node)).containsExactly("img:2", "img:1", "img:1");
      }

      node.output("service", "update", "--label-add", "swarmd.promote=true", "web");
      assertThat(images(node)).containsExactly("img:2", "img:2", "img:2");
      assertThat(node.output("service", "inspect", "--format", "{{.Spec.Labels}}", "web")).isEqualTo("map[swarmd.canary:1]");

      node.output("service", "rollback", "-d", "web");
      await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(images(node)).containsExactly("img:1", "img:1", "img:1"));
      await().atMost(WAIT_TIMEOUT).until(() -> node.output("service", "inspect", "--format", "{{.UpdateStatus.State}}", "web"),
          "rollback_completed"::equals);

      DockerDrivenNode.CommandResult second = node.docker("service", "update", "--no-resolve-image", "--image", "img:3",
          "--label-rm", "swarmd.canary", "--label-add", "swarmd.update=blue-green", "web");
      assertThat(second.err()).endsWith("service update paused: 3 of 3 tasks of the next set run the new version\n");
      assertThat(node.output("service", "ls", "--format", "{{.Replicas}}")).as("only the serving set counts").isEqualTo("3/3");
      node.output("service", "update", "--label-add", "swarmd.promote=true", "web");
    }
  }
}
