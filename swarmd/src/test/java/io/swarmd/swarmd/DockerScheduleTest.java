package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ListValue;
import com.google.protobuf.util.JsonFormat;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.GetResourceRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.CommandEnd;
import io.swarmd.model.schedule.ExecRuns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Stopped and autoscaled services, as users of {@code docker} see them. Commands that would wait for tasks must exit, or the
 * tests hang.
 */
@Timeout(300)
@Tag("longer")
class DockerScheduleTest {

  private static String replicas(DockerDrivenNode node) {
    return node.output("service", "ls", "--format", "{{.Replicas}}");
  }

  @Test
  @Tag("automation-1")
  @Tag("automation-9")
  void scheduledJobIsCreatedAndRunsOnDemand() throws IOException {
    try (DockerDrivenNode node = new DockerDrivenNode(LocalSwarm.temporaryDirectory(), "alpha").createSwarm()) {
      assertThat(node.docker("service", "create", "--no-resolve-image", "--label", "swarmd.schedule=60 * * * *", "img")
          .errorMessage())
          .contains("label swarmd.schedule: '60' is not in the minutes, 0 to 59");
      node.output("service", "create", "--no-resolve-image", "--name", "backup", "--mode", "replicated-job",
          "--label", "swarmd.schedule=0 3 1 1 *", "img");
      assertThat(replicas(node)).isEqualTo("0/1 (0/1 completed)");
      assertThat(node.output("service", "inspect", "--pretty", "backup")).containsPattern("next run 20[0-9]{2}-01-01T03:00Z");
      assertThat(node.output("service", "ps", "-q", "backup")).isEmpty();
      node.output("service", "update", "--force", "backup");
      await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(replicas(node)).isEqualTo("1/1 (0/1 completed)"));
    }
  }

  @Test
  @Tag("automation-33")
  @Tag("automation-35")
  void aServiceStopsAtOnceAndStartsWithItsCount() throws IOException {
    try (DockerDrivenNode node = new DockerDrivenNode(LocalSwarm.temporaryDirectory(), "alpha").createSwarm()) {
      node.output("service", "create", "-d", "--no-resolve-image", "--name", "web", "--replicas", "5", "img");
      await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(replicas(node)).isEqualTo("5/5"));
      node.output("service", "update", "--label-add", "swarmd.stopped=true", "web");
      await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(replicas(node)).isEqualTo("0/5"));
      node.output("service", "update", "--no-resolve-image", "--image", "img:2", "web");
      node.output("service", "update", "--label-rm", "swarmd.stopped", "web");
      assertThat(replicas(node)).isEqualTo("5/5");
      assertThat(node.output("service", "ps", "--format", "{{.Image}}", "web").lines()).hasSize(5).containsOnly("img:2");
    }
  }

  @Test
  @Tag("automation-12")
  void aCommandOfOfeliaRunsInOneTask() throws IOException {
    Path base = LocalSwarm.temporaryDirectory();
    try (LocalSwarm swarm = new LocalSwarm(base)) {
      swarm.start("m1", "--executor", "process");
      await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> !swarm.cluster("m1").getId().isEmpty());
      ServiceSpec.Builder spec = ServiceSpec.newBuilder();
      spec.getAnnotationsBuilder().setName("db");
      spec.getReplicatedBuilder().setReplicas(2);
      spec.getTaskBuilder().getContainerBuilder().setImage("host").addAllCommand(List.of("sleep", "100"))
          .addEnv("SLOT={{.Task.Slot}}").putLabels("ofelia.enabled", "true")
          .putLabels("ofelia.job-exec.tidy.schedule", "@every 2s").putLabels("ofelia.job-exec.tidy.environment", "WHAT=full")
          .putLabels("ofelia.job-exec.tidy.command", "sh -c 'seq 1000; echo $WHAT in $SLOT; exit 3'");
      ControlGrpc.ControlBlockingStub control = swarm.control("m1");
      String id = control.createService(CreateServiceRequest.newBuilder().setSpec(spec).build()).getService().getId();
      GetResourceRequest runs = GetResourceRequest.newBuilder().setResourceId(ExecRuns.resourceId(id)).build();
      try {
        CommandEnd end = await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(
            () -> ExecRuns.read(control.getResource(runs).getResource()).getFirst().getEnd(),
            last -> last.getOutput().endsWith("full in 1\n"));
        assertThat(end.getExitCode()).isEqualTo(3);
        assertThat(end.getOutput()).hasSize(1024);
      } finally {
        control.removeService(RemoveServiceRequest.newBuilder().setServiceId(id).build());
        await().atMost(WAIT_TIMEOUT)
            .until(() -> control.listTasks(ListTasksRequest.getDefaultInstance()).getTasksCount() == 0);
      }
    }
  }

  /** Hollow tasks have no usage data, so only clients change the count here. */
  @Test
  @Tag("automation-19")
  @Tag("automation-20")
  @Tag("automation-21")
  @Tag("automation-22")
  @Tag("automation-24")
  void deploysDoNotFightWithScaling() throws IOException {
    Path base = LocalSwarm.temporaryDirectory();
    try (DockerDrivenNode node = new DockerDrivenNode(base, "alpha").createSwarm()) {
      assertThat(node.docker("service", "create", "--no-resolve-image", "--label", "swarmd.scale.cpu=70", "img").errorMessage())
          .contains("label swarmd.scale.cpu: there is no label swarmd.scale.max");
      assertThat(deploy(node, base, ", replicas: 3")).isEqualTo("3 ");
      assertThat(scale(node, 6)).isEqualTo("6 ");
      assertThat(deploy(node, base, ", replicas: 3"))
          .isEqualTo("6 service s_web keeps its 6 tasks: it is autoscaled, and the file has replicas: 3 as before");
      assertThat(scale(node, 3)).isEqualTo("3 ");
      assertThat(deploy(node, base, ", replicas: 4")).isEqualTo("4 ");
      assertThat(scale(node, 50)).isEqualTo("8 service s_web gets 8 tasks, not 50: it is autoscaled from 2 to 8");
      assertThat(deploy(node, base, "")).isEqualTo("8 ");
    }
  }

  private static String deploy(DockerDrivenNode node, Path base, String replicas) throws IOException {
    Path file = Files.writeString(base.resolve("scaled.yml"), """
        version: "3.8"
        services:
          web:
            image: img
            deploy: {labels: [swarmd.scale.cpu=70, swarmd.scale.min=2, swarmd.scale.max=8]%s}
        """.formatted(replicas));
    return countAndWarning(node, "stack", "deploy", "-d", "--resolve-image", "never", "-c", file.toString(), "s");
  }

  private static String scale(DockerDrivenNode node, int count) {
    return countAndWarning(node, "service", "scale", "-d", "s_web=" + count);
  }

  private static String countAndWarning(DockerDrivenNode node, String... command) {
    String warning = node.docker(command).err().strip();
    return node.output("service", "inspect", "--format", "{{.Spec.Mode.Replicated.Replicas}}", "s_web") + " " + warning;
  }

  @Test
  @Tag("automation-50")
  void updateWithoutSwarmdLabelsMatchesDocker() throws IOException {
    try (DockerDrivenNode node = new DockerDrivenNode(LocalSwarm.temporaryDirectory(), "alpha").createSwarm()) {
      node.output("service", "create", "-d", "--no-resolve-image", "--name", "web", "--update-monitor", "1ms",
          "--rollback-monitor", "1ms", "img:1");
      await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(replicas(node)).isEqualTo("1/1"));
      assertThat(keys(node)).containsExactly("CreatedAt", "Endpoint", "ID", "Spec", "UpdatedAt", "Version");

      change(node, "img:2 0, before img:1 0, completed: update completed", "update", "--no-resolve-image", "--image", "img:2");
      assertThat(keys(node))
          .containsExactly("CreatedAt", "Endpoint", "ID", "PreviousSpec", "Spec", "UpdateStatus", "UpdatedAt", "Version");
      change(node, "img:1 0, before img:2 0, rollback_completed: rollback completed", "rollback");
      String tasks = node.output("service", "ps", "-q", "web");
      change(node, "img:1 1, before img:1 0,", "update", "--label-add", "team=shop");
      assertThat(node.output("service", "ps", "-q", "web")).as("a label replaces no task").isEqualTo(tasks);
      change(node, "img:1 1, before img:1 1,", "update");
    }
  }

  /** Runs a command on the service web, and waits for its images, numbers of labels and update status. */
  private static void change(DockerDrivenNode node, String expected, String... words) {
    List<String> command = new ArrayList<>(List.of("service"));
    command.addAll(List.of(words));
    command.addAll(List.of("-d", "web"));
    assertThat(node.docker(command.toArray(String[]::new))).isEqualTo(new DockerDrivenNode.CommandResult(0, "web\n", ""));
    String spec = "{{.TaskTemplate.ContainerSpec.Image}} {{len .Labels}},{{end}}";
    await().atMost(WAIT_TIMEOUT)
        .untilAsserted(() -> assertThat(node.output("service", "inspect", "--format", "{{with .Spec}}" + spec
        + " before {{with .PreviousSpec}}" + spec + "{{with .UpdateStatus}} {{.State}}: {{.Message}}{{end}}", "web"))
        .isEqualTo(expected));
  }

  private static List<String> keys(DockerDrivenNode node) throws IOException {
    ListValue.Builder shown = ListValue.newBuilder();
    JsonFormat.parser().merge(node.output("service", "inspect", "web"), shown);
    return shown.getValues(0).getStructValue().getFieldsMap().keySet().stream().sorted().toList();
  }

  @Test
  @Tag("automation-10")
  @Tag("automation-11")
  void aStackOfSwarmCronjobIsDeployedAsItIs() throws IOException {
    Path base = LocalSwarm.temporaryDirectory();
    Path file = Files.writeString(base.resolve("compose.yml"), """
        version: "3.8"
        services:
          date:
            image: img
            deploy:
              mode: replicated
              replicas: 0
              labels: [swarm.cronjob.enable=true, "swarm.cronjob.schedule=* * * * * *", swarm.cronjob.skip-running=true]
              restart_policy: {condition: none}
        """);
    try (DockerDrivenNode node = new DockerDrivenNode(base, "alpha").createSwarm()) {
      node.output("service", "create", "-d", "--no-resolve-image", "--name", "helper", "-e", "TZ=Europe/Paris",
          "crazymax/swarm-cronjob");
      String[] deploy = {"stack", "deploy", "-d", "--resolve-image", "never", "-c", file.toString(), "s"};
      node.output(deploy);
      assertThat(node.docker(deploy).err()).as("docker shows no warnings of the first deploy")
          .contains("remove the service swarm-cronjob", "First put 'CRON_TZ=Europe/Paris ' in front");
      node.output("service", "rm", "helper");
      await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(
          node.output("service", "ps", "--format", "{{.CurrentState}}", "s_date")).startsWith("Running"));
    }
  }
}
