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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deploys Django with wrong settings. */
@Tag("soak")
@Timeout(900)
@ExtendWith(SharedApplicationServer.class)
@ResourceLock(value = SharedApplicationServer.LOCK, mode = ResourceAccessMode.READ)
@Execution(ExecutionMode.CONCURRENT)
class DjangoMistakesTest {

  /** The migration in the entrypoint fails. */
  private static final Map<String, String> WRONG_PASSWORD = Map.of("RELEASE", "2", "DB_PASSWORD", "wrong");
  /** gunicorn starts, and each page fails. */
  private static final Map<String, String> WRONG_PASSWORD_WITHOUT_MIGRATION =
      Map.of("RELEASE", "3", "DB_PASSWORD", "wrong", "MIGRATE", "no");
  private static final Map<String, String> WRONG_HOSTS = Map.of("RELEASE", "4", "ALLOWED_HOSTS", "other.test");

  @ParameterizedTest(name = "{0}")
  @CsvSource({
      "gunicorn-port,  DJANGO_WITHOUT_NGINX, false",
      "gunicorn-route, DJANGO_WITHOUT_NGINX, true",
      "nginx-port,     DJANGO,               false",
      "nginx-route,    DJANGO,               true"})
  void noClientMeetsARejectedVersion(String stack, Application application, boolean isOnRoute, ApplicationServer swarm)
      throws IOException {
    try (Site site = swarm.site(application, stack)) {
      if (isOnRoute) {
        site.replacePortWithRoute();
      }
      if (application == Application.DJANGO) {
        site.startFirst("web");
      }
      site.install();
      String web = site.service("web");
      try (SteadyClient client = site.steadyClient("/")) {
        assertRejected(site.deploy(WRONG_PASSWORD), web, "password authentication failed", "without traffic");
        assertRejected(site.deploy(WRONG_HOSTS), web, "status 400", "Bad Request", "without traffic", "--accept-changes");
        // If nginx changes too, it must not get the blame.
        site.override("services: {%s: {environment: {TZ: UTC}}}".formatted(application.frontService()));
        assertRejected(site.deploy(WRONG_PASSWORD_WITHOUT_MIGRATION), web, "status 500", "Server Error", "without traffic");
        site.awaitRelease("1");
        assertThat(client.failures()).isEmpty();
        assertThat(client.releases()).containsExactly("1");
      }
    }
  }

  @Test
  void theOldVersionReturnsIfItsVolumesMakeItStopFirst(ApplicationServer swarm) throws IOException {
    try (Site site = swarm.site(Application.DJANGO, "stop-first")) {
      site.addRoute();
      site.install();
      String web = site.service("web");
      try (SteadyClient client = site.steadyClient("/")) {
        assertRejected(site.deploy(WRONG_PASSWORD), web, web + " stops before its new version starts", "start-first",
            "password authentication failed", "was down or ran the new version for");
        site.awaitRelease("1");
        assertRejected(site.deploy(WRONG_PASSWORD_WITHOUT_MIGRATION), web, "status 500");
        site.awaitRelease("1");
        assertRejected(site.deploy(WRONG_HOSTS), web, "status 400");
        site.awaitRelease("1");
        assertThat(client.releases()).containsExactly("1");
      }
    }
  }
}
