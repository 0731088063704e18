package io.swarmd.takeover;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.remote.KnownManager;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Directories that are not a manager's: each error names what it is, and which one to give. */
@Tag("takeover-7")
class EngineDirectoryTest {

  @TempDir
  private Path docker;
  private Path swarm;

  @BeforeEach
  void createSwarm() {
    swarm = docker.resolve("swarm");
    EngineFiles files = new EngineFiles(swarm, "thecluster", new KnownManager("self", "198.51.100.2:2377"));
    assertRejected(files.directory(), "holds no swarm yet");
  }

  private static void assertRejected(Path path, String... parts) {
    assertThatThrownBy(() -> EngineSwarmReader.read(path, Optional.empty())).isInstanceOf(TakeOverException.class)
        .hasMessageContainingAll(parts).hasMessageNotContaining("\n");
  }

  @Test
  void rejectsNearbyDirectory() throws IOException {
    assertRejected(docker, "give " + swarm);
    assertRejected(docker.getParent(), "holds no swarm");
    assertRejected(swarm.resolve("raft"), "give " + swarm);
    assertRejected(swarm.resolve("certificates"), "give " + swarm);
    Path volume = Files.createDirectories(docker.resolve("volumes/helper/_data"));
    Files.move(swarm, volume.resolve("swarm"));
    assertRejected(volume.getParent(), "give " + volume.resolve("swarm"));
  }

  @Test
  void rejectsMissingDirectory() throws IOException {
    assertRejected(docker.resolve("missing"), "there is no directory " + docker.resolve("missing"));
    assertRejected(Files.createDirectory(docker.resolve("empty")), "holds no swarm", "/var/lib/docker/swarm");
    assertRejected(swarm.resolve("state.json"), "is a file");
  }

  @Test
  void rejectsWorkerDirectory() throws IOException {
    NodeCredentials worker = NodeCredentials.issue(CertificateAuthority.create(Instant.now()),
        new NodeSubject("self", Role.WORKER, "thecluster"), Duration.ofDays(1), Instant.now());
    Files.write(swarm.resolve("certificates/swarm-node.crt"), worker.chainPem());
    assertRejected(swarm, "belongs to a worker", "last manager");
  }

  @Test
  void rejectsSwarmdStateDirectory() throws IOException {
    Files.createFile(swarm.resolve("swarmd.lock"));
    assertRejected(swarm, "--state-dir");
  }

  @Test
  void rejectsDirectoryWithoutEncryptionOrLog() throws IOException {
    Files.move(swarm.resolve("raft/wal-v3-encrypted"), swarm.resolve("raft/wal-v3"));
    assertRejected(swarm, "very old Engine");
    Files.delete(swarm.resolve("raft/wal-v3").resolve("0000000000000000-0000000000000000.wal"));
    Files.delete(swarm.resolve("raft/wal-v3"));
    assertRejected(swarm, "lacks the manager's log");
  }

  @Test
  void damagedCertificatesAndKeys() throws IOException {
    Path key = swarm.resolve("certificates/swarm-node.key");
    Files.writeString(key, Files.readString(key).replaceFirst("raft-dek: .*", "raft-dek: EgJubw=="));
    assertRejected(swarm, "swarm-node.key is damaged");
    Files.write(key, new byte[20]);
    assertRejected(swarm, "swarm-node.key is damaged");
    Files.write(swarm.resolve("certificates/swarm-node.crt"), new byte[20]);
    assertRejected(swarm, "swarm-node.crt is damaged");
  }
}
