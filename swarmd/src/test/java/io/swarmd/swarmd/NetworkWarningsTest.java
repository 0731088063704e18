package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Users see at once that no node supports what a service requests, and find the reason again beside its tasks. */
@Timeout(300)
@Tag("longer")
class NetworkWarningsTest {

  private static final String REASON = "no suitable node (network secret needs WireGuard, and swarmd there does not support it: "
      + "overlay networks not available on 1 node)";

  @Test
  void aServiceThatNoNodeCanRunIsStoredWithAWarning() throws IOException {
    try (DockerDrivenNode node = new DockerDrivenNode(LocalSwarm.temporaryDirectory(), "alpha").createSwarm()) {
      node.output("network", "create", "-d", "overlay", "open");
      node.output("network", "create", "-d", "overlay", "--opt", "encrypted", "secret");
      assertThat(node.output("network", "inspect", "--format", "{{index .Options \"swarmd.encryption\"}}", "secret"))
          .isEqualTo("wireguard");
      assertThat(node.docker(
          "network", "create", "-d", "overlay", "--opt", "encrypted", "--opt", "swarmd.encryption=tls", "wrong").err())
          .contains("driver option swarmd.encryption: must be wireguard or esp, not tls");
      assertThat(create(node, "plain", "open")).isEmpty();
      assertThat(create(node, "web", "secret")).isEqualTo(REASON + "; its tasks wait for one");
      await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(
          node.output("service", "ps", "--no-trunc", "--format", "{{.Error}}", "web")).isEqualTo('"' + REASON + '"'));
      DockerDrivenNode.CommandResult updated =
          node.docker("service", "update", "--detach", "--no-resolve-image", "--env-add", "A=b", "web");
      assertThat(updated.orFail()).isEqualTo("web");
      assertThat(updated.err()).contains(REASON);
    }
  }

  /** Returns the output on standard error. */
  private static String create(DockerDrivenNode node, String name, String network) {
    DockerDrivenNode.CommandResult created = node.docker(
        "service", "create", "--detach", "--no-resolve-image", "--name", name, "--network", network, "img");
    created.orFail();
    return created.err().strip();
  }
}
