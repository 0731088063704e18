package io.swarmd.faults.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.swarmd.model.release.Release;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.engine.Output;
import io.swarmd.testtools.program.ReleasedBuild;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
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
 * The life of a swarm that is installed as the README says: a manager and a worker with Docker, and a worker without. The tests
 * are its stages, so they run in order.
 */
@Needs("mmdebstrap")
@Timeout(900)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("on-change")
class InstalledSwarmTest {

  /** Private, so that firewalls see plain VXLAN. {@link BareServersTest} has public addresses. */
  private static final String NET = "192.168.100";
  private static final Machine MANAGER = new Machine(1, Map.of("KIND", "container", "NET", NET));
  private static final Machine WORKER = new Machine(2, Map.of("KIND", "container", "NET", NET));
  private static final Machine PLAIN = new Machine(3, Map.of("KIND", "container", "NET", NET, "WITHOUT", Machine.NO_DOCKER));
  /** Far less than the minute between two reconciliations. */
  private static final Duration REPAIR_TIMEOUT = Duration.ofSeconds(20);
  private static final String RESTORED = "another program has changed this node's network";
  private static final String CONTEXT = """
      docker context create swarm --docker host=unix:///run/swarmd-docker.sock
      docker context use swarm
      """;
  private static final String CONTAINERS = "docker -c default ps -q --no-trunc | sort";
  /** Each server takes a while to stop, and then saves what it gets from the address in its argument. */
  private static final String SERVER = """
      mkdir -p /srv/www; hostname > /srv/www/index.html
      cat > /srv/server << 'END'
      trap 'busybox sleep 2; [ -z "$1" ] || busybox wget -T 5 -q -O /srv/saved "$1"; exit 0' USR1
      busybox httpd -p 80 -h /srv/www
      busybox httpd -p 81 -h /srv/www
      while :; do busybox sleep 1 & wait; done
      END
      """;
  private static final String STACK = """
      cat > compose.yaml << 'END'
      x-server: &server
        image: localhost/tiny
        command: [/bin/busybox, sh, /srv/server]
        volumes: ["/srv:/srv"]
        stop_signal: SIGUSR1
      services:
        web:
          <<: *server
          command: [/bin/busybox, sh, /srv/server, "http://web"]
          ports: ["8080:80"]
          deploy: {mode: global, placement: {constraints: [node.hostname != m3]}}
        other:
          <<: *server
          ports: ["8090:80"]
          networks: [apart]
          deploy: {placement: {constraints: [node.hostname == m2]}}
      networks: {apart: {}}
      END
      docker stack deploy -d -c compose.yaml shop
      """;
  private static final String PROCESS = "pid=$(pgrep -of '^busybox httpd -p 80')\n";
  private static final String EGRESS = PROCESS + "nsenter -t $pid -n curl -sSf -m 2 192.168.100.2:8080";

  private static Path today;
  private static boolean failed;

  /** After a failure, the later stages would only time out. */
  @RegisterExtension
  static final TestExecutionExceptionHandler FAILURES = (_, failure) -> {
    failed = true;
    Stream.of(MANAGER, WORKER, PLAIN).forEach(machine -> System.err.println("== m" + machine.number() + "\n" + machine.log()));
    throw failure;
  };

  @TempDir private Path directory;

  private static void each(Consumer<Machine> work, Machine... machines) {
    Stream.of(machines).map(machine -> CompletableFuture.runAsync(() -> work.accept(machine), Thread::startVirtualThread))
        .toList().forEach(CompletableFuture::join);
  }

  @BeforeAll
  @Timeout(1800)
  static void installTheLastRelease() throws IOException, InterruptedException {
    Machine.prepare();
    Path released = Machine.deb(ReleasedBuild.program(Release.released().getLast().commit(), "swarmd").root(), "released");
    today = Machine.deb(Machine.ROOT, "today");
    for (Machine machine : List.of(MANAGER, WORKER, PLAIN)) {
      machine.switchOn();
      // Short runs gain nothing from the optimizing compiler.
      machine.run("mkdir /etc/systemd/system/service.d; printf '[Service]\\nEnvironment=SWARMD_JAVA_OPTS=%s\\n' "
          + "-XX:TieredStopAtLevel=1 > /etc/systemd/system/service.d/java.conf");
    }
    each(machine -> {
      machine.run(SERVER + "tar -C /usr -c bin/busybox | docker import - localhost/tiny");
      machine.install(released);
      machine.run(CONTEXT);
    }, MANAGER, WORKER);
    MANAGER.run("docker swarm init");
    // The machines share two cores with other tests.
    MANAGER.run("docker swarm update --dispatcher-heartbeat 20s");
    join(WORKER);
    MANAGER.run(STACK);
    awaitTasks(3);
  }

  @BeforeEach
  void needEarlierStages() {
    assumeFalse(failed, "an earlier stage has failed");
  }

  @AfterAll
  static void switchOff() {
    Machine.stopAll();
  }

  private static void join(Machine machine) {
    // The command exits after 20 s, and the node continues joining.
    machine.attempt("docker swarm join --token " + MANAGER.run("docker swarm join-token -q worker") + " 192.168.100.2:2377");
    machine.awaitSuccess("docker info | grep 'Swarm: active'");
  }

  private static void awaitTasks(int count) {
    MANAGER.awaitSuccess("docker service ps -f desired-state=running $(docker service ls -q) | tee /dev/stderr "
        + "| grep -cE 'Running +Running' | grep -x " + count);
    MANAGER.awaitResponse(8080, Machine.TIMEOUT);
    MANAGER.awaitResponse(8090, Machine.TIMEOUT);
    WORKER.awaitResponse(8080, Machine.TIMEOUT);
  }

  /** Calls the manager's port 8080 all the time, while the work runs and a little longer. */
  private void withoutLostCalls(Runnable work) throws IOException {
    Path calls = directory.resolve("calls");
    Process caller = Machine.script("switch", "bash", "-c",
        "while [ -d " + directory + " ]; do curl -sSf -m 10 192.168.100.2:8080 || date +%T; sleep 0.1; done")
        .redirectErrorStream(true).redirectOutput(calls.toFile()).start();
    try {
      await("both tasks answer").atMost(Machine.TIMEOUT).until(() -> Files.readAllLines(calls).containsAll(List.of("m1", "m2")));
      work.run();
    } finally {
      caller.descendants().forEach(ProcessHandle::destroyForcibly);
      caller.destroyForcibly();
    }
    assertThat(Files.readAllLines(calls).stream().filter(line -> line.startsWith("curl:"))).isEmpty();
  }

  @Test
  @Order(0)
  void anUpgradeOfThePackageKeepsContainersAndCalls() throws IOException {
    List<String> before = List.of(MANAGER.run(CONTAINERS), WORKER.run(CONTAINERS));
    withoutLostCalls(() -> Stream.of(MANAGER, WORKER).forEach(machine -> {
      String start = machine.run("date '+%F %T'");
      machine.install(today);
      machine.awaitSuccess("journalctl -u swarmd --since '" + start + "' | grep 'node is ready'");
    }));

    assertThat(List.of(MANAGER.run(CONTAINERS), WORKER.run(CONTAINERS))).isEqualTo(before);
    assertThat(MANAGER.run("swarmctl node ls --format wide").lines().skip(2)).hasSize(2)
        .allMatch(row -> row.contains(" " + Release.CURRENT + ".2"));
  }

  @Test
  @Order(1)
  @Needs("pg_ctlcluster")
  void noSecondDatabaseServerStartsOnAVolume() {
    PostgresStack.importImages(MANAGER, directory);
    PostgresStack stack = new PostgresStack(MANAGER, "renamed").write("db", "pg", "db:/srv/data", 0).start()
        .write("postgres", "pg", "db:/srv/data", 0);

    for (String mistake : List.of(stack.deploy("swarmctl"), stack.deploy("docker"))) {
      Output refusal = MANAGER.attempt(mistake);
      assertThat(refusal.succeeded()).as("%s: %s", mistake, refusal.text()).isFalse();
      assertThat(refusal.text()).contains("volume renamed_db");
    }
    // Nothing in this spec reveals PostgreSQL, so managers only warn, and the node decides.
    assertThat(MANAGER.run("docker service scale -d renamed_db=2")).contains("can corrupt a database");
    stack.awaitError("PostgreSQL already runs on volume renamed_db");
    stack.insert(3);
    MANAGER.run(stack.deploy("docker") + " --prune");
    stack.awaitRows(6);
    MANAGER.run("docker stack rm renamed");
  }

  @Test
  @Order(2)
  void checkReportsProblemsAndMachineThenJoinsBehindUfw() {
    PLAIN.install(today);
    PLAIN.run("""
        [ -z "$(command -v java)" ]
        [ "$(stat -c '%a %U' /etc/swarmd/swarmd.conf)" = '600 root' ]
        systemd-analyze verify --man=no swarmd.service swarmd.socket
        /usr/libexec/docker/cli-plugins/docker-deploy docker-cli-plugin-metadata | grep SchemaVersion
        """ + SERVER + CONTEXT);
    each(machine -> machine.run("ufw allow 22/tcp; ufw --force enable"), MANAGER, PLAIN);
    Output closed = PLAIN.attempt("swarmd check --join-addr 192.168.100.2");
    assertThat(closed.succeeded()).isFalse();
    assertThat(closed.text()).contains("WARN  Engine", "FAIL  firewall   ufw blocks port 4789/udp", "2377 cannot be reached");

    each(machine -> machine.run(fixes(closed.text(), "ufw")), MANAGER, PLAIN);
    join(PLAIN);
    MANAGER.run("swarmctl service create --name plain --constraint node.hostname==m3 --publish 8070:80 --stop-signal SIGUSR1 "
        + "host busybox sh /srv/server http://192.168.100.2:8080");
    awaitTasks(4);

    PLAIN.awaitResponse(8070, Machine.TIMEOUT);
    MANAGER.awaitResponse(8070, REPAIR_TIMEOUT);
    PLAIN.awaitResponse(8090, REPAIR_TIMEOUT);
    PLAIN.run(EGRESS);
    assertThat(PLAIN.run("swarmd check")).contains("ufw allows the ports", "packets of 1500 bytes reach 192.168.100.2",
        "overlay traffic gets to 192.168.100.2 and back", "overlay traffic gets to 192.168.100.3 and back");
    assertThat(PLAIN.log()).doesNotContain("SWARMD_FLAGS");
  }

  @Test
  @Order(3)
  void portsAnswerByIpv6BehindUfwAndDocker() {
    MANAGER.run("ip address add 2001:db8::2/64 dev eth0 nodad");
    WORKER.run("ip address add 2001:db8::3/64 dev eth0 nodad");
    WORKER.awaitSuccess("curl -sSf -m 3 'http://[2001:db8::2]:8080' && curl -sSf -m 3 'http://[2001:db8::2]:8070'",
        REPAIR_TIMEOUT);
  }

  @Test
  @Order(4)
  void externalDeletionsAreRepairedImmediatelyAndLoggedOnce() {
    String pid = PLAIN.run(PROCESS + "echo $pid");
    for (String deletion : List.of("systemctl restart nftables", "ip link delete swarmd-gw", "ip link set swarmd-gw down",
        "ip route flush dev swarmd-gw", "ip link delete swarmd-g2", "ip link set swarmd-g2 nomaster",
        "ip link delete swarmd-ingress", "ip address flush dev swarmd-ingress", "ip rule delete priority 5000",
        "sysctl net.ipv4.ip_forward=0")) {
      long before = restorations(PLAIN);
      PLAIN.run(deletion);
      await(deletion).atMost(REPAIR_TIMEOUT).pollInSameThread().until(() -> restorations(PLAIN) > before);
      MANAGER.awaitResponse(8070, REPAIR_TIMEOUT);
      PLAIN.awaitSuccess(EGRESS, REPAIR_TIMEOUT);
      // A restart of nftables deletes twice: at its stop and at its start.
      assertThat(restorations(PLAIN) - before).as(deletion + "\n" + PLAIN.log())
          .isBetween(1L, deletion.contains("nftables") ? 2L : 1L);
    }
    assertThat(PLAIN.run(PROCESS + "echo $pid")).isEqualTo(pid);

    String rules = "ip rule list priority 5000 | grep -c .";
    String count = PLAIN.run(rules);
    long before = restorations(PLAIN);
    assertThat(PLAIN.run("systemctl restart systemd-networkd; /usr/lib/systemd/systemd-networkd-wait-online -i eth0; " + rules))
        .isEqualTo(count);
    assertThat(restorations(PLAIN)).isEqualTo(before);
  }

  /** The commands that {@code swarmd check} has printed for a firewall. */
  private static String fixes(String findings, String program) {
    return findings.lines().filter(line -> line.contains("nodes: " + program)).map(line -> line.substring(line.indexOf(program)))
        .collect(Collectors.joining("\n")).replace("SUBNET", "192.168.100.0/24");
  }

  private static long restorations(Machine machine) {
    return machine.log().lines().filter(line -> line.contains(RESTORED)).count();
  }

  @Test
  @Order(5)
  void containersStayIsolatedWhenAllRulesAreFlushed() {
    String inWeb = "docker -c default exec $(docker -c default ps -q -f name=shop_web) /bin/busybox ";
    String other = WORKER.run("docker -c default exec $(docker -c default ps -q -f name=shop_other) /bin/busybox "
        + "ip -6 address show out0 | grep -o 'fd73[^/]*'");
    String peek = inWeb + "wget -T 2 -q -O - 'http://[" + other + "]:81'";
    WORKER.run("nft flush ruleset");
    WORKER.awaitResponse(8090, REPAIR_TIMEOUT);

    WORKER.awaitSuccess("curl -sSf -m 3 'http://[" + other + "]:81'", REPAIR_TIMEOUT);
    assertThat(WORKER.attempt(peek).text()).containsAnyOf("unreachable", "timed out");
    await().atMost(REPAIR_TIMEOUT).until(() -> WORKER.log().contains("the rules that isolate containers"));
  }

  @Test
  @Order(6)
  void firewalldNeedsOnlyThePortsOfNodes() {
    PLAIN.run("ufw disable; systemctl enable --now firewalld");
    String closed = PLAIN.attempt("swarmd check").text();
    assertThat(closed).contains("firewalld blocks port 4789/udp", "overlay traffic does not get to 192.168.100.2");
    PLAIN.run(fixes(closed, "firewall-cmd"));

    MANAGER.awaitResponse(8070, REPAIR_TIMEOUT);
    PLAIN.awaitResponse(8070, REPAIR_TIMEOUT);
    PLAIN.awaitResponse(8090, REPAIR_TIMEOUT);
    PLAIN.awaitSuccess(EGRESS, REPAIR_TIMEOUT);
  }

  @Test
  @Order(7)
  void aRebootStopsTasksWhileTheNetworkIsThereAndCallersLoseNothing() throws IOException {
    withoutLostCalls(() -> each(Machine::reboot, WORKER, PLAIN));

    for (Machine machine : List.of(WORKER, PLAIN)) {
      assertThat(machine.run("cat /srv/saved; rm /srv/saved")).matches("m[12]");
    }
    assertThat(WORKER.run("journalctl -u docker -o cat")).doesNotContain("Unable to connect to plugin", "Force shutdown");
    awaitTasks(4);
    MANAGER.awaitResponse(8070, Machine.TIMEOUT);
  }

  @Test
  @Order(8)
  void theContextStillWorksWhenSwarmdTakesDockersSocket() {
    WORKER.run("swarmd-docker-socket on");
    WORKER.awaitSuccess("docker info | grep 'Swarm: active'; docker -c default info | grep 'Swarm: active'");
    assertThat(WORKER.run("journalctl -b -u docker -o cat")).doesNotContain("Force shutdown");
    WORKER.awaitSuccess("curl -sSf -m 3 localhost:8090");
  }

  @Test
  @Order(9)
  void aPurgeStopsTasksAndLeavesNothing() {
    each(machine -> {
      assertThat(machine.attempt("swarmd clean").text()).contains("swarmd is running on /var/lib/swarmd: stop it first");
      machine.run("rm -f /srv/saved; DEBIAN_FRONTEND=noninteractive apt-get purge -y -qq swarmd");

      assertThat(machine.run("cat /srv/saved")).matches("m[12]");
      assertThat(machine.attempt("""
          (nft list ruleset 2> /dev/null | sed '/^table inet firewalld/,/^}/d'; ip link; ip rule; ip netns; ps -eo args) \
            | grep -E 'swarmd|httpd|wireguard|fwmark' | grep -v '^grep'
          """).text()).isEmpty();
      assertThat(machine.run("find / -xdev -name '*swarmd*' -not -path '/root/*' -not -path '/var/log/*'")).isEmpty();
      assertThat(machine.run("ls /run")).doesNotContain("swarmd");
      machine.run("busybox httpd -p 8080 -h /srv/www; curl -sSf -m 3 127.0.0.1:8080");
    }, WORKER, PLAIN);
    assertThat(WORKER.run("docker -c default ps -q")).isEmpty();
  }
}
