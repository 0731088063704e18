package io.swarmd.interop.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What real programs in tasks notice when a machine or its daemon fails. */
@Tag("soak")
@Needs({"pg_ctlcluster", "dig"})
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NodeOutagesSoakTest {

  private static final String POSTGRES = """
      PATH=$PATH:$(echo /usr/lib/postgresql/*/bin | cut -d' ' -f1)
      mount -t tmpfs tmpfs /mnt; cd /mnt
      as="setpriv --reuid postgres --regid 1 --clear-groups"
      $as initdb -N db; echo host all all all trust >> db/pg_hba.conf
      exec $as postgres -D db -k /mnt -h '*'
      """;
  private static final String PSQL = "psql -h db -U postgres -At";

  private MachineSwarm machines;

  @BeforeAll
  void start() throws IOException {
    Machine.needPrograms();
    machines = MachineSwarm.builder().managers(1).workers(2).flags("--live-restore").start();
    node(1).docker("network", "create", "--driver", "overlay", "back").orFail();
  }

  @AfterAll
  void stop() throws IOException {
    if (machines != null) {
      machines.close();
    }
  }

  private Swarmd node(int number) {
    return machines.nodes().get(number - 1);
  }

  private Task run(String name, String constraint, String script) {
    node(1).docker("service", "create", "--detach", "--no-resolve-image", "--name", name, "--network", "back", "--constraint",
        "node.hostname" + constraint, "host", "unshare", "--mount", "bash", "-ec", script).orFail();
    return machines.swarm().awaitRunning(name, 1).getFirst();
  }

  private static String in(Swarmd node, Task task, String command) {
    return node.machine().run("nsenter", "--net", "--mount", "--target", "" + task.getStatus().getContainer().getPid(),
        "bash", "-c", command).text().strip();
  }

  @Test
  void lostClientKeepsItsLockUntilItIsReplaced() {
    Task db = run("db", "==m1", POSTGRES);
    Callable<String> holder =
        () -> in(node(1), db, PSQL + " -c \"select pid from pg_locks where locktype = 'advisory' and granted\"");
    await("the database").atMost(Swarm.PATIENCE).until(holder, String::isEmpty);
    node(1).docker("node", "update", "--availability", "pause", "m2").orFail();
    run("app", "!=m1", "{ echo 'begin; select pg_advisory_xact_lock(1);'; sleep 1000; } | " + PSQL);
    String first = await("the lock").atMost(Swarm.PATIENCE).until(holder, pid -> pid.matches("\\d+"));

    loseClient(db);
    machines.lan().plug(node(3).machine());
    machines.swarm().awaitReady("m3");
    await("the same session").until(holder, first::equals);

    loseClient(db);
    node(1).docker("node", "update", "--availability", "active", "m2").orFail();
    await("the replacement has the lock").atMost(Swarm.PATIENCE).until(holder, pid -> pid.matches("\\d+") && !pid.equals(first));
  }

  private void loseClient(Task db) {
    machines.lan().unplug(node(3).machine());
    machines.awaitDown(node(3));
    await("its address refuses")
        .until(() -> in(node(1), db, "timeout 2 bash -c ': < /dev/tcp/tasks.app/80'").contains("refused"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"STOP", "TERM", "KILL"})
  void singleQueryIsAnsweredWithoutTheDaemon(String signal) {
    Swarmd node = node(2);
    Task task = run(signal, "==m2", "exec sleep 1000");
    String query = "dig +tries=1 +timeout=20 tasks." + signal;
    await().during(Duration.ofSeconds(2)).until(() -> in(node, task, query).contains("ANSWER: 1"));

    switch (signal) {
      case "TERM" -> node.stop();
      case "KILL" -> node.kill();
      default -> node.pause();
    }
    String answer = in(node, task, query);

    if (node.isAlive()) {
      node.resume();
    } else {
      Restarts.start(List.of(node));
    }
    assertThat(answer).contains("ANSWER: 1");
    await("the standby server exits").until(() -> {
      assertThat(in(node, task, query)).contains("ANSWER: 1");
      return !node.machine().run("pgrep", "-u", "65534", "-f", "StandbyServer").succeeded();
    });
  }
}
