package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.ControlGrpc;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.HttpEndpoint;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.store.stack.DeployActivity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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

  /** docker writes a stack in random order, so single commands play the order that matters. */
  @Test
  @Tag("soak")
  void aSlowRegistryDoesNotEndADeployThroughAFollower() throws IOException {
    Path base = LocalSwarm.temporaryDirectory();
    try (DockerDrivenNode leader = new DockerDrivenNode(base, "alpha").createSwarm();
        DockerDrivenNode follower = new DockerDrivenNode(base, "beta")) {
      follower.output("swarm", "join", "--token", leader.output("swarm", "join-token", "-q", "manager"), "--advertise-addr",
          follower.address(), "--listen-addr", follower.address(), leader.address());
      String create = "service create -d --no-resolve-image --label com.docker.stack.namespace=shop --name ";
      follower.output((create + "shop_db img").split(" ", -1));
      follower.output((create + "shop_web --label swarmd.depends-on=db img").split(" ", -1));
      await().atMost(WAIT_TIMEOUT).until(() -> !webWaits(leader));
      CompletableFuture<Boolean> waitedForLookup = new CompletableFuture<>();
      Routes engine = new Routes().get("/_ping", _ -> Reply.ok()).get("/distribution/{name*}/json", _ -> {
        waitedForLookup.completeAsync(() -> webWaits(leader),
            CompletableFuture.delayedExecutor(DeployActivity.QUIET_PERIOD.toSeconds() + 1, TimeUnit.SECONDS)).join();
        throw Failure.notFound("no such image");
      });
      var socket = new HttpEndpoint.Listener.Unix(base.resolve("no-engine"), Optional.empty());
      String lookup;
      try (HttpEndpoint _ = HttpEndpoint.start(List.of(socket), engine, Map.of("Api-Version", "1.51"))) {
        follower.output("service", "update", "-d", "--env-add", "A=1", "shop_web");
        lookup = follower.docker("service", "update", "-d", "--image", "registry.test/db:2", "shop_db").err();
      }
      assertThat(waitedForLookup).as(lookup).isCompletedWithValue(true);
    }
  }

  private static boolean webWaits(DockerDrivenNode node) {
    return ControlGrpc.newBlockingStub(node.manager()).listServices(ListServicesRequest.newBuilder()
        .setFilters(ListServicesRequest.Filters.newBuilder().addNames("shop_web")).build()).getServices(0).getWaitsForOthers();
  }

  @Test
  void aVersionThatWasDeployedTwiceCanBeRolledBack() throws IOException {
    Path base = LocalSwarm.temporaryDirectory();
    try (DockerDrivenNode node = new DockerDrivenNode(base, "alpha").createSwarm()) {
      for (String tag : List.of("good", "bad", "bad")) {
        deploy(node, Files.writeString(base.resolve("compose.yml"),
            "{version: '3.8', services: {web: {image: 'img:%s', deploy: {replicas: 0}}}}".formatted(tag)));
      }
      node.output("service", "rollback", "-d", "shop_web");
      assertThat(node.output("service", "ls", "--format", "{{.Image}}")).isEqualTo("img:good");
    }
  }
}
