package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Cluster;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A manager of the first release would accept every label. */
class OlderLeaderTest {

  private final CommandLineFixture line = new CommandLineFixture();

  @AfterEach
  void close() {
    line.close();
  }

  private void leader(boolean swarmd) {
    Node.Builder node = Node.newBuilder().setId("n1").setRole(NodeRole.MANAGER);
    node.getManagerStatusBuilder().setLeader(true);
    node.getDescriptionBuilder().setHostname("m1").setCanManage(swarmd);
    line.control.nodes.add(node.build());
    Service.Builder web = Service.newBuilder().setId("s1");
    web.getSpecBuilder().getAnnotationsBuilder().setName("web");
    web.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
    web.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("host");
    line.control.services.add(web.build());
  }

  @ParameterizedTest
  @ValueSource(strings = {"service create --name nightly --mode replicated-job --schedule @daily host true",
      "service update web --canary 1", "service stop web", "service rollback web --to 1"})
  void rejectsLabelsThatLeaderWouldIgnore(String command) {
    leader(true);
    assertThat(line.run(command.split(" ", -1))).isNotZero();
    assertThat(line.err).contains("needs a newer swarmd on all managers: upgrade m1 (0.1) first");
  }

  /** Like a real manager of 0.3, the fixture accepts all labels and lacks the newer calls. */
  @ParameterizedTest
  @ValueSource(strings = {"volume home --force local m1", "cluster backup-keys", "webhook set --url-file URL",
      "cluster update default --acme-email admin@shop.test",
      "service create --name new --label swarmd.route=shop.test host",
      "service create --name new --label swarm.cronjob.enable=true --label swarm.cronjob.schedule=@daily"
          + " --label swarmd.schedule.zone=Asia/Tokyo host",
      "service create --name new --mode replicated-job --label swarmd.timeout=1s host",
      "service create --name new --label swarmd.secret-env=WORD=word host",
      "service create --name new --mode replicated-job --label swarmd.one-off=web host",
      "service create --name new --label swarmd.unpack=/conf host"})
  void rejectsFeaturesMissingInThirdRelease(String command, @TempDir Path directory) throws IOException {
    leader(true);
    line.control.nodes.replaceAll(node -> node.toBuilder().setDescription(node.getDescription().toBuilder().setKnowsTeams(true))
        .build());
    Cluster.Builder cluster = Cluster.newBuilder().setId("c1");
    cluster.getSpecBuilder().getAnnotationsBuilder().setName("default");
    line.control.clusters.add(cluster.build());
    String url = Files.writeString(directory.resolve("url"), "https://alerts.test/").toString();

    assertThat(line.run(Stream.of(command.split(" ", -1)).map(word -> word.replace("URL", url)).toArray(String[]::new)))
        .isNotZero();
    assertThat(line.err).contains("needs a newer swarmd on all managers: upgrade m1 (0.3) first");
  }

  @Test
  void dockerEngineLeaderIsNotChecked() {
    leader(false);
    assertThat(line.run("service", "update", "web", "--canary", "1")).isZero();
  }
}
