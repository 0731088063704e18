package io.swarmd.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Duration;
import io.swarmd.agent.data.RemoteVolumes;
import io.swarmd.agent.database.MemoryTaskDatabase;
import io.swarmd.agent.docker.data.VolumeMoves;
import io.swarmd.agent.docker.data.VolumeSteps;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.IncomingMove;
import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.MoveProgress;
import io.swarmd.api.v1.ReadVolumeRequest;
import io.swarmd.api.v1.SlotVolume;
import io.swarmd.api.v1.VolumeCall;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.data.Sticky;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Machine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Volumes move between the Engines a and b; the test is the manager. If {@code OTHER_ENGINE} names a later Engine,
 * that is b.
 */
@Timeout(300)
@Tag("longer")
class MovesBetweenEnginesTest implements RemoteVolumes {

  private static final String FILL = """
      mkdir -p deep/er empty; head -c 3000000 /dev/urandom > deep/er/big; echo hidden > .dot
      echo long > $(printf 'n%.0s' {1..200})
      echo bytes > $'not-utf8-\\xff'; ln .dot hard; ln -s /nowhere soft; mkfifo pipe; mknod null c 1 3; truncate -s 1M sparse
      chown -hR 70:71 .; chown 1234:0 deep; chmod 710 .; chmod 4750 .dot; chmod 1777 empty
      find . -exec touch -h -d @1000000000 {} +""";
  private static final String LIST = """
      find . -printf '%p %y %U:%G %m %n %l %Ts\\n' | LC_ALL=C sort | cat -v
      find . -type f -exec sha256sum {} + | LC_ALL=C sort | cat -v""";
  private static final Map<String, Engine> ENGINES = new ConcurrentHashMap<>();
  private static Folder directory;
  private static int made;

  private final Map<String, DockerExecutor> executors = new ConcurrentHashMap<>();
  private final Map<String, DockerNode> nodes = new ConcurrentHashMap<>();
  /** The source of each move, by its id. */
  private final Map<String, String> sources = new ConcurrentHashMap<>();
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicInteger questions = new AtomicInteger();
  private final String volume = "data" + ++made;
  private volatile Function<byte[], InputStream> way = ByteArrayInputStream::new;
  private volatile boolean storedElsewhere;
  private volatile VolumeCall call = VolumeCall.getDefaultInstance();
  private volatile String dataId = "first";

  @BeforeAll
  static void startEngines() throws IOException {
    Machine.needPrograms();
    directory = Folder.create();
    Map.of("a", List.of("dockerd"), "b", Engine.program()).entrySet().parallelStream().forEach(each -> {
      Machine machine = Machine.start(each.getKey(), directory.path());
      Engine engine = new Engine(machine, directory.path().resolve(each.getKey()), each.getValue());
      ENGINES.put(each.getKey(), engine);
      EngineImage.importInto(engine);
    });
  }

  @AfterAll
  static void stopEngines() throws IOException {
    if (directory != null) {
      ENGINES.values().forEach(Engine::close);
      ENGINES.values().forEach(engine -> engine.machine().close());
      directory.close();
    }
  }

  @BeforeEach
  void startNodes() {
    ENGINES.keySet().forEach(this::start);
  }

  @AfterEach
  void stopNodes() {
    nodes.values().forEach(DockerNode::close);
  }

  private void start(String node) {
    start(node, new MemoryTaskDatabase());
  }

  private void start(String node, MemoryTaskDatabase database) {
    DockerExecutor executor = DockerExecutor.open(ENGINES.get(node).address(), node + volume).movingVolumes(records(node));
    executor.setVolumes(this);
    executors.put(node, executor);
    nodes.put(node, new DockerNode(executor, database));
  }

  private void restart(String node) {
    nodes.get(node).close();
    start(node, nodes.get(node).database());
  }

  private Path records(String node) {
    return directory.path().resolve("records").resolve(node + volume);
  }

  @Override
  public InputStream read(ReadVolumeRequest request) throws IOException {
    reads.incrementAndGet();
    String source = sources.get(request.getMoveId());
    ByteArrayOutputStream parts = new ByteArrayOutputStream();
    executors.get(source).volumes().orElseThrow().send(call.toBuilder().setTaskId(request.getMoveId()).setNodeName(source)
        .setVolume(SlotVolume.newBuilder().setName(volume).setDataId(dataId)).build(), parts);
    return way.apply(parts.toByteArray());
  }

  @Override
  public boolean isStoredElsewhere(SlotVolume asked) {
    questions.incrementAndGet();
    return storedElsewhere;
  }

  /** Assigns a task whose volume is mounted where the image has files of its own. */
  private Task.Builder assign(String node, String line, VolumeClaim... claims) {
    Task.Builder task = TestTasks.task("move" + ++made, container -> container.setImage(EngineImage.NAME)
        .addCommand("sh").addArgs("-c").addArgs(line).setStopGracePeriod(Duration.getDefaultInstance())
        .addMounts(Mount.newBuilder().setType(Mount.Type.VOLUME).setSource(volume).setTarget("/etc")))
        .setNodeId(node + volume).addAllVolumeClaims(List.of(claims));
    nodes.get(node).assign(task);
    return task;
  }

  /** Polls a copy, as the leader does. */
  private final class Move {

    private final String target;
    private final String id = "move-" + ++made;

    Move(String source, String target) {
      this.target = target;
      sources.put(id, source);
    }

    MoveProgress poll() throws IOException {
      return executors.get(target).localVolumes().handle(
          LocalVolumesCall.newBuilder().setReceive(IncomingMove.newBuilder().setHome(volume).setMoveId(id)).build()).getMove();
    }

    void completes() {
      await().atMost(RealEngine.TIMEOUT).until(this::poll, MoveProgress::getDone);
    }

    void fails(String reason) {
      await().atMost(RealEngine.TIMEOUT).untilAsserted(() -> assertThat(poll().getError()).contains(reason));
    }
  }

  private void completes(String node, Task.Builder task) {
    nodes.get(node).await(task, TaskState.COMPLETE);
  }

  private void waits(String node, Task.Builder task, String reason) {
    await().atMost(RealEngine.TIMEOUT).untilAsserted(() -> assertThat(nodes.get(node).status(task).getErr()).contains(reason));
    assertThat(nodes.get(node).status(task).getState()).isEqualTo(TaskState.PREPARING);
  }

  private Path volumes(String node) {
    return directory.path().resolve(node).resolve("root/volumes");
  }

  private String in(String node, String lines) {
    return ENGINES.get(node).machine().run("bash", "-ec", "cd " + volumes(node).resolve(volume) + "/_data\n" + lines).orFail();
  }

  /** The Engine creates the first three files for every container that mounts a volume at /etc. */
  private String filled(String node) {
    ENGINES.get(node).docker("volume", "create", "--label", "owner=us", volume).orFail();
    return in(node, "touch hosts hostname resolv.conf\n" + FILL + "\n" + LIST);
  }

  private boolean has(String node) {
    return ENGINES.get(node).docker("volume", "inspect", volume).succeeded();
  }

  @Test
  @Tag("automation-38")
  void volumeMovesIntactAndReplacesOldCopyOnReturn() {
    String before = filled("a");
    Task.Builder first = assign("a", "sleep 1000");
    nodes.get("a").await(first, TaskState.RUNNING);
    Move second = new Move("a", "b");
    second.fails("container web.1." + first.getId() + " runs with the volume");
    nodes.get("a").shutDown(first);
    second.completes();
    completes("b", assign("b", ":"));
    assertThat(in("b", LIST)).isEqualTo(before).isEqualTo(in("a", LIST))
        .contains("./hard f 70:71 4750 2").doesNotContain("passwd");
    assertThat(ENGINES.get("b").docker("volume", "inspect", "-f", "{{.Labels.owner}}", volume).orFail()).isEqualTo("us");

    String changed = in("b", "rm -r deep; echo new > new; touch -d @1000000001 . new\n" + LIST);
    restart("a");
    new Move("b", "a").completes();
    assertThat(in("a", LIST)).isEqualTo(changed);
    for (Engine engine : ENGINES.values()) {
      assertThat(engine.docker("ps", "-a").orFail() + engine.docker("images", "-a").orFail())
          .doesNotContain("swarmd-volume-copy");
    }
  }

  @Test
  void noTaskStartsOnASupersededLostOrRecreatedVolume() throws IOException {
    filled("a");
    Files.write(volumes("a").resolve(volume).resolve("swarmd-stamp"),
        VolumeStamp.newBuilder().setIdentity("one").setGeneration(1).build().toByteArray());
    call = VolumeCall.newBuilder().setClaim(claim("a", 1).toBuilder().setMoveId("move")).setReceiverName("b").build();
    new Move("a", "b").completes();
    ENGINES.get("b").docker("run", "-d", "--name=left", "--network=none", "--label=com.docker.swarm.task.name=db.1.old",
        "--volume=" + volume + ":/data", EngineImage.NAME, "sleep", "1000").orFail();
    Task.Builder second = assign("b", ":", claim("b", 2));
    await().atMost(RealEngine.TIMEOUT).until(() -> nodes.get("b").status(second).getErr().contains("docker stop left"));
    ENGINES.get("b").docker("rm", "--force", "left").orFail();
    completes("b", second);

    Task.Builder ofRestoredSwarm = assign("a", ":", claim("a", 1));
    waits("a", ofRestoredSwarm, "a has an old copy of volume " + volume + ", which has moved to b");
    // Managers that know of the move have cancelled it.
    nodes.get("a").assign(ofRestoredSwarm.setVolumeClaims(0, call.getClaim()));
    completes("a", ofRestoredSwarm);

    ENGINES.get("b").docker("container", "prune", "--force").orFail();
    ENGINES.get("b").docker("volume", "rm", volume).orFail();
    Task.Builder next = assign("b", ":", claim("b", 2));
    waits("b", next, "waits for its data: b has lost volume " + volume);
    assertThat(has("b")).isFalse();
    ENGINES.get("b").docker("volume", "create", volume).orFail();
    waits("b", next, "was replaced by another of that name");
  }

  private VolumeClaim claim(String node, long generation) {
    return VolumeClaim.newBuilder().setName(volume).setNodeId(node + volume).setNodeName(node).setIdentity("one")
        .setGeneration(generation).setState(VolumeClaim.State.CONFIRMED).build();
  }

  @Test
  @Tag("automation-39")
  void copyIsRepeatedAfterEveryFault() {
    String before = filled("a");
    way = parts -> new ByteArrayInputStream(parts, 0, parts.length - 40);
    Move move = new Move("a", "b");
    move.fails("cannot copy volume " + volume + ": the copy was interrupted");
    way = parts -> {
      parts[2_000_000] ^= 1;
      return new ByteArrayInputStream(parts);
    };
    move.fails("the data was damaged in transit");

    CountDownLatch halfway = new CountDownLatch(1);
    way = parts -> stuckHalfway(parts, halfway);
    await().atMost(RealEngine.TIMEOUT).until(() -> !move.poll().getDone() && halfway.getCount() == 0);
    way = ByteArrayInputStream::new;
    assertThat(has("b")).isTrue();
    restart("b");
    move.completes();
    assertThat(in("b", LIST)).isEqualTo(before).isEqualTo(in("a", LIST));
  }

  /** Sends half of the parts, and then nothing until it is closed. */
  @Test
  void repeatedOrCancelledSwapChangesNothingAfterARestart() {
    ENGINES.get("b").docker("volume", "create", volume).orFail();
    in("b", "echo current > rows");
    VolumeRun cancelled = downloaded("cancelled");
    assertThat(stepAfterRestart(cancelled.toBuilder().setCancelReason("enough").build()).getError()).isEqualTo("enough");
    assertThat(stepAfterRestart(cancelled).getError()).isEqualTo("enough");

    VolumeRun restore = downloaded("backup");
    assertThat(stepAfterRestart(restore).getStamp()).isEqualTo(restore.getStamp());
    assertThat(stepAfterRestart(restore.toBuilder().setStep(VolumeRun.Step.FETCH).build()).getError()).isEmpty();
    assertThat(stepAfterRestart(restore).getStamp()).isEqualTo(restore.getStamp());
    assertThat(in("b", "cat rows")).isEqualTo("backup");

    VolumeRun undo = restore.toBuilder().setId("undo").setUndo(VolumeClaim.newBuilder().setName(restore.getSpare())).build();
    for (VolumeRun run : List.of(undo, restore, undo)) {
      assertThat(stepAfterRestart(run).getStamp().getGeneration()).isEqualTo(3);
      assertThat(in("b", "cat rows ../../" + restore.getSpare() + "/_data/rows")).isEqualTo("current\nbackup");
    }
  }

  /** A restore at its swap, whose download holds its id. */
  private VolumeRun downloaded(String id) {
    String spare = volume + ".before-" + id;
    ENGINES.get("b").docker("volume", "create", spare).orFail();
    in("b", "cd ../../" + spare + "; mkdir -p fetched/_data; echo " + id + " > fetched/_data/rows");
    return VolumeRun.newBuilder().setId(id).setStep(VolumeRun.Step.SWAP).setSnapshot("any").setSpare(spare)
        .setStamp(VolumeStamp.newBuilder().setIdentity("restored").setGeneration(2)).build();
  }

  private VolumeStepAnswer stepAfterRestart(VolumeRun run) {
    try (var engine = new io.swarmd.agent.docker.engine.Engine(ENGINES.get("b").address());
        VolumeMoves moves = new VolumeMoves(engine)) {
      moves.open(records("b"), Optional.empty());
      VolumeSteps steps = new VolumeSteps(engine, moves, Optional.empty(), null, Optional.empty(), "node");
      VolumeStepCall part = VolumeStepCall.newBuilder().setVolume(volume).setRun(run).build();
      VolumeStepCall step = run.getStep() == VolumeRun.Step.SWAP ? part : part.toBuilder().addParts(part).build();
      return await().atMost(RealEngine.TIMEOUT).until(() -> steps.handle(step), VolumeStepAnswer::getDone);
    }
  }

  private static InputStream stuckHalfway(byte[] parts, CountDownLatch halfway) {
    return new SequenceInputStream(new ByteArrayInputStream(parts, 0, parts.length / 2), new InputStream() {
      private final CountDownLatch closed = new CountDownLatch(1);

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        return read();
      }

      @Override
      public int read() throws IOException {
        halfway.countDown();
        try {
          closed.await();
        } catch (InterruptedException interrupted) {
          Thread.currentThread().interrupt();
        }
        throw new InterruptedIOException();
      }

      @Override
      public void close() {
        closed.countDown();
      }
    });
  }

  @Test
  void reportsFullDisk() {
    filled("a");
    Machine machine = ENGINES.get("b").machine();
    machine.run("mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", volumes("b").toString()).orFail();
    Move move = new Move("a", "b");
    try {
      move.fails("no space left on this node for volume " + volume);
    } finally {
      machine.run("umount", "-l", volumes("b").toString()).orFail();
    }
  }

  @Test
  void dataThatATaskHasUsedIsNeverCopiedOver() {
    filled("a");
    new Move("a", "b").completes();
    completes("b", assign("b", "echo written > /etc/new"));
    new Move("a", "b").fails("this node has other data under that name: save it, then run \"swarmctl volume rm ");
    assertThat(in("b", "cat new")).isEqualTo("written");

    // The node gave the volume away, but the slot ran there again.
    completes("a", assign("a", "echo later > /etc/hard"));
    restart("a");
    new Move("b", "a").fails("this node has other data under that name");
    assertThat(in("a", "cat hard")).isEqualTo("later");
    assertThat(reads).hasValue(1);
  }

  @Test
  void copyFromBeforeTheSlotWasForgottenIsNeverCopiedOver() {
    String before = filled("a");
    new Move("a", "b").completes();
    completes("b", assign("b", "rm -r /etc/deep"));

    dataId = "begun anew";
    new Move("b", "a").fails("this node has data from before the volume was forgotten: save it, then run");
    assertThat(in("a", LIST)).isEqualTo(before);
  }

  @Test
  void onlyANodeWithRecordsReportsThatItCopies() {
    try (DockerExecutor without = DockerExecutor.open(ENGINES.get("a").address(), "without")) {
      assertThat(Sticky.copies(Node.newBuilder().setDescription(without.describe().join()).build())).isFalse();
    }
    assertThat(Sticky.copies(Node.newBuilder().setDescription(executors.get("a").describe().join()).build())).isTrue();
  }

  @Test
  void missingSourceVolumeStartsFresh() {
    new Move("a", "b").completes();
    completes("b", assign("b", ":"));
    assertThat(in("b", "cat passwd")).contains("plain");
    assertThat(has("a")).isFalse();
  }

  @Test
  void oldCopyStaysUntilTheManagersConfirmTheNewPlace() {
    String before = filled("a");
    completes("a", assign("a", ":"));
    new Move("a", "b").completes();
    completes("b", assign("b", ":"));
    try (var engine = new io.swarmd.agent.docker.engine.Engine(ENGINES.get("a").address());
        VolumeMoves afterADay = new VolumeMoves(engine, java.time.Duration.ofMillis(50))) {
      afterADay.setRemoteVolumes(this);
      afterADay.open(records("a"), Optional.empty());
      await().atMost(RealEngine.TIMEOUT).until(() -> questions.get() > 1);
      assertThat(in("a", LIST)).isEqualTo(before);
      storedElsewhere = true;
      await().atMost(RealEngine.TIMEOUT).until(() -> !has("a"));
    }
    assertThat(records("b")).isEmptyDirectory();
  }

  @Test
  void anonymousVolumeGoesToTheNextTaskOfItsSlotOnly() {
    String count = "echo >> /data/runs; mapfile runs < /data/runs; exit ${#runs[@]}";
    for (int[] slotAndRuns : new int[][] {{1, 1}, {1, 2}, {2, 1}, {1, 3}}) {
      Task.Builder task = TestTasks.task("anonymous" + ++made, container -> container.setImage(EngineImage.NAME)
          .addCommand("bash").addArgs("-c").addArgs(count)
          .addMounts(Mount.newBuilder().setType(Mount.Type.VOLUME).setTarget("/data")))
          .setServiceId(volume).setSlot(slotAndRuns[0]).setNodeId("a" + volume);
      nodes.get("a").assign(task);
      nodes.get("a").await(task, TaskState.FAILED);
      assertThat(nodes.get("a").status(task).getContainer().getExitCode()).isEqualTo(slotAndRuns[1]);
      nodes.get("a").controller(task).remove().join();
      restart("a");
    }
  }

  @Test
  void secondDatabaseServerDoesNotStartOnTheAnonymousVolumeOfTheFirst() {
    List<Task.Builder> tasks = new ArrayList<>();
    for (TaskState expected : List.of(TaskState.RUNNING, TaskState.FAILED)) {
      Task.Builder task = TestTasks.task("server" + ++made, container -> container.setImage(EngineImage.NAME)
          .addCommand("sleep").addArgs("1000").addMounts(Mount.newBuilder().setType(Mount.Type.VOLUME).setTarget("/data")))
          .setServiceId(volume).setSlot(1).setNodeId("a" + volume);
      task.getServiceAnnotationsBuilder().setName("db");
      tasks.add(task);
      nodes.get("a").assign(task);
      nodes.get("a").await(task, expected);
    }

    assertThat(nodes.get("a").status(tasks.getLast()).getErr()).contains("still runs with the database at /data");
    tasks.forEach(task -> nodes.get("a").controller(task).remove().join());
  }

  @Test
  void aclsAttributesAndHolesAreKept() {
    filled("a");
    String show = "python3 -c \"import os; print(os.stat('holes').st_blocks, os.stat('shared').st_mode, "
        + "[(name, os.getxattr('shared', name)) for name in sorted(os.listxattr('shared'))])\"";
    // The ACL gives user 33 what the owner has, and the group nothing.
    String before = in("a", """
        truncate -s 1G holes; touch shared; python3 -c "import os; os.setxattr('shared', 'user.note', b'kept')
        os.setxattr('shared', 'system.posix_acl_access', bytes.fromhex(
        '02000000 01000600ffffffff 0200060021000000 04000000ffffffff 10000600ffffffff 20000000ffffffff'))"
        """ + show);

    new Move("a", "b").completes();

    assertThat(in("b", show)).isEqualTo(before).startsWith("0 ").contains("posix_acl_access", "kept");
  }

  @Test
  void aFileThatCannotBeCopiedIsNamed() {
    filled("a");
    in("a", "for n in {1..20}; do mkdir $(printf 'f%.0s' {1..240}); cd f*f; done; echo last > lost");
    Move move = new Move("a", "b");
    move.fails("not all files can be written: tar: ./ffff");
    in("a", "rm -r f*f");
  }
}
