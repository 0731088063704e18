package io.swarmd.interop.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.model.status.NextStep;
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

/** Deploys versions of Django that change the schema of PostgreSQL as they start. */
@Tag("soak")
@Timeout(900)
@ExtendWith(SharedApplicationServer.class)
@ResourceLock(value = SharedApplicationServer.LOCK, mode = ResourceAccessMode.READ)
@Execution(ExecutionMode.CONCURRENT)
class DjangoMigrationsTest {

  private static final String SERVE = "exec gunicorn notes.wsgi --bind 0.0.0.0:8000";

  /** Runs the statements in one session before the server starts. */
  private static void migrateFirst(Site site, String statements, String more) throws IOException {
    site.override("""
        services:
          web:
            command: [sh, -ec, 'echo "$$SQL" | psql -v ON_ERROR_STOP=1 -h db -U notes notes; %s']
            environment: {PGPASSWORD: example, SQL: '%s'}
            %s
        """.formatted(SERVE, statements, more));
  }

  private static String batches(int count) {
    return "create table batches (at date);" + "insert into batches values (now()); select pg_sleep(10);".repeat(count);
  }

  private static Site install(ApplicationServer swarm, String stack) throws IOException {
    Site site = swarm.site(Application.DJANGO, stack);
    site.install();
    return site;
  }

  @Test
  void slowMigrationOutlivesTheDeadline(ApplicationServer swarm) throws IOException {
    try (Site site = install(swarm, "slow-migration")) {
      migrateFirst(site, batches(24), "");

      site.deploy(Map.of("RELEASE", "2"), "--detach").orFail();

      await("the alert").atMost(Duration.ofMinutes(5)).pollInterval(Duration.ofSeconds(5))
          .until(() -> swarm.swarm().swarmctl().run("status").text(),
              status -> status.contains(NextStep.AWAIT_MIGRATION.text(site.stack())));
      await("the end of the deploy").atMost(Swarm.PATIENCE).pollInterval(Duration.ofSeconds(5))
          .until(() -> !site.history().getLast().equals("applying"));
      assertThat(site.history().getLast()).isIn("watching", "succeeded");
      site.awaitRelease("2");
    }
  }

  @Test
  void healthCheckFailsUntilTheMigrationHasEnded(ApplicationServer swarm) throws IOException {
    try (Site site = install(swarm, "checked-migration")) {
      migrateFirst(site, batches(4), "healthcheck: {test: [CMD, curl, -sS, 'http://localhost:8000'], interval: 2s, retries: 2}");

      assertThat(site.deploy(Map.of("RELEASE", "2")).orFail()).contains("it may be migrating its data");

      site.awaitRelease("2");
    }
  }

  @Test
  void migrationThatFailsHalfwayBreaksTheOldVersion(ApplicationServer swarm) throws IOException {
    try (Site site = install(swarm, "failed-migration")) {
      migrateFirst(site, "alter table notes_note rename to notes_entry; select missing();", "");

      Output deploy = site.deploy(Map.of("RELEASE", "2"));

      assertThat(deploy.exitCode()).isEqualTo(255);
      assertThat(deploy.text()).contains("the old version of service " + site.stack(), "with status 500",
          "may have converted the data").doesNotContain("runs revision");
    }
  }
}
