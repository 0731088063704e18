package io.swarmd.interop.applications;

import static io.swarmd.interop.applications.Deploys.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Deploys a worker, which has no port to check. */
@Tag("soak")
@Timeout(900)
@ExtendWith(SharedApplicationServer.class)
@ResourceLock(value = SharedApplicationServer.LOCK, mode = ResourceAccessMode.READ)
@Execution(ExecutionMode.CONCURRENT)
class CeleryDeploysTest {

  private static final String CRASHES_AFTER_AN_UPLOAD = """
      services:
        worker:
          volumes: ["media:/srv/media:ro"]
          command:
            - sh
            - -c
            - test -e /srv/media/crash || exec celery --app notes.tasks worker; sleep 2; echo cannot read the upload; exit 1
      """;

  @Test
  void aWorkerIsOnlyCheckedForStayingUp(ApplicationServer swarm) throws IOException {
    try (Site site = swarm.site(Application.DJANGO, "worker")) {
      site.install();
      String worker = site.service("worker");
      try (SteadyClient client = site.steadyClient("/")) {
        assertRejected(site.deploy(Map.of("CELERY_APP", "notes.task")), worker, "notes.task was not found");
        queue(site, "after the crash");
        awaitNote(site, "after the crash");

        assertThat(site.deploy(Map.of("BROKER_HOST", "reddis")).orFail())
            .contains("Checked " + worker + ": keeps running; nothing else is known");
        queue(site, "without a broker");
        swarm.swarm().swarmctl().shows("stack", "rollback", "--wait", site.stack());
        awaitNote(site, "without a broker");
        assertThat(client.failures()).isEmpty();
      }
    }
  }

  @Test
  void aWorkerThatAlreadyCrashesDoesNotUndoAGoodVersion(ApplicationServer swarm) throws IOException {
    try (Site site = swarm.site(Application.DJANGO, "crash-loop")) {
      site.startFirst("web");
      site.override(CRASHES_AFTER_AN_UPLOAD);
      site.install();
      String worker = site.service("worker");
      assertThat(site.get("/uploads/crash", "--request", "PUT", "--data", "now").status()).isEqualTo(200);
      try (SteadyClient client = site.steadyClient("/")) {
        crashAndAwaitReplacement(swarm, worker);
        Output deploy = site.deploy(Map.of("RELEASE", "2"));
        assertThat(deploy.text()).contains("Error: service " + worker + " did not converge", "cannot read the upload")
            .doesNotContain("runs revision");
        site.awaitRelease("2");
        assertThat(client.failures()).isEmpty();
        assertThat(client.releases()).containsExactly("1", "2");
      }
    }
  }

  /** For a moment, the service then looks as if it worked. */
  private static void crashAndAwaitReplacement(ApplicationServer swarm, String service) {
    String container = swarm.engine().container(service).orElseThrow();
    String task = swarm.swarm().running(service).getFirst().getId();
    swarm.engine().docker("kill", container).orFail();
    await("the next task").atMost(Swarm.PATIENCE)
        .until(() -> swarm.swarm().running(service).stream().anyMatch(next -> !next.getId().equals(task)));
  }

  private static void queue(Site site, String text) {
    assertThat(site.get("/notes", "--data-urlencode", "text=" + text).status()).isEqualTo(202);
  }

  private static void awaitNote(Site site, String text) {
    await("the worker adds the note").atMost(Swarm.PATIENCE).pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> assertThat(site.get("/").body()).containsOnlyOnce(text));
  }
}
