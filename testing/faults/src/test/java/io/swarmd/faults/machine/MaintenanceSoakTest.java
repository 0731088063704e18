package io.swarmd.faults.machine;

import static io.swarmd.faults.machine.Laptop.LAPTOP;
import static io.swarmd.faults.machine.Laptop.NODES;
import static io.swarmd.faults.machine.Laptop.SHELL;
import static io.swarmd.faults.machine.Laptop.fails;
import static io.swarmd.faults.machine.Laptop.type;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.swarmd.model.release.Release;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.program.ReleasedBuild;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types docs/operate/maintenance.md while a client calls the shop. The tests are stages, in order. With
 * {@code -Dmachines.keep=true} the machines keep running, so that a later run can select the next stages.
 */
@Tag("soak")
@Needs({"mmdebstrap", "pebble"})
@Timeout(1800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MaintenanceSoakTest {

  private static final boolean KEEPS_MACHINES = Boolean.getBoolean("machines.keep");
  private static final ManualPage PAGE = new ManualPage("docs/operate/maintenance.md");
  private static final List<String> ALL = List.of("m1", "m2", "m3");
  private static final String TASKS = "docker stack ps -q -f desired-state=running shop | sort";

  private static boolean failed;

  @RegisterExtension
  static final TestExecutionExceptionHandler FAILURES = (_, failure) -> {
    failed = true;
    System.err.println(LAPTOP.attemptAs("me", SHELL + "swarmctl status || true; docker stack ps --no-trunc shop").text());
    throw failure;
  };

  @BeforeEach
  void needEarlierStages() {
    assumeFalse(failed, "an earlier stage has failed");
  }

  @AfterAll
  static void switchOff() {
    if (!KEEPS_MACHINES) {
      Machine.stopAll();
    }
  }

  private static Machine server(String name) {
    return new Machine(Integer.parseInt(name.substring(1)), Map.of("KIND", "container"));
  }

  private static String confirmed(String text) {
    return PAGE.block(text).strip() + " --yes";
  }

  /** Records the command's lines as events. Kills it, as if the laptop had died, at the first that contains the text. */
  private static String typeUntil(String command, String text) {
    return type("""
        exec 3< <(exec %s 2>&1)
        while IFS= read -r line <&3; do
          echo "$line"; echo "%s $line" >> %s
          if [[ $line = *'%s'* ]]; then kill -KILL $! 2> /dev/null || true; exit; fi
        done
        false""".formatted(command, SteadyClient.NOW, SteadyClient.EVENTS, text));
  }

  private static void event(String text) {
    type("echo " + SteadyClient.NOW + " " + text + " >> " + SteadyClient.EVENTS);
  }

  private static void withoutFailedRequests(List<String> servers, Runnable step) {
    assertThat(SteadyClient.failuresDuring(servers, "m1", step)).isEmpty();
  }

  private static void awaitSuccess(String commands) {
    await(commands).atMost(Machine.TIMEOUT).pollInterval(Duration.ofSeconds(2))
        .until(() -> LAPTOP.attemptAs("me", SHELL + commands).succeeded());
  }

  private static String nodeOf(String service) {
    return type("docker service ps -f desired-state=running --format {{.Node}} " + service);
  }

  private static List<Long> boots() {
    return ALL.stream().map(name -> Long.parseLong(server(name).run("journalctl -u ssh | grep -c 'Started ssh'"))).toList();
  }

  @Test
  @Order(1)
  void oneServerOfThePreviousReleaseServesTheShop(@TempDir Path directory) throws IOException, InterruptedException {
    Machine.prepare();
    Laptop.pack(ReleasedBuild.program(Release.PREVIOUS.commit(), "swarmd").root(), directory);
    Laptop.start(directory.toString());
    type("tar -xzf swarmctl_*.tar.gz; swarmctl cluster create --yes root@m1");
    Laptop.prepareShop(server("m1").address());
    // With its uploads on local disks, the whole shop would stay on m1.
    type("""
        cd shop; cat > compose.override.yaml << END
        services:
          proxy: {x-route: shop.example.com, volumes: !override ["./nginx.conf:/etc/nginx/nginx.conf:ro"]}
          app: {volumes: !reset []}
        END
        swarmctl stack deploy --wait shop""");
  }

  @Test
  @Order(2)
  void growsToThreeServers() {
    withoutFailedRequests(List.of("m1"), () -> type(confirmed("node add")));
    assertThat(type(NODES).lines()).containsExactly("m1 Ready manager", "m2 Ready manager", "m3 Ready manager");
  }

  @Test
  @Order(3)
  void theNewClientCompletesTheContext(@TempDir Path directory) throws IOException {
    Laptop.pack(Machine.ROOT, directory);
    type("rm -r swarmctl swarmctl_*");
    try (Stream<Path> files = Files.list(directory)) {
      files.forEach(file -> LAPTOP.feed(file, "runuser -u me -- tee ~me/" + file.getFileName() + " > /dev/null"));
    }
    type("tar -xzf swarmctl_*.tar.gz");

    assertThat(type(PAGE.block("cluster create"))).contains("for ssh://root@m1");

    assertThat(type("swarmctl node reboot --dry-run m2")).contains("Reboot m2");
    assertThat(fails("cd shop; swarmctl stack deploy shop")).contains("finish the upgrade");
    assertThat(fails("swarmctl cluster upgrade")).contains("install swarmd_" + Release.CURRENT, "add --yes");
  }

  @Test
  @Order(4)
  void anInterruptedUpgradeContinues() {
    String tasks = type(TASKS);
    withoutFailedRequests(ALL, () -> {
      assertThat(typeUntil(confirmed("cluster upgrade"), ": waiting for the node")).contains("Restore key");
      // dpkg reports each change of status to this program, which is its child.
      ALL.forEach(name -> server(name).run(
          "echo 'status-logger=grep -q \"swarmd: unpacked\" && kill -KILL $PPID' > /etc/dpkg/dpkg.cfg.d/crash"));
      assertThat(fails(confirmed("cluster upgrade"))).contains("dpkg", "repeat the command", "continues an upgrade")
          .containsOnlyOnce(": installing").doesNotContain("Restore key");
      ALL.forEach(name -> server(name).run("rm /etc/dpkg/dpkg.cfg.d/crash"));
      assertThat(typeUntil(confirmed("cluster upgrade"), "All nodes are up to date").lines())
          .filteredOn(line -> line.contains(": installing")).hasSize(2);
    });
    assertThat(type("swarmctl node ls --format {{.Version}}").lines()).allMatch(line -> line.startsWith(Release.CURRENT + "."));
    assertThat(type(TASKS)).isEqualTo(tasks);
    assertThat(type("swarmctl cluster inspect default")).contains("heartbeat period: 5s");
    assertThat(type("ls swarm-*.backup").lines()).hasSize(1);
    ALL.forEach(name -> assertThat(server(name).run("ls /etc/swarmd")).doesNotContain("unfinished"));
    assertThat(type(PAGE.block("cluster upgrade"))).doesNotContain("installing", "Backup");
  }

  @Test
  @Order(5)
  void anInterruptedRebootContinues() {
    // Only m1 has the base image, which is in no registry.
    type("cd shop; DOCKER_HOST=ssh://root@m1 " + PAGE.block("stack deploy"));
    List<Long> before = boots();
    assertThat(type("swarmctl node reboot --dry-run m1")).contains("shop_db", "shop_cache");
    withoutFailedRequests(ALL, () -> {
      typeUntil(confirmed("node reboot"), ": moving its tasks");
      typeUntil(confirmed("node reboot"), ": waiting for the node");
      assertThat(typeUntil(confirmed("node reboot"), "The nodes were rebooted")).containsOnlyOnce("is only checked");
    });
    assertThat(boots()).isEqualTo(before.stream().map(count -> count + 1).toList());
    assertThat(type("swarmctl service logs shop_db")).contains("database system is shut down").doesNotContain("not properly");
  }

  @Test
  @Order(6)
  void dockerRestartsUnderItsTasks() {
    String tasks = type(TASKS);
    // As if the Engines had been installed by hand.
    ALL.forEach(name -> server(name).run("echo '{\"live-restore\": false}' > /etc/docker/daemon.json; systemctl reload docker"));
    ALL.forEach(name -> server(name).awaitSuccess("docker -c default info | grep 'Live Restore Enabled: false'"));
    ALL.forEach(name -> server(name).run("rm /etc/docker/daemon.json"));
    assertThat(server("m1").attempt("swarmd check").text()).contains("live-restore is off");
    withoutFailedRequests(ALL, () -> ALL.forEach(name ->
        type((PAGE.block("live-restore") + PAGE.block("restart docker")).replace("m1", name))));
    assertThat(server("m1").attempt("swarmd check").text()).doesNotContain("live-restore");
    assertThat(type(TASKS)).isEqualTo(tasks);
  }

  @Test
  @Order(7)
  void plainShutdownsMoveTasksFirst() {
    withoutFailedRequests(ALL, () -> {
      String rebooted = nodeOf("shop_app");
      String boot = "$(cut -d' ' -f22 /proc/1/stat)";
      String before = server(rebooted).run("echo " + boot);
      event(rebooted + ": rebooting");
      LAPTOP.attemptAs("me", PAGE.block("systemctl reboot").replace("m2", rebooted));
      server(rebooted).awaitSuccess("[ " + boot + " != " + before + " ]");
      awaitReturn(rebooted);

      String stopped = nodeOf("shop_proxy");
      event(stopped + ": rebooting");
      server(stopped).powerOff();
      awaitSuccess("swarmctl node ls | grep UNREACHABLE");
      assertThat(fails("swarmctl node reboot --yes " + (stopped.equals("m2") ? "m3" : "m2"))).contains("quorum");
      server(stopped).switchOn();
      awaitReturn(stopped);
    });
  }

  private static void awaitReturn(String name) {
    awaitSuccess("[ $(swarmctl node ls | grep -c 'READY .* REACHABLE') = 3 ]");
    ALL.forEach(SteadyClient::awaitShop);
    event(name + ": ready");
  }

  @Test
  @Order(8)
  void aDrainMovesTasksFirst() {
    String drained = List.of(nodeOf("shop_app"), nodeOf("shop_proxy")).contains("m2") ? "m2" : "m3";
    withoutFailedRequests(ALL.stream().filter(name -> !name.equals(drained)).toList(),
        () -> type(PAGE.block("node activate").replace("m3", drained)));
  }

  @Test
  @Order(9)
  void theShopAndTheContextSurviveTheFirstServer() {
    final long orders = SteadyClient.orders("m1");
    type("""
        swarmctl backup target add attic node:m3:/mnt/backups
        swarmctl volume backup shop_db-data; swarmctl volume backup shop_cache-data
        docker context create old --docker host=ssh://root@m1
        docker context rm -f swarm; swarmctl cluster create root@m1 root@m2 root@m3""");

    server("m1").cutPower();

    assertThat(LAPTOP.attemptAs("me", SHELL + "swarmctl node ls").text()).contains("The context swarm now leads to");
    awaitSuccess(NODES + " | grep 'm1 Down'");
    LAPTOP.awaitSuccess(SteadyClient.request("m2", "version"));
    assertThat(type("swarmctl -H ssh://root@m1,ssh://root@m3 stack ls")).contains("shop");
    assertThat(type("swarmctl cluster create --yes --name old root@m2 root@m3; docker node ls; docker context use swarm"))
        .contains("replaces ssh://root@m1");
    type(PAGE.block("volume restore").replace("restore", "restore --force"));
    SteadyClient.awaitShop("m2");
    assertThat(SteadyClient.orders("m2")).isGreaterThan(orders);
  }

  @Test
  @Order(10)
  void aNewServerReplacesIt() {
    withoutFailedRequests(List.of("m2", "m3"), () -> type(confirmed("node demote")));
    assertThat(type(NODES).lines()).containsExactly("m2 Ready manager", "m3 Ready manager", "m4 Ready manager");
    assertThat(type("docker context inspect")).contains("root@m4").doesNotContain("root@m1");
  }

  @Test
  @Order(11)
  void theServerWithTheDataRetires() {
    assertThat(SteadyClient.failuresDuring(List.of("m3", "m4"), "m2", () -> type(PAGE.block("swarmd leave"))))
        .allMatch(SteadyClient.Call::usesDatabase);
    assertThat(type(NODES).lines()).containsExactly("m3 Ready manager", "m4 Ready manager");
    assertThat(server("m2").run("docker ps -q; ls /var/lib")).doesNotContain("swarmd").doesNotContainPattern("[0-9a-f]{12}");
    if (!KEEPS_MACHINES) {
      PAGE.assertAllCommandsWereUsed();
    }
  }

  @Test
  @Order(12)
  void oneOfTwoLockedManagersReboots() {
    type("docker swarm update --autolock");
    assertThat(type("swarmctl node reboot --yes m4")).contains("no quorum", "The node was rebooted");
    SteadyClient.awaitShop("m4");
  }
}
