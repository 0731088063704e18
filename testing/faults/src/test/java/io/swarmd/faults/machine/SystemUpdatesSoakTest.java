package io.swarmd.faults.machine;

import static io.swarmd.faults.machine.Laptop.LAPTOP;
import static io.swarmd.faults.machine.Laptop.SHELL;
import static io.swarmd.faults.machine.Laptop.type;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.swarmd.model.status.NextStep;
import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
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

/** Three autolocked managers on Debian 12 update themselves as Ubuntu does, while a client calls the shop. Stages, in order. */
@Tag("soak")
@Needs({"mmdebstrap", "pebble"})
@Timeout(1800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SystemUpdatesSoakTest {

  private static final List<String> NAMES = List.of("m1", "m2", "m3");
  private static final List<Machine> SERVERS =
      List.of(new Machine(1, Map.of()), new Machine(2, Map.of()), new Machine(3, Map.of()));
  private static final ManualPage ROUTES = new ManualPage("docs/services/routes.md");
  private static final String DAEMON = "systemctl show -P InvocationID swarmd";
  private static final String TASKS = "docker stack ps -q -f desired-state=running shop | sort";
  /** The distribution's own HAProxy runs as another user. */
  private static final String PROXY_PIDS = "pgrep -xu nobody haproxy";
  private static final String OLD_PROXIES =
      "for pid in $(" + PROXY_PIDS + "); do grep ' r-xp .*deleted' /proc/$pid/maps || true; done";
  /** Shell functions that change the laptop's repository. */
  private static final String PUBLISH = """
      cd /srv/debs
      publish() {
        dpkg-deb -Znone -b /tmp/package $1.deb; rm -r /tmp/package
        { dpkg-deb -f $1.deb
          printf 'Filename: %s\\nSize: %s\\nSHA256: %.64s\\n\\n' $1.deb $(stat -c %s $1.deb) "$(sha256sum < $1.deb)"
        } >> Packages
      }
      newer() { dpkg-deb -R $1_*.deb /tmp/package; sed -i '/^Version:/s/$/+1/' /tmp/package/DEBIAN/control; publish $1-newer; }
      empty() {
        mkdir -p /tmp/package/DEBIAN
        printf '%s\\n' "Package: $1" "Version: $2" 'Architecture: all' 'Maintainer: test' 'Description: test' "${@:3}" \\
          > /tmp/package/DEBIAN/control
        publish $1-$2
      }
      """;

  private static boolean failed;

  @RegisterExtension
  static final TestExecutionExceptionHandler FAILURES = (_, failure) -> {
    failed = true;
    System.err.println(status() + LAPTOP.attemptAs("me", SHELL + "docker service ps --no-trunc swarmd-door").text());
    throw failure;
  };

  @BeforeEach
  void needEarlierStages() {
    assumeFalse(failed, "an earlier stage has failed");
  }

  @AfterAll
  static void switchOff() {
    if (!Boolean.getBoolean("machines.keep")) {
      Machine.stopAll();
    }
  }

  private static String status() {
    return LAPTOP.attemptAs("me", SHELL + "swarmctl status").text();
  }

  private static List<String> onAll(String script) {
    return SERVERS.stream().map(server -> server.run(script)).toList();
  }

  @Test
  @Order(1)
  void threeLockedManagersServeTheShop(@TempDir Path directory) throws IOException {
    Machine.prepare();
    Laptop.pack(Machine.ROOT, directory);
    Laptop.start(directory.toString(), SERVERS.size(), Map.of("DEBIAN", "12"));
    type("tar -xzf swarmctl_*.tar.gz; swarmctl cluster create --yes root@m1 root@m2 root@m3; docker swarm update --autolock");
    Laptop.prepareShop(SERVERS.stream().map(Machine::address).toArray(String[]::new));
    assertThat(SERVERS.getFirst().run("haproxy -v; systemctl --version")).contains("version 2.6.", "systemd 252");
  }

  @Test
  @Order(2)
  void theExampleOfTheRoutesPageAnswers() {
    onAll("mkdir -p /tmp/web/bin; cp /usr/bin/busybox /tmp/web/bin; echo welcome > /tmp/web/index.html; "
        + "tar -cC /tmp/web . | docker import -c 'CMD [\"/bin/busybox\", \"httpd\", \"-f\"]' - nginx");
    String commands = ROUTES.block("route ls").replace("curl ", "curl -fsS --retry 8 --retry-all-errors ");
    assertThat(type("mkdir site; cd site; cat > compose.yaml << 'END'\n" + ROUTES.block("image: nginx") + "END\n" + commands))
        .endsWith("welcome");
    type(ROUTES.block("--constraint-rm") + "swarmctl stack rm site");
  }

  @Test
  @Order(3)
  void anUnattendedUpdateReplacesOnlyTheProxies() {
    type("cd shop; echo 'services: {proxy: {x-route: shop.example.com}}' > compose.override.yaml; "
        + "swarmctl stack deploy --wait shop");
    LAPTOP.run(PUBLISH + "newer libc6; newer libssl3; newer haproxy");
    final List<String> daemons = onAll(DAEMON);
    final String tasks = type(TASKS);
    final List<String> proxies = onAll(PROXY_PIDS);

    assertThat(SteadyClient.failuresDuring(NAMES, "m1", () -> {
      onAll("""
          echo 'Unattended-Upgrade::Origins-Pattern { "site=198.51.100.9"; };' > /etc/apt/apt.conf.d/51repository
          apt-get -qq update; systemctl start --no-block apt-daily-upgrade.service""");
      SERVERS.forEach(server -> server.awaitSuccess("! systemctl is-active apt-daily-upgrade.service | grep -q activating; "
          + "[ $(dpkg-query -W libc6 libssl3 haproxy | grep -c '+1$') = 3 ]", Duration.ofMinutes(10)));
      Instant updated = Instant.now();
      await("no proxy runs old code").atMost(Duration.ofMinutes(10)).pollInterval(Duration.ofSeconds(2))
          .untilAsserted(() -> assertThat(onAll(OLD_PROXIES)).allMatch(String::isEmpty));
      System.out.println("No proxy ran old code " + Duration.between(updated, Instant.now()).toSeconds() + " s after the update");
    })).isEmpty();

    assertThat(onAll(DAEMON)).isEqualTo(daemons);
    assertThat(onAll(PROXY_PIDS)).doesNotContainAnyElementsOf(proxies);
    assertThat(onAll("cat /var/log/unattended-upgrades/*dpkg.log")).allMatch(log -> log.contains("systemctl restart"));
    assertThat(type(TASKS)).isEqualTo(tasks);
    await().untilAsserted(() -> assertThat(status()).contains("Needs reboot", "dockerd, swarmd", "3 problems")
        .contains(NAMES.stream().map(NextStep.REBOOT_NODE::text).toList()));
  }

  @Test
  @Order(4)
  void theRebootWaitsForAnInstallationAndEndsTheWarning() {
    LAPTOP.run(PUBLISH + """
        mkdir -p /tmp/package/DEBIAN
        printf '#!/bin/sh\\nmkfifo /run/slow; cat /run/slow\\n' | install /dev/stdin /tmp/package/DEBIAN/postinst
        empty slow 1""");
    Machine busy = SERVERS.get(1);
    busy.run("apt-get -qq update; systemd-run -q -E NEEDRESTART_SUSPEND=1 apt-get install -y slow");
    busy.awaitSuccess("[ -p /run/slow ]");

    assertThat(type("""
        swarmctl node reboot --yes m1 m2 m3 2>&1 | while IFS= read -r line; do
          echo "$line"
          [[ $line != *'waiting for another package manager'* ]] ||
            ssh root@m2 -n '[ ! -p /run/slow ] || { : > /run/slow; rm /run/slow; }'
        done"""))
        .containsSubsequence("m2: waiting for another package manager", "m2: moving its tasks", "The nodes were rebooted");

    assertThat(busy.run("dpkg-query -W -f '${db:Status-Status}' slow")).isEqualTo("installed");
    await().atMost(Machine.TIMEOUT).untilAsserted(() -> assertThat(status()).contains("No problems"));
  }

  @Test
  @Order(5)
  void withoutTheExemptionAnUpdateLocksTheManager() {
    Machine server = SERVERS.getLast();
    server.run("rm /etc/needrestart/conf.d/swarmd.conf; DEBIAN_FRONTEND=noninteractive apt-get install -y --reinstall libc6");
    server.awaitSuccess("docker info | grep 'Swarm: locked'");
  }

  @Test
  @Order(6)
  void theUpgradeOfDockerKeepsDockersOwnPackages() {
    LAPTOP.run(PUBLISH + "empty docker-ce 1 'Conflicts: docker.io'; empty docker-ce 2 'Conflicts: docker.io'; newer runc");
    Machine server = SERVERS.getLast();
    server.run("apt-get -qq update; apt-mark manual runc; DEBIAN_FRONTEND=noninteractive apt-get install -y docker-ce=1");

    // The empty package has no service.
    type(new ManualPage("docs/operate/maintenance.md").block("restart docker").replace("m1", "m3").replace("systemctl", "echo"));

    assertThat(server.run("dpkg-query -W -f '${Package} ${Version} ${db:Status-Status}\\n' docker-ce runc").lines())
        .satisfiesExactly(docker -> assertThat(docker).isEqualTo("docker-ce 2 installed"),
            runc -> assertThat(runc).endsWith("+1 installed"));
  }

  @Test
  @Order(7)
  void theScriptOfTheUbuntuWorkflowPasses() {
    Machine server = new Machine(4, Map.of("KIND", "container", "DEBIAN", "12"));
    server.switchOn();
    server.feed(Machine.ROOT.resolve("swarmd/packaging/test/on-this-server"), "cat > on-this-server");
    server.feed(Machine.deb(Machine.ROOT, "current"), "cat > swarmd.deb");
    server.run("echo 'deb [trusted=yes] http://m8:8000/debs ./' > /etc/apt/sources.list; apt-get -qq update; "
        + "bash on-this-server swarmd.deb");
  }
}
