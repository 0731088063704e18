package io.swarmd.interop.beside;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.model.release.Release;
import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import io.swarmd.testtools.program.BuiltProgram;
import io.swarmd.testtools.program.ReleasedBuild;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** PostgreSQL under load on three machines with real Engines, backed up to SeaweedFS, through the launcher of swarmctl. */
@Tag("soak")
@Timeout(1800)
class VolumeBackupsSoakTest {

  private static final Duration LONG = Duration.ofMinutes(6);
  private static final String BIN = "/usr/lib/postgresql/15/bin";
  /** The tasks use this machine's PostgreSQL. File owners are set only for a new database, so a restore must preserve them. */
  private static final String FILE = """
      x-task: &task
        image: IMAGE
        environment: {PATH: "BIN:/usr/bin", PGUSER: postgres, PGHOST: /tmp}
        deploy: {restart_policy: {delay: 0s}}
      services:
        db:
          <<: *task
          stop_signal: SIGINT
          volumes: ["db:/data", "/usr:/usr:ro", "/etc/passwd:/etc/passwd:ro"]
          command:
            - bash
            - -ec
            - |
              chmod 1777 /tmp
              as="setpriv --reuid postgres --regid 1 --clear-groups"
              [ -e /data/PG_VERSION ] || { chown postgres /data; $$as initdb -N /data; }
              (until pg_isready; do sleep 0.2; done; psql -c 'table pgbench_branches' || pgbench -i -s 2
               exec pgbench -n -R 50 -T 9999) > /tmp/load 2>&1 &
              exec $$as postgres -D /data -k /tmp
        notes:
          <<: *task
          stop_grace_period: 0s
          command: [sleep, "9999"]
          volumes: ["notes:/data", "dump:/dump", "/usr:/usr:ro"]
      volumes:
        db: {labels: {swarmd.backup: "WHEN", swarmd.backup.to: offsite, swarmd.backup.how: "HOW"}}
        notes: {labels: {swarmd.backup: "0 0 29 2 *", swarmd.backup.how: live, swarmd.backup.keep: "2"}}
        dump: {labels: {swarmd.backup: "0 0 29 2 *", swarmd.backup.how: "sh -c 'cat /dump/rows; test -e /dump/good'"}}
      """.replace("IMAGE", PythonImage.NAME).replace("BIN", BIN);
  private static final String NEVER = "0 0 29 2 *";

  @TempDir
  private Path kept;
  private MachineSwarm machines;
  private Daemon weed;
  private String keys = "AWS_ACCESS_KEY_ID=the-key\nAWS_SECRET_ACCESS_KEY=the-secret\n";

  @AfterEach
  void stop() throws IOException {
    if (machines != null) {
      machines.close();
    }
  }

  private void startShop(int managers) throws IOException {
    Machine.needPrograms();
    Tools.need("restic", "weed", "curl");
    assumeThat(Path.of(BIN, "pg_amcheck")).exists();
    startSwarm(managers);
    keys += swarmctl("backup", "target", "add", "offsite", repository(), "--keys", keysFile()).orFail().lines()
        .filter(line -> line.startsWith("RESTIC_PASSWORD=")).findFirst().orElseThrow() + "\n";
    assertThat(deploy("0 25 * * *", "stop").text()).contains("volume shop_db: label swarmd.backup");
    deploy(NEVER, "stop").orFail();
    awaitRowsAbove(0);
  }

  @Test
  void rowsOutliveFailuresTheHomeAndTheSwarm() throws Exception {
    startShop(3);
    liveBackupsAreRestoredByTheirTime();
    dumpThatFailsIsNoBackup();
    long rows = backupOutlivesTheLeader();
    restoreOutlivesTheHome(rows);
    scheduledDumpHasTheRows(rows);
    newSwarmNeedsOnlyTheTarget(rows);
  }

  private void liveBackupsAreRestoredByTheirTime() {
    String container = container("shop_notes");
    for (String note : List.of("one", "two", "three")) {
      in("shop_notes", "echo " + note + " > /data/note").orFail();
      swarmctl("volume", "backup", "shop_notes").orFail();
    }
    assertThat(container("shop_notes")).isEqualTo(container);
    awaitBackups("shop_notes", 2);
    List<String> listed = swarmctl("volume", "backups", "shop_notes").orFail().lines().skip(2).toList();
    swarmctl("volume", "restore", "-f", "shop_notes", "--at", listed.getFirst().split(" +")[1]).orFail();
    await().atMost(LONG).ignoreExceptions().until(() -> in("shop_notes", "cat /data/note").orFail().strip(), "two"::equals);
    assertThat(report(swarmctl("volume", "ls", "--local").orFail())).contains("shop_notes.before-", "in use; backed up 2");
    assertThat(restic("dump --host shop latest /shop_notes/note").orFail().strip()).isEqualTo("three");
    assertThat(swarmctl("volume", "ls", "--local").orFail()).contains("left by a restore, stays until");
    assertThat(in("shop_notes", "cat /data/note").orFail().strip()).isEqualTo("two");
  }

  private void dumpThatFailsIsNoBackup() {
    in("shop_notes", "echo whole > /dump/rows; touch /dump/good").orFail();
    swarmctl("volume", "backup", "shop_dump").orFail();
    in("shop_notes", "echo half > /dump/rows; rm /dump/good").orFail();
    assertThat(report(swarmctl("volume", "backup", "shop_dump").text())).contains("the dump command ended with 1");
    assertThat(backups("shop_dump")).hasSize(1);
    assertThat(swarmctl("volume", "restore", "shop_dump").orFail()).contains("whole").doesNotContain("half");
    assertThat(swarmctl("volume", "ls", "--local").orFail()).containsPattern("shop_dump .* the backup failed");
  }

  /** Returns the minimum number of rows in the backup. */
  private long backupOutlivesTheLeader() {
    swarmctl("volume", "backup", "shop_db").orFail();
    List<String> before = backups("shop_db");
    // Only the leader is to fail.
    Swarmd home = nodeOf("shop_db");
    while (machines.leader() == home) {
      home.stop();
      home.start();
      machines.awaitReady();
    }
    long rows = awaitRowsAbove(awaitRowsAbove(0));
    Swarmd leader = machines.leader();
    Swarmd other = machines.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
    CompletableFuture<Output> backup = CompletableFuture.supplyAsync(() -> swarmctl(other, "volume", "backup", "shop_db"));
    await().atMost(LONG).pollInterval(Duration.ofMillis(100))
        .until(() -> machines.nodes().stream().noneMatch(node -> machines.engineOf(node).container("shop_db").isPresent()));
    leader.kill();
    assertThat(backup).isNotDone();
    leader.start();
    report(backup.join().orFail());
    machines.awaitReady();
    assertThat(backups("shop_db")).containsAll(before).hasSizeGreaterThan(before.size());
    awaitRowsAbove(rows);
    return rows;
  }

  private void restoreOutlivesTheHome(long rows) {
    Swarmd home = nodeOf("shop_db");
    MachineSwarm.cutPower(home);
    Swarmd next = machines.running();
    await().atMost(LONG).until(() -> swarmctl("volume", "ls", "--local").text().contains("has volume shop_db: it is down"));
    assertThat(swarmctl("volume", "restore", "-f", "shop_db").text()).contains("has lost its home", "--node");
    report(swarmctl("volume", "restore", "-f", "shop_db", "--node", next.machine().name()).orFail());
    requireSoundDatabase(rows);
    assertThat(nodeOf("shop_db")).isSameAs(next);
  }

  private void requireSoundDatabase(long rows) {
    awaitRowsAbove(0);
    // The load continues, so only rows from before this start count.
    assertThat(Long.parseLong(sql("select count(*) from pgbench_history where mtime < pg_postmaster_start_time()")))
        .isGreaterThanOrEqualTo(rows);
    assertThat(sql("select (select sum(abalance) from pgbench_accounts) = (select sum(delta) from pgbench_history),"
        + " (select count(*) from pgbench_accounts)")).isEqualTo("t|200000");
    in("shop_db", "pg_amcheck --install-missing --heapallindexed postgres").orFail();
    report("pg_amcheck passes with at least " + rows + " rows of history");
  }

  private void scheduledDumpHasTheRows(long rows) throws IOException {
    deploy("@every 20s", "pg_dumpall").orFail();
    await().atMost(LONG).until(() -> swarmctl("volume", "backups", "shop_db").text().contains("dump"));
    deploy(NEVER, "stop").orFail();
    // A dump is much smaller than the files.
    await().atMost(LONG).until(() -> swarmctl("volume", "accept", "shop_db").succeeded());
    Path dump = kept.resolve("dump.sql");
    machines.running().machine().run("sh", "-c", Checkout.file("bin/swarmctl") + " --socket " + machines.running().socket()
        + " volume restore shop_db > " + dump).orFail();
    List<String> lines = Files.readAllLines(dump);
    assertThat(lines).contains("-- PostgreSQL database cluster dump complete").hasSizeGreaterThan(200_000 + (int) rows);
    report("the dump has " + Files.size(dump) + " bytes");
    awaitRowsAbove(rows);
    await().atMost(LONG).until(() -> swarmctl("volume", "backup", "shop_db").succeeded());
  }

  @Test
  void mistakesLoseNoBackup() throws IOException {
    Machine.needPrograms();
    Tools.need("restic");
    machines = MachineSwarm.builder().managers(1).executor(TaskExecutor.containersOfInstalledEngine()).start();
    swarmctl("backup", "target", "add", "attic", "node:m1:" + kept.resolve("attic")).orFail();
    deployFiles("10m");
    onFiles("head -c 1M /dev/urandom > rows; truncate -s 50M sparse");
    report(swarmctl("volume", "backup", "shop_files").orFail());

    shrinkKeepsTheGoodBackup();
    slowBackupIsCancelledOrCutShort();
    restartLeavesNoLockAndReplacedFilesExpire();
    lostObjectIsFound();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void backupsOfThePreviousReleaseOutliveAnUpgrade(boolean managerFirst) throws Exception {
    Machine.needPrograms();
    Tools.need("restic");
    BuiltProgram released = ReleasedBuild.program(Release.PREVIOUS.commit(), "swarmd");
    machines = MachineSwarm.builder().managers(1).workers(1).program(released)
        .executor(TaskExecutor.containersOfInstalledEngine()).start();
    swarmctl("node", "pause", "m1").orFail();
    swarmctl("backup", "target", "add", "attic", "node:m1:" + kept.resolve("attic")).orFail();
    swarmctl("cluster", "backups", "--now").orFail();
    releasedSwarmctl(filesDeploy("10m")).orFail();
    onFiles("echo saved > rows");
    releasedSwarmctl("volume", "backup", "shop_files").orFail();
    String first = backups("shop_files").getFirst();

    for (Swarmd node : managerFirst ? machines.nodes() : machines.nodes().reversed()) {
      node.stop();
      node.upgrade();
      node.start();
      await().atMost(LONG).ignoreExceptions().until(() -> machines.swarm().ready(node.machine().name())
          .flatMap(its -> Release.of(its.getDescription())), Optional.of(Release.CURRENT)::equals);
      machines.awaitReady();
      if (node == (managerFirst ? machines.nodes().getFirst() : machines.nodes().getLast())) {
        assertThat(report(swarmctl("volume", "backup", "shop_files").text())).contains("Error: ", "upgrade");
        assertThat(backups("shop_files")).containsExactly(first);
        container("shop_db");
      }
    }
    onFiles("echo lost > rows");
    report(await().atMost(LONG).until(() -> swarmctl("volume", "restore", "-f", "shop_files"), Output::succeeded).text());
    assertThat(onFiles("cat rows")).isEqualTo("saved");
    container("shop_db");
    assertThat(releasedSwarmctl("volume", "backup", "shop_files").orFail()).doesNotContain("Warning");
    assertThat(awaitBackups("shop_files", 1)).as("the label keeps one").doesNotContain(first);
  }

  private Output releasedSwarmctl(String... words) throws Exception {
    List<String> command = new ArrayList<>(ReleasedBuild.program(Release.PREVIOUS.commit(), "swarmctl").command());
    Collections.addAll(command, "--socket", machines.running().socket().toString());
    Collections.addAll(command, words);
    return Output.of(machines.running().machine().command(command), new byte[0], LONG);
  }

  private void deployFiles(String maxDowntime) throws IOException {
    swarmctl(filesDeploy(maxDowntime)).orFail();
  }

  private String[] filesDeploy(String maxDowntime) throws IOException {
    Path file = Files.writeString(kept.resolve("compose.yaml"), """
        services:
          db: {image: %s, command: [sleep, "9999"], stop_grace_period: 0s, volumes: ["files:/data"]}
        volumes:
          files: {labels: {swarmd.backup: "%s", swarmd.backup.keep: "1", swarmd.backup.max-downtime: %s}}
        """.formatted(PythonImage.NAME, NEVER, maxDowntime));
    return new String[] {"stack", "deploy", "--wait", "--resolve-image", "never", "-c", file.toString(), "shop"};
  }

  private String onFiles(String line) {
    Swarmd node = machines.nodes().getLast();
    String files = machines.engineOf(node).docker("volume", "inspect", "--format", "{{.Mountpoint}}", "shop_files").orFail();
    return node.machine().run("sh", "-ec", "cd " + files + "; " + line).orFail();
  }

  private void shrinkKeepsTheGoodBackup() {
    String good = backups("shop_files").getFirst();
    onFiles("rm sparse");
    for (int repeat = 0; repeat < 2; repeat++) {
      assertThat(report(swarmctl("volume", "backup", "shop_files").orFail())).contains("shrank from 51 MiB", good);
    }
    assertThat(swarmctl("volume", "restore", "-f", "shop_files").text()).contains("shrank", "--at");
    report(swarmctl("volume", "restore", "copy", "--from", "shop_files", "--at", good).orFail());
    onFiles("cmp rows ../../copy/_data/rows");
    assertThat(onFiles("du -m ../../copy/_data/sparse").startsWith("50"))
        .isEqualTo(client("restic version").orFail().startsWith("restic 0.14."));
    report(swarmctl("volume", "accept", "shop_files").orFail());
  }

  /** Reading the holes of a file takes restic hours, and no space. */
  private void slowBackupIsCancelledOrCutShort() throws IOException {
    onFiles("truncate -s 1T endless");
    CompletableFuture<Output> backup = backupInProgress();
    report(swarmctl("volume", "cancel", "shop_files").orFail());
    assertThat(backup.join().text()).contains("it was cancelled");
    assertThat(isUploading()).isFalse();

    deployFiles("15s");
    backup = backupInProgress();
    onFiles("truncate -s 1T later; truncate -s 0 endless");
    assertThat(report(backup.join().text())).contains("within the downtime limit of 15s");
    assertThat(isUploading()).isFalse();
    container("shop_db");
    onFiles("rm later");
    assertThat(backups("shop_files")).hasSize(3);
    deployFiles("10m");
  }

  private CompletableFuture<Output> backupInProgress() {
    CompletableFuture<Output> backup = CompletableFuture.supplyAsync(() -> swarmctl("volume", "backup", "shop_files"));
    await().atMost(LONG).until(this::isUploading);
    return backup;
  }

  private boolean isUploading() {
    return machines.running().machine().run("sh", "-c", "ls -l /proc/[0-9]*/fd | grep -q '/upload-.*/shop_files/'").succeeded();
  }

  private void restartLeavesNoLockAndReplacedFilesExpire() {
    Swarmd node = machines.running();
    onFiles("truncate -s 1T endless");
    var _ = backupInProgress();
    node.kill();
    assertThat(kept.resolve("attic/locks")).isNotEmptyDirectory();
    node.startWithProperty("swarmd.backup.retention=PT5S");
    machines.awaitReady();
    onFiles("truncate -s 0 endless");
    await().atMost(LONG).until(() -> swarmctl("volume", "ls", "--local").text().contains("in use; backed up"));
    awaitBackups("shop_files", 1);
    assertThat(client("ls attic/snapshots").orFail()).as("no pre-upload is left").hasLineCount(1);

    assertThat(report(swarmctl("volume", "restore", "-f", "shop_files").orFail())).contains("--undo");
    await().atMost(LONG).until(() -> !machines.engineOf(node).docker("volume", "ls").orFail().contains(".before-"));
    onFiles("cmp rows ../../copy/_data/rows");
  }

  private void lostObjectIsFound() {
    client("find attic/data -type f -size +500k -delete").orFail();
    assertThat(report(swarmctl("volume", "restore", "-f", "shop_files").text())).contains("the restore failed", "<data/");
    report(swarmctl("volume", "backup", "shop_files").text());
    await().atMost(LONG).pollInterval(Duration.ofSeconds(2)).untilAsserted(() ->
        assertThat(swarmctl("volume", "ls", "--local").text()).contains("failed its check", "does not exist"));
    assertThat(backups("shop_files")).hasSize(2);
  }

  @Test
  void targetThatIsDownLosesNothing() throws Exception {
    startShop(1);
    report(swarmctl("volume", "backup", "shop_db").orFail());
    awaitRowsAbove(0);
    List<String> before = backups("shop_db");
    String container = container("shop_db");
    weed.stop();
    assertThat(report(swarmctl("volume", "backup", "shop_db").text())).contains("the backup failed: target offsite");
    assertThat(container("shop_db")).as("no task is stopped in vain").isEqualTo(container);
    startWeed();
    assertThat(backups("shop_db")).isEqualTo(before);
    restic("check --no-lock --read-data").orFail();
    report(swarmctl("volume", "backup", "shop_db").orFail());
  }

  @Test
  void directoryOfANodeOutlivesFailuresAndTheHome() throws Exception {
    Machine.needPrograms();
    Tools.need("restic");
    assumeThat(Path.of(BIN, "pg_amcheck")).exists();
    machines = MachineSwarm.builder().managers(3).workers(1).executor(TaskExecutor.containersOfInstalledEngine()).start();
    // Otherwise the home may be the leader and transfer leadership to the node with the directory, which is then killed.
    String first = machines.leader().machine().name();
    swarmctl("node", "pause", first).orFail();
    deploy(NEVER, "stop").orFail();
    awaitRowsAbove(0);
    Swarmd keeper = machines.nodes().reversed().stream()
        .filter(node -> node != nodeOf("shop_db") && node != machines.leader()).findFirst().orElseThrow();
    Function<String, Output> onKeeper = line -> keeper.machine().run("sh", "-c", "cd " + kept + " && " + line);
    onKeeper.apply("mkdir disk && mount -t tmpfs -o size=300m tmpfs disk").orFail();
    String password = swarmctl("backup", "target", "add", "offsite", "node:" + keeper.machine().name() + ":" + kept + "/disk")
        .orFail().lines().filter(line -> line.startsWith("RESTIC_PASSWORD=")).findFirst().orElseThrow();
    long rows = backupOutlivesTheLeader();

    List<String> before = backups("shop_db");
    in("shop_db", "head -c 150M /dev/urandom > /data/noise").orFail();
    onKeeper.apply("fallocate -l $(($(df -B1 --output=avail disk | tail -1) - 10000000)) disk/filler").orFail();
    assertThat(report(swarmctl("volume", "backup", "shop_db").text()))
        .contains("the backup failed: target offsite", "No space left on device");
    awaitRowsAbove(0);
    onKeeper.apply("rm disk/filler").orFail();
    assertThat(backups("shop_db")).isEqualTo(before);
    awaitRowsAbove(rows);

    String container = container("shop_db");
    keeper.kill();
    assertThat(report(swarmctl("volume", "backup", "shop_db").text())).contains("node " + keeper.machine().name());
    assertThat(container("shop_db")).as("no task is stopped in vain").isEqualTo(container);
    keeper.start();
    machines.awaitReady();
    report(swarmctl("volume", "backup", "shop_db").orFail());
    onKeeper.apply(password + " restic -q --no-cache -r disk check --no-lock --read-data").orFail();
    assertThat(swarmctl("volume", "restore", "-f", "shop_db", "--node", first).text()).contains(first + " is paused");
    swarmctl("node", "activate", first).orFail();
    restoreOutlivesTheHome(rows);
  }

  @Test
  void membersHaveTheBackupsAndCommandsOfTheirTeamAlone() throws IOException {
    Machine.needPrograms();
    Tools.need("restic", "weed", "curl");
    startSwarm(1);
    swarmctl("access", "apply", Files.writeString(kept.resolve("access.yml"), """
        viewers: [games]
        teams:
          shop: {members: [daemon], stacks: [shop], quota: {tasks: 2}}
          pay: {members: [bin], stacks: [pay]}
        """).toString()).orFail();
    as("daemon", "backup target add shop_off " + repository() + " --keys " + keysFile()).orFail();
    as("daemon", "stack deploy --wait --resolve-image never -c " + Files.writeString(kept.resolve("compose.yaml"), """
        services:
          db: {image: %s, command: [sleep, "9999"], stop_grace_period: 0s, volumes: ["db:/data", "files:/files"]}
        volumes:
          db: {labels: {swarmd.backup: "%s", swarmd.backup.how: cat /data/rows}}
          files: {}
        """.formatted(PythonImage.NAME, NEVER)) + " shop").orFail();
    assertThat(as("daemon", "volume backup shop_db").text()).contains("ended with 1: cat: /data/rows");
    assertThat(as("games", "volume ls").orFail()).contains("the backup failed").doesNotContain("/data/rows");
    as("daemon", "service run shop_db -- sh -c 'echo row > /data/rows'").orFail();
    as("daemon", "volume backup shop_db").orFail();
    assertThat(as("daemon", "volume restore shop_db 2> /dev/null").orFail()).isEqualTo("row");
    as("daemon", "volume backup shop_files").orFail();
    as("daemon", "volume restore -f shop_files").orFail();
    as("daemon", "volume restore -f --undo shop_files").orFail();

    for (String other : List.of("bin", "games")) {
      assertThat(List.of("volume backup shop_db", "volume restore shop_db", "backup target rm -f shop_off",
          "volume restore -f --undo shop_files", "volume restore pay_copy --from shop_files", "volume cancel shop_db",
          "volume accept shop_db", "service run shop_db -- cat /data/rows"))
          .allSatisfy(line -> assertThat(as(other, line).text()).containsPattern("^Error: .*(may not|not found)"));
    }
    as("daemon", "service scale shop_db=2").orFail();
    assertThat(as("daemon", "service run shop_db -- cat /data/rows").text()).contains("team shop: 2 of 2 tasks used");
    assertThat(report(as("daemon", "audit").orFail())).containsSubsequence("create backup-target shop_off",
        "exec task shop_db-run-", "backup volume shop_db  to shop_off", "daemon socket read volume shop_db  dump ",
        "restore volume shop_files", "undo on node");
    assertThat(as("bin", "audit").orFail()).doesNotContain("shop");
  }

  /** Runs swarmctl with an account of the machine, which may still open the files of the build and of this test. */
  private Output as(String account, String line) {
    return Output.of(machines.running().machine().command(List.of("sh", "-c", "setpriv --reuid=" + account
        + " --regid=65534 --clear-groups --securebits=+no_setuid_fixup --inh-caps=+dac_override --ambient-caps=+dac_override "
        + Checkout.file("bin/swarmctl") + " -H " + machines.running().dockerHost() + " " + line)), new byte[0], LONG);
  }

  private void newSwarmNeedsOnlyTheTarget(long rows) throws Exception {
    assertThat(swarmctl("backup", "target", "rm", "-f", "offsite").orFail()).contains("offsite");
    await().atMost(LONG).until(() -> swarmctl("volume", "ls", "--local").text().contains("the swarm has no target offsite"));
    machines.nodes().forEach(node -> assertThat(node.log()).content()
        .doesNotContain("the-secret", keys.strip().split("WORD=")[1]));
    weed.stop();
    client("cp -a s3 saved").orFail();
    machines.close();

    startSwarm(1);
    keys = keys.replace("the-key", "reader");
    swarmctl("backup", "target", "add", "offsite", repository(), "--keys", keysFile(), "--read-only").orFail();
    assertThat(swarmctl("volume", "restore", "shop_db").text()).contains("is from another swarm", "was restored");
    assertThat(swarmctl("volume", "backup", "shop_db").text()).contains("target offsite is read-only");
    assertThat(swarmctl("cluster", "backups", "--now").orFail()).doesNotContain("offsite");
    deploy(NEVER, "stop").orFail();
    requireSoundDatabase(rows);
  }

  private void startSwarm(int managers) throws IOException {
    machines = MachineSwarm.builder().managers(managers).executor(TaskExecutor.containersOfInstalledEngine()).start();
    Files.writeString(kept.resolve("s3.json"), """
        {"identities": [{"name": "shop", "credentials": [{"accessKey": "the-key", "secretKey": "the-secret"}],
          "actions": ["Admin", "Read", "Write", "List"]},
          {"name": "reader", "credentials": [{"accessKey": "reader", "secretKey": "the-secret"}],
          "actions": ["Read", "List"]}]}""");
    client("mkdir -p s3 saved && mount -t tmpfs -o size=400m tmpfs s3 && cp -a saved/. s3 && rm -r saved").orFail();
    startWeed();
  }

  /** Some of its sockets are in /tmp, named after its ports. */
  private void startWeed() {
    weed = machines.client().daemon(kept.resolve("weed.log"), List.of("weed", "server", "-dir=" + kept.resolve("s3"),
        "-ip=127.0.0.1", "-master.telemetry=false", "-master.port=19533", "-master.volumeSizeLimitMB=100", "-volume.port=18280",
        "-volume.max=50", "-filer.port=18788", "-filer.localSocket=" + kept.resolve("filer.sock"), "-s3", "-s3.port=18533",
        "-s3.ip.bind=" + machines.ipv4(machines.client()), "-s3.port.iceberg=0", "-s3.config=" + kept.resolve("s3.json"),
        "-s3.localSocket=" + kept.resolve("s3.sock")));
    await().atMost(Swarm.PATIENCE).until(() -> client("curl -s " + repository().substring("s3:".length())).succeeded());
  }

  private String repository() {
    return "s3:http://" + machines.ipv4(machines.client()) + ":18533/backups";
  }

  private String keysFile() throws IOException {
    return Files.writeString(kept.resolve("keys"), keys).toString();
  }

  private Output client(String line) {
    return Output.of(machines.client().command(List.of("sh", "-c", "cd " + kept + " && " + line)), new byte[0], LONG);
  }

  private Output restic(String words) {
    return client(keys.replace('\n', ' ') + "restic -q --no-cache -r " + repository() + " " + words);
  }

  private Output deploy(String when, String how) throws IOException {
    Path file = Files.writeString(kept.resolve("compose.yaml"), FILE.replace("WHEN", when).replace("\"HOW\"", how));
    return swarmctl("stack", "deploy", "--detach", "--resolve-image", "never", "-c", file.toString(), "shop");
  }

  /** Old ones expire after the command has ended. */
  private List<String> awaitBackups(String volume, int count) {
    return await().atMost(LONG).pollInterval(Duration.ofSeconds(5)).ignoreExceptions()
        .until(() -> backups(volume), ids -> ids.size() == count);
  }

  private List<String> backups(String volume) {
    return swarmctl("volume", "backups", "-q", volume).orFail().lines().toList();
  }

  private Output swarmctl(String... words) {
    return swarmctl(machines.running(), words);
  }

  private static Output swarmctl(Swarmd manager, String... words) {
    return Output.of(manager.machine().command(Stream.concat(Stream.of(Checkout.file("bin/swarmctl").toString(), "--socket",
        manager.socket().toString()), Stream.of(words)).toList()), new byte[0], LONG);
  }

  private Swarmd nodeOf(String service) {
    return await(service + " runs").atMost(LONG).until(() -> machines.nodes().stream()
        .filter(node -> node.isAlive() && machines.engineOf(node).container(service).isPresent()).findFirst(),
        Optional::isPresent).orElseThrow();
  }

  private String container(String service) {
    return machines.engineOf(nodeOf(service)).container(service).orElseThrow();
  }

  private Output in(String service, String line) {
    Engine engine = machines.engineOf(nodeOf(service));
    return engine.docker("exec", engine.container(service).orElseThrow(), "bash", "-c", line);
  }

  private String sql(String query) {
    return in("shop_db", "psql -Atc '" + query + "'").orFail().strip();
  }

  private long awaitRowsAbove(long rows) {
    return await().atMost(LONG).ignoreExceptions()
        .until(() -> Long.parseLong(sql("select count(*) from pgbench_history")), found -> found > rows);
  }

  private static String report(String text) {
    System.out.println(LocalTime.now(ZoneOffset.UTC).withNano(0) + " " + text.strip());
    return text;
  }
}
