package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Cluster;
import io.swarmd.api.Node;
import io.swarmd.api.UpdateClusterRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The output that users need to add a machine. */
class JoinTokenTest {

  private final CommandLineFixture line = new CommandLineFixture();

  @AfterEach
  void close() {
    line.close();
  }

  @BeforeEach
  void cluster() {
    Cluster.Builder cluster = Cluster.newBuilder().setId("cluster-id");
    cluster.getRootCaBuilder().getJoinTokensBuilder().setWorker("SWMTKN-1-w").setManager("SWMTKN-1-m");
    line.control.clusters.add(cluster.build());
    for (int number = 1; number <= 2; number++) {
      Node.Builder node = Node.newBuilder().setId("n" + number);
      node.getManagerStatusBuilder().setAddr("10.0.0." + number + ":2377").setLeader(number == 2);
      line.control.nodes.add(node.build());
    }
  }

  @Test
  void joinCommandIsShown() {
    assertThat(line.shows("cluster", "join-token", "worker")).isEqualTo("""
        To add a worker to this swarm, save this token on its machine, in a file that only root can read:

            SWMTKN-1-w

        Then run there:

            swarmd --join-addr 10.0.0.2:2377 --join-token-file FILE

        or, to join with a Docker Engine:

            docker swarm join --token SWMTKN-1-w 10.0.0.2:2377

        """);
    assertThat(line.shows("cluster", "join-token", "manager")).isEqualTo("""
        To add a manager to this swarm, save this token on its machine, in a file that only root can read:

            SWMTKN-1-m

        Then run there:

            swarmd --join-addr 10.0.0.2:2377 --join-token-file FILE

        """);
  }

  @Test
  void rotationChangesOneRolesToken() {
    assertThat(line.shows("cluster", "join-token", "--rotate", "-q", "manager")).isEqualTo("SWMTKN-1-m\n");
    UpdateClusterRequest asked = (UpdateClusterRequest) line.control.changes.getLast();
    assertThat(asked.getRotation().getManagerJoinToken()).isTrue();
    assertThat(asked.getRotation().getWorkerJoinToken()).isFalse();
    assertThat(asked.getSpec()).isEqualTo(line.control.clusters.getFirst().getSpec());
    line.fails("unknown role king: must be worker or manager", "cluster", "join-token", "king");
  }
}
