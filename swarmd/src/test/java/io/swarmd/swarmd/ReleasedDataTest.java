package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.swarmd.api.Annotations;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.identity.lock.LockedException;
import io.swarmd.model.release.Release;
import io.swarmd.swarmd.dump.Dump;
import io.swarmd.testtools.Released;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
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

  private void awaitServices(String manager) {
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().untilAsserted(() -> assertThat(
        swarm.control(manager).listServices(ListServicesRequest.getDefaultInstance()).getServicesList())
        .extracting(service -> service.getSpec().getAnnotations().getName())
        .containsExactlyInAnyOrder("web", "shown", "local", "once"));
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
    swarm.start("m1", unlockFlags().toArray(String[]::new));
    awaitServices("m1");
    CreateConfigRequest.Builder later = CreateConfigRequest.newBuilder();
    later.getSpecBuilder().setAnnotations(Annotations.newBuilder().setName("later"))
        .setData(ByteString.copyFromUtf8("written by today's program"));
    assertThat(swarm.control("m1").createConfig(later.build()).getConfig().getId()).isNotEmpty();
  }

  @ParameterizedTest
  @MethodSource("states")
  void backupRestoresCluster(Release release, String name) throws Exception {
    unpack(release, name);
    swarm.start("restored", "--restore", base.resolve("backup").toString(), "--restore-key", text("restore-key"));
    awaitServices("restored");
    swarm.stop("restored");
    assertThat(objects("restored")).containsAll(Files.readAllLines(base.resolve("objects")).stream()
        .filter(object -> object.startsWith("{\"type\":\"secret\"") || object.startsWith("{\"type\":\"config\"")).toList());
  }
}
