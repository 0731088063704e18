package io.swarmd.interop.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.identity.file.Directories;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmctl;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.StackCopy;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Backs up real databases under writes with the default settings, restores them, and runs their own checks. */
@Tag("soak")
@Timeout(3600)
@ExtendWith(SharedApplicationServer.class)
@ResourceLock(value = SharedApplicationServer.LOCK, mode = ResourceAccessMode.READ)
@Execution(ExecutionMode.CONCURRENT)
class StackBackupsSoakTest {

  private static final int ROUNDS = Integer.getInteger("backups.rounds", 2);
  private static final long SEED = Long.getLong("backups.seed", 1);
  private static final int MAX_ROWS_BEFORE_BACKUP = 200;

  private static Swarmctl swarmctl;

  /** Shell commands for a task. The load writes until the task stops, and the check fails if the database is damaged. */
  private record Database(String service, String load, String count, String check) {}

  @BeforeAll
  static void addTarget(ApplicationServer swarm, @TempDir Path directory) {
    Tools.need("restic");
    swarmctl = swarm.swarm().swarmctl();
    swarmctl.shows("backup", "target", "add", "attic", "node:" + swarmctl.shows("node", "ls", "-q") + ":" + directory);
  }

  private static Output exec(String service, String script) {
    return swarmctl.run("task", "exec", service + ".1", "sh", "-c", script);
  }

  /** Repeats the script until the task is ready for it. */
  private static String awaitOutput(String service, String script) {
    return await(script).atMost(Swarm.PATIENCE).pollInterval(Duration.ofMillis(500))
        .until(() -> exec(service, script), Output::succeeded).text().strip();
  }

  private static long rows(Database database) {
    return Long.parseLong(awaitOutput(database.service(), database.count()));
  }

  private static String tasks(Site site) {
    return swarmctl.shows("stack", "ps", "-q", site.stack());
  }

  private static void restoreBackupsUnderLoad(Site site, String data, Database database) throws IOException {
    swarmctl.shows("backup", "enable", site.stack());
    Random random = new Random(SEED);
    for (int round = 0; round < ROUNDS; round++) {
      long wanted = rows(database) + 1 + random.nextInt(MAX_ROWS_BEFORE_BACKUP);
      exec(database.service(), "(" + database.load() + ") > /tmp/load 2>&1 < /dev/null &").orFail();
      long acknowledged = await("rows").atMost(Swarm.PATIENCE).until(() -> rows(database), count -> count >= wanted);
      site.awaitRelease("1");
      String tasks = tasks(site);
      try (SteadyClient client = site.steadyClient("/")) {
        assertThat(swarmctl.shows("stack", "backup", site.stack())).contains(VolumeNames.describe(data) + " is backed up");
        assertThat(client.failures()).isEmpty();
      }
      assertThat(tasks(site)).isEqualTo(tasks);
      long afterBackup = rows(database);
      long written = await("later rows").atMost(Swarm.PATIENCE).until(() -> rows(database), count -> count > afterBackup);

      swarmctl.shows("stack", "restore", "--force", site.stack());

      assertThat(rows(database)).isBetween(acknowledged, written - 1);
      exec(database.service(), database.check()).orFail();
    }
    assertThat(swarmctl.shows("backup", "test", site.stack()))
        .containsPattern(Pattern.quote(VolumeNames.describe(data)) + ", backup of \\S+: started");
  }

  /** The file is broken only during the backup. */
  private static void brokenFileFailsTheRestoreTest(Site site, Database database, String file) {
    exec(database.service(), "cp -p %1$s /tmp/good; yes | head -c 8192 | dd of=%1$s conv=notrunc".formatted(file)).orFail();
    swarmctl.shows("stack", "backup", site.stack());
    exec(database.service(), "dd if=/tmp/good of=%s bs=8192 count=1 conv=notrunc".formatted(file)).orFail();

    assertThat(swarmctl.run("backup", "test", site.stack()).text()).contains("failed: on the restored files, service ");
    assertThat(swarmctl.run("status").text()).contains("the restore test failed");
  }

  private static void copyHasTheBackupAndItsOwnFiles(Site site, Database database) throws IOException {
    String copy = site.stack() + "2";
    long rows = rows(database);
    try {
      swarmctl.shows("stack", "restore", "--force", "--as", copy, site.stack());
      Database copied = new Database(database.service().replace(site.stack(), copy), database.load(), database.count(), "");
      assertThat(rows(copied)).isEqualTo(rows);
      exec(copied.service(), "(" + copied.load() + ") > /tmp/load 2>&1 < /dev/null &").orFail();
      await("rows of the copy").atMost(Swarm.PATIENCE).until(() -> rows(copied), count -> count > rows);
      assertThat(rows(database)).isEqualTo(rows);
    } finally {
      swarmctl.run("stack", "rm", copy);
      Directories.deleteTree(Path.of(StackCopy.DIRECTORY, copy));
    }
  }

  private static Database postgres(Site site, String moreLoad) {
    return new Database(site.service("db"), moreLoad + "pgbench -n -R 50 -T 9999 -U notes notes",
        "psql -U notes -Atc 'select count(*) from pgbench_history'", """
            pg_amcheck -U notes --install-missing --heapallindexed notes && psql -U notes -Atc \
            'select sum(abalance) = (select sum(delta) from pgbench_history) from pgbench_accounts' | grep -x t""");
  }

  /** Checkpoints recycle the log, and tables come and go, while it is copied. */
  @Test
  void largePostgresIsCopiedOnline(ApplicationServer swarm) throws IOException {
    try (Site site = swarm.site(Application.DJANGO, "large-notes")) {
      // The writes to a tmpfs cannot be traced.
      Path directory = site.newDirectory("db");
      swarm.engine().machine().run("mount", "-t", "tmpfs", "tmpfs", directory.toString()).orFail();
      site.override("volumes: {db: {driver_opts: {type: none, o: bind, device: '%s'}}}".formatted(directory));
      site.install();
      exec(site.service("db"), "pgbench -i -q -s 10 -U notes notes").orFail();

      restoreBackupsUnderLoad(site, site.service("db"), postgres(site, "while psql -U notes -c 'drop table if exists scratch' "
          + "-c 'create table scratch as select generate_series(1, 9999)' -c checkpoint -c 'select pg_sleep(1)'; do :; done & "));

      exec(site.service("db"), "grep 'LABEL: swarmd' /var/lib/postgresql/data/backup_label.old").orFail();
      swarmctl.shows("stack", "backup", site.stack());
      awaitOutput(site.service("db"), "psql -U notes -Atc 'select count(*) from pg_replication_slots' | grep -x 0");
    }
  }

  @Test
  void postgresWithAStrictHealthCheck(ApplicationServer swarm) throws IOException {
    try (Site site = swarm.site(Application.DJANGO, "saved-notes")) {
      site.override("services: {db: {healthcheck: {test: [CMD, pg_isready, -h, localhost, -t, '0'], interval: 2s, retries: 1, "
          + "start_period: 5m}}}");
      site.install();
      exec(site.service("db"), "pgbench -i -q -U notes notes").orFail();

      Database database = postgres(site, "");
      restoreBackupsUnderLoad(site, site.service("db"), database);
      copyHasTheBackupAndItsOwnFiles(site, database);
      brokenFileFailsTheRestoreTest(site, database, "/var/lib/postgresql/data/global/pg_control");
    }
  }

  @Test
  void mariadbInAVolumeThatBindsADirectory(ApplicationServer swarm) throws IOException {
    try (Site site = swarm.site(Application.WORDPRESS, "saved-blog")) {
      site.override("volumes: {db: {driver_opts: {type: none, o: bind, device: '%s'}}}".formatted(site.newDirectory("db")));
      site.install();
      String client = "mariadb -uroot -pexample-root -N wordpress";
      exec(site.service("db"), client + " -e 'create table visits (id serial, page text, key (page(20)))'").orFail();

      restoreBackupsUnderLoad(site, site.service("db"), new Database(site.service("db"),
          "yes 'insert into visits (page) values (uuid()); do sleep(0.02);' | " + client,
          client + " -e 'select count(*) from visits'", client + " -e 'check table visits extended' | grep 'status.OK'"));
    }
  }

  @Test
  void sqliteInADirectory(ApplicationServer swarm) throws IOException {
    try (Site site = swarm.site(Application.SQLITE, "saved-guestbook")) {
      Path directory = site.newDirectory("data");
      site.override("services: {web: {volumes: ['%s:/data']}}".formatted(directory));
      site.install();
      String data = site.stack() + ":" + directory;
      String python = "python3 -c 'import sqlite3, time; db = sqlite3.connect(\"/data/guestbook.db\", 60, 0, None)\n%s'";
      Database database = new Database(site.service("web"),
          python.formatted("while True: db.execute(\"insert into entries values (random())\"); time.sleep(0.05)"),
          python.formatted("print(*db.execute(\"select count(*) from entries\").fetchone())"),
          python.formatted("assert db.execute(\"pragma integrity_check\").fetchall() == [(\"ok\",)]"));

      restoreBackupsUnderLoad(site, data, database);

      copyHasTheBackupAndItsOwnFiles(site, database);
      long restored = rows(database);
      swarmctl.shows("stack", "restore", "--force", "--undo", site.stack());
      assertThat(rows(database)).isGreaterThan(restored);
      restoreReturnsTheRevisionToo(site);
      brokenFileFailsTheRestoreTest(site, database, "/data/guestbook.db");
      liveBackupReplacesADeletedDirectory(site, directory, database);
    }
  }

  private static void restoreReturnsTheRevisionToo(Site site) throws IOException {
    site.deploy(Map.of("RELEASE", "2")).orFail();
    site.awaitRelease("2");

    // The restore of each round before the last backup has added a revision.
    assertThat(swarmctl.shows("stack", "restore", "--force", site.stack()))
        .contains("services: revision " + ROUNDS + ", with its secrets and configs");

    site.awaitRelease("1");
    assertThat(swarmctl.shows("stack", "restore", "--dry-run", site.stack())).doesNotContain("revision");
  }

  private static void liveBackupReplacesADeletedDirectory(Site site, Path directory, Database database) throws IOException {
    long rows = rows(database);
    swarmctl.shows("service", "update", "--detach", "--label-add", BackupLabels.LIVE_MOUNTS + "=/data", database.service());
    assertThat(swarmctl.shows("backup", "ls", site.stack())).contains(" live ");
    swarmctl.shows("stack", "backup", site.stack());
    Directories.deleteTree(directory);
    assertThat(swarmctl.run("stack", "backup", site.stack()).text()).contains("its node has no directory " + directory);

    swarmctl.shows("volume", "restore", "--force", site.stack() + ":" + directory);

    assertThat(rows(database)).isEqualTo(rows);
  }
}
