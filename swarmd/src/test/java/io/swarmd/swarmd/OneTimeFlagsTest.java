package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.ca.bootstrap.ClusterSettings;
import io.swarmd.ca.bootstrap.FirstObjects;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.takeover.EngineFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Flags for one start that stay in the configuration file. */
@Tag("longer")
class OneTimeFlagsTest {

  @TempDir
  private Path base;

  @Test
  void forceNewClusterActsAgainOnlyAfterAStartWithoutIt() throws Exception {
    try (Daemon m1 = new Daemon(base, "m1"); LocalSwarm others = new LocalSwarm(base)) {
      reboot(m1, "");
      awaitManagers(m1, 1);
      reboot(m1, "--force-new-cluster");
      awaitManagers(m1, 1);
      others.start("m2", "--join-addr", m1.address(), "--join-token", m1.control()
          .listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0).getRootCa().getJoinTokens().getManager());
      awaitManagers(m1, 2);

      reboot(m1, "--force-new-cluster");
      assertThat(await().ignoreExceptions().until(() -> managers(m1), count -> count > 0)).isEqualTo(2);
      assertThat(base.resolve("m1.log")).content().contains("ignoring --force-new-cluster");

      reboot(m1, "");
      awaitManagers(m1, 2);
      others.stop("m2");
      reboot(m1, "--force-new-cluster");
      awaitManagers(m1, 1);
    }
  }

  @Test
  void restoreNeitherBlocksTheNextStartNorRevivesAnErasedNode() throws Exception {
    Path backup = base.resolve("swarm.backup");
    String flags;
    try (LocalSwarm lost = new LocalSwarm(base)) {
      lost.start("m1");
      await().ignoreExceptions().until(() -> !lost.cluster("m1").getId().isEmpty());
      flags = "--restore " + backup + "\n--restore-key " + lost.backup("m1", backup).getRestoreKey();
    }
    try (Daemon restored = new Daemon(base, "r1")) {
      reboot(restored, flags);
      awaitManagers(restored, 1);
      Files.delete(backup);

      reboot(restored, flags);
      awaitManagers(restored, 1);

      restored.close();
      try (StateDirectory state = StateDirectory.open(restored.state())) {
        state.erase();
      }
      reboot(restored, flags);
      await().until(restored::hasExited);
      assertThat(base.resolve("r1.log")).content().contains("Error: --restore " + backup + " was used before");
    }
  }

  @Test
  void takeOverDoesNotBlockTheNextStart() throws Exception {
    try (Daemon m1 = new Daemon(base, "m1")) {
      EngineFiles engine = new EngineFiles(base.resolve("docker"), "thecluster", new KnownManager("old", m1.address()));
      Node.Builder manager = Node.newBuilder().setId("old").setRole(NodeRole.MANAGER);
      manager.getSpecBuilder().setDesiredRole(NodeRole.MANAGER);
      engine.create(FirstObjects.cluster("thecluster", engine.ca(), ClusterSettings.defaults(), new SecureRandom()))
          .create(manager.build());
      String flag = "--take-over " + engine.directory();
      reboot(m1, flag);
      awaitManagers(m1, 1);
      Files.move(engine.directory(), base.resolve("before"));

      reboot(m1, flag);

      awaitManagers(m1, 1);
      assertThat(m1.control().listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0).getId())
          .isEqualTo("thecluster");
      assertThat(base.resolve("m1.log")).content().contains("ignoring " + flag);
    }
  }

  private void reboot(Daemon daemon, String flags) throws IOException, InterruptedException {
    daemon.close();
    daemon.start("--election-tick", Integer.toString(LocalSwarm.ELECTION_TICKS), "--config-file",
        Files.writeString(base.resolve("swarmd.conf"), flags + "\n").toString());
  }

  private static void awaitManagers(Daemon daemon, long count) {
    await().ignoreExceptions().until(() -> managers(daemon) == count);
  }

  private static long managers(Daemon daemon) {
    return daemon.control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
        .filter(Node::hasManagerStatus).count();
  }
}
