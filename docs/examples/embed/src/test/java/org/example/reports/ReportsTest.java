package org.example.reports;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Task;
import io.swarmd.embed.Swarm;
import io.swarmd.junit.WithSwarm;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Runs reports on a swarm of three nodes, which all tests of this class share. */
@WithSwarm(workers = 2, runner = Reports.class)
class ReportsTest {

  @Test
  void aReportIsWrittenByAllNodes(Swarm swarm, DockerClient docker) {
    docker.createServiceCmd(Reports.on("sales", 3)).exec();
    swarm.awaitService("sales");
    assertEquals(3, docker.listTasksCmd().withServiceFilter("sales").exec().stream()
        .map(Task::getNodeId).collect(Collectors.toSet()).size());
  }

  @Test
  void reportsAreServices(Swarm swarm, DockerClient docker) {
    docker.createServiceCmd(Reports.on("stock", 1)).exec();
    swarm.awaitService("stock");
    assertEquals("stock", docker.inspectServiceCmd("stock").exec().getSpec().getName());
  }
}
