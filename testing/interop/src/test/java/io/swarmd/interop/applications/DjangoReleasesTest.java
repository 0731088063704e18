package io.swarmd.interop.applications;

import static io.swarmd.interop.applications.Deploys.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Deploys good versions of Django, which share their uploads and static files with the previous one. */
@Tag("soak")
@Timeout(900)
@ExtendWith(SharedApplicationServer.class)
@ResourceLock(value = SharedApplicationServer.LOCK, mode = ResourceAccessMode.READ)
@Execution(ExecutionMode.CONCURRENT)
class DjangoReleasesTest {

  private static final Pattern STYLESHEET = Pattern.compile("/static/site\\.\\w+\\.css");
  private static final Map<String, String> NEXT_IMAGE = Map.of("RELEASE", "2", "TAG", "2");

  @Test
  void aVersionWithAMigrationKeepsSessionsAndStaticFiles(ApplicationServer swarm) throws IOException {
    try (Site site = install(swarm, "migration"); SteadyClient client = site.steadyClient("/")) {
      String oldStylesheet = stylesheet(site);
      assertThat(site.get("/visits").body()).isEqualTo("visit 1");

      assertThat(site.deploy(NEXT_IMAGE).orFail()).contains("Checked " + site.service("web"), "responds on port 8000");
      client.awaitRelease("2");
      site.awaitRelease("2");
      assertThat(site.get("/visits")).isEqualTo(new Page(200, "2", "visit 2"));
      assertThat(site.get(stylesheet(site)).body()).contains("green");
      assertThat(site.get(oldStylesheet).body()).as("for pages that browsers have cached").contains("black");

      // Both start within the watch of the deploy before.
      assertRejected(site.deploy(Map.of("RELEASE", "3", "TAG", "2", "ALLOWED_HOSTS", "other.test")), site.service("web"),
          "runs revision 2");
      site.awaitRelease("2");
      site.deploy(Map.of("RELEASE", "4", "TAG", "1")).orFail();
      client.awaitRelease("4");
      site.awaitRelease("4");
      assertThat(site.get("/visits")).as("the old image on the new schema").isEqualTo(new Page(200, "4", "visit 3"));
      assertThat(site.get(stylesheet(site)).body()).contains("black");
      assertThat(client.failures()).isEmpty();
      assertThat(client.releases()).containsExactly("1", "2", "4");
    }
  }

  @Test
  void aPageThatAlwaysFailsIsNoReasonToRestore(ApplicationServer swarm) throws IOException {
    try (Site site = install(swarm, "broken-page"); SteadyClient client = site.steadyClient("/")) {
      site.deploy(Map.of("RELEASE", "2")).orFail();
      // The page is new to the proxy, so only the old task can tell that it has always failed.
      try (SteadyClient broken = site.steadyClient("/broken")) {
        await("the end of the watch").atMost(Swarm.PATIENCE.multipliedBy(2)).pollInterval(Duration.ofSeconds(1))
            .until(() -> !site.history().getLast().equals("watching"));
        assertThat(site.history()).containsExactly("succeeded", "succeeded");
        assertThat(site.deploy(Map.of("RELEASE", "3"), "--wait-stable").orFail())
            .contains(site.host() + "/broken fails, as it did with the old version");
        assertThat(broken.failures()).allMatch(request -> request.startsWith("500 "));
      }
      site.awaitRelease("3");
      assertThat(client.failures()).isEmpty();
    }
  }

  @Test
  void uploadsInProgressOutliveTheSwitch(ApplicationServer swarm) throws Exception {
    try (Site site = install(swarm, "uploads");
        SlowUpload onPort = new SlowUpload(swarm.client(), site, site.urls("/uploads/on-port").getFirst());
        SlowUpload onRoute = new SlowUpload(swarm.client(), site, site.urls("/uploads/on-route").getLast())) {
      await("both uploads have reached Django").atMost(Swarm.PATIENCE).until(() ->
          site.get("/media/on-port", "--head").status() == 200 && site.get("/media/on-route", "--head").status() == 200);
      site.override("services: {nginx: {environment: {TZ: UTC}}}");
      FutureTask<Output> deploy = new FutureTask<>(() -> site.deploy(Map.of("RELEASE", "2")));
      Thread.startVirtualThread(deploy);
      await("the deploy").atMost(Swarm.PATIENCE.multipliedBy(3)).pollInterval(Duration.ofMillis(500)).until(() -> {
        onPort.sendMore();
        onRoute.sendMore();
        return deploy.isDone();
      });
      deploy.get().orFail();
      site.awaitRelease("2");

      Page stored = new Page(200, "1", "stored " + SlowUpload.BYTES + " bytes");
      assertThat(onPort.finish()).isEqualTo(stored);
      assertThat(onRoute.finish()).isEqualTo(stored);
      assertThat(site.get("/media/on-route", "--head").body()).containsIgnoringCase("Content-Length: " + SlowUpload.BYTES);
    }
  }

  private static Site install(ApplicationServer swarm, String stack) throws IOException {
    Site site = swarm.site(Application.DJANGO, stack);
    site.addRoute();
    site.startFirst("web");
    site.install();
    return site;
  }

  private static String stylesheet(Site site) {
    return STYLESHEET.matcher(site.get("/").body()).results().findFirst().orElseThrow().group();
  }
}
