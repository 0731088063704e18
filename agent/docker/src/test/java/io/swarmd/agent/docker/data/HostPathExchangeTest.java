package io.swarmd.agent.docker.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.agent.docker.data.SwapJournal.Phase;
import io.swarmd.identity.file.Directories;
import io.swarmd.model.data.VolumeChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPathExchangeTest {

  private static final HostPathProbe NO_MOUNTS = new HostPathProbe(List.of(), "", Set.of());

  @TempDir
  private Path root;
  private Path path;
  private Path spare;
  private HostPathExchange exchange;

  @BeforeEach
  void download() throws IOException {
    path = Files.createDirectories(root.resolve("shop/data"));
    Files.writeString(path.resolve("orders"), "old");
    spare = Files.createDirectories(root.resolve("spare/_data")).getParent();
    exchange = new HostPathExchange(spare, Files.createDirectories(spare.resolve("fetched/_data")), "run");
    Files.writeString(Files.createDirectory(exchange.incoming().resolve("uploads")).resolve("invoice"), "new");
  }

  private void run(HostPathExchange one) throws IOException {
    one.saveOldFiles(path, Optional.empty());
    one.replace(path);
    one.finish();
  }

  @Test
  void spareGetsTheOldFilesAndAnUndoPutsThemBack() throws IOException {
    Object inode = Files.getAttribute(path, "unix:ino");
    run(exchange);
    assertThat(path.toFile().list()).containsExactly("uploads");
    assertThat(Files.getAttribute(path.resolve("uploads/invoice"), "unix:nlink")).isEqualTo(1);

    run(new HostPathExchange(spare, exchange.data(), "undo"));

    assertThat(path.toFile().list()).containsExactly("orders");
    assertThat(exchange.data().resolve("uploads/invoice")).hasContent("new");
    assertThat(Files.getAttribute(path, "unix:ino")).isEqualTo(inode);
    assertThat(path.getParent().toFile().list()).containsExactly("data");
  }

  @Test
  void interruptedPhasesAreRepeated() throws IOException {
    Files.writeString(Files.createDirectories(spare.resolve("outgoing/_data")).resolve("orders"), "o");
    exchange.saveOldFiles(path, Optional.of(new byte[] {1}));
    Files.delete(path.resolve("orders"));
    Files.writeString(Files.createDirectory(path.resolve("uploads")).resolve("invoice"), "n");
    assertThat(exchange.state().phase()).isEqualTo(Phase.REPLACING);

    exchange.replace(path);
    exchange.finish();
    exchange.finish();

    assertThat(exchange.state().phase()).isEqualTo(Phase.SWAPPED);
    assertThat(path.resolve("uploads/invoice")).hasContent("new");
    assertThat(exchange.data().resolve("orders")).hasContent("old");
    assertThat(spare.resolve(VolumeChecks.STAMP_FILE)).hasBinaryContent(new byte[] {1});
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void failedCopyLeavesThePathAsItWas(boolean exists) throws IOException {
    if (!exists) {
      Directories.deleteTree(path);
    }
    exchange.saveOldFiles(path, Optional.empty());
    Directories.deleteTree(exchange.incoming());

    exchange.replace(path);

    assertThat(exchange.state().phase()).isEqualTo(Phase.ABORTED);
    assertThat(exchange.state().error()).startsWith("not all files can be copied: cp:");
    assertThat(path.toFile().list()).isEqualTo(exists ? new String[] {"orders"} : null);
  }

  @Test
  void linkInTheDirectoryIsReplacedAndNotFollowed() throws IOException {
    Path outside = Files.createDirectory(root.resolve("outside"));
    Files.writeString(outside.resolve("invoice"), "foreign");
    Files.createSymbolicLink(path.resolve("uploads"), outside);

    run(exchange);

    assertThat(outside.resolve("invoice")).hasContent("foreign");
    assertThat(path.resolve("uploads/invoice")).hasContent("new");
  }

  @Test
  void singleFileIsWrittenInPlace() throws IOException {
    path = path.resolve("orders");
    Directories.deleteTree(exchange.incoming().resolve("uploads"));
    Files.writeString(exchange.incoming().resolve(DataFiles.SINGLE_FILE), "new");

    run(exchange);

    assertThat(path).hasContent("new");
    assertThat(exchange.data().resolve(DataFiles.SINGLE_FILE)).hasContent("old");
  }

  @Test
  void onlyLinksOfTheMachinesOwnerAreFollowed() throws IOException {
    Path link = Files.createSymbolicLink(root.resolve("shop/link"), path);

    assertThat(RestorablePath.resolve(link.resolve("new"), List.of(link), NO_MOUNTS)).isEqualTo(path.toRealPath().resolve("new"));
    assertThatThrownBy(() -> RestorablePath.resolve(link.resolve("new"), List.of(root.resolve("shop")), NO_MOUNTS))
        .hasMessageContaining("is a link in a directory that a container can write to");
  }

  @Test
  void systemDirectoriesAndOtherDisksAreNotReplaced() throws IOException {
    Path link = Files.createSymbolicLink(root.resolve("shop/link"), Path.of("/etc"));
    HostPathProbe withDisk = new HostPathProbe(List.of("/dev/sdb " + path.toRealPath() + "/disk ext4 rw"), "", Set.of());

    assertThatThrownBy(() -> RestorablePath.resolve(link, List.of(), NO_MOUNTS))
        .hasMessage("/etc belongs to the operating system");
    assertThatThrownBy(() -> RestorablePath.resolve(path, List.of(), withDisk)).hasMessageContaining("is mounted within it");
  }

  @ParameterizedTest
  @CsvSource({"REPLACING, REPLACING", "DONE, SWAPPED", "ABORTED, ABORTED"})
  void runThatThePreviousReleaseHasBegunKeepsItsPhase(String stored, Phase phase) throws IOException {
    Files.writeString(spare.resolve("swarmd-restore-run"), stored + "\n");

    assertThat(exchange.state().phase()).isEqualTo(phase);
  }
}
