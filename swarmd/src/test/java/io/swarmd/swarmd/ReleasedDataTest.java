package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.swarmd.api.Annotations;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.GetExtensionRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.TaskState;
import io.swarmd.identity.lock.LockedException;
import io.swarmd.model.release.Release;
import io.swarmd.swarmd.dump.Dump;
import io.swarmd.swarmd.migration.MigrationRecord;
import io.swarmd.swarmd.migration.OldSwarm;
import io.swarmd.swarmd.migration.StoreMigration;
import io.swarmd.swarmd.node.Node;
import io.swarmd.testtools.Released;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** The manager data and backup of each release still work. {@code bin/record-release} created them with that release. */
@Tag("longer")
class ReleasedDataTest {

  @TempDir
  private Path base;
  private LocalSwarm swarm;

  @BeforeEach
  void setUp() {
    swarm = new LocalSwarm(base);
  }

  @AfterEach
  void stop() {
    swarm.close();
  }

  static Stream<Arguments> states() {
    return Release.released().stream().flatMap(release -> Stream.of("plain", "locked").map(name -> Arguments.of(release, name)));
  }

  /** Unpacks the stopped manager m1 and the files beside it. */
  private void unpack(Release release, String name) throws Exception {
    Path packed = Files.write(base.resolve("packed"), Released.bytes(release, name + ".tgz"));
    Process tar = new ProcessBuilder("tar", "-xzf", packed.toString(), "-C", base.toString()).inheritIO().start();
    assertThat(tar.waitFor()).isZero();
  }

  private String text(String file) throws IOException {
    return Files.readString(base.resolve(file)).strip();
  }

  private List<String> unlockFlags() throws IOException {
    return text("unlock-key").isEmpty() ? List.of() : List.of("--unlock-key", text("unlock-key"));
  }

  private List<String> objects(String node) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("object", "--show-secrets", "--state-dir", base.resolve(node).toString()));
    arguments.addAll(unlockFlags());
    Dump dump = new Dump();
    new CommandLine(dump).parseArgs(arguments.toArray(String[]::new));
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    dump.run(new PrintStream(written, true, StandardCharsets.UTF_8));
    return written.toString(StandardCharsets.UTF_8).lines().toList();
  }

  /** The global service needs the leader's loops, which start after the migrations. */
  private void awaitServices(String manager, Node node) {
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().untilAsserted(() -> assertThat(
        swarm.control(manager).listServices(ListServicesRequest.getDefaultInstance()).getServicesList())
        .extracting(service -> service.getSpec().getAnnotations().getName())
        .containsExactlyInAnyOrder("web", "shown", "local", "once"));
    assertThat(node.ready()).succeedsWithin(WAIT_TIMEOUT);
    await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(
        swarm.control(manager).listTasks(ListTasksRequest.getDefaultInstance()).getTasksList())
        .filteredOn(task -> task.getNodeId().equals(node.id()) && task.getStatus().getState() == TaskState.RUNNING)
        .map(task -> task.getServiceAnnotations().getName()).contains("local"));
    GetExtensionRequest record = GetExtensionRequest.newBuilder().setExtensionId(MigrationRecord.ID).build();
    await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(
        swarm.control(manager).getExtension(record).getExtension().getAnnotations().getLabelsMap())
        .containsOnlyKeys(StoreMigration.all().stream().map(StoreMigration::name).toList()));
  }

  @ParameterizedTest
  @MethodSource("states")
  void everyObjectIsReadAsItWas(Release release, String name) throws Exception {
    unpack(release, name);
    assertThat(objects("m1")).isEqualTo(Files.readAllLines(base.resolve("objects")));
  }

  @ParameterizedTest
  @MethodSource(Released.EACH)
  void lockedManagerStartsWithItsKey(Release release) throws Exception {
    unpack(release, "locked");
    assertThatThrownBy(() -> swarm.start("m1")).isInstanceOf(LockedException.class);
    awaitServices("m1", swarm.start("m1", unlockFlags().toArray(String[]::new)));
    CreateConfigRequest.Builder later = CreateConfigRequest.newBuilder();
    later.getSpecBuilder().setAnnotations(Annotations.newBuilder().setName("later"))
        .setData(ByteString.copyFromUtf8("written by today's program"));
    assertThat(swarm.control("m1").createConfig(later.build()).getConfig().getId()).isNotEmpty();
  }

  @ParameterizedTest
  @MethodSource("states")
  void backupRestoresCluster(Release release, String name) throws Exception {
    unpack(release, name);
    awaitServices("restored",
        swarm.start("restored", "--restore", base.resolve("backup").toString(), "--restore-key", text("restore-key")));
    swarm.stop("restored");
    assertThat(objects("restored")).containsAll(Files.readAllLines(base.resolve("objects")).stream()
        .filter(object -> object.startsWith("{\"type\":\"secret\"") || object.startsWith("{\"type\":\"config\"")).toList());
  }

  /** A restore and a take-over add a node to the cluster, as a new swarm does, which needs no migration. */
  @Test
  void importedStateIsMigrated() throws Exception {
    OldSwarm old = new OldSwarm(Instant.now());
    old.importInto(base.resolve("m1"), "127.0.0.1:1");
    assertThat(swarm.start("m1").ready()).succeedsWithin(WAIT_TIMEOUT);
    old.assertMigrated(swarm.control("m1"));
  }
}
