package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.model.release.Release;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A worker that an upgrade has left behind. */
class OutdatedWorkersTest {

  private final OutageCluster swarm = new OutageCluster(1, 1, 1);

  /** The agent always reports its own release, so this changes the stored description. */
  private void runRelease(int number) {
    var _ = swarm.cluster.leader().orElseThrow().store().orElseThrow().update(tx -> {
      Node.Builder worker = tx.get(Table.NODE, "w1").orElseThrow().toBuilder();
      worker.getDescriptionBuilder().setCanManage(true).setRelease(number);
      return tx.update(Table.NODE, worker.build());
    });
    swarm.advance(60);
  }

  private List<String> nodesOf(String service) {
    return swarm.running(service).stream().map(Task::getNodeId).toList();
  }

  @Test
  void itKeepsItsTasksAndGetsNewOnesOnlyWithinOneRelease() {
    swarm.create("web", spec -> spec.getReplicatedBuilder().setReplicas(2));
    swarm.create("agent", spec -> spec.getGlobalBuilder());
    swarm.converge();
    Set<String> before = swarm.runningByNode().get("w1");
    assertThat(before).hasSize(2);

    runRelease(Release.PREVIOUS.number() - 1);
    swarm.create("late", spec -> spec.getReplicatedBuilder().setReplicas(4));
    swarm.advance(600);
    assertThat(swarm.runningByNode().get("w1")).isEqualTo(before);
    assertThat(nodesOf("late")).hasSize(4).containsOnly("manager-1");

    runRelease(Release.PREVIOUS.number());
    swarm.create("later", spec -> spec.getReplicatedBuilder().setReplicas(4));
    swarm.advance(60);
    assertThat(nodesOf("later")).contains("w1");
  }
}
