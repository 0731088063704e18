package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code docker service}, and the objects that services use. */
@Timeout(300)
@Tag("longer")
class DockerServiceCommandsTest {

  private static DockerDrivenNode node;

  @BeforeAll
  static void start() throws IOException {
    node = new DockerDrivenNode(LocalSwarm.temporaryDirectory(), "alpha").createSwarm();
  }

  @AfterAll
  static void stop() {
    if (node != null) {
      node.close();
    }
  }

  @AfterEach
  void removeAll() {
    for (String kind : List.of("service", "secret", "config")) {
      node.output(kind, "ls", "-q").lines().forEach(id -> node.output(kind, "rm", id));
    }
  }

  private static String create(String name, String... more) {
    List<String> line = new ArrayList<>(List.of("service", "create", "--detach", "--no-resolve-image", "--name", name));
    line.addAll(Arrays.asList(more));
    return node.output(line.toArray(String[]::new));
  }

  private static String inspect(String kind, String template, String name) {
    return node.output(kind, "inspect", "--format", template, name);
  }

  private static void awaitReplicas(String service, String replicas) {
    await().atMost(WAIT_TIMEOUT).until(() -> node.output("service", "ls", "--filter", "name=" + service, "--format",
        "{{.Replicas}}").equals(replicas));
  }

  @Test
  @Tag("engine-23")
  @Tag("engine-25")
  @Tag("engine-26")
  @Tag("engine-27")
  void servicesAreCreated() {
    DockerDrivenNode.CommandResult created = node.docker("service", "create", "--name", "web", "--replicas", "2", "img");
    assertThat(created.orFail()).contains("verify: Service ").contains("converged");
    assertThat(created.err()).contains("could not be accessed on a registry");
    assertThat(node.output("service", "ls", "--format", "{{.Name}} {{.Mode}} {{.Replicas}} {{.Image}}"))
        .isEqualTo("web replicated 2/2 img:latest");
    assertThat(node.docker("service", "create", "--detach", "--no-resolve-image", "--name", "web", "img").errorMessage())
        .contains("name conflicts with an existing object: service web already exists");
    String unnamed = node.output("service", "create", "--detach", "--no-resolve-image", "img");
    assertThat(inspect("service", "{{.Spec.Name}}", unnamed)).matches("[a-z]+_[a-z]+\\d+");
  }

  @Test
  @Tag("engine-28")
  @Tag("engine-29")
  @Tag("engine-30")
  @Tag("engine-31")
  @Tag("engine-32")
  void servicesAreUpdatedAndRolledBack() {
    create("web", "--env", "A=1", "img");
    awaitReplicas("web", "1/1");
    String before = inspect("service", "{{json .Spec}}", "web");
    node.dockerWithInput("hush", "secret", "create", "s", "-").orFail();
    node.dockerWithInput("text", "config", "create", "c", "-").orFail();
    node.output("service", "update", "--detach", "--publish-add", "published=8081,target=80,mode=host",
        "--constraint-add", "node.role==manager", "--limit-memory", "50m", "--secret-add", "s", "--config-add",
        "source=c,target=/c", "web");
    assertThat(inspect("service", "{{.PreviousSpec.TaskTemplate.ContainerSpec.Env}} {{.PreviousSpec.TaskTemplate.Placement."
        + "Constraints}}", "web")).isEqualTo("[A=1] []");
    assertThat(inspect("service", "{{.Spec.TaskTemplate.Placement.Constraints}} {{.Spec.TaskTemplate.Resources.Limits."
        + "MemoryBytes}} {{(index .Spec.EndpointSpec.Ports 0).PublishedPort}}", "web"))
        .isEqualTo("[node.role==manager] 52428800 8081");
    assertThat(inspect("service", "{{with index .Spec.TaskTemplate.ContainerSpec.Secrets 0}}{{.SecretID}} {{.File.Mode}}"
        + "{{end}}", "web")).endsWith(" -r--r--r--").hasSize(25 + 11);

    node.output("service", "rollback", "--detach", "web");
    assertThat(inspect("service", "{{json .Spec}}", "web")).isEqualTo(before);
    await().atMost(WAIT_TIMEOUT).until(() -> inspect("service", "{{.UpdateStatus.State}}", "web")
        .equals("rollback_completed"));

    String force = "{{.Spec.TaskTemplate.ForceUpdate}}";
    assertThat(inspect("service", force, "web")).isEqualTo("0");
    node.output("service", "update", "--detach", "--force", "web");
    assertThat(inspect("service", force, "web")).isEqualTo("1");
    node.output("service", "scale", "--detach", "web=3");
    awaitReplicas("web", "3/3");
  }

  @Test
  @Tag("engine-33")
  @Tag("engine-57")
  void otherModes() {
    create("everywhere", "--mode", "global", "img");
    awaitReplicas("everywhere", "1/1");
    assertThat(node.docker("service", "scale", "everywhere=2").errorMessage())
        .contains("scale can only be used with replicated or replicated-job mode");
    create("job", "--mode", "replicated-job", "--replicas", "2", "--restart-condition", "none", "img");
    assertThat(inspect("service", "{{.Spec.Mode.ReplicatedJob.MaxConcurrent}}", "job")).isEqualTo("2");
    await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(node.output("service", "ps", "--format",
        "{{.DesiredState}}", "job").lines()).hasSize(2).containsOnly("Complete"));
  }

  @Test
  @Tag("engine-41")
  @Tag("engine-40")
  void tasksAreListed() {
    create("web", "--replicas", "2", "img");
    awaitReplicas("web", "2/2");
    node.output("service", "update", "--detach", "--env-add", "B=2", "web");
    await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(node.output("service", "ps", "-f", "node=self", "-f",
        "desired-state=running", "--format", "{{.Name}} {{.Node}}", "web").lines())
        .containsExactlyInAnyOrder("web.1 alpha", "web.2 alpha"));
    assertThat(node.docker("service", "logs", "nothing").errorMessage()).contains("no such task or service: nothing");
    assertThat(node.output("node", "ps", "--format", "{{.Name}}").lines()).contains("web.1", "web.2");
  }

  @Test
  @Tag("engine-44")
  @Tag("engine-45")
  void secretsAndConfigs() {
    node.dockerWithInput("hush", "secret", "create", "--label", "a=b", "s", "-").orFail();
    node.dockerWithInput("text", "config", "create", "c", "-").orFail();
    create("web", "--secret", "s", "img");
    assertThat(inspect("secret", "{{json .Spec}}", "s")).isEqualTo("{\"Name\":\"s\",\"Labels\":{\"a\":\"b\"}}");
    assertThat(inspect("config", "{{printf \"%s\" .Spec.Data}}", "c")).isEqualTo("text");
    assertThat(node.docker("secret", "rm", "s").errorMessage()).contains("is in use by the following service: web");
    assertThat(node.output("secret", "ls", "--filter", "label=a=b", "--format", "{{.Name}}")).isEqualTo("s");
    assertThat(node.output("secret", "ls", "--filter", "label=a=c", "-q")).isEmpty();
  }

  @Test
  @Tag("engine-34")
  void credentialsAreKeptAndNeverShown() {
    create("web", "--with-registry-auth", "img");
    node.output("service", "scale", "--detach", "web=2");
    assertThat(node.output("service", "inspect", "web")).doesNotContainIgnoringCase("auth").doesNotContain("e30=");
  }

  @Test
  @Tag("engine-46")
  @Tag("engine-47")
  @Tag("engine-48")
  @Tag("engine-49")
  void networks() {
    node.output("network", "create", "-d", "overlay", "--subnet", "10.9.0.0/24", "n");
    assertThat(node.docker("network", "create", "-d", "overlay", "n").errorMessage())
        .contains("network with name n already exists");
    create("web", "--network", "n", "img");
    assertThat(node.docker("network", "rm", "n").errorMessage()).contains("is in use by service");
    assertThat(node.output("network", "ls", "--filter", "scope=swarm", "--format", "{{.Name}}").lines())
        .containsExactlyInAnyOrder("ingress", "n");
    create("hosted", "--network", "host", "img");
    assertThat(inspect("service", "{{(index .Spec.TaskTemplate.Networks 0).Target}}", "hosted")).matches("[0-9a-z]{25}");
    node.output("service", "rm", "web", "hosted");
    await().atMost(WAIT_TIMEOUT).until(() -> node.docker("network", "rm", "n").exitCode() == 0);
  }

  @Test
  @Tag("engine-53")
  @Tag("engine-54")
  void eventsAreReported() {
    create("announced", "img");
    node.dockerWithInput("hush", "secret", "create", "whispered", "-").orFail();
    node.output("service", "rm", "announced");
    node.output("secret", "rm", "whispered");
    await().atMost(WAIT_TIMEOUT).untilAsserted(() -> {
      List<String> events = node.output("events", "--since", "1h", "--until", "0s", "--filter", "scope=swarm", "--format",
          "{{.Type}} {{.Action}} {{.Actor.Attributes.name}}").lines().toList();
      assertThat(events).containsOnlyOnce("service create announced", "service remove announced", "secret create whispered",
          "secret remove whispered").doesNotContain("service update announced");
    });
    assertThat(node.output("events", "--since", "1h", "--until", "0s", "--filter", "type=secret", "--format",
        "{{.Type}}").lines()).isNotEmpty().containsOnly("secret");
  }

  @Test
  @Tag("engine-55")
  void withoutAContainerEngine() {
    create("web", "img");
    assertThat(node.output("ps").lines()).hasSize(1);
    assertThat(node.output("images").lines()).hasSize(1);
    assertThat(node.output("inspect", "--format", "{{.Spec.Name}}", "web")).isEqualTo("web");
    assertThat(node.docker("run", "img").errorMessage()).contains("no Docker Engine answers at unix:");
  }
}
