package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Service;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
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
  void whatItWouldIgnoreIsRefused(String command) {
    leader(true);
    assertThat(line.run(command.split(" ", -1))).isNotZero();
    assertThat(line.err).contains("needs a newer swarmd on all managers: upgrade m1 (ffbda47) first");
  }

  @Test
  void aDockerEngineGetsItAsBefore() {
    leader(false);
    assertThat(line.run("service", "update", "web", "--canary", "1")).isZero();
  }
}
