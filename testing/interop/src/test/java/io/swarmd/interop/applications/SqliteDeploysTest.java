package io.swarmd.interop.applications;

import static io.swarmd.interop.applications.Deploys.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.testtools.engine.Daemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Deploys a site whose database is a file in its own volume. */
@Tag("soak")
@Timeout(900)
@ExtendWith(SharedApplicationServer.class)
@ResourceLock(value = SharedApplicationServer.LOCK, mode = ResourceAccessMode.READ)
@Execution(ExecutionMode.CONCURRENT)
class SqliteDeploysTest {

  @Test
  void twoVersionsNeverRunAtOnce(ApplicationServer swarm) throws IOException {
    try (Site site = swarm.site(Application.SQLITE, "guestbook")) {
      Instant began = Instant.now();
      Path events = site.newFile("events");
      String web = site.service("web");
      Daemon recorder = swarm.client().daemon(events, List.of("docker", "-H", swarm.engine().address(), "events", "--since",
          began.toString(), "--filter", "label=com.docker.swarm.service.name=" + web, "--filter", "event=start", "--filter",
          "event=die", "--format", "{{.Action}}"));
      site.install();
      assertThat(site.get("/entries", "--data", "text=first").status()).isEqualTo(201);

      assertThat(site.deploy(Map.of("RELEASE", "2")).orFail()).contains(web + " stops before its new version starts", "/data");
      site.awaitRelease("2");
      assertRejected(site.deploy(Map.of("RELEASE", "3", "DATABASE", "/date/guestbook.db")), web, "status 500");
      site.awaitRelease("2");

      assertThat(site.get("/").body()).contains("<li>first</li>");
      await().atMost(Swarm.PATIENCE).untilAsserted(() ->
          assertThat(Files.readAllLines(events)).containsExactly("start", "die", "start", "die", "start", "die", "start"));
      recorder.kill();
    }
  }
}
