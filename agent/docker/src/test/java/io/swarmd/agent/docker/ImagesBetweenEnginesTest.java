package io.swarmd.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.swarmd.agent.docker.image.ImageExchange;
import io.swarmd.agent.docker.image.ImageTransfer;
import io.swarmd.agent.docker.request.ImageReference;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.FindImageRequest;
import io.swarmd.api.v1.FindImageResponse;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.ImagePermit;
import io.swarmd.api.v1.ImageSource;
import io.swarmd.api.v1.ReadImageRequest;
import io.swarmd.api.v1.StoredImage;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.images.Blob;
import io.swarmd.images.Manifest;
import io.swarmd.restic.Restic;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Machine;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Images go from one Engine to another without a registry. There are two Engines of the installed release. If
 * {@code OTHER_ENGINE} names a later one, it runs twice more: with the classic image store, and with containerd's.
 */
@Timeout(300)
@Tag("longer")
class ImagesBetweenEnginesTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int BIG = 3_000_000;

  private static final Map<String, Engine> ENGINES = new LinkedHashMap<>();
  private static final List<Machine> MACHINES = new ArrayList<>();
  private static Folder directory;
  private static int tasks;
  private static int images;

  private ImageNodes nodes;

  @BeforeAll
  static void startEngines() throws IOException {
    Machine.needPrograms();
    directory = Folder.create();
    start("a", List.of("dockerd"));
    start("b", List.of("dockerd"));
    if (System.getenv("OTHER_ENGINE") != null) {
      // With any such list, Engines from 29.10 on demand TLS from registries at 127.0.0.1.
      String insecure = "--insecure-registry=registry.invalid";
      start("later", Engine.program("--storage-driver", "overlay2", insecure));
      start("containerd", Engine.program("--feature", "containerd-snapshotter=true", insecure));
    }
  }

  private static void start(String name, List<String> program) {
    Machine machine = Machine.start(name, directory.path());
    MACHINES.add(machine);
    ENGINES.put(name, new Engine(machine, directory.path().resolve(name), program));
  }

  @AfterAll
  static void stopEngines() throws IOException {
    if (directory != null) {
      ENGINES.values().forEach(Engine::close);
      MACHINES.forEach(Machine::close);
      directory.close();
    }
  }

  @BeforeEach
  void startNodes() {
    nodes = new ImageNodes();
    ENGINES.forEach((name, engine) -> nodes.add(name, engine, files(name)));
  }

  private static Path files(String node) {
    return directory.path().resolve("images").resolve(node);
  }

  @AfterEach
  void stopNodes() {
    nodes.close();
    ENGINES.values().forEach(engine -> {
      List<String> left = engine.docker("ps", "-aq").orFail().lines().toList();
      left.forEach(container -> engine.docker("rm", "-f", container));
      engine.docker("image", "prune", "-af").orFail();
    });
  }

  static Stream<Arguments> pairs() {
    if (System.getenv("OTHER_ENGINE") == null) {
      return Stream.of(Arguments.of("a", "b"));
    }
    List<String> kinds = List.of("a", "later", "containerd");
    return kinds.stream().flatMap(from -> kinds.stream().filter(to -> !to.equals(from)).map(to -> Arguments.of(from, to)));
  }

  /** Adds a layer to an image, and settings as {@code docker build} does. */
  private String build(String engine, String base, String name, int bytes) {
    Engine on = ENGINES.get(engine);
    on.docker("rm", "-f", "building");
    on.docker("run", "--name", "building", "--entrypoint", "perl", base, "-e",
        "open F, '>', '/layer" + ++images + "'; print F chr(rand 256) for 1.." + bytes).orFail();
    on.docker("commit", "--change", "ENTRYPOINT [\"bash\", \"-c\", \"pwd; echo $GREETING; sleep 600\"]", "--change",
        "ENV GREETING=hello" + images, "--change", "LABEL tier=front", "--change", "WORKDIR /work", "building", name).orFail();
    on.docker("rm", "building").orFail();
    nodes.sources = List.of(engine);
    return name;
  }

  private Task.Builder run(String node, String image) {
    return run(node, image, "");
  }

  /** @param resolvedId what managers have resolved the tag to; empty if they have not */
  private Task.Builder run(String node, String image, String resolvedId) {
    Task.Builder task = TestTasks.task("image" + ++tasks, container -> container.setImage(image)
        .setStopGracePeriod(com.google.protobuf.Duration.getDefaultInstance()));
    if (!resolvedId.isEmpty()) {
      task.getSpecBuilder().getContainerBuilder().getResolvedImageBuilder().setReference(image).setId(resolvedId);
    }
    nodes.images.put(task.getId(), resolvedId.isEmpty() ? image : resolvedId);
    nodes.nodes.get(node).assign(task.setNodeId(ImageNodes.nodeId(node)));
    return task;
  }

  private static String inspect(String engine, Task.Builder task, String format) {
    return ENGINES.get(engine).docker("inspect", "-f", format, "web.1." + task.getId()).orFail();
  }

  @ParameterizedTest
  @MethodSource("pairs")
  @Tag("images-between-nodes-2")
  @Tag("images-between-nodes-3")
  @Tag("images-between-nodes-5")
  @Tag("images-between-nodes-16")
  void runsImageBuiltOnAnotherEngine(String from, String to) {
    EngineImage.importInto(ENGINES.get(from));
    build(from, EngineImage.NAME, "myapp:1", BIG);
    Task.Builder task = run(to, "myapp:1");
    nodes.nodes.get(to).await(task, TaskState.RUNNING);
    await().atMost(TIMEOUT).until(() -> ENGINES.get(to).docker("logs", "web.1." + task.getId()).text()
        .contains("/work\nhello" + images));
    assertThat(inspect(to, task, "{{.Config.Image}} {{.Config.Labels.tier}}")).isEqualTo("myapp:1 front");
    assertThat(ENGINES.get(to).docker("images", "-a", "--digests", "--format", "{{.Repository}}:{{.Tag}}").orFail().lines())
        .containsOnly("myapp:1");

    long first = nodes.sent.get();
    build(from, "myapp:1", "myapp:1", BIG / 10);
    Task.Builder next = run(to, "myapp:1");
    nodes.nodes.get(to).await(next, TaskState.RUNNING);
    await().atMost(TIMEOUT)
        .until(() -> ENGINES.get(to).docker("logs", "web.1." + next.getId()).text().contains("hello" + images));
    assertThat(nodes.sent.get() - first).as("changed layers only").isBetween((long) BIG / 10, (long) BIG / 2);
    assertThat(nodes.describe(to, "myapp:1", false).getManifest()).as("it can pass the image on").isNotEmpty();
  }

  @Test
  @Tag("images-between-nodes-21")
  void imageArrivesAtAnEngineThatCannotPullFromItsOwnMachine() {
    EngineImage.importInto(ENGINES.get("a"));
    build("a", EngineImage.NAME, "myapp:1", 10);
    Machine machine = ENGINES.get("b").machine();
    machine.run("ip", "link", "set", "lo", "down").orFail();
    try {
      nodes.nodes.get("b").await(run("b", "myapp:1"), TaskState.RUNNING);
    } finally {
      machine.run("ip", "link", "set", "lo", "up").orFail();
    }
  }

  /** The Engine responds before it has read the archive. */
  @Test
  @Tag("images-between-nodes-27")
  void fullDiskOfTheEngineRejectsTheTask() {
    EngineImage.importInto(ENGINES.get("a"));
    build("a", EngineImage.NAME, "myapp:1", 10);
    Machine machine = ENGINES.get("b").machine();
    String temporary = directory.path().resolve("b/root/tmp").toString();
    machine.run("mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", temporary).orFail();
    try {
      assertThat(nodes.nodes.get("b").await(run("b", "myapp:1"), TaskState.REJECTED).getErr())
          .contains("no space left on device");
    } finally {
      machine.run("umount", temporary).orFail();
    }
  }

  /** Archives of the classic store have two layouts. */
  static Stream<Arguments> storeChanges() {
    return System.getenv("OTHER_ENGINE") == null ? Stream.of(Arguments.of("a", "b"))
        : Stream.of(Arguments.of("a", "containerd"), Arguments.of("later", "containerd"), Arguments.of("containerd", "later"));
  }

  private ImageDescription buildApp(String engine) {
    EngineImage.importInto(ENGINES.get(engine));
    return nodes.describe(engine, build(engine, EngineImage.NAME, "myapp:1", 10), false);
  }

  private void restart(String node, Path files) {
    nodes.nodes.get(node).close();
    nodes.add(node, ENGINES.get(node), files);
  }

  /** Runs a task whose tag was resolved on another node, and returns the id that its image has here. */
  private String runResolved(String node, ImageDescription original) {
    Task.Builder task = run(node, "myapp:1", original.getId());
    nodes.nodes.get(node).await(task, TaskState.RUNNING);
    return inspect(node, task, "{{.Image}}");
  }

  /** Asserts that a node describes and lists an image by the id and the digest that it has on another. */
  private void assertKnows(String node, ImageDescription original, String id) {
    for (String reference : List.of(original.getId(), "myapp:1@" + original.getDigest())) {
      assertThat(nodes.describe(node, reference, false).getId()).as(reference).isEqualTo(id);
    }
    StoredImage listed = nodes.list(node).getImagesList().stream().filter(image -> image.getId().equals(id)).findFirst()
        .orElseThrow();
    assertThat(Stream.concat(Stream.of(id), listed.getDigestsList().stream())).as("what keeps it from being pruned")
        .contains(original.getId(), original.getDigest());
  }

  @ParameterizedTest
  @MethodSource("storeChanges")
  void savedCopyIsLoadedOnceIntoANewEngine(String from, String to) throws IOException {
    ImageDescription built = buildApp(from);
    Path files = files("kept" + images);
    KeptImages.retain(ENGINES.get(from), built.getId(), files);
    nodes.sources = List.of();
    long before = KeptImages.loads(ENGINES.get(to));

    restart(to, files);
    String id = runResolved(to, built);
    nodes.nodes.get(to).await(run(to, built.getId()), TaskState.RUNNING);
    restart(to, files);

    assertKnows(to, built, id);
    assertThat(KeptImages.loads(ENGINES.get(to)) - before).isEqualTo(1);
    restart(from, files);
    ENGINES.get(from).docker("image", "prune", "-af").orFail();
    assertKnows(from, built, built.getId());
  }

  @Test
  void damagedCopyIsNotLoadedAgainAndAgain() throws IOException {
    ImageDescription built = buildApp("a");
    Files.writeString(KeptImages.retain(ENGINES.get("a"), built.getId(), files("damaged")), "no archive");
    restart("b", files("damaged"));
    long before = KeptImages.loads(ENGINES.get("b"));

    for (int query = 0; query < 3; query++) {
      assertThat(nodes.describe("b", built.getId(), true).getId()).isEmpty();
    }

    assertThat(KeptImages.loads(ENGINES.get("b")) - before).isEqualTo(1);
  }

  @ParameterizedTest
  @MethodSource("storeChanges")
  @Needs("restic")
  void backupIsRestoredIntoANewEngine(String from, String to) throws IOException {
    ImageDescription built = buildApp(from);
    Restic restic = KeptImages.newRepository(directory.path().resolve("backups" + images));
    VolumeStepCall.Builder call = VolumeStepCall.newBuilder().setVolume("image" + images);
    call.getImageBuilder().setName("myapp:1").setReference("myapp:1@" + built.getDigest());
    call.getRunBuilder().setStep(Step.SAVE);
    KeptImages.runBackupStep(ENGINES.get(from), files(from), call.build(), restic);
    long before = KeptImages.loads(ENGINES.get(to));

    call.getRunBuilder().setStep(Step.FETCH);
    KeptImages.runBackupStep(ENGINES.get(to), files(to), call.build(), restic);
    KeptImages.runBackupStep(ENGINES.get(to), files(to), call.build(), restic);
    restart(to, files(to));

    nodes.sources = List.of();
    assertKnows(to, built, runResolved(to, built));
    assertThat(KeptImages.loads(ENGINES.get(to)) - before).isEqualTo(1);
  }

  /** The last node never talks to the first. */
  @ParameterizedTest
  @MethodSource("storeChanges")
  void imageKeepsItsIdWhenItIsPassedOn(String from, String via) {
    ImageDescription built = buildApp(from);
    String id = runResolved(via, built);
    restart(via, files(via));
    assertKnows(via, built, id);

    String last = via.equals("b") ? "a" : "b";
    ENGINES.get(last).docker("image", "prune", "-af").orFail();
    nodes.sources = List.of(via);
    String lastId = runResolved(last, built);

    assertThat(nodes.describe(last, built.getId(), true).getId()).isEqualTo(lastId);
  }

  @Test
  void imageThatWasLoadedOnTwoNodesIsFoundByItsDigestOnBoth() {
    EngineImage.importInto(ENGINES.get("a"));
    String archive = directory.path().resolve("loaded.tar").toString();
    ENGINES.get("a").docker("save", "--output", archive, build("a", EngineImage.NAME, "myapp:1", 1)).orFail();
    ENGINES.get("b").docker("load", "--input", archive).orFail();
    ImageDescription onA = nodes.describe("a", "myapp:1", false);
    String pinned = "myapp:1@" + onA.getDigest();

    nodes.nodes.get("b").await(run("b", pinned), TaskState.RUNNING);

    assertThat(nodes.describe("b", pinned, true).getId()).isEqualTo(onA.getId());
    assertThat(nodes.sent).hasValue(0);
  }

  @Test
  void neededImageSurvivesTheEnginesPruning() {
    Engine engine = ENGINES.get("a");
    EngineImage.importInto(engine);
    ImageDescription built = nodes.describe("a", build("a", EngineImage.NAME, "kept:1", 10), false);
    Path copy = files("a").resolve("saved/retained").resolve(built.getId().replace("sha256:", ""));
    nodes.needed = List.of(built.getId());
    Task.Builder first = run("a", "kept:1");
    nodes.nodes.get("a").await(first, TaskState.RUNNING);
    await().until(() -> Files.exists(copy));

    engine.docker("rm", "-f", "web.1." + first.getId()).orFail();
    engine.docker("system", "prune", "-af").orFail();
    assertThat(engine.docker("images", "-aq").orFail()).isEmpty();
    runAs("a", "kept:1@" + built.getDigest(), built);

    nodes.needed = List.of();
    runAs("a", "kept:1@" + built.getDigest(), built);
    await().until(() -> Files.notExists(copy));
  }

  /** Runs an image and returns the image name its container was created with. */
  private String runAs(String node, String image, ImageDescription expected) {
    Task.Builder task = run(node, image);
    nodes.nodes.get(node).await(task, TaskState.RUNNING);
    String[] made = inspect(node, task, "{{.Image}} {{.Config.Image}}").split(" ");
    assertThat(made[0]).isEqualTo(expected.getId());
    return made[1];
  }

  /** Other services follow these names, and a name without a registry's digest wins over the registry. */
  @Test
  void specNeitherTagsImageNorRevertsTag() {
    EngineImage.importInto(ENGINES.get("a"));
    ImageDescription old = nodes.describe("a", build("a", EngineImage.NAME, "shop:1", 10), false);
    String hex = old.getId().replace("sha256:", "");
    String ownTag = "1-sha256-" + hex.substring(0, 12);
    for (String node : List.of("a", "b")) {
      String name = runAs(node, "registry.invalid/pay:1@" + old.getDigest(), old);
      assertThat(nodes.describe(node, "registry.invalid/pay:1", true).getId()).as("on " + node).isEmpty();
      assertThat(name).isEqualTo("registry.invalid/pay:" + ownTag);
    }
    assertThat(nodes.describe("a", hex.substring(0, 3), true).getId()).as("a name such as db").isEmpty();

    ImageDescription next = nodes.describe("a", build("a", "shop:1", "shop:1", 10), false);
    assertThat(runAs("b", "shop:1@" + next.getDigest(), next)).as("as its source calls it").isEqualTo("shop:1");
    assertThat(runAs("a", "shop:1@" + old.getDigest(), old)).isEqualTo("shop:" + ownTag);
    // The leader caches the tag's resolution for a service, with the source's description at that time.
    nodes.answer = Optional.of(FindImageResponse.newBuilder().setSource(ImageSource.newBuilder().setImage(old)).build());
    assertThat(runAs("b", "shop:1", old)).isEqualTo("shop:" + ownTag);
    assertThat(List.of("a", "b")).allMatch(node -> nodes.describe(node, "shop:1", true).getId().equals(next.getId()));
  }

  /** A second copy may arrive just before a task needs it. */
  @Test
  void taskUsesTagOfImageThatIsArriving() throws IOException {
    EngineImage.importInto(ENGINES.get("a"));
    ImageDescription image = nodes.describe("a", build("a", EngineImage.NAME, "fresh:1", 10), false);
    nodes.images.put("copy", "fresh:1");
    ImageSource source = nodes.find(FindImageRequest.newBuilder().setTaskId("copy").build()).orElseThrow().getSource();
    ImageReference wanted = ImageReference.parse("fresh:1@" + image.getDigest());
    try (var client = new io.swarmd.agent.docker.engine.Engine(ENGINES.get("b").address());
        ImageExchange exchange = new ImageExchange(client, files("arriving"))) {
      exchange.setCluster(nodes);
      CompletableFuture<String> forTask = new CompletableFuture<>();
      new ImageTransfer(exchange, "", "fresh:1", source, _ -> { }).run(id -> {
        Thread task = Thread.startVirtualThread(() -> forTask.complete(exchange.name(id, wanted, Optional.empty())));
        await().atMost(TIMEOUT).until(() -> forTask.isDone() || Arrays.toString(task.getStackTrace()).contains("CountDownLatch"));
        return exchange.nameReceived(id, wanted, Optional.of(image));
      });
      assertThat(forTask).succeedsWithin(TIMEOUT).isEqualTo("fresh:1");
    }
    assertThat(ENGINES.get("b").docker("images", "--format", "{{.Repository}}:{{.Tag}}").orFail()).isEqualTo("fresh:1");
  }

  /** Concurrent requesters form a chain, and a node may learn its source before that source learns its own. */
  @Test
  void servesReaderThatArrivesBeforeTransferStarts() throws Exception {
    EngineImage.importInto(ENGINES.get("a"));
    build("a", EngineImage.NAME, "chained:1", BIG);
    ImageDescription image = nodes.describe("a", "chained:1", false);
    Blob layer = new Manifest(image.getMediaType(), image.getManifest().toStringUtf8()).blobs().getLast();
    ImagePermit.Builder permit =
        ImagePermit.newBuilder().setImageDigest(image.getDigest()).setPermit(ByteString.copyFromUtf8("c"));
    assertThatThrownBy(() -> nodes.query("b", ImageCall.newBuilder().setPermit(permit).build()))
        .hasMessageContaining("on this node");
    nodes.query("b", ImageCall.newBuilder().setPermit(permit.setStillReceives(true)).build());
    FutureTask<byte[]> read = new FutureTask<>(() -> nodes.query("b", ImageCall.newBuilder().setRead(ReadImageRequest.newBuilder()
        .setImageDigest(image.getDigest()).setDigest(layer.digest()).setPermit(permit.getPermit())).build()));
    Thread reader = Thread.startVirtualThread(read);
    await().atMost(TIMEOUT).until(() -> Arrays.toString(reader.getStackTrace()).contains("ReceivedBlobs.await"));

    Task.Builder task = run("b", "chained:1");
    assertThat(read.get()).hasSize((int) layer.size());
    nodes.nodes.get("b").await(task, TaskState.RUNNING);

    ReadImageRequest.Builder base = nodes.reads.getFirst().toBuilder().setOffset(0)
        .setDigest(new Manifest(image.getMediaType(), image.getManifest().toStringUtf8()).blobs().get(1).digest());
    checkCompressedResponses("a", base.build());
    checkCompressedResponses("b", base.setPermit(permit.getPermit()).build());
  }

  private void checkCompressedResponses(String node, ReadImageRequest request) {
    assertThat(read(node, request.toBuilder()).length)
        .isLessThan(read(node, request.toBuilder().clearCompressedFrom()).length * 2 / 3);
    ReadImageRequest.Builder later = request.toBuilder().setCompressedFrom(1 << 20).setOffset(1 << 20);
    byte[] whole = read(node, later);
    assertThat(read(node, later.setOffset(later.getOffset() + 1000))).as("after a connection broke")
        .isEqualTo(Arrays.copyOfRange(whole, 1000, whole.length));
    assertThatThrownBy(() -> read(node, later.setCompressedFrom(1))).hasMessageEndingWith("cannot be compressed from byte 1");
  }

  private byte[] read(String node, ReadImageRequest.Builder request) {
    return nodes.query(node, ImageCall.newBuilder().setRead(request).build());
  }

  /** Neither Engine knows the base by the digest of its layer, as after a pull from a registry. */
  @Test
  @Tag("images-between-nodes-6")
  @Tag("images-between-nodes-11")
  void skipsSharedBaseAndRejectsCorruptData() {
    EngineImage.importInto(ENGINES.get("a"));
    EngineImage.importInto(ENGINES.get("b"));
    build("a", EngineImage.NAME, "based:1", BIG);
    nodes.add("again", ENGINES.get("a"), files("again"));
    nodes.sources = List.of("a", "again");
    nodes.faults.put("a", (sent, request) -> new FilterOutputStream(sent) {
      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        byte[] wrong = Arrays.copyOfRange(bytes, offset, offset + length);
        wrong[length / 2]++;
        out.write(wrong, 0, length);
      }
    });
    Task.Builder task = run("b", "based:1");
    nodes.nodes.get("b").await(task, TaskState.RUNNING);
    assertThat(inspect("b", task, "{{.Image}}")).isEqualTo(nodes.describe("a", "based:1", true).getId());
    assertThat(nodes.sent.get()).as("not the base, also if the layer came twice").isBetween((long) BIG, 2L * BIG + BIG / 2);
    assertThat(nodes.asked.getLast().getFailedNodesList()).containsExactly("a");
  }

  @Test
  @Tag("images-between-nodes-10")
  @Tag("images-between-nodes-30")
  void taskWaitsForSourceAndResumesAfterRestart() throws IOException {
    EngineImage.importInto(ENGINES.get("a"));
    build("a", EngineImage.NAME, "late:1", BIG);
    nodes.sources = List.of();
    Task.Builder task = run("b", "late:1");
    await().atMost(TIMEOUT).until(() -> nodes.nodes.get("b").status(task).getErr().equals("no node has late:1"));
    assertThat(nodes.nodes.get("b").status(task).getState()).isEqualTo(TaskState.PREPARING);

    CountDownLatch stuck = new CountDownLatch(1);
    nodes.faults.put("a", (sent, request) -> new FilterOutputStream(sent) {
      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        out.write(bytes, offset, length);
        stuck.countDown();
        throw new IOException("the source hangs");
      }

      @Override
      public void close() {
        // Its reader receives no more data.
      }
    });
    nodes.sources = List.of("a");
    await().atMost(TIMEOUT).until(() -> stuck.getCount() == 0);
    DockerNode before = nodes.nodes.get("b");
    before.close();
    nodes.faults.clear();
    DockerNode after = nodes.add("b", ENGINES.get("b"), files("b"), before.database());
    after.await(task, TaskState.RUNNING);
    assertThat(ENGINES.get("b").docker("images", "--digests", "--format", "{{.Repository}}").orFail()).isEqualTo("late");
  }

  @Test
  @Tag("images-between-nodes-22")
  void ownerCanDisableImageSharing() {
    EngineImage.importInto(ENGINES.get("a"));
    Task.Builder task = TestTasks.task("image" + ++tasks, container -> container.setImage(EngineImage.NAME));
    task.getServiceAnnotationsBuilder().putLabels("swarmd.registry-only", "true");
    nodes.nodes.get("b").assign(task.setNodeId(ImageNodes.nodeId("b")));
    assertThat(nodes.nodes.get("b").await(task, TaskState.REJECTED).getErr()).startsWith("No such image: " + EngineImage.NAME);
    assertThat(nodes.asked).isEmpty();
  }

  @Test
  void imagesAreListedAndRemovedUnlessAContainerUsesThem() {
    Engine engine = ENGINES.get("a");
    EngineImage.importInto(engine);
    build("a", EngineImage.NAME, "used:1", 10);
    build("a", EngineImage.NAME, "unused:1", 10);
    engine.docker("tag", "unused:1", "unused:2").orFail();
    engine.docker("create", "used:1").orFail();
    String digest = nodes.describe("a", "unused:1", false).getDigest();
    Map<List<String>, StoredImage> listed = nodes.list("a").getImagesList().stream().collect(
        Collectors.toMap(image -> image.getNamesList().stream().sorted().toList(), image -> image));
    assertThat(listed.keySet()).containsExactlyInAnyOrder(
        List.of(EngineImage.NAME), List.of("used:1"), List.of("unused:1", "unused:2"));
    assertThat(listed.get(List.of("used:1")).getInUse()).isTrue();
    StoredImage unused = listed.get(List.of("unused:1", "unused:2"));
    assertThat(unused.getInUse()).isFalse();
    assertThat(listed.values()).filteredOn(StoredImage::getIsBase).containsExactly(listed.get(List.of(EngineImage.NAME)));
    assertThat(unused.getDigestsList()).containsExactly(digest);
    assertThat(nodes.describe("a", "another:1@" + digest, true).getId()).isEqualTo(unused.getId());

    assertThat(nodes.remove("a", listed.values().stream().map(StoredImage::getId).toList()).getImagesList())
        .extracting(StoredImage::getId).containsExactlyInAnyOrder(unused.getId());
    assertThat(nodes.describe("a", "another:1@" + digest, true)).isEqualTo(ImageDescription.getDefaultInstance());
    assertThat(engine.docker("images", "-q", "used:1").orFail()).isNotEmpty();
  }

  private static Engine containerd() {
    assumeTrue(ENGINES.containsKey("containerd"), "OTHER_ENGINE names no later Engine");
    return ENGINES.get("containerd");
  }

  @Test
  @Tag("images-between-nodes-17")
  void anImageOfBuildxRunsOnAnOlderEngine() throws IOException {
    EngineImage.importInto(containerd());
    build("containerd", EngineImage.NAME, "plain:1", BIG);
    BuildxImage.load(containerd(), "plain:1", "buildx:1", directory.path().resolve("buildx"));
    Task.Builder task = run("a", "buildx:1");
    nodes.nodes.get("a").await(task, TaskState.RUNNING);
    assertThat(inspect("a", task, "{{.Config.Image}}")).isEqualTo("buildx:1");
    Task.Builder pinned = run("a", "buildx:1@" + nodes.describe("containerd", "buildx:1", false).getDigest());
    int asked = nodes.asked.size();
    nodes.nodes.get("a").await(pinned, TaskState.RUNNING);
    assertThat(nodes.asked).as("it knows the digest of the list").hasSize(asked);
  }

  @Test
  @Tag("images-between-nodes-18")
  void anImageThatIsNotCompleteIsNotOffered() {
    EngineImage.importInto(containerd());
    build("containerd", EngineImage.NAME, "broken:1", BIG);
    ImageDescription whole = nodes.describe("containerd", "broken:1", false);
    String layer = whole.getManifest().toStringUtf8().replaceAll("(?s).*\"layers\".*\"digest\" ?: ?\"(sha256:\\w+)\".*", "$1");
    containerd().machine().run(System.getenv("OTHER_ENGINE") + "/usr/bin/ctr", "-a",
        directory.path().resolve("containerd/exec/containerd/containerd.sock").toString(), "-n", "moby", "content", "rm", layer)
        .orFail();
    assertThat(nodes.describe("containerd", "broken:1", false)).isEqualTo(ImageDescription.getDefaultInstance());
  }
}
