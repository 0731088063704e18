package io.swarmd.swarmd.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.identity.file.StateDirectory;
import io.swarmd.raftstore.state.FileTrees;
import io.swarmd.swarmd.flags.Options;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileMigratorTest {

  private static final String LISTEN = "127.0.0.1:4242";

  private final OldSwarm swarm = new OldSwarm(Instant.now());
  private final Options options = Options.read(List.of("--listen-remote-api", LISTEN));
  @TempDir
  private Path base;
  private Path state;
  private OldFiles files;
  private StateDirectory directory;
  private FileMigrator migrator;

  @BeforeEach
  void createOldFiles() throws IOException {
    state = base.resolve("state");
    swarm.importInto(state, LISTEN);
    files = new OldFiles(state, swarm);
    files.create(base.resolve("links"));
    directory = StateDirectory.open(state);
    migrator = new FileMigrator(directory);
  }

  @AfterEach
  void close() {
    directory.close();
  }

  @Test
  void oldFilesAreMigratedOnce() throws IOException {
    migrator.migrate(options);
    files.assertMigrated(LISTEN);

    Files.write(files.root(), swarm.key.toByteArray(), StandardOpenOption.APPEND);
    migrator.migrate(options);
    assertThat(files.root()).content().contains("PRIVATE KEY");
  }

  @Test
  void afterDamageToTheRecordNewerFilesStay() throws IOException {
    migrator.migrate(options);
    Files.write(state.resolve("migrations"), new byte[] {(byte) 0xFF, 0});

    migrator.migrate(Options.read(List.of("--listen-remote-api", "127.0.0.1:1")));

    files.assertMigrated(LISTEN);
  }

  /** All addresses on its command line then count as new, and replace those of the old machine. */
  @Test
  void aMachineThatHasMovedSavesNoAddresses() throws IOException {
    Files.write(state.resolve("engine-api.flags"),
        List.of("--listen-remote-api", "0.0.0.0:2377", "--advertise-remote-api", "192.0.2.5:2377"));
    migrator.migrate(options);
    assertThat(state.resolve("engine-api.daemon-flags")).doesNotExist();
  }

  /** They are new input, which the node's start refuses. */
  @Test
  void certificatesFromAnOperatorAreNotMigrated() throws IOException {
    FileTrees.delete(state.resolve("raft"));
    migrator.migrate(options);
    assertThat(files.root()).content().contains("PRIVATE KEY");
    assertThat(state.resolve("migrations")).doesNotExist();
  }

  @Test
  void aDowngradeForgetsTheMigrationsOfTheLaterRelease() throws IOException {
    migrator.migrate(options);
    Files.writeString(state.resolve("migrations"), "of-a-later-release\n", StandardOpenOption.APPEND);
    migrator.markCurrent();
    files.assertMigrated(LISTEN);
  }
}
