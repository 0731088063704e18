package io.swarmd.faults.machine;

import static io.swarmd.faults.machine.Laptop.LAPTOP;
import static io.swarmd.faults.machine.Laptop.SHELL;
import static io.swarmd.faults.machine.Laptop.type;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.io.TempDir;

/** WordPress on Debian 12 servers with one core and 1 GB, and default settings. The tests are stages, in order. */
@Tag("soak")
@Needs({"mmdebstrap", "pebble"})
@Timeout(3600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SmallServersSoakTest {

  private static final int MINUTES = Integer.getInteger("small.minutes", 30);
  private static final List<Machine> SERVERS =
      IntStream.rangeClosed(1, 3).mapToObj(number -> new Machine(number, Map.of())).toList();
  private static final Machine FIRST = SERVERS.getFirst();
  private static final String CURL = "curl -fsS -m 30 http://shop.example.com";
  private static final String DEPLOY = "cd applications/wordpress; swarmctl stack deploy --wait blog";
  private static final String OVERRIDE = """
      cd applications/wordpress; mkdir app
      printf 'FROM shop.test/wordpress:fpm\\nCOPY version /version\\n' > app/Dockerfile; echo 1 > app/version
      cat > compose.override.yaml << END
      services:
        nginx: {x-route: shop.example.com plain}
        wordpress: {image: !reset null, build: app}
      END""";

  private static boolean failed;

  @RegisterExtension
  static final TestExecutionExceptionHandler FAILURES = (_, failure) -> {
    failed = true;
    System.err.println(LAPTOP.attemptAs("me", SHELL + "swarmctl status || true; docker stack ps --no-trunc blog").text());
    SERVERS.forEach(server -> System.err.println(server.log()));
    throw failure;
  };

  @BeforeEach
  void needEarlierStages() {
    assumeFalse(failed, "an earlier stage has failed");
  }

  @AfterEach
  void printMemory(TestInfo stage) {
    System.out.println(stage.getDisplayName() + ": " + FIRST.attempt("""
        for name in java dockerd containerd haproxy mariadbd php-fpm; do
          kib=0
          for pid in $(pgrep $name); do
            kib=$((kib + $(sed -n 's/^Pss: *\\([0-9]*\\) kB/\\1/p' /proc/$pid/smaps_rollup) + 0))
          done
          printf '%s %s MiB, ' $name $((kib >> 10))
        done""").text());
  }

  @AfterAll
  static void switchOff() {
    if (!Boolean.getBoolean("machines.keep")) {
      Machine.stopAll();
    }
  }

  private static void assertBlogHasRelease(int release) {
    assertThat(type(CURL + " -i")).containsIgnoringCase("X-Release: " + release + "\r").contains("Hello world!");
  }

  private static long elections() {
    return SERVERS.stream().flatMap(server -> server.log().lines()).filter(line -> line.contains("leads in term")).count();
  }

  @Test
  @Order(1)
  void oneServerBuildsAndServesTheBlog(@TempDir Path directory) throws IOException {
    Machine.prepare();
    Laptop.pack(Machine.ROOT, directory);
    Laptop.start(System.getProperty("packages", directory.toString()), SERVERS.size(), Map.of("DEBIAN", "12", "SMALL", "yes"));
    Laptop.copyApplications();
    assertThat(FIRST.run("nproc")).isEqualTo("1");

    type("tar -xzf swarmctl_*.tar.gz; swarmctl cluster create --yes root@m1");
    LAPTOP.run("curl -sSf -d '{\"host\": \"shop.example.com\", \"addresses\": [\"" + FIRST.address() + "\"]}' m8:8055/add-a");
    type("testing/applications/images/make build /srv/applications-root.tar; ln -s testing/applications .");
    type(OVERRIDE);
    type(DEPLOY);

    assertThat(type(CURL + "/wp-admin/install.php?step=2 -d weblog_title=Blog -d user_name=admin -d admin_email=admin@blog.test "
        + "-d admin_password=example -d admin_password2=example -d pw_weak=on")).contains("WordPress has been installed");
    assertBlogHasRelease(1);
  }

  @Test
  @Order(2)
  void itBuildsAndDeploysTheNextVersion() {
    type("export RELEASE=2; echo 2 > applications/wordpress/app/version; " + DEPLOY + "; swarmctl task exec blog_wordpress.1 "
        + "grep 2 /version");
    assertBlogHasRelease(2);
  }

  @Test
  @Order(3)
  void itBacksUp() {
    type("swarmctl backup target add attic node:m1:/mnt/backups; swarmctl backup enable; swarmctl stack backup blog");
    assertBlogHasRelease(2);
  }

  @Test
  @Order(4)
  void itReboots() {
    type("swarmctl node reboot --yes m1");
    assertBlogHasRelease(2);
    assertThat(FIRST.run("journalctl -u swarmd")).doesNotContain("code=killed", "OutOfMemory");
    assertThat(type("docker stack ps --no-trunc blog")).doesNotContain("memory");
  }

  @Test
  @Order(5)
  void threeSaturatedManagersDeployEveryMinute() {
    SERVERS.forEach(server -> server.run("systemd-run -q -u busy sh -c 'while :; do :; done'"));
    type("swarmctl node add --yes --managers 3 root@m2 root@m3");
    String untouched = "docker service ps -q -f desired-state=running blog_db blog_nginx swarmd-door | sort";
    LAPTOP.awaitSuccess("[ $(runuser -u me -- " + untouched + " | wc -l) = 5 ]");
    final String tasks = type(untouched);
    final long elections = elections();

    for (int release = 3; release < 3 + MINUTES; release++) {
      String output = type("export RELEASE=" + release + "; sleep 60 & " + DEPLOY + "; echo deployed in $SECONDS s; wait");
      System.out.println(output.lines().toList().getLast());
      assertBlogHasRelease(release);
    }

    System.out.println(elections() - elections + " elections");
    assertThat(type(untouched)).isEqualTo(tasks);
    assertThat(elections() - elections).isLessThanOrEqualTo(1);
  }
}
