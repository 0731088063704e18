package io.swarmd.faults.machine;

import static io.swarmd.faults.machine.Laptop.LAPTOP;
import static io.swarmd.faults.machine.Laptop.NODES;
import static io.swarmd.faults.machine.Laptop.fails;
import static io.swarmd.faults.machine.Laptop.type;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.swarmd.testtools.Needs;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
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

/** Types docs/operate/all-machines-lost.md for the example shop, with SeaweedFS as the S3 server. The tests are stages. */
@Tag("soak")
@Needs({"mmdebstrap", "pebble", "weed"})
@Timeout(1800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DisasterRecoverySoakTest {

  private static final ManualPage PAGE = new ManualPage("docs/operate/all-machines-lost.md");
  private static final String S3 = "http://198.51.100.9:18633";
  /** The first four bytes of PUT, POST and DELETE. */
  private static final String WRITING_METHODS = "0x50555420, 0x504f5354, 0x44454c45";
  private static final String SQL = " task exec shop_db.1 sh -c 'psql -At -U $POSTGRES_USER $POSTGRES_DB -c \"%s\"'";
  private static final String RESTORE = "swarmctl cluster restore --yes ";

  private static boolean failed;
  private static String certificate;

  @RegisterExtension
  static final TestExecutionExceptionHandler FAILURES = (_, failure) -> {
    failed = true;
    IntStream.rangeClosed(1, 5).forEach(number -> System.err.println("== m" + number + "\n" + server(number).log()));
    throw failure;
  };

  private static Machine server(int number) {
    return new Machine(number, Map.of());
  }

  @BeforeAll
  @Timeout(1800)
  static void startMachines(@TempDir Path directory) throws IOException {
    Machine.prepare();
    Laptop.pack(Machine.ROOT, directory);
    Laptop.start(directory.toString(), 5);
    Output.of(Machine.script("on", "8", "install /dev/stdin /srv/weed")
        .redirectInput(Path.of(Output.of(new ProcessBuilder("which", "weed")).orFail().strip()).toFile())).orFail();
    LAPTOP.run("""
        mkdir /srv/s3; echo '{"identities": [{"name": "shop", "actions": ["Admin", "Read", "Write", "List"],
          "credentials": [{"accessKey": "the-key", "secretKey": "the-secret"}]}]}' > /srv/s3.json
        systemd-run -q -u s3 /srv/weed server -dir=/srv/s3 -ip=127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB=200 \\
          -volume.max=50 -s3 -s3.port=18633 -s3.ip.bind=198.51.100.9 -s3.port.iceberg=0 -s3.config=/srv/s3.json
        """);
    type("tar -xf swarmctl_*.tar.gz; printf 'AWS_ACCESS_KEY_ID=the-key\\nAWS_SECRET_ACCESS_KEY=the-secret\\n' > s3.env");
  }

  @BeforeEach
  void needEarlierStages() {
    assumeFalse(failed, "an earlier stage has failed");
  }

  @AfterAll
  static void switchOff() {
    Machine.stopAll();
  }

  private static String certificateAt(int server) {
    return type("curl -fsS --retry 8 --retry-all-errors -o /dev/null -w '%{certs}' --resolve shop.example.com:443:"
        + server(server).address() + " https://shop.example.com/api/version | grep -m1 Serial");
  }

  private static void assertShopIsBack(String swarmctl, int server, String rows) {
    assertThat(type(swarmctl + SQL.formatted("select count(*) from kept"))).isEqualTo(rows);
    assertThat(type(swarmctl + " task exec shop_app.1 cat /data/invoice /media/photo").lines()).containsExactly("paid", "cat");
    assertThat(type(swarmctl + " task exec jobs_queue.1 cat /data/job")).isEqualTo("waiting");
    assertThat(certificateAt(server)).isEqualTo(certificate);
  }

  /** Kills the command when it prints this. */
  private static void interruptAt(String text, String command) {
    String log = type("rm -f log; touch log; setsid " + command + " >> log 2>&1 & until grep -q '" + text
        + "' log || ! kill -0 $!; do sleep 0.1; done; kill -9 -- -$! || true; cat log");
    assertThat(log).contains(text);
  }

  @Test
  @Order(1)
  void oneSettingBacksUpEverything() {
    // The machines share two cores with other tests, so heartbeats may be late.
    type("swarmctl cluster create --yes root@m1; docker swarm update --dispatcher-heartbeat 20s");
    Laptop.prepareShop(server(1).address());
    type(new ManualPage("docs/start/servers.md").block("curl"));
    certificate = certificateAt(1);
    type("docker node update --label-add disk=ssd m1; swarmctl" + SQL.formatted("create table kept as select 1 as id"));
    type("swarmctl task exec shop_app.1 sh -c 'echo paid > /data/invoice; echo cat > /media/photo'");
    type("echo 'services: {queue: {image: \"shop.test/redis:7\", volumes: [\"/srv/jobs/data:/data\"]}}' > jobs.yaml");
    type("swarmctl stack deploy --wait -c jobs.yaml jobs");
    server(1).run("echo waiting > /srv/jobs/data/job");

    assertThat(type(PAGE.block("target add").replace("https://s3.example.com", S3)))
        .contains("volume shop_db-data is backed up", "image shop.test/postgres:15 is backed up");
    assertThat(type("swarmctl stack backup jobs")).contains("directory /srv/jobs/data is backed up");
    assertThat(type("swarmctl backup test shop")).containsPattern("shop_db-data, .*: started")
        .containsPattern("shop_cache-data, .*: started").containsPattern("shop_static.*: started");
  }

  @Test
  @Order(2)
  void wrongKeysChangeNothing() {
    type("sed 's/RESTIC_PASSWORD=.*/RESTIC_PASSWORD=wrong/' swarm.keys > password.keys");
    type("sed 's/SWMKEY-1-....../SWMKEY-1-AAAAAA/' swarm.keys > other.keys");

    assertThat(fails(RESTORE + "s3.env root@m4")).contains("s3.env has no RESTORE_KEY");
    assertThat(fails(RESTORE + "swarm.keys root@m1")).contains("is in a swarm", "Nothing was changed");
    assertThat(fails(RESTORE + "--drill password.keys root@m4")).contains("wrong password");
    assertThat(fails(RESTORE + "--drill other.keys root@m4")).containsPattern("--restore: .*key");
    assertThat(server(4).run("docker info -f {{.Swarm.LocalNodeState}}")).isEqualTo("inactive");
  }

  @Test
  @Order(3)
  void drillWritesNothingToTheTarget() {
    // The original swarm keeps writing, and the server deletes files late. So this counts the drill's requests by their method.
    LAPTOP.run("nft 'table ip s3 { chain input { type filter hook input priority 0; ip saddr " + server(4).address()
        + " tcp dport 18633 @ih,0,32 { " + WRITING_METHODS + " } counter; }; }'");

    assertThat(type(PAGE.block("--drill").replace("restore ", "restore --yes "))).contains("and its services run");

    assertShopIsBack("swarmctl --context drill", 4, "1");
    assertThat(type("swarmctl --context drill task exec shop_app.1 curl -s -m 10 " + S3 + " || echo exit code $?"))
        .as("curl's code for a refused connection").isEqualTo("exit code 7");
    assertThat(fails("swarmctl --context drill stack backup shop")).contains("target offsite is read-only");
    assertThat(LAPTOP.run("nft list table ip s3")).contains("counter packets 0 ");
    server(4).run("curl -s -X PUT " + S3 + "/probe");
    assertThat(LAPTOP.run("nft list table ip s3")).as("after a write").doesNotContain("counter packets 0 ");
    assertThat(type(NODES)).isEqualTo("m1 Ready manager");
    LAPTOP.run("nft delete table ip s3");
    server(4).run("swarmd leave --force; docker -c default system prune --all --force; docker -c default volume prune -af");
  }

  @Test
  @Order(4)
  void threeServersReplaceTheOnlyOneDespiteInterruptions() {
    type("swarmctl" + SQL.formatted("insert into kept values (2)") + "; swarmctl stack backup shop");
    server(1).cutPower();
    String command = PAGE.block("root@m2").strip().replace("restore ", "restore --yes ");

    interruptAt("restoring the swarm", command);
    interruptAt("joining", command);
    interruptAt("shop_db-data on ", command);
    assertThat(type(command)).contains("The swarm is restored, and its services run. The current context is now swarm.");

    assertThat(type(NODES).lines()).containsExactly("m2 Ready manager", "m3 Ready manager", "m4 Ready manager");
    assertThat(type("docker node inspect -f {{.Spec.Labels.disk}} m2")).isEqualTo("ssd");
    assertShopIsBack("swarmctl", 3, "2");
  }

  @Test
  @Order(5)
  void oneServerReplacesAllThree() {
    type("swarmctl" + SQL.formatted("insert into kept values (3)"));
    // Images have their names again, so the project can be deployed without a registry.
    type("swarmctl stack deploy --wait -c jobs.yaml jobs; swarmctl stack backup shop; swarmctl cluster backups --now");
    IntStream.of(2, 3, 4).forEach(number -> server(number).cutPower());

    assertThat(type(RESTORE + "swarm.keys root@m5")).contains("node m5 replaces m2", "node m5 replaces m4", "its services run");

    assertThat(type(NODES)).isEqualTo("m5 Ready manager");
    assertShopIsBack("swarmctl", 5, "3");
    assertThat(type("swarmctl stack backup shop; swarmctl backup test shop")).containsPattern("shop_db-data, .*: started");
    PAGE.assertAllCommandsWereUsed();
  }
}
