package io.swarmd.faults.machine;

import static io.swarmd.faults.machine.Laptop.LAPTOP;
import static io.swarmd.faults.machine.Laptop.SHELL;
import static io.swarmd.faults.machine.Laptop.type;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.testtools.Needs;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Switches the only server off in each step of a stack's backup and restore. It loses all that it has not synced. */
@Tag("soak")
@Needs("mmdebstrap")
@Timeout(900)
class BackupPowerCutsSoakTest {

  private static final Machine SERVER = new Machine(1, Map.of("KIND", "container", "LOSE_CACHE", "yes"));
  private static final int FILES = 3000;
  private static final String COMPOSE = """
      services:
        db:
          image: shop.test/postgres:15
          environment: {POSTGRES_USER: shop, POSTGRES_PASSWORD: example, POSTGRES_DB: shop}
          volumes: ["rows:/var/lib/postgresql/data"]
        files: {image: "shop.test/redis:7", command: [sleep, infinity], stop_grace_period: 3s, volumes: ["/srv/files:/files"]}
      volumes: {rows: {}}
      """;
  private static final String IN_DATABASE = "swarmctl task exec shop_db.1 ";
  private static final String PAUSED = "docker -c default ps -q --filter status=paused";

  private static int lastRow;

  /** Each has a shell condition that holds on the server during the step. */
  enum BackupStep {
    COPY("compgen -G '/var/lib/docker/swarmd-backups/rounds/*/*/staged/1*'"),
    PAUSE("grep -qs 1 /sys/fs/cgroup/system.slice/docker-*/cgroup.freeze"),
    COMMIT("compgen -G '/var/lib/docker/swarmd-backups/rounds/*/committed'"),
    UPLOAD("pgrep -f 'restic .*backup [.]'");

    final String condition;

    BackupStep(String condition) {
      this.condition = condition;
    }
  }

  enum RestoreStep {
    FETCH("compgen -G '/var/lib/docker/volumes/*/fetching/*/*'"),
    STOP("! pgrep -x postgres"),
    SAVE_OLD_FILES("compgen -G '/var/lib/docker/volumes/*/outgoing/_data/1*'"),
    REPLACE("[ ! -e /srv/files/1000 ]");

    final String condition;

    RestoreStep(String condition) {
      this.condition = condition;
    }
  }

  @BeforeAll
  @Timeout(1800)
  static void deploy(@TempDir Path directory) throws IOException {
    Machine.prepare();
    Laptop.pack(Machine.ROOT, directory);
    Laptop.start(directory.toString(), 1);
    type("tar -xf swarmctl_*.tar.gz; swarmctl cluster create --yes root@m1; shop/images/make build /srv/shop-root.tar");
    type("cat > compose.yaml << 'END'\n" + COMPOSE + "END\nswarmctl stack deploy --wait shop");
    awaitOutput(IN_DATABASE + "env PGPASSWORD=example psql -h localhost -U shop -c 'create table kept (id int primary key)'");
    type("swarmctl backup target add attic node:m1:/srv/attic; swarmctl backup enable --tests never");
    // Until all data has a backup, a restore would not wait for the runs of the rest.
    type("swarmctl stack backup shop");
  }

  @AfterAll
  static void switchOff() {
    Machine.stopAll();
  }

  private static String awaitOutput(String command) {
    return await(command).atMost(Duration.ofMinutes(5)).pollInSameThread().pollInterval(Duration.ofSeconds(1))
        .until(() -> LAPTOP.attemptAs("me", SHELL + command), Output::succeeded).text().strip();
  }

  /** Adds a row, and writes its number to all files. */
  private static int write() {
    lastRow++;
    type(IN_DATABASE + "psql -U shop -c 'insert into kept values (" + lastRow + ")'");
    SERVER.run("for file in {1.." + FILES + "}; do echo " + lastRow + " > /srv/files/$file; done; sync -f /srv/files");
    return lastRow;
  }

  private static void assertData(int row) {
    assertThat(awaitOutput(IN_DATABASE + "psql -U shop -Atc 'select max(id) from kept'")).isEqualTo(Integer.toString(row));
    assertThat(awaitOutput("swarmctl task exec shop_files.1 sh -c 'cat /files/* | uniq -c'")).isEqualTo(FILES + " " + row);
    type(IN_DATABASE + "pg_amcheck -U shop --install-missing --heapallindexed shop");
    assertThat(SERVER.run(PAUSED)).isEmpty();
  }

  /** Starts the command, and stops the daemon and its cgroup as soon as the condition holds. Idle data would need no pause. */
  private static void freezeDuring(String command, String condition) {
    SERVER.run("""
        daemon=$(systemctl show -P MainPID swarmd)
        busy=$(echo /var/lib/docker/volumes/shop_files.1.data.????????/_data)/busy
        setsid swarmctl %s > /tmp/command.log 2>&1 &
        until { %s; } > /dev/null; do : > $busy; kill -0 $! || { cat /tmp/command.log; exit 1; }; done
        kill -STOP $daemon $(pgrep -P $daemon | grep -vxFf <(pgrep -f 'PauseGuar[d]')) || true
        systemctl kill --signal=STOP swarmd
        """.formatted(command, condition));
  }

  private static void cutPowerDuring(String command, String condition) {
    freezeDuring(command, condition);
    SERVER.cutPower();
    SERVER.switchOn();
  }

  /** The leader continues the interrupted runs, and refuses a restore until then, except between two runs. */
  private static void awaitEndOfRuns() {
    awaitOutput("volumes=$(swarmctl volume ls --local) && [[ $volumes != *'is waiting for other backups'* ]]");
    awaitOutput("swarmctl stack restore --dry-run shop");
  }

  @ParameterizedTest
  @EnumSource
  void backupContinues(BackupStep step) {
    int saved = write();

    cutPowerDuring("stack backup shop", step.condition);

    assertData(saved);
    awaitEndOfRuns();
    write();
    type("swarmctl stack restore --force shop");
    assertData(saved);
    assertThat(SERVER.run("find /var/lib/docker/swarmd-backups/rounds -type f")).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void restoreContinuesAndCanBeUndone(RestoreStep step) {
    int saved = write();
    type("swarmctl stack backup shop");
    int later = write();

    cutPowerDuring("stack restore --force shop", step.condition);

    awaitEndOfRuns();
    assertData(saved);
    type("swarmctl stack restore --force --undo shop");
    assertData(later);
  }

  @Test
  void killedDaemonLeavesNoTaskPaused() {
    int saved = write();
    freezeDuring("stack backup shop", BackupStep.PAUSE.condition);
    SERVER.run(BackupStep.PAUSE.condition);

    SERVER.run("systemctl kill --signal=KILL swarmd");

    SERVER.awaitSuccess("[ -z \"$(" + PAUSED + ")\" ]");
    awaitEndOfRuns();
    assertData(saved);
  }
}
