package io.swarmd.swarmd.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** Gives the files of a manager each of the old shapes. */
public record OldFiles(Path state, OldSwarm swarm) {

  Path root() {
    return state.resolve("certificates/swarm-root-ca.crt");
  }

  private List<Path> snapshotFiles() throws IOException {
    try (Stream<Path> files = Files.walk(state.resolve("raft/log"))) {
      return files.filter(file -> file.getParent().getParent().endsWith("sm")).toList();
    }
  }

  /** @param links a directory for the other names of the snapshots' files */
  public void create(Path links) throws IOException {
    Files.write(root(), swarm.key.toByteArray(), StandardOpenOption.APPEND);
    Files.write(state.resolve("engine-api.flags"), List.of("--listen-remote-api", "127.0.0.1:2377"));
    for (Path file : snapshotFiles()) {
      Files.createLink(Files.createDirectories(links).resolve(file.getFileName()), file);
    }
  }

  /** @param listenAddress on the daemon's command line */
  public void assertMigrated(String listenAddress) throws IOException {
    assertThat(root()).hasBinaryContent(swarm.certificate.toByteArray());
    assertThat(state.resolve("engine-api.daemon-flags")).hasContent("--listen-remote-api\n" + listenAddress + "\n");
    assertThat(snapshotFiles()).isNotEmpty()
        .allSatisfy(file -> assertThat(Files.getAttribute(file, "unix:nlink")).as(file.toString()).isEqualTo(1));
    assertThat(Files.readAllLines(state.resolve("migrations")))
        .isEqualTo(FileMigration.ALL.stream().map(FileMigration::name).toList());
  }
}
