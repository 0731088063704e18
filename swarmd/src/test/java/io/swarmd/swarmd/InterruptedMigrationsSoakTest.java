package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.NodeStatus;
import io.swarmd.swarmd.migration.FileMigration;
import io.swarmd.swarmd.migration.OldFiles;
import io.swarmd.swarmd.migration.OldSwarm;
import io.swarmd.swarmd.migration.StoreMigration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One manager with data of each old shape is killed in each migration, and started again. */
@Tag("soak")
class InterruptedMigrationsSoakTest {

  @TempDir
  private Path base;

  @Test
  void theDaemonIsKilledInEachMigration() throws Exception {
    OldSwarm old = new OldSwarm(Instant.now());
    try (Daemon daemon = new Daemon(base, "m1")) {
      old.importInto(daemon.state(), daemon.address());
      OldFiles files = new OldFiles(daemon.state(), old);
      files.create(base.resolve("links"));

      for (FileMigration migration : FileMigration.ALL) {
        Debugger debugger = debug(daemon);
        debugger.runTo(migration.getClass(), "migrate");
        debugger.runTo(Files.class, "move"); // the new file is written, and not in place yet
        daemon.close();
      }
      for (StoreMigration migration : StoreMigration.all()) {
        Debugger debugger = debug(daemon);
        debugger.runTo(migration.getClass(), "units");
        debugger.runTo(migration.getClass(), "units"); // its objects are committed, and its progress is not
        daemon.close();
      }

      daemon.start();
      await().atMost(Duration.ofMinutes(2)).ignoreExceptions().until(() -> daemon.control()
          .listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
          .anyMatch(node -> node.getStatus().getState() == NodeStatus.State.READY));
      files.assertMigrated(daemon.address());
      old.assertMigrated(daemon.control());
      assertThat(base.resolve("m1.log")).content().containsOnlyOnce("most likely the root CA's private key");
    }
  }

  private Debugger debug(Daemon daemon) throws IOException {
    Debugger debugger = new Debugger();
    daemon.start(flags -> debugger.start(Daemon.command(flags.toArray(String[]::new)).redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(base.resolve("m1.log").toFile()))));
    return debugger;
  }
}
