package io.swarmd.interop.applications;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Deploys a server that listens only on the address of its host name. */
@Tag("soak")
@Timeout(900)
@ExtendWith(SharedApplicationServer.class)
@ResourceLock(value = SharedApplicationServer.LOCK, mode = ResourceAccessMode.READ)
@Execution(ExecutionMode.CONCURRENT)
class NodeDeploysTest {

  @Test
  void itRespondsOnItsPublishedPort(ApplicationServer swarm) throws IOException {
    try (Site site = swarm.site(Application.NODE, "node")) {
      site.install();
      try (SteadyClient client = site.steadyClient("/")) {
        assertThat(site.deploy(Map.of("RELEASE", "2")).orFail()).contains("responds on port 3000");
        client.awaitRelease("2");

        // It looks like a task that is still starting, which would get three minutes.
        site.override("services: {web: {environment: {HOSTNAME: 127.0.0.1}, deploy: {labels: {swarmd.deploy.timeout: 20s}}}}");
        assertThat(site.deploy(Map.of("RELEASE", "3")).exitCode()).as("a version on loopback").isEqualTo(255);
        site.awaitRelease("2");
        assertThat(client.failures()).isEmpty();
        assertThat(client.releases()).containsExactly("1", "2");
      }
    }
  }
}
