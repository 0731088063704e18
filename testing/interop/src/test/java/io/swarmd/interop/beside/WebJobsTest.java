package io.swarmd.interop.beside;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.interop.page.WebUser;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.web.Browser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Ten everyday jobs in the web UI, on a manager and a worker with Docker Engines. Each builds on the one before. */
@Timeout(600)
@Needs({Tools.ROOT, "dockerd", "chromium", "haproxy", "restic", "curl", "openssl"})
@Execution(ExecutionMode.SAME_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WebJobsTest {

  private static final int PORT = 9000;
  private static final String PASSWORD = "at three in the morning";
  private static final String STACK = """
      x-common: &common
        image: python:latest
        stop_grace_period: 0s
      services:
        web:
          <<: *common
          environment: {MODE: live, TOKEN: hush}
          command:
            - sh
            - -c
            - |
              [ $$MODE != broken ] || { echo "<b>unknown mode</b>" >&2; exit 3; }
              echo $$MODE $$TOKEN > /tmp/index.html
              exec python3 -m http.server -d /tmp 80
          x-route: shop.test plain
          deploy: {update_config: {monitor: 1s}, rollback_config: {monitor: 1s}, restart_policy: {delay: 1s}}
        db:
          <<: *common
          command: [sh, -c, 'for n in {1..400}; do echo "order $$n stored"; done; exec sleep infinity']
          volumes: ["orders:/data"]
        report:
          <<: *common
          command: [sh, -c, echo sent]
          deploy: {mode: replicated-job, labels: {swarmd.schedule: "@yearly"}}
      volumes:
        orders: {labels: {swarmd.backup: "@yearly"}}
      """;

  private static MachineSwarm machines;
  private static Browser browser;
  private static WebUser user;

  @BeforeAll
  static void deploy(@TempDir Path directory) throws IOException {
    Files.writeString(directory.resolve("password"), PASSWORD);
    machines = MachineSwarm.builder().managers(1).workers(1).executor(TaskExecutor.containers())
        .executorOn("m3", TaskExecutor.PROCESSES)
        .setUp((machine, _) -> machine.name().equals("m1") ? webFlags(machine, directory) : List.of()).start();
    ctl("node pause m1");
    ctl("stack deploy -d -c " + Files.writeString(directory.resolve("compose.yaml"), STACK) + " shop");
    ctl("backup target add attic node:m1:" + machines.directory().resolve("backups"));
    // Not on a node: Chromium aborts its requests whenever an interface is added.
    browser = Browser.start(machines.client().inNetwork());
    machines.swarm().awaitRunning("shop_db", 1);
    machines.swarm().awaitRunning("shop_web", 1);
    ctl("node activate m1");
    user = new WebUser(browser, "https://" + machines.ipv4(machines.running().machine()) + ":" + PORT);
    user.usesDesktop();
    user.opens("").fills("Password", PASSWORD).pressesEnter().sees("Overview");
  }

  private static List<String> webFlags(Machine machine, Path directory) {
    machine.run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=m1",
        "-keyout", directory + "/key", "-out", directory + "/cert").orFail();
    return List.of("--listen-web", "0.0.0.0:" + PORT, "--tlscert", directory + "/cert", "--tlskey", directory + "/key",
        "--web-changes", "--web-manage", "--web-password-file", directory + "/password");
  }

  @AfterAll
  static void stop() throws IOException {
    if (browser != null) {
      browser.close();
    }
    machines.close();
  }

  private static String ctl(String line, String... more) {
    return machines.swarm().swarmctl().shows(Stream.concat(Stream.of(line.split(" ")), Stream.of(more)).toArray(String[]::new));
  }

  private static void awaitSite(String content) {
    String address = machines.ipv4(machines.running().machine());
    await().atMost(Swarm.PATIENCE).untilAsserted(() ->
        assertThat(machines.client().run("curl", "-sm5", "-H", "Host: shop.test", address).text()).contains(content));
  }

  private static void awaitOrders(String content) {
    await().atMost(Swarm.PATIENCE).ignoreExceptions()
        .untilAsserted(() -> assertThat(ctl("task exec shop_db.1 cat /data/orders")).isEqualTo(content));
  }

  @Test
  @Order(1)
  void seeAWholeStack() {
    user.clicks("shop").sees("shop_web Running 1/1", "shop_db Running 1/1", "shop_report Scheduled", "shop.test", "shop_orders")
        .audits("stack");
    user.opens("routes").sees("shop.test Serving", "task port").audits("routes");
  }

  @Test
  @Order(2)
  void searchLogs() {
    user.opens("stack/shop/logs").sees("order 400 stored").checks(text -> assertThat(text).doesNotContain("order 7 stored"));
    user.clicks("Load older lines").sees("order 1 stored");
    assertThat(user.texts("samp")).filteredOn(line -> line.startsWith("order"))
        .isEqualTo(IntStream.rangeClosed(1, 400).mapToObj(number -> "order " + number + " stored").toList());

    user.fills("Search logs", "ORDER 7 ").pressesEnter()
        .checks(_ -> assertThat(user.texts("samp")).containsExactly("order 7 stored")).audits("logs");
  }

  @Test
  @Order(3)
  void changeImageAndVariable() {
    machines.nodes().forEach(node -> node.docker("tag", PythonImage.NAME, "shop:2").orFail());

    user.opens("service/shop_web").clicks("Edit").fills("Image", "shop:2").fills("Value of MODE", "sale").audits("edit")
        .clicks("Review").sees("shop:2", "MODE", "deploy of stack shop overwrites").clicks("Update service");

    awaitSite("sale hush");
    user.sees("shop_web Running", "shop:2");
  }

  @Test
  @Order(4)
  void findOutWhyAServiceIsDown() {
    ctl("service update shop_web --env-add MODE=broken");

    user.opens("").sees("shop_web Crash loop", "code 3", "<b>unknown mode</b>").audits("overview");
    assertThat(machines.swarm().swarmctl().run("status")).matches(status -> !status.succeeded())
        .matches(status -> status.text().contains("Crash loop"));
  }

  @Test
  @Order(5)
  void rollBackInTwoClicks() {
    user.clicks("Roll back").sees("MODE", "swarmctl service rollback").audits("plan").clicks("Roll back");

    awaitSite("sale hush");
    user.sees("No problems");
  }

  @Test
  @Order(6)
  void seeWhatHappenedEarlier() {
    user.opens("service/shop_web/timeline?range=15m").sees("rolled back", "code 3", "shop:2", "peak").audits("timeline");
    JsonNode chart = browser.evaluate("document.querySelector('.u-over').getBoundingClientRect().toJSON()");
    browser.drag(chart.path("left").asInt() + 20, chart.path("right").asInt() - 1, chart.path("top").asInt() + 40);
    user.sees("Download", "GET /");

    user.opens("timeline?type=crash").clicks("Task").sees("code 3", "<b>unknown mode</b>").audits("task");
  }

  @Test
  @Order(7)
  void getAShellOnAWorker() {
    String command = user.opens("service/shop_db").sees("shop_db.1").clicks("Shell").sees("shop_db.1 on m2").command();

    // The test has no terminal.
    ctl(command.replace("swarmctl ", "").replace(" -it", ""), "-c", "echo monday > /data/orders");

    awaitOrders("monday");
  }

  @Test
  @Order(8)
  void restoreAVolume() {
    user.opens("volume/shop_orders").clicks("Back up now").clicks("Back up").clicks("Restore").sees("to confirm");
    ctl("task exec shop_db.1 sh -c", "echo lost > /data/orders");
    assertThat(user.texts("dialog :disabled")).containsExactly("Restore");

    user.fills("Type shop_orders to confirm", "shop_orders").clicks("Restore");

    awaitOrders("monday");
    user.audits("volume");
  }

  @Test
  @Order(9)
  void drainANodeWithItsData() {
    user.opens("node/m2").clicks("Drain").checks(_ -> assertThat(user.texts("dialog [role=alert]")).singleElement().asString()
        .contains("Move data and drain").doesNotContain("forget")).clicks("Cancel");

    user.clicks("Move data and drain").sees("--move-data").clicks("Move data and drain").sees("Drained", "0 tasks");

    awaitOrders("monday");
    awaitSite("sale hush");
  }

  @Test
  @Order(10)
  void addANode() {
    String command = user.opens("nodes").clicks("Add node").sees("Waiting for the node").command();

    try (Swarmd added = machines.another("m3")) {
      added.enter("join", command.replace("docker swarm join ", "").split(" "));
      user.sees("m3 has joined as a worker").clicks("Close").audits("nodes");
    }
  }
}
