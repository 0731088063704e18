package io.swarmd.interop.applications;

import static io.swarmd.interop.applications.Deploys.assertRejected;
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

/** Deploys php-fpm, which speaks no HTTP and can only be judged through nginx. */
@Tag("soak")
@Timeout(900)
@ExtendWith(SharedApplicationServer.class)
@ResourceLock(value = SharedApplicationServer.LOCK, mode = ResourceAccessMode.READ)
@Execution(ExecutionMode.CONCURRENT)
class WordPressDeploysTest {

  private static final Map<String, String> WRONG_PASSWORD = Map.of("RELEASE", "bad", "DB_PASSWORD", "wrong");

  @Test
  void theOldVersionReturnsIfItsVolumeMakesItStopFirst(ApplicationServer swarm) throws IOException {
    try (Site site = swarm.site(Application.WORDPRESS, "blog")) {
      site.install();
      assertThat(site.get("/").body()).contains("Hello world!");
      String wordpress = site.service("wordpress");

      assertRejected(site.deploy(WRONG_PASSWORD), wordpress, wordpress + " stops before its new version starts", "status 500",
          "Database Error");
      site.awaitRelease("1");

      site.deploy(Map.of("RELEASE", "2"), "--wait-stable").orFail();
      site.awaitRelease("2");
    }
  }

  @Test
  void goodVersionsOverlapIfTheyMayShareTheVolume(ApplicationServer swarm) throws IOException {
    try (Site site = swarm.site(Application.WORDPRESS, "busy-blog")) {
      site.addRoute();
      site.startFirst("wordpress");
      site.install();
      try (SteadyClient client = site.steadyClient("/")) {
        site.deploy(Map.of("RELEASE", "2"), "--wait-stable").orFail();
        assertThat(client.failures()).isEmpty();
        assertThat(client.releases()).containsExactly("1", "2");
      }
      try (SteadyClient _ = site.steadyClient("/")) {
        assertRejected(site.deploy(WRONG_PASSWORD), site.service("wordpress"), "had traffic for");
        site.awaitRelease("2");
      }
    }
  }
}
