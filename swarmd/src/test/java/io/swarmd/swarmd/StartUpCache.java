package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.JoinTokens;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.RaftMemberStatus;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Creates the start-up cache of {@code bin/swarmd} by training: a manager creates a cluster, runs containers, handles much work,
 * adds another manager and holds elections with it. Code that is busy then is optimized early from the first start on. Not a
 * test: the build's package phase runs it once the jar exists.
 */
@Tag("start-up-cache")
class StartUpCache {

  private static final BuiltProgram PROGRAM = new BuiltProgram("swarmd");
  private static final Duration PATIENCE = Duration.ofMinutes(10);
  private static final int WORKERS = 5;

  @TempDir private Path base;

  @Test
  void isMade() throws Exception {
    String built = System.getProperty("program.jar");
    assumeTrue(built != null, "the package step of the build makes the start-up cache");
    Path jar = Path.of(built);
    try (Daemon founder = new Daemon(base, "m1"); Daemon joining = new Daemon(base, "m2");
        LocalSwarm workers = new LocalSwarm(base); SampleEngine engine = new SampleEngine()) {
      DockerSocket docker = new DockerSocket(base.resolve("docker.sock"));
      founder.start(flags -> PROGRAM.startTrainingRun(jar, Main.class.getName(), flags), "--executor", "docker",
          "--engine-addr", engine.address(), "--listen-engine-api", "unix://" + docker.path());
      assertThat(docker.initSwarm(founder.address())).contains("200 OK");
      awaitWhileRunning(founder).until(() -> managers(founder) == 1);
      JoinTokens tokens = founder.control().listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0)
          .getRootCa().getJoinTokens();
      for (int number = 1; number <= WORKERS; number++) {
        workers.start("w" + number, "--join-addr", founder.address(), "--join-token", tokens.getWorker());
      }
      SampleWork work = new SampleWork(founder);
      work.dockerCommands(docker, times(150));
      work.joins(times(10), tokens.getWorker(), base);
      work.services(times(2000), 1);
      work.services(times(4000), 16);
      work.tasks(times(1000));
      work.tasks(times(1000));
      joining.start("--join-addr", founder.address(), "--join-token", tokens.getManager());
      awaitSecondManager(founder, joining);
      work.services(times(500), 16);
      elect(founder, joining);
      assertThat(founder.end()).as("see rehearsal.log in target/start").isZero();
    }
    PROGRAM.installCacheInChunks(jar);
  }

  private static int times(int inFullTraining) {
    return BuiltProgram.CLASSES_ONLY ? Math.ceilDiv(inFullTraining, 30) : inFullTraining;
  }

  /** Without the other manager there is no majority; once it is back, the two hold an election. */
  private void elect(Daemon founder, Daemon other) throws IOException, InterruptedException {
    other.kill();
    other.awaitEnd();
    awaitWhileRunning(founder).until(() -> managers(founder) == 0);
    other.start();
    awaitSecondManager(founder, other);
  }

  private void awaitSecondManager(Daemon founder, Daemon second) throws IOException {
    try {
      awaitWhileRunning(founder, second).until(() -> managers(founder) == 2);
    } catch (ConditionTimeoutException | TerminalFailureException failure) {
      throw new AssertionError(Files.readString(base.resolve(second.name() + ".log")), failure);
    }
  }

  private static ConditionFactory awaitWhileRunning(Daemon... daemons) {
    return await().atMost(PATIENCE).failFast("a manager has exited", () -> Stream.of(daemons).anyMatch(Daemon::hasExited));
  }

  /** The number of managers according to the leader; 0 without a leader. */
  private static long managers(Daemon manager) {
    try {
      return manager.control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
          .filter(node -> node.getManagerStatus().getReachability() == RaftMemberStatus.Reachability.REACHABLE).count();
    } catch (StatusRuntimeException noLeader) {
      return 0;
    }
  }
}
