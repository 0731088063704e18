package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.JobStatus;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.Version;
import io.swarmd.model.stack.DeployRequests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In which order a deploy sends services, what it leaves alone, and how the waiting for an unchanged stack ends. */
class StackOrderTest {

  private static final String MIGRATED = """
      app: {image: host, depends_on: {migrate: {condition: service_completed_successfully}}}
      migrate: {image: host}
      """;

  private final CommandLineFixture line = new CommandLineFixture();
  private final Instant began = line.now;
  @TempDir private Path directory;

  @AfterEach
  void close() {
    line.close();
  }

  private String[] command(String services, String... flags) throws IOException {
    Path file = Files.writeString(directory.resolve("compose.yaml"), "services:\n" + services.indent(2));
    return Stream.concat(Stream.of("stack", "deploy", "-d", "-c", file.toString(), "shop"), Stream.of(flags))
        .toArray(String[]::new);
  }

  /** Deploys for the first time. The services get their keys for ids. */
  private void deployed(String services, String... flags) throws IOException {
    line.shows(command(services, flags));
    line.control.services.replaceAll(service -> {
      Service.Builder stored = service.toBuilder().setId(service.getSpec().getAnnotations().getName().replace("shop_", ""));
      return (stored.getSpec().hasReplicatedJob() ? stored.setJobStatus(JobStatus.getDefaultInstance()) : stored).build();
    });
    line.control.changes.clear();
  }

  private void task(String service, TaskState desired, TaskState state, String error) {
    Task.Builder task = Task.newBuilder().setId("t" + line.control.tasks.size()).setServiceId(service).setSlot(1)
        .setDesiredState(desired).setWaitsForOthers(error.startsWith("waits for"));
    task.getStatusBuilder().setState(state).setErr(error);
    if (service.equals("migrate")) {
      task.setJobIteration(Version.getDefaultInstance());
    }
    line.control.tasks.add(task.build());
    line.control.services.replaceAll(stored -> !stored.getId().equals(service) ? stored
        : stored.toBuilder().setWaitsForOthers(task.getWaitsForOthers()).build());
  }

  private Duration waited() {
    return Duration.between(began, line.now);
  }

  @Test
  void eachServiceIsSentAfterThoseThatItWaitsFor() throws IOException {
    String services = MIGRATED + "a: {image: host, deploy: {labels: {swarmd.depends-on: 'app,z'}}}\nz: {image: host}";
    line.shows(command(services));

    assertThat(DeployRequests.specs(line.deploys.last())).extracting(spec -> spec.getAnnotations().getName())
        .containsExactly("shop_migrate", "shop_app", "shop_z", "shop_a");
  }

  @Test
  void pruneLeavesAServiceWhoseProfileIsOff() throws IOException {
    deployed("web: {image: host}\nmain.db: {image: host, profiles: [db]}\nold: {image: host}", "--profile", "db");

    line.shows(command("web: {image: host}\nmain.db: {image: host, profiles: [db]}", "--prune"));

    assertThat(DeployRequests.pruned(line.deploys.last(), line.control.services)).containsExactly("shop_old");
  }

  @Test
  void jobModeDoesNotDependOnProfiles() throws IOException {
    String services = MIGRATED.replace("app: {", "app: {profiles: [app], ");
    deployed(services);
    assertThat(line.control.services.getFirst().getSpec().hasReplicatedJob()).isTrue();

    assertThat(line.shows(command(services, "--profile", "app"))).contains("Creating service shop_app");
  }

  @Test
  void keepsModeFromEarlierRelease() throws IOException {
    deployed("migrate: {image: host}");
    String services = MIGRATED.replace("app: {", "app: {profiles: [app], ");

    assertThat(line.shows(command(services))).contains("Service shop_migrate is up to date");
    assertThat(line.run(command(services, "--profile", "app"))).as("it would be restarted for ever").isEqualTo(255);
    line.shows(command(services.replace("migrate: {image", "migrate: {restart: 'no', image"), "--profile", "app"));
  }

  @Test
  void aSecretAndAConfigMayHaveOneKeyAndFile() throws IOException {
    Path file = Files.writeString(directory.resolve("compose.yaml"), """
        services: {web: {image: host, secrets: [ca], configs: [ca]}}
        secrets: {ca: {file: ./compose.yaml}}
        configs: {ca: {file: ./compose.yaml}}
        """);

    assertThat(line.shows("stack", "deploy", "-d", "-c", file.toString(), "shop"))
        .contains("Creating secret shop_ca\nCreating config shop_ca\n");
  }

  @Test
  void waitingEndsWithTheJobThatFailed() throws IOException {
    deployed(MIGRATED);
    task("app", TaskState.RUNNING, TaskState.PENDING, "waits for shop_migrate: 0 of 1 completed");
    task("migrate", TaskState.SHUTDOWN, TaskState.FAILED, "task: non-zero exit (1)");

    assertThat(line.run(command(MIGRATED, "--wait"))).isEqualTo(255);
    assertThat(line.err).contains("Error: job shop_migrate cannot complete: 0 of 1 tasks completed");
    assertThat(waited()).isZero();
  }

  @Test
  void servicesAreVerifiedTogether() throws IOException {
    String services = "a: {image: host}\nb: {image: host}";
    deployed(services);
    task("a", TaskState.RUNNING, TaskState.RUNNING, "");
    task("b", TaskState.RUNNING, TaskState.RUNNING, "");

    line.shows(command(services, "--wait"));
    assertThat(waited()).isEqualTo(Duration.ofSeconds(5));
    assertThat(line.err).contains("shop_a: overall progress: 1 out of 1 tasks\n", "verify: service shop_b converged\n");
  }

  @ParameterizedTest
  @CsvSource({"RUNNING, PENDING, no suitable node", "RUNNING, PENDING, waits for shop_gone: there is no such service yet",
      "RUNNING, PREPARING, no node has it", "SHUTDOWN, FAILED, task: non-zero exit (1)", "SHUTDOWN, REJECTED, no such image"})
  void waitingEndsIfAServiceIsStuck(TaskState desired, TaskState state, String error) throws IOException {
    deployed("web: {image: host}");
    for (int tasks = 0; tasks < (desired == TaskState.SHUTDOWN ? 3 : 1); tasks++) {
      task("web", desired, state, error);
    }
    if (desired == TaskState.SHUTDOWN) {
      task("web", TaskState.RUNNING, TaskState.PREPARING, "");
    }

    line.run(command("web: {image: host}", "--wait", "--quiet"));
    assertThat(line.err).startsWith("Error: service shop_web did not converge within 2m").contains(error);
    line.run(command("web: {image: host}", "--wait", "--timeout", "3m", "--quiet"));
    assertThat(line.err).startsWith("Error: service shop_web did not converge within 3m");
  }

  @Test
  void aLongMigrationIsWaitedFor() throws IOException {
    deployed(MIGRATED);
    task("app", TaskState.RUNNING, TaskState.PENDING, "waits for shop_migrate: 0 of 1 completed");
    task("migrate", TaskState.COMPLETE, TaskState.RUNNING, "");
    line.control.onListTasks = () -> {
      if (waited().equals(Duration.ofMinutes(3))) {
        line.control.tasks.clear();
        task("app", TaskState.RUNNING, TaskState.RUNNING, "");
        task("migrate", TaskState.COMPLETE, TaskState.COMPLETE, "");
      }
    };

    line.shows(command(MIGRATED, "--wait"));
    assertThat(waited()).isGreaterThan(Duration.ofMinutes(3));
  }
}
