package io.swarmd.faults.machine;

import static io.swarmd.faults.machine.Laptop.LAPTOP;
import static io.swarmd.faults.machine.Laptop.NODES;
import static io.swarmd.faults.machine.Laptop.SHELL;
import static io.swarmd.faults.machine.Laptop.fails;
import static io.swarmd.faults.machine.Laptop.type;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.swarmd.testtools.Needs;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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

/** Types docs/start/servers.md on the laptop of {@code swarmd/packaging/test/bare-servers}. The tests are stages, in order. */
@Needs({"mmdebstrap", "pebble", "actionlint"})
@Timeout(1200)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BareServersTest {

  private static final Machine FIRST = new Machine(1, Map.of());
  private static final Machine SECOND = new Machine(2, Map.of());
  private static final Machine SPARE = new Machine(4, Map.of());

  private static final ManualPage PAGE = new ManualPage("docs/start/servers.md");
  private static final ManualPage SETUP = new ManualPage("docs/operate/setup.md");

  private static boolean failed;

  @RegisterExtension
  static final TestExecutionExceptionHandler FAILURES = (_, failure) -> {
    failed = true;
    System.err.println(FIRST.log());
    throw failure;
  };

  @BeforeAll
  @Timeout(1800)
  static void startMachines(@TempDir Path directory) throws IOException {
    Machine.prepare();
    if (System.getProperty("packages") == null) {
      Laptop.pack(Machine.ROOT, directory);
    }
    Laptop.start(System.getProperty("packages", directory.toString()));
    Machine.onHost("swarmd/packaging/test/machines", "private", 1, 2, 3, 4);
    LAPTOP.run("nft 'table ip client { chain input { type filter hook input priority 0; ip protocol icmp drop; }; }'");
  }

  @BeforeEach
  void needEarlierStages() {
    assumeFalse(failed, "an earlier stage has failed");
  }

  @AfterAll
  static void switchOff() {
    Machine.stopAll();
  }

  @Test
  @Order(1)
  void theClientStartsFromAnyPath() {
    assertThat(LAPTOP.attemptAs("me", PAGE.block("tar ") + "swarmctl version").orFail()).startsWith("swarmctl swarmd");
    assertThat(type("cp -r swarmctl 'my tools'; ln -s 'my tools/bin/swarmctl' link; HOME=/usr busybox sh link version"))
        .startsWith("swarmctl swarmd").hasLineCount(1);
    assertThat(fails("PATH=/usr/bin ./link version")).contains("needs Java 25 or later, but none was found");
    assertThat(fails("install -D /bin/true old/bin/java; echo 'JAVA_VERSION=\"17.0.2\"' > old/release; "
        + "JAVA_HOME=old PATH=/usr/bin ./link version")).contains("old/bin/java is Java 17.0.2");
    assertThat(type("ls swarmctl/lib; cat swarmctl/THIRD-PARTY-NOTICES swarmctl/bin/*.options")).contains("io.grpc:grpc-api")
        .doesNotContain("rocksdb", "HugePages");
  }

  @Test
  @Order(2)
  void nothingChangesWithoutAnApprovedPlan() {
    assertThat(type("swarmctl cluster create --dry-run -y root@m1")).contains("create the swarm");
    assertThat(fails("swarmctl cluster create root@m1")).contains("add --yes");
    type("""
        ssh-keygen -q -t ed25519 -N '' -f other; echo "changed $(cat other.pub)" >> .ssh/known_hosts
        printf 'Host one\\nHostName m1\\nUser root\\nHost two\\nHostName m2\\nHostKeyAlias changed\\n' > .ssh/config
        chmod 600 .ssh/config; docker context create taken --docker host=ssh://root@m4
        """);
    assertThat(fails("swarmctl cluster create -y root@m1 one")).contains("one: is the same machine as root@m1");
    assertThat(fails("swarmctl cluster create -y root@m1 root@two")).contains("HAS CHANGED", "Host key verification failed");
    assertThat(fails("swarmctl cluster create -y --name taken root@m1")).contains("the docker context taken exists");
    assertThat(FIRST.attempt("command -v dockerd swarmd haproxy").text()).isEmpty();
  }

  @Test
  @Order(3)
  void oneCommandCreatesTheSwarm() {
    String shown = type("echo y | script -qec 'stty cols 130 rows 40; " + PAGE.block("cluster create") + "' /dev/null");
    assertThat(shown.replaceAll(" +", " ")).contains("[y/N]")
        .contains(PAGE.block("Context: ").replaceAll(" +", " ").lines().skip(1).toList());
    assertThat(type(NODES).lines()).containsExactly("m1 Ready manager", "m2 Ready manager", "m3 Ready manager");
    assertThat(type("cat .docker/swarmd/*.keys")).contains(type("swarmctl cluster backup-keys").strip());
    assertThat(type("docker info -f {{.LiveRestoreEnabled}}")).isEqualTo("true");
  }

  @Test
  @Order(4)
  void theShopAnswersOverHttps() {
    // The machines share two cores with other tests, so heartbeats may be late.
    type("docker swarm update --dispatcher-heartbeat 20s");
    Laptop.prepareShop("198.51.100.2", "198.51.100.3", "198.51.100.4");
    assertThat(type(PAGE.block("curl"))).contains("\"version\":\"1\"");
    assertThat(type("docker network inspect -f '{{.IPAM.Config}}' $(docker network ls -qf name=shop)")).contains("10.1.0.0/24");
  }

  @Test
  @Order(5)
  void theCiJobDeploysTheNextVersion() {
    String job = PAGE.block("runs-on");
    assertThat(job).hasLineCount(10);
    Output.of(new ProcessBuilder("actionlint", "-"), job.getBytes(StandardCharsets.UTF_8)).orFail();
    LAPTOP.run("useradd -m ci; cp -r ~me/shop ~ci; chown -R ci: ~ci; cp ~me/swarmctl_*.tar.gz /srv/client.tar.gz");
    Map<String, String> settings = Map.of("secrets.SSH_KEY", type("cat .ssh/id_ed25519"),
        "vars.KNOWN_HOSTS", type("ssh-keygen -F m1; ssh-keygen -F m2"), "vars.CLIENT_URL", "http://m8:8000/client.tar.gz");
    String variables = Pattern.compile("([A-Z_]+): (?:\"\\$\\{\\{ )?([\\w.]+)").matcher(job).results()
        .map(found -> found.group(1) + "='" + settings.getOrDefault(found.group(2), found.group(2)) + "'")
        .collect(Collectors.joining(" ", "export CI=true ", "; cd shop\n"));
    LAPTOP.attemptAs("ci", "sed -i 's/^VERSION = .*/VERSION = \"2\"/' shop/app/shop.py").orFail();
    Pattern.compile("- run: (.*)").matcher(job).results()
        .forEach(step -> LAPTOP.attemptAs("ci", variables + step.group(1)).orFail());
    assertThat(type(PAGE.block("curl").lines().toList().getLast())).contains("\"version\":\"2\"");
    PAGE.assertAllCommandsWereUsed();
  }

  @Test
  @Order(6)
  void theShopSurvivesAFailedMigrationAndARollback() {
    String site = PAGE.block("curl").lines().toList().getLast();
    String sql = "swarmctl task exec shop_db.1 sh -c 'psql -At -U $POSTGRES_USER $POSTGRES_DB -c \"%s\"'";
    String appTask = "docker service ps -q -f desired-state=running shop_app";
    type(sql.formatted("create table kept as select 42 as answer"));
    String before = type(appTask);

    String failure = fails("""
        cd shop; sed -i 's/^VERSION = .*/VERSION = "3"/' app/shop.py
        echo 'import os, psycopg2; psycopg2.connect(os.environ["DATABASE_URL"]).cursor().execute("drop table lost")' \\
          > app/migrate.py
        SHOP_HOST=shop.example.com swarmctl stack deploy --wait shop
        """);

    assertThat(failure).contains("table \"lost\" does not exist", "Stack shop runs revision 2");
    assertThat(type(appTask)).isEqualTo(before);
    assertThat(type(site)).contains("\"version\":\"2\"");

    type("swarmctl stack rollback --wait --to 1 shop");

    assertThat(type(site)).contains("\"version\":\"1\"");
    assertThat(type(sql.formatted("select answer from kept"))).isEqualTo("42");
  }

  @Test
  @Order(7)
  @Tag("on-change")
  void aRepetitionChangesNothingAndAnotherSwarmIsRefused() {
    assertThat(type("swarmctl cluster create root@m3 one root@m2")).contains("for ssh://root@m1", "The swarm is ready");
    assertThat(fails("swarmctl cluster create -y --name second root@m4 root@m1")).contains("root@m1: is in another swarm");
  }

  @Test
  @Order(8)
  @Tag("on-change")
  void aSudoUserAddsANodeBehindUfwAfterDpkgWasKilled() {
    SPARE.run("""
        apt-get -qq update; apt-get -qq install sudo; ufw allow 22/tcp; ufw --force enable
        useradd -m admin; cp -r /root/.ssh ~admin; chown -R admin: ~admin
        """);
    assertThat(fails("swarmctl node add -y admin@m4")).contains("sudo without a password");
    // dpkg reports each change of status to this program, which is its child.
    SPARE.run("""
        echo 'admin ALL=NOPASSWD: ALL' > /etc/sudoers.d/admin
        echo 'status-logger=grep -q "swarmd: half-installed" && kill -KILL $PPID' > /etc/dpkg/dpkg.cfg.d/crash
        """);
    assertThat(fails("swarmctl node add -y admin@m4")).contains("dpkg", "repeat the command");
    assertThat(SPARE.run("rm /etc/dpkg/dpkg.cfg.d/crash; dpkg --audit || true")).contains("not yet configured");

    // A node that could not reach all managers, or the tasks of others, would still be listed as ready.
    SECOND.run("ufw default allow; ufw deny from 10.0.0.5 to any port 2377; ufw --force enable");
    assertThat(fails("swarmctl node add -y admin@m4")).contains("10.0.0.3:2377 cannot be reached", "if other nodes also");
    SECOND.run("ufw --force delete 1; ufw deny from 10.0.0.5 to any port 4789");
    assertThat(fails("swarmctl node add -y admin@m4")).contains("overlay traffic does not get to 10.0.0.3");
    SECOND.run("ufw --force delete 1");

    type(SETUP.block("admin@w1").replace("admin@w1 admin@w2:2222", "-y admin@m4:22"));
    assertThat(type(NODES)).endsWith("m4 Ready");
    assertThat(type("docker -H ssh://admin@m4 info")).contains("Swarm: active");
    assertThat(SPARE.run("journalctl; ls /etc/swarmd /var/cache"))
        .doesNotContain("SWMTKN", "unfinished-setup", "swarmctl-setup");
    assertThat(SPARE.attempt("grep -rlE 'SWMTKN-1-\\w{50}' /etc /root /home /tmp /var/log /var/lib/swarmd").text()).isEmpty();
  }

  @Test
  @Order(9)
  @Tag("on-change")
  void aNodeWaitsForItsPrivateInterface() {
    SPARE.run("systemctl stop swarmd; rm /etc/systemd/network/private.network; networkctl reload; ip address flush eth1; "
        + "systemctl start --no-block swarmd");
    assertThat(SPARE.attempt("swarmd check").text()).contains("no interface has its data path address 10.0.0.5");
    SPARE.awaitSuccess("journalctl -u swarmd | grep 'no interface of this node has the address 10.0.0.5'");

    Machine.onHost("swarmd/packaging/test/machines", "private", 4);

    FIRST.awaitSuccess("docker node ls | grep 'm4 *Ready' && ! swarmctl status | grep 'Network problem'");
    assertThat(type("docker node inspect m4")).contains("\"swarmd.network.address\": \"10.0.0.5\"");
    assertThat(SPARE.run("journalctl -u swarmd")).doesNotContain("198.51.100.5");
  }

  @Test
  @Order(10)
  @Tag("on-change")
  void followingTheAdviceEndsAnOverlap() {
    String deploy = """
        cat > old.yml << 'END'
        services: {web: {image: web, command: [/bin/busybox, httpd, -fh, /], stop_signal: SIGKILL, ports: ["8099:80"]}}
        networks: {default: %s}
        END
        swarmctl stack deploy --wait-stable --resolve-image never -c old.yml old
        """;
    FIRST.run("tar -cC /usr bin/busybox | docker import - web");
    type(deploy.formatted("{ipam: {config: [{subnet: 10.0.1.0/24}]}}"));
    assertThat(type("swarmctl status || true")).contains("old_default", "overlaps the route 10.0.0.0/16");

    type(deploy.formatted("{name: old_net}"));

    FIRST.awaitSuccess("docker network rm old_default; ! swarmctl status | grep overlaps");
    type("curl -sSf -m 20 -o /dev/null m1:8099/bin/busybox; swarmctl stack rm old");
  }

  @Test
  @Order(11)
  @Tag("on-change")
  void theManualReplacesReinstalledManager() throws IOException {
    FIRST.run("systemctl kill -s KILL swarmd; dpkg --purge swarmd; rm -rf /var/lib/swarmd /etc/swarmd");
    assertThat(fails("swarmctl cluster create -y root@m1 root@m2")).contains("'swarmctl -H ssh://root@m2 node add root@m1'");
    await("m1 is down").atMost(Machine.TIMEOUT)
        .until(() -> LAPTOP.attemptAs("me", SHELL + "swarmctl -H ssh://root@m2 node ls").text()
            .matches("(?s).* m1 +ACCEPTED +DOWN .*"));
    assertThat(fails("swarmctl -H ssh://root@m2 node add -y root@m1"))
        .contains("which is down", "swarmctl node demote", "--managers 3");

    type(new ManualPage("docs/operate/maintenance.md").block("node demote").replace("root@m4", "--yes root@m1"));

    assertThat(type(NODES).lines()).containsExactly("m1 Ready manager", "m2 Ready manager", "m3 Ready manager", "m4 Ready");
    SETUP.assertAllCommandsWereUsed();
  }
}
