package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code docker stack}: an application from a compose file. */
@Timeout(300)
@Tag("longer")
class DockerStackCommandsTest {

  private static final String COMPOSE = """
      version: "3.8"
      services:
        web:
          image: img
          secrets: [token]
          configs: [{source: settings, target: /settings}]
          networks: [front, back]
          ports: [{target: 80, published: 8088}]
          deploy: {replicas: 2, update_config: {parallelism: 1, order: start-first}}
        db:
          image: img
          networks: [back]
          environment: {SIZE: "%s"}
      networks: {front: {}, back: {}}
      secrets: {token: {file: ./token}}
      configs: {settings: {file: ./settings}}
      """;

  @Test
  @Tag("engine-50")
  @Tag("engine-51")
  @Tag("engine-52")
  void aStackIsDeployedChangedAndRemoved() throws IOException {
    Path base = LocalSwarm.temporaryDirectory();
    Files.writeString(base.resolve("token"), "hush");
    Files.writeString(base.resolve("settings"), "a=1");
    Path file = Files.writeString(base.resolve("compose.yml"), COMPOSE.formatted("1"));
    try (DockerDrivenNode node = new DockerDrivenNode(base, "alpha").createSwarm()) {
      node.output("stack", "deploy", "-d", "--resolve-image", "never", "-c", file.toString(), "shop");
      assertThat(node.output("network", "ls", "--format", "{{.Name}}").lines()).contains("shop_front", "shop_back");
      for (String object : List.of("service shop_web", "secret shop_token", "config shop_settings")) {
        String[] words = object.split(" ");
        assertThat(node.output(words[0], "inspect", "--format",
            "{{index .Spec.Labels \"com.docker.stack.namespace\"}}", words[1])).isEqualTo("shop");
      }
      await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(node.output("stack", "services", "--format",
          "{{.Name}} {{.Replicas}}", "shop").lines()).containsExactlyInAnyOrder("shop_web 2/2", "shop_db 1/1"));
      List<String> tasks = node.output("stack", "ps", "-q", "--no-trunc", "shop").lines().sorted().toList();
      assertThat(tasks).hasSize(3);

      node.output("stack", "deploy", "-d", "--resolve-image", "never", "-c", file.toString(), "shop");
      assertThat(node.output("stack", "ps", "-q", "--no-trunc", "shop").lines().sorted()).isEqualTo(tasks);
      Files.writeString(file, COMPOSE.formatted("2"));
      node.output("stack", "deploy", "-d", "--resolve-image", "never", "-c", file.toString(), "shop");
      await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(node.output("stack", "ps", "-q", "--no-trunc", "shop")
          .lines()).hasSize(4).containsAll(tasks));

      node.output("stack", "rm", "shop");
      await().atMost(WAIT_TIMEOUT).untilAsserted(() -> {
        assertThat(node.output("stack", "ls", "--format", "{{.Name}}")).isEmpty();
        assertThat(node.output("secret", "ls", "-q") + node.output("config", "ls", "-q")).isEmpty();
      });
    }
  }

  private static void deploy(DockerDrivenNode node, Path file) {
    node.output("stack", "deploy", "--resolve-image", "never", "-c", file.toString(), "shop");
  }

  @Test
  @Tag("compose-files-30")
  @Tag("compose-files-31")
  @Tag("compose-files-32")
  @Tag("compose-files-34")
  void tasksGetChangedConfigs() throws IOException {
    Path base = LocalSwarm.temporaryDirectory();
    Files.writeString(base.resolve("token"), "hush");
    Files.writeString(base.resolve("settings"), "a=1");
    Path file = Files.writeString(base.resolve("compose.yml"), COMPOSE.formatted("1"));
    try (DockerDrivenNode node = new DockerDrivenNode(base, "alpha").createSwarm()) {
      deploy(node, file);
      String before = node.output("config", "ls", "-q");
      String secret = node.output("secret", "ls", "-q");
      assertThat(usedConfig(node)).isEqualTo(before);

      Files.writeString(base.resolve("settings"), "a=2");
      deploy(node, file);
      String after = node.output("config", "ls", "-q");
      assertThat(after).isNotEqualTo(before).hasSameSizeAs(before);
      assertThat(node.output("secret", "ls", "-q")).isEqualTo(secret);
      assertThat(usedConfig(node)).isEqualTo(after);
      await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(node.output("stack", "ps", "-q", "shop").lines()).hasSize(5));

      node.output("service", "rollback", "-d", "shop_web");
      assertThat(usedConfig(node)).isEqualTo(before);
      assertThat(node.output("config", "inspect", "--pretty", before)).contains("a=1");
    }
  }

  private static String usedConfig(DockerDrivenNode node) {
    return node.output("service", "inspect", "--format",
        "{{(index .Spec.TaskTemplate.ContainerSpec.Configs 0).ConfigID}}", "shop_web");
  }

  @Test
  @Tag("compose-files-37")
  @Tag("compose-files-38")
  void aTaskWaitsForAnotherServiceAndSaysSo() throws IOException {
    Path base = LocalSwarm.temporaryDirectory();
    String web = """
        version: "3.8"
        services:
          web: {image: img, deploy: {labels: {swarmd.depends-on: "db:service_healthy"}}}
        """;
    Path file = Files.writeString(base.resolve("compose.yml"), web);
    try (DockerDrivenNode node = new DockerDrivenNode(base, "alpha").createSwarm()) {
      deploy(node, file);
      await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(node.output("stack", "ps", "--no-trunc", "--format",
          "{{.DesiredState}} {{.CurrentState}} {{.Error}}", "shop"))
          .startsWith("Running Pending").endsWith("\"waits for shop_db: there is no such service yet\""));
      Files.writeString(file, web + "  db: {image: img}\n");
      deploy(node, file);
      await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(node.output("stack", "services", "--format",
          "{{.Name}} {{.Replicas}}", "shop").lines()).containsExactlyInAnyOrder("shop_web 1/1", "shop_db 1/1"));
    }
  }

  /** Omitted values and the case of keywords mean the same as in Docker Engine. */
  @Test
  void wordsAreTakenAsAnEngineTakesThem() throws IOException {
    Path base = LocalSwarm.temporaryDirectory();
    Path file = Files.writeString(base.resolve("compose.yml"), """
        version: "3.8"
        services:
          names:
            image: img
            ports: [{target: 53, published: 53, protocol: UDP}]
            deploy: {restart_policy: {max_attempts: 3}}
        """);
    try (DockerDrivenNode node = new DockerDrivenNode(base, "alpha").createSwarm()) {
      node.output("stack", "deploy", "-d", "--resolve-image", "never", "-c", file.toString(), "dns");
      assertThat(node.output("service", "inspect", "--format", "{{(index .Spec.EndpointSpec.Ports 0).Protocol}} "
          + "{{.Spec.TaskTemplate.RestartPolicy.Condition}} {{.Spec.TaskTemplate.RestartPolicy.MaxAttempts}}",
          "dns_names")).isEqualTo("udp any 3");
    }
  }
}
