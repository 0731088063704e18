package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * A compose file deployed to Engines with {@code swarmd} managers. The available versions of the docker command are used in
 * turn.
 */
@Timeout(400)
@ExtendWith(SharedSwarm.class)
@ResourceLock(SharedSwarm.OURS)
class ComposeOnEnginesTest {

  private static final String APPLICATION = """
      version: "3.8"
      x-service: &service
        image: %1$s
        stop_grace_period: 2s
      services:
        web:
          <<: *service
          command: [sh, -c, "%2$s"]
          networks: [front]
          deploy: {replicas: 2, endpoint_mode: dnsrr}
        api:
          <<: *service
          command: [serve, "80"]
          environment: {RELEASE: "%3$s"}
          networks: [front, back]
          secrets: [token]
          configs: [{source: settings, target: /settings}]
          deploy: {replicas: 2, endpoint_mode: dnsrr, update_config: {parallelism: 1, order: start-first, monitor: 1s}}
        database:
          <<: *service
          command: [serve, "5432"]
          networks: [back]
          deploy: {endpoint_mode: dnsrr, placement: {constraints: [node.hostname == engine1]}}
        watcher:
          <<: *service
          command: [sh, -c, "%2$s"]
          networks: [back]
          deploy: {mode: global, endpoint_mode: dnsrr, placement: {constraints: [node.role == worker]}}
      networks: {front: {}, back: {}}
      secrets: {token: {file: ./token}}
      configs: {settings: {file: ./settings}}
      """;

  private final MachineSwarm engines;

  ComposeOnEnginesTest(MachineSwarm engines) {
    this.engines = engines;
  }

  /** The docker commands on the path: sometimes there is a newer one beside the system's. */
  private static List<Path> commandLines() {
    return Stream.of(System.getenv("PATH").split(":")).map(directory -> Path.of(directory, "docker"))
        .filter(Files::isExecutable).toList();
  }

  @AfterEach
  void removeServices() {
    engines.swarm().removeAll();
  }

  private Path application(String release) throws IOException {
    Path directory = engines.directory();
    Files.writeString(directory.resolve("token"), "hush");
    Files.writeString(directory.resolve("settings"), "colour=blue");
    return Files.writeString(directory.resolve("compose.yml"),
        APPLICATION.formatted(EngineImage.NAME, Services.WAITING, release));
  }

  /** Runs a shell line in a container of the service, on any Engine that has one. */
  private String in(String service, String line) {
    Engine engine = engines.stockNodes().stream().filter(its -> !its.containers(service).isEmpty()).findFirst()
        .orElseThrow();
    return engine.in(engine.containers(service).getFirst(), line).text().strip();
  }

  private static void awaitServices(User user, Map<String, String> replicas) {
    await("the services run").atMost(Swarm.PATIENCE).ignoreExceptions().untilAsserted(() -> assertThat(
        user.types("stack", "services", "--format", "{{.Name}} {{.Replicas}}", "shop").orFail().lines()).map(String::strip)
        .containsExactlyInAnyOrderElementsOf(
            replicas.entrySet().stream().map(entry -> "shop_" + entry.getKey() + " " + entry.getValue()).toList()));
  }

  @Test
  @Tag("on-change")
  void anApplicationOutlivesTheLeaderUnderWhichItIsChanged() throws IOException {
    User user = new User(commandLines().getFirst(), engines.running());
    user.types("stack", "deploy", "-c", application("1").toString(), "shop").orFail();
    awaitServices(user, Map.of("web", "2/2", "api", "2/2", "database", "1/1", "watcher", "2/2"));
    await("they reach each other").atMost(Swarm.PATIENCE).untilAsserted(() -> {
      assertThat(in("shop_web", "ask api 80")).isNotEmpty();
      assertThat(in("shop_api", "ask database 5432")).isEqualTo(in("shop_database", "hostname"));
      assertThat(in("shop_watcher", "getent ahostsv4 tasks.api")).isNotEmpty();
    });
    assertThat(in("shop_web", "getent hosts database")).isEmpty();
    assertThat(in("shop_api", "cat /run/secrets/token /settings; echo $RELEASE")).isEqualTo("hushcolour=blue1");

    Swarmd leader = engines.leader();
    new User(commandLines().getLast(), engines.running()).types("stack", "deploy", "-c", application("2").toString(),
        "shop").orFail();
    leader.kill();
    user = new User(commandLines().getLast(), engines.running());
    awaitRelease("2");
    awaitServices(user, Map.of("web", "2/2", "api", "2/2", "database", "1/1", "watcher", "2/2"));

    assertThat(user.types("service", "scale", "shop_web=3").orFail()).contains("converged");
    assertThat(user.types("service", "rollback", "shop_api").orFail()).contains("converged");
    awaitRelease("1");
    user = new User(commandLines().getFirst(), engines.running());
    leader.start();
    user.types("stack", "rm", "shop").orFail();
    removed(user);
  }

  private void awaitRelease(String release) {
    await("release " + release + " runs alone").atMost(Swarm.PATIENCE).ignoreExceptions().untilAsserted(() ->
        assertThat(engines.stockNodes().stream().flatMap(engine -> engine.containers("shop_api").stream()
            .map(container -> engine.in(container, "echo $RELEASE").orFail()))).hasSize(2).containsOnly(release));
  }

  private void removed(User user) {
    await("nothing is left").atMost(Swarm.PATIENCE).ignoreExceptions().untilAsserted(() -> {
      for (String kind : List.of("service", "secret", "config")) {
        assertThat(user.types(kind, "ls", "-q").orFail()).isEmpty();
      }
      assertThat(user.types("network", "ls", "--format", "{{.Name}}").orFail()).doesNotContain("shop");
      assertThat(engines.stockNodes()).allSatisfy(engine ->
          assertThat(engine.docker("ps", "-q", "--filter", "name=shop").orFail()).isEmpty());
    });
  }

  /** A user on the machine of a manager. */
  private record User(Path docker, Swarmd manager) {

    Output types(String... words) {
      return manager.docker(docker, words);
    }
  }
}
