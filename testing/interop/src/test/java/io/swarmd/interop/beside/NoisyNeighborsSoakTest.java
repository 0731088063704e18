package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.v1.ListStatusesRequest;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.StatusesGrpc;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.StatusRules;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.CgroupRemains;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * Bad tasks next to real PostgreSQL (docs/operate/node-pressure.md). A cgroup and a small file system stand for the worker's
 * memory and disk. Each test follows the advice of status.
 */
@Tag("soak")
@Needs({Tools.ROOT, "dockerd", "docker", "containerd", "runc", "ip", "nsenter", "unshare", "bash", "mkfs.ext4", "dmesg"})
@Timeout(900)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NoisyNeighborsSoakTest {

  private static final String WORKER = "m2";
  private static final String CGROUP = "swarmd-noisy-" + ProcessHandle.current().pid();
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  /** One session that holds 200 MiB, more than the leak ever gets, and ends at its first error. */
  private static final String DATABASE = """
      chmod 1777 /tmp; chown postgres /data
      as="setpriv --reuid postgres --regid 1 --clear-groups"
      $as initdb -N --wal-segsize 1 /data
      (until pg_isready; do sleep 0.2; done
       psql -c "create table answers as select 1" -c "set temp_buffers = '220MB'" \\
         -c "create temp table ballast with (fillfactor = 10) as select repeat('x', 900) from generate_series(1, 25000)" \\
         -f - <<< 'insert into answers values (1) \\watch 0.1' > /dev/null
       touch /data/failed) &
      exec $as postgres -D /data -k /tmp -c shared_buffers=8MB -c fsync=off
      """;
  private static final String LEAK = "perl -e 'while (1) { push @kept, q(x) x 4e6; select undef, undef, undef, 0.05 }'";

  private final Map<String, Engine> engines = new ConcurrentHashMap<>();
  private MachineSwarm machines;
  private Path brokenRuntime;

  private List<String> prepare(Machine machine, Path directory) {
    Path own = directory.resolve("engine");
    machine.run("mount", "-t", "tmpfs", "tmpfs", "/run/docker").orFail();
    boolean isWorker = machine.name().equals(WORKER);
    Engine engine = new Engine(machine, own, isWorker ? smallEngine(machine, own) : Engine.program("--log-opt", "max-size=3m"));
    engines.put(machine.name(), engine);
    EngineImage.importInto(engine);
    return List.of("--engine-addr", engine.address());
  }

  /** A tmpfs would count as the memory of the tasks. */
  private List<String> smallEngine(Machine machine, Path own) {
    brokenRuntime = own.resolve("broken");
    machine.run("bash", "-e", "-c", """
        mkdir -p $0/root; truncate -s 600M $0/disk; mkfs.ext4 -q -m 0 $0/disk; mount -o loop $0/disk $0/root
        printf '#!/bin/sh\\ncase "$*" in *" create "*) [ ! -e %s ] || exit 1;; esac\\nexec runc "$@"\\n' $0/broken > $0/runtime
        chmod +x $0/runtime
        cd /sys/fs/cgroup
        if [ -d memory ]; then
          mkdir memory/$1; echo 400M > memory/$1/memory.limit_in_bytes; echo 0 > memory/$1/memory.swappiness
        else
          mkdir $1; echo 400M > $1/memory.max; echo 0 > $1/memory.swap.max
        fi
        """, own.toString(), CGROUP).orFail();
    return Engine.program("--cgroup-parent", "/" + CGROUP, "--add-runtime", "own=" + own.resolve("runtime"),
        "--default-runtime", "own");
  }

  @BeforeAll
  void start() throws IOException {
    machines = MachineSwarm.builder().managers(1).workers(1).heartbeat("20s")
        .program(new BuiltProgram("swarmd").with("-Dswarmd.disk.never-nearly-full=false"))
        .executor(TaskExecutor.DETECTED).setUp(this::prepare).start();
  }

  @AfterEach
  void removeServices() throws IOException {
    Files.deleteIfExists(brokenRuntime);
    swarmctl("service", "ls", "-q").lines().forEach(service -> swarmctl("service", "rm", service));
    await().atMost(TIMEOUT).until(() -> engines.get(WORKER).docker("ps", "-aq").orFail().isEmpty());
  }

  @AfterAll
  void stop() throws IOException {
    if (machines != null) {
      machines.close();
    }
    CgroupRemains.remove(CGROUP);
  }

  @Test
  void postgresAnswersEveryQueryAndStatusNamesTheCulprits() {
    createOnWorker("db", DATABASE, "--reserve-memory", "300m", "--limit-memory", "350m", "--env", "PGUSER=postgres",
        "--env", "PGHOST=/tmp", "--env", "PATH=/usr/lib/postgresql/15/bin:/usr/bin:/bin", "--mount", "src=db,dst=/data",
        "--mount", "type=bind,src=/usr,dst=/usr,ro", "--mount", "type=bind,src=/etc/passwd,dst=/etc/passwd,ro");
    await().atMost(TIMEOUT).ignoreExceptions().until(() -> answers() > 1);
    List<String> database = engines.get(WORKER).containers("db");

    createOnWorker("flood", flood(700));
    createOnWorker("leak", "exec " + LEAK);
    awaitStatus(WORKER, "ran out of memory; leak uses \\d+ MiB, unreserved.*");
    ObjectStatus leak = awaitStatus("leak", "killed because node m2 ran out of memory");
    assertThat(leak.getCause()).isEqualTo(StatusRules.causedByNode(status(WORKER).getId()));
    assertThat(leak.getNextStep()).isEqualTo(NextStep.FREE_MEMORY.text(WORKER));
    awaitLastLine("flood", "wrote 700");
    assertThat(swarmctl("service", "logs", "--raw", "--tail", "2500", "flood").lines().filter(line -> line.startsWith("line"))
        .map(line -> Integer.parseInt(line.substring(5, 10)))).as("25 MB, from two files")
        .isEqualTo(IntStream.rangeClosed(67_502, 70_000).boxed().toList());
    follow(NextStep.LIMIT_MEMORY.text("leak"), WORKER, "40m");
    awaitStatus("leak", ".*out of memory: limit 40 MiB");
    awaitStatus(WORKER, "");
    swarmctl("service", "rm", "leak", "flood");
    await().atMost(TIMEOUT).until(() -> engines.get(WORKER).docker("ps", "-aq").orFail().lines().count() == 1);
    awaitLastLine("flood", "wrote 700");

    createOnWorker("unrotated", flood(megabytesUntil(90)), "--log-driver", "json-file");
    awaitStatus(WORKER, "the disk of its Engine is \\d+% full; .*unrotated uses \\d+ MiB, mostly logs.*");
    follow(NextStep.ROTATE_LOG.text("unrotated"), WORKER, "");
    awaitStatus(WORKER, "");

    long answered = answers();
    await().atMost(TIMEOUT).until(() -> answers() > answered);
    assertThat(engines.get(WORKER).containers("db")).isEqualTo(database);
    assertThat(inDatabase("ls /data")).doesNotContain("failed");
    assertThat(swarmctl("events")).containsPattern("leak +uses \\d+ MiB, unreserved, while m2 is short of memory");
  }

  @Test
  void theFixForAFullDiskCanBeDeployed() {
    createOnWorker("filler", flood(megabytesUntil(101)), "--log-driver", "json-file");
    awaitStatus(WORKER, "accepts no new tasks: .*; filler uses \\d+ MiB, mostly logs");
    createOnWorker("victim", "exec sleep 999");
    assertThat(awaitStatus("victim", ".*disk full.*").getCause()).isEqualTo(status(WORKER).getCause()).isNotEmpty();
    String old = engines.get(WORKER).docker("ps", "--format", "{{.Label \"com.docker.swarm.task.id\"}}").orFail();
    follow(NextStep.ROTATE_LOG.text("filler"), WORKER, "");
    List.of(WORKER, "victim", "filler").forEach(name -> awaitStatus(name, ""));
    assertThat(swarmctl("task", "logs", "--tail", "2", old)).contains("line ");
  }

  @Test
  void killedChildProcessesAreReported() {
    createOnWorker("parent", "while sleep 2; do perl -e '$kept = q(x) x shift' 40000000; done", "--limit-memory", "20m");
    awaitStatus("parent", "processes on m2 are repeatedly killed at its memory limit");
    assertThat(swarmctl("events")).contains("a process on m2 was killed at its task's memory limit");
    follow(NextStep.RAISE_MEMORY_LIMIT.text("parent"), "parent", "200m");
    awaitStatus("parent", "");
  }

  @Test
  void aBrokenRuntimeIsOneProblemOfItsNode() throws IOException {
    createOnWorker("mistake", "true", "--user", "unknown");
    assertThat(awaitStatus("mistake", ".*unable to find user.*").getNextStep()).doesNotContain("engine");
    swarmctl("service", "rm", "mistake");
    create("web", "exec sleep 999", Stream.of("--replicas", "2"));
    awaitStatus("web", "");
    assertThat(engines.get("m1").docker("inspect", "-f", "{{json .HostConfig.LogConfig.Config}}",
        engines.get("m1").container("web").orElseThrow()).orFail()).as("the Engine's own").isEqualTo("{\"max-size\":\"3m\"}");

    Files.createFile(brokenRuntime);
    swarmctl("service", "update", "-d", "--force", "web");
    assertThat(awaitStatus(WORKER, "cannot start containers: .*").getNextStep()).isEqualTo(NextStep.CHECK_ENGINE.text(WORKER));
    createOnWorker("pinned", "exec sleep 999");
    await().atMost(TIMEOUT).until(() -> status("pinned").getCause().startsWith(StatusRules.NODE));
    awaitStatus("web", "");
    assertThat(engines.get("m1").containers("web")).hasSize(2);

    Files.delete(brokenRuntime);
    List.of(WORKER, "pinned").forEach(name -> awaitStatus(name, ""));
    assertThat(engines.get(WORKER).docker("images").orFail()).doesNotContain("runtime-check");
  }

  private static String flood(long megabytes) {
    return "perl -e 'print qq(line $_ ), q(x) x 9900, qq(\\n) for 1.." + megabytes * 100 + "'; echo wrote " + megabytes
        + "; exec sleep 999";
  }

  private long megabytesUntil(int percent) {
    return Long.parseLong(engines.get(WORKER).machine().run("bash", "-c",
        "read used free < <(df -B 1000000 --output=used,avail $0 | tail -1); echo $(((used + free) * $1 / 100 - used))",
        brokenRuntime.resolveSibling("root").toString(), Integer.toString(percent)).orFail());
  }

  private void createOnWorker(String name, String script, String... flags) {
    create(name, script, Stream.concat(Stream.of("--constraint", "node.hostname==" + WORKER), Stream.of(flags)));
  }

  private void create(String name, String script, Stream<String> flags) {
    swarmctl(Stream.of(Stream.of("service", "create", "-d", "--name", name, "--stop-grace-period", "1s"), flags,
        Stream.of(EngineImage.NAME, "bash", "-c", script)).flatMap(words -> words).toArray(String[]::new));
  }

  private void follow(String nextStep, String object, String size) {
    assertThat(status(object).getNextStep()).isEqualTo(nextStep);
    swarmctl(nextStep.replaceFirst(".*: swarmctl ", "").replace("SIZE", size).concat(" -d").split(" ", -1));
  }

  private ObjectStatus status(String name) {
    return StatusesGrpc.newBlockingStub(machines.swarm().swarmctl().channel())
        .listStatuses(ListStatusesRequest.getDefaultInstance()).getStatusesList().stream()
        .filter(status -> status.getName().equals(name)).findFirst().orElseThrow();
  }

  private ObjectStatus awaitStatus(String name, String reason) {
    return await(name + ": " + reason).atMost(TIMEOUT).until(() -> status(name), status -> status.getReason().matches(reason));
  }

  private void awaitLastLine(String service, String line) {
    await(line).atMost(TIMEOUT).untilAsserted(() -> assertThat(swarmctl("service", "logs", "--past", "--tail", "1", service)
        .replace("x", "")).as(() -> status(WORKER).getReason()).contains(line));
  }

  private long answers() {
    return Long.parseLong(inDatabase("psql -Atc 'select count(*) from answers'"));
  }

  private String inDatabase(String command) {
    return engines.get(WORKER).in(engines.get(WORKER).container("db").orElseThrow(), command).orFail();
  }

  private String swarmctl(String... words) {
    return machines.swarm().swarmctl().shows(words);
  }
}
