package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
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
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Containers on a node that reports late, has a slow registry, or loses its task database. */
@Tag("soak")
@Timeout(900)
@Needs({Tools.ROOT, "dockerd", "curl"})
class SlowNodeSoakTest {

  private static final String IMAGE = "127.0.0.1:5000/app:1";
  private static final int MAX_DEPLOYS = 20;

  private RoutedServices swarm;
  private Swarmd node;
  private String port;

  @BeforeEach
  void start() throws IOException {
    swarm = new RoutedServices(2);
    node = swarm.node(2);
    port = "http://" + swarm.machines.ipv4(node.machine()) + ":8080";
    swarm.docker("swarm update --dispatcher-heartbeat 30s");
    try (InputStream program = getClass().getResourceAsStream("versions.py")) {
      Files.copy(program, swarm.file("versions.py"));
    }
  }

  @AfterEach
  void stop() throws IOException {
    swarm.close();
  }

  @Test
  void aCrashThatIsReportedAfterTheMonitorPeriodFailsTheDeploy() throws IOException {
    String file = webStack("short-lived");
    CompletableFuture<Output> deploy = CompletableFuture.supplyAsync(() ->
        swarm.swarm().swarmctl().run("stack", "deploy", "--wait", "--resolve-image=never", "-c", file, "shop"));
    swarm.awaitResponse(port, "short-lived");
    node.pause();
    try {
      await("no verdict without the node").during(Duration.ofSeconds(20)).atMost(Swarm.PATIENCE).until(() -> !deploy.isDone());
    } finally {
      node.resume();
    }
    assertThat(deploy.join().text()).contains("non-zero exit (1)");
    assertThat(deploy.join().exitCode()).isNotZero();
  }

  @Test
  void containersOutliveADamagedTaskDatabase() throws IOException {
    swarm.ctl("stack deploy --wait --resolve-image=never -c " + webStack("first") + " shop");
    String[] list = {"ps", "-q", "-f", "name=shop_web"};
    String container = node.docker(list).orFail();
    node.kill();
    Files.writeString(node.state().resolve("worker/tasks/CURRENT"), "damaged");
    node.start();

    await().atMost(Swarm.PATIENCE).until(() -> swarm.swarm().swarmctl().run("status").text().contains("replaced damaged files"));
    swarm.docker("service scale shop_web=2");
    assertThat(node.docker(list).orFail().lines()).hasSize(2).contains(container.strip());
  }

  /** docker writes services in random order, so the deploy is repeated until the migration comes last. */
  @Test
  void aSlowRegistryStartsNoServiceBeforeItsMigration() throws IOException {
    swarm.docker("node promote m2");
    await().atMost(Swarm.PATIENCE).until(() -> node.docker("node", "ls").exitCode() == 0);
    node.docker("tag", PythonImage.NAME, IMAGE).orFail();
    deployWithDocker(0);
    swarm.awaitResponse(port, "v0");
    node.machine().daemon(swarm.file("registry.log"), List.of("python3", swarm.file("versions.py").toString(), "registry"));
    await().atMost(Swarm.PATIENCE).until(() -> node.machine().run("bash", "-c", ": < /dev/tcp/127.0.0.1/5000").exitCode() == 0);

    int version = 1;
    while (!deployWithDocker(version).matches("(?s).*service shop_web.*service shop_migrate.*")) {
      assertThat(++version).isLessThan(MAX_DEPLOYS);
      deployWithDocker(0);
      await().atMost(Swarm.PATIENCE)
          .until(() -> swarm.docker("service ps --format {{.CurrentState}} shop_migrate").startsWith("Complete"));
    }

    String failure = "non-zero exit (" + version + ")";
    await().atMost(Swarm.PATIENCE).until(() -> swarm.docker("service ps --no-trunc shop_migrate").contains(failure));
    assertThat(swarm.file("registry.log")).content().contains("/v2/app/manifests/1");
    assertThat(node.docker("ps", "-a", "--no-trunc").orFail()).contains("serve v0").doesNotContain("serve v" + version);
    assertThat(swarm.get(port)).contains("v0");
  }

  /** The migration exits with the version. */
  private String deployWithDocker(int version) throws IOException {
    Path file = Files.writeString(swarm.file("compose.yaml"), """
        version: "3.8"
        services:
          web:
            image: %s
            command: [python3, /versions.py, serve, v%d, "80"]
            configs: [versions.py]
            ports: ["8080:80"]
            deploy:
              labels: {swarmd.depends-on: "migrate:service_completed_successfully"}
              placement: {constraints: [node.hostname==m2]}
          migrate:
            image: %s
            command: [python3, -c, "raise SystemExit(%d)"]
            deploy: {restart_policy: {condition: none}, placement: {constraints: [node.hostname==m2]}}
        configs:
          versions.py: {file: versions.py}
        """.formatted(IMAGE, version, IMAGE, version));
    return node.docker("stack", "deploy", "-c", file.toString(), "shop").orFail();
  }

  private String webStack(String version) throws IOException {
    return Files.writeString(swarm.file("compose.yaml"), """
        services:
          web:
            image: %s
            command: [python3, /versions.py, serve, %s, "80"]
            configs: [versions.py]
            ports: ["8080:80"]
            deploy:
              update_config: {monitor: 15s}
              placement: {constraints: [node.hostname==m2]}
        configs:
          versions.py: {file: versions.py}
        """.formatted(PythonImage.NAME, version)).toString();
  }
}
