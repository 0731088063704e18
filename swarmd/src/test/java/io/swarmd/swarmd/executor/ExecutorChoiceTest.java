package io.swarmd.swarmd.executor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.agent.NodeFeatures;
import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.loop.RealEnvironment;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.swarmd.flags.DataPath;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.swarmd.flags.TunnelOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Choices when no Engine answers; DockerNodeTest has the cases with one. */
class ExecutorChoiceTest {

  @TempDir Path state;

  private String nowhere() {
    return "unix://" + state.resolve("none.sock");
  }

  private TaskExecutor open(String choice) throws Exception {
    Networks none = new Networks(new RealEnvironment(), new DataPath(DataPath.OFF, List.of()), new TunnelOptions(),
        new KnownManagers(new Random(1), List.of(), managers -> { }), Optional.empty(), state);
    return ExecutorChoice.parse(choice).resolveChoice(named(nowhere()))
        .open(state, LocalEngine.of(named(nowhere())), "n", none, new NodeFeatures(_ -> {
          throw new IllegalStateException("no manager is known");
        }));
  }

  @Test
  void processNodeReportsWhyNetworksAreUnsupported() throws Exception {
    assertThat(open("process").describe().join().getEngine().getLabelsMap())
        .containsEntry("executor", "process").containsEntry(NetworkLabels.CARRIES, NetworkLabels.NONE)
        .containsEntry(NetworkLabels.MISSING, "it was started with --data-path-addr none");
    assertThat(state.resolve("worker/processes/end-tasks.sh")).exists();
  }

  @Test
  void aHollowNodeTakesTasksOfEveryNetwork() throws Exception {
    assertThat(open("hollow").describe().join().getEngine().getLabelsMap())
        .containsOnly(Map.entry("executor", "hollow"), Map.entry("swarmd.network", "overlay"));
  }

  private static Options named(String engine) {
    return Options.read(List.of("--engine-addr", engine));
  }

  @Test
  void waitsForConfiguredEngine() throws Exception {
    for (ExecutorChoice asked : List.of(ExecutorChoice.AUTO, ExecutorChoice.DOCKER)) {
      assertThat(asked.resolveChoice(named(nowhere()))).isEqualTo(ExecutorChoice.DOCKER);
    }
    try (TaskExecutor waiting = open("auto")) {
      assertThat(waiting.describe()).isNotDone();
    }
  }

  @Test
  void unknownExecutorIsRejected() {
    assertThatThrownBy(() -> ExecutorChoice.parse("podman"))
        .hasMessage("executor \"podman\" is not one of auto, process, docker or hollow");
  }
}
