package io.swarmd.faults.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.release.Release;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.engine.Output;
import io.swarmd.testtools.program.ReleasedBuild;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An operator's mistakes with PostgreSQL, on a manager and two workers that were upgraded from the package of 0.4. */
@Tag("soak")
@Needs("mmdebstrap")
@Timeout(900)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DataMistakesSoakTest {
  private static final List<Machine> MACHINES =
      IntStream.rangeClosed(1, 3).mapToObj(number -> new Machine(number, Map.of("KIND", "container"))).toList();
  private static final Machine MANAGER = MACHINES.getFirst();
  private static final String NAMED = "db:/srv/data";
  private static final String ADD_TARGET = "swarmctl backup target add attic node:m1:/mnt/backups --keys keys.env";
  private static final String SNAPSHOTS = "env $(cat keys.env) restic -r /mnt/backups --no-lock snapshots --host ";
  /** The id of each snapshot begins a line. */
  private static final String IDS = " | grep -oE '^[0-9a-f]{8} ' | tr -d ' '";

  @BeforeAll
  @Timeout(1800)
  static void install(@TempDir Path directory) throws IOException, InterruptedException {
    Machine.prepare();
    Path released = Machine.deb(ReleasedBuild.program(Release.PREVIOUS.commit(), "swarmd").root(), "released");
    for (Machine machine : MACHINES) {
      machine.switchOn();
      machine.feed(Path.of("/usr/bin/restic"), "install /dev/stdin /usr/bin/restic");
      machine.install(released);
      machine.run("docker context create swarm --docker host=unix:///run/swarmd-docker.sock; docker context use swarm");
    }
    PostgresStack.importImages(MANAGER, directory);
    MANAGER.run("docker swarm init --availability pause");
    String token = MANAGER.run("docker swarm join-token -q worker");
    for (Machine worker : MACHINES.subList(1, MACHINES.size())) {
      worker.attempt("docker swarm join --token " + token + " " + MANAGER.address() + ":2377");
    }
    awaitNodes();
    MANAGER.run("echo RESTIC_PASSWORD=example-password > keys.env; " + ADD_TARGET);
  }

  private static void awaitNodes() {
    MANAGER.awaitSuccess("docker node ls | grep -c Ready | grep -x 3");
  }

  @AfterAll
  static void stop() {
    Machine.stopAll();
  }

  private static PostgresStack start(String name, String mounts) {
    return new PostgresStack(MANAGER, name).write("db", "pg", mounts, 2).start();
  }

  private static Machine home(PostgresStack stack) {
    return MACHINES.get(Integer.parseInt(MANAGER.run(stack.task("Node")).substring(1)) - 1);
  }

  private static void backUp(PostgresStack stack, int rows) {
    MANAGER.run("swarmctl volume backup " + stack.volume());
    stack.awaitRows(rows);
  }

  @AfterEach
  void removeStacks() {
    MANAGER.attempt("docker stack ls --format '{{.Name}}' | xargs -r docker stack rm");
  }

  @Test
  @Order(0)
  void upgradeKeepsVolumesAndBackups() {
    PostgresStack stack = start("old", NAMED);
    backUp(stack, 3);
    String task = MANAGER.run(stack.task("ID"));
    Machine home = home(stack);
    Path today = Machine.deb(Machine.ROOT, "today");
    MACHINES.forEach(machine -> machine.install(today));
    awaitNodes();

    home.awaitSuccess("test -s /var/lib/docker/volumes/old_db/swarmd-stamp");
    stack.awaitRows(3);
    assertThat(MANAGER.run(stack.task("ID"))).isEqualTo(task);
    stack.insert(1);
    MANAGER.run("swarmctl volume restore --force old_db");
    stack.awaitRows(3);
  }

  @Test
  void prunedVolumeNeitherStartsEmptyNorDisplacesItsBackup() {
    PostgresStack stack = start("pruned", NAMED);
    backUp(stack, 3);
    Machine home = home(stack);
    String good = MANAGER.run(SNAPSHOTS + "pruned" + IDS);
    MANAGER.run("docker service scale -d pruned_db=0");
    home.awaitSuccess("docker container prune -f; test -z \"$(docker ps -aqf volume=pruned_db)\"");

    home.run("docker volume prune -af; docker system prune -f --volumes; docker -c default volume inspect pruned_db");
    home.run("docker -c default volume prune -af");
    assertThat(MANAGER.attempt(stack.deploy("swarmctl")).text()).contains("has lost volume").doesNotContain("Keeping volume");
    MANAGER.run("docker service scale -d pruned_db=1");
    stack.awaitError("has lost volume pruned_db");

    MANAGER.run("swarmctl volume forget -f pruned_db");
    stack.createTable();
    for (int backup = 0; backup < 3; backup++) {
      MANAGER.attempt("swarmctl volume backup pruned_db");
      stack.awaitRows(0);
    }
    assertThat(MANAGER.run("swarmctl volume ls --local")).contains("the volume was replaced after backup " + good);
    MANAGER.run("swarmctl volume restore --force pruned_db --at " + good);
    stack.awaitRows(3);
  }

  @ParameterizedTest
  @CsvSource({"anonymous, /srv/data", "implicit, ''", "below, db:/srv/data/plugins"})
  void generatedVolumeSurvivesBothClientsAndAnImageWithoutIt(String name, String mounts) {
    PostgresStack stack = start(name, mounts);

    MANAGER.run(stack.deploy("docker"));
    stack.replaceTask();
    stack.awaitRows(3);
    MANAGER.run(stack.write("db", "pg:plain", mounts, 2).deploy("swarmctl"));
    stack.replaceTask();
    stack.awaitRows(3);
  }

  @Test
  void stalledEngineStopsTheFirstDeploy() {
    MANAGER.run("swarmctl node activate m1; docker tag pg pg:only-here; systemctl kill --kill-whom=main -s STOP docker");
    Output deploy = MANAGER.attempt(new PostgresStack(MANAGER, "stalled").write("db", "pg:only-here", "", 2).deploy("swarmctl"));
    MANAGER.run("systemctl kill --kill-whom=main -s CONT docker; swarmctl node pause m1");
    awaitNodes();

    assertThat(deploy.text()).contains("did not respond");
    assertThat(MANAGER.run("docker service ls")).doesNotContain("stalled");
  }

  @Test
  void volumeBelowAMountInheritsItsBackups() {
    PostgresStack stack = start("above", "db:/srv");
    String generated = MANAGER.run("swarmctl volume ls --local | grep 'no backup yet' | grep -o '^above_db.1.[^ ]*'");

    MANAGER.run("swarmctl volume backup " + generated);
    stack.awaitRows(3);
    stack.insert(1);
    MANAGER.run("swarmctl volume restore --force " + generated);
    stack.awaitRows(3);
  }

  /** The moment is too short to poll for, so the kernel kills the daemon when it calls {@code renameat2} for the exchange. */
  @Test
  void swapIsFinishedAfterAPowerLossBeforeTheExchange() {
    PostgresStack stack = startWithRowsAfterBackup("early");
    Machine home = home(stack);
    home.run("""
        mkdir -p /run/systemd/system/swarmd.service.d
        printf '%s\\n' '[Service]' 'SystemCallFilter=~renameat2' Restart=no LimitCORE=0 \\
          > /run/systemd/system/swarmd.service.d/crash.conf
        systemctl daemon-reload
        systemctl restart swarmd""");
    // The node is still listed as ready while its daemon starts, or as down if that takes long. Only it can tell the size.
    MANAGER.awaitSuccess("swarmctl volume ls --local | grep '^" + stack.volume() + " ' | grep MiB");

    MANAGER.run("systemd-run -u early-restore swarmctl volume restore --force " + stack.volume());
    try {
      home.awaitSuccess("systemctl show -P ExecMainStatus swarmd | grep -x $(kill -l SYS)");
    } finally {
      System.out.println(MANAGER.attempt("journalctl -u early-restore").text());
    }
    assertThat(home.run("cd /var/lib/docker/volumes; ls " + stack.volume() + "*/swarmd-restores"))
        .as("the journal is in the spare volume alone").hasLineCount(1).startsWith(stack.volume() + ".before-");
    requireRestoreOutlivesPowerLoss(stack, home);
  }

  @Test
  void swapIsFinishedAfterAPowerLossAfterTheExchange() {
    PostgresStack stack = startWithRowsAfterBackup("late");
    Machine home = home(stack);

    MANAGER.run("systemd-run swarmctl volume restore --force " + stack.volume());
    home.run("""
        pid=$(systemctl show -P MainPID swarmd); chrt -fp 1 $$
        until [ -e /var/lib/docker/volumes/%s/swarmd-restores ]; do [ $SECONDS -lt 120 ]; done
        kill -STOP $pid""".formatted(stack.volume()));
    requireRestoreOutlivesPowerLoss(stack, home);
  }

  private static PostgresStack startWithRowsAfterBackup(String name) {
    PostgresStack stack = start(name, NAMED);
    backUp(stack, 3);
    stack.insert(2);
    return stack;
  }

  private static void requireRestoreOutlivesPowerLoss(PostgresStack stack, Machine home) {
    home.cutPower();
    MANAGER.awaitSuccess("swarmctl volume ls --local | grep ^" + stack.volume() + " | tee /dev/stderr | grep unknown");
    home.switchOn();

    stack.awaitRows(3);
    MANAGER.run("swarmctl volume restore --force --undo " + stack.volume());
    stack.awaitRows(5);
  }

  /** The manager becomes another node, which ends its use as a target. */
  @Test
  @Order(Order.DEFAULT + 1)
  void restoredSwarmDoesNotStartOnTheOldCopy() {
    PostgresStack stack = start("moved", NAMED);
    backUp(stack, 3);
    String old = "m" + home(stack).number();
    String other = old.equals("m2") ? "m3" : "m2";
    MANAGER.run("""
        echo "SWMKEY-1-$(head -c 32 /dev/urandom | base64 -w 0 | tr -d =)" > restore.key
        swarmctl cluster backup -o swarm.backup --restore-key-file restore.key
        swarmctl node drain %s --move-data; swarmctl node activate %1$s""".formatted(old));
    stack.awaitRows(3);
    stack.insert(4);

    MANAGER.run("""
        systemctl stop swarmd swarmd.socket; mv /var/lib/swarmd /var/lib/swarmd.lost
        systemd-run -u restored swarmd --restore $PWD/swarm.backup --restore-key $(cat restore.key) -d /var/lib/swarmd""");
    MANAGER.awaitSuccess("swarmctl node ls");
    MANAGER.run("systemctl stop restored; systemctl start swarmd.socket swarmd");

    stack.awaitError(other + " may have newer data in volume moved_db .* than its home " + old);
    MANAGER.run("swarmctl volume home moved_db " + other);
    stack.awaitRows(7);
  }

  @Test
  @Order(Order.DEFAULT + 2)
  void stagingSwarmKeepsTheBackupsOfProduction() {
    String production = MANAGER.run(SNAPSHOTS + "moved" + IDS);
    MANAGER.run("docker swarm leave --force; docker swarm init");
    MANAGER.awaitSuccess(ADD_TARGET);
    PostgresStack staging = new PostgresStack(MANAGER, "moved").write("db", "pg", NAMED, 1);

    MANAGER.run("swarmctl volume restore --force moved_db --node m1; " + staging.deploy("swarmctl"));
    staging.awaitRows(3);
    backUp(staging, 3);
    backUp(staging, 3);

    MANAGER.awaitSuccess(SNAPSHOTS + "moved | grep -x '2 snapshots'");
    assertThat(MANAGER.run(SNAPSHOTS + "moved")).contains(production);
  }

  @Test
  @Order(Order.DEFAULT + 3)
  void machineThatHasLeftKeepsItsVolumesInAPrune() {
    home(start("left", NAMED)).run("""
        docker swarm leave --force; docker container prune -f; docker volume create other; docker volume prune -af
        docker volume inspect left_db; test -z "$(docker volume ls -qf name=other)"
        """);
  }
}
