package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Deploys good and bad versions without a health check to the Engine of m2, while clients call a port and a route of m1. */
@Timeout(600)
@Needs({Tools.ROOT, "dockerd", "haproxy", "curl"})
class BadDeploysTest {

  private RoutedServices swarm;
  private String route;
  private String port;

  @BeforeEach
  void start() throws IOException {
    swarm = new RoutedServices(2);
    route = "http://" + swarm.machines.ipv4(swarm.node(1).machine());
    port = route + ":8080";
    try (InputStream program = getClass().getResourceAsStream("versions.py")) {
      Files.copy(program, swarm.file("versions.py"));
    }
  }

  @AfterEach
  void stop() throws IOException {
    swarm.close();
  }

  @Test
  void theOldVersionServesUntilTheNewOneWorks() throws IOException {
    deploy("first", 3000).orFail();
    awaitServing("first");
    try (RoutedServices.Client quick = call("quick", "0.2"); RoutedServices.Client slow = call("slow", "2")) {
      deploy("slow-start", 4000).orFail();
      awaitServing("slow-start");
      assertRejected(deploy("crashing", 5000), "the configuration is invalid");
      assertRejected(deploy("errors", 4000), "status 500", "The response begins: errors", "without traffic", "--accept-changes");
      await().atMost(Swarm.PATIENCE).untilAsserted(() ->
          assertThat(slow.lines()).contains(route + "/slow slow-start", port + "/slow slow-start"));
      awaitServing("slow-start");
      assertThat(quick.lost()).isEmpty();
      assertThat(slow.lost()).isEmpty();
    }

    deploy("late-crash", 5000).orFail();
    awaitServing("late-crash");
    swarm.get(port + "/crash");
    awaitServing("slow-start");

    deploy("late-errors", 4000).orFail();
    awaitServing("late-errors");
    try (RoutedServices.Client _ = call("broken", "0.1")) {
      await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(history()).contains("shop.test/broken fails"));
    }
    try (RoutedServices.Client _ = call("error", "0.1")) {
      awaitServing("slow-start");
    }
    assertThat(history()).contains("responds to shop.test/error with status 500, and the old one does not");
  }

  private String history() {
    return swarm.swarm().swarmctl().run("stack", "history", "--format", "json", "shop").text();
  }

  private static void assertRejected(Output deploy, String... parts) {
    assertThat(deploy.text()).contains(parts);
    assertThat(deploy.exitCode()).isNotZero();
  }

  private Output deploy(String version, int targetPort) throws IOException {
    Path file = Files.writeString(swarm.file("compose.yaml"), """
        services:
          web:
            image: %s
            command: [python3, /versions.py, serve, %s, "%d"]
            configs: [versions.py]
            ports: ["8080:%d"]
            x-route: shop.test plain
            deploy:
              placement: {constraints: [node.hostname==m2]}
        configs:
          versions.py: {file: versions.py}
        """.formatted(PythonImage.NAME, version, targetPort, targetPort));
    return swarm.swarm().swarmctl().run("stack", "deploy", "--wait", "--resolve-image=never", "-c", file.toString(), "shop");
  }

  private RoutedServices.Client call(String path, String intervalSeconds) {
    Path log = swarm.file(path + ".log");
    return new RoutedServices.Client(swarm.client.daemon(log, List.of("python3", swarm.file("versions.py").toString(), "call",
        intervalSeconds, route + "/" + path, port + "/" + path)), log);
  }

  private void awaitServing(String version) {
    await(version).atMost(Swarm.PATIENCE).pollInterval(Duration.ofMillis(500)).untilAsserted(() ->
        assertThat(List.of(route, port)).map(url -> swarm.get(url, "-H", "Host: shop.test"))
            .containsOnly(version + " status=200"));
  }
}
