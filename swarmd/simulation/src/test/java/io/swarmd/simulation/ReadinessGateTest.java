package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.stack.RevisionText;
import io.swarmd.simulation.DeployedStack.Program;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.store.rules.ReadinessGate;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** New tasks of a verified service get traffic when they are ready, whatever has created them. */
@Tag("longer")
class ReadinessGateTest {

  private static final String WEB = "shop_web";

  private final DeployedStack shop = new DeployedStack(1, 3);

  private ServiceSpec.Builder web(int version, Program program) {
    ServiceSpec.Builder spec = shop.spec("web", version, program);
    spec.getReplicatedBuilder().setReplicas(2);
    return spec;
  }

  private ServiceSpec.Builder stoppingFirst(int version, Program program) {
    ServiceSpec.Builder spec = web(version, program);
    spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.BIND).setSource("/srv/files")
        .setTarget("/files");
    return spec;
  }

  private void given(ServiceSpec.Builder spec) {
    StackRevision revision = shop.deploy(spec);
    assertThat(revision.getGood()).as(RevisionText.detail(revision)).isTrue();
    shop.advance(60);
    shop.outages.clear();
  }

  private ServiceTasks tasks() {
    return new ServiceTasks(shop.swarm.service(WEB), shop.swarm.view());
  }

  private List<Task> gated() {
    return shop.swarm.running(WEB).stream().filter(ReadinessGate::isClosed).toList();
  }

  private void scaleTo(int replicas) {
    shop.swarm.update(WEB, spec -> spec.getReplicatedBuilder().setReplicas(replicas));
    shop.await(() -> tasks().working().size() == replicas);
  }

  private String leader() {
    return shop.swarm.cluster.leader().map(SimulatedManager::place).orElseThrow();
  }

  @ParameterizedTest
  @EnumSource(names = {"SLOW", "LOADING"})
  void addedReplicasGetTrafficOnceTheyWork(Program program) {
    given(web(1, program));

    scaleTo(4);
    assertThat(gated()).hasSize(2);
    shop.await(() -> tasks().ready().size() == 4);

    assertThat(shop.outages).isEmpty();
  }

  @Test
  void replacementsAfterANodeLossGetTrafficOnceTheyWorkUnderANewLeader() {
    given(web(1, Program.SLOW));
    scaleTo(4);
    shop.await(() -> tasks().ready().size() == 4);

    shop.swarm.crash("w1", true);
    shop.await(() -> !gated().isEmpty());
    shop.outages.clear();
    shop.swarm.crash(leader(), false);
    shop.advance(10);
    assertThat(gated()).isNotEmpty();
    shop.await(() -> tasks().ready().size() == 4);

    assertThat(shop.outages).isEmpty();
  }

  @Test
  void restartReplacesOneTaskAtATime() {
    given(web(1, Program.SLOW));

    shop.swarm.update(WEB, spec -> spec.getTaskBuilder().setForceUpdate(1));
    shop.await(() -> tasks().ready().stream().filter(task -> task.getSpec().getForceUpdate() == 1).count() == 2);

    assertThat(shop.outages).isEmpty();
  }

  @Test
  void replicasThatStopFirstKeepServingThroughGoodAndBadDeploys() {
    given(stoppingFirst(1, Program.GOOD));

    assertThat(shop.deploy(stoppingFirst(2, Program.SLOW)).getGood()).isTrue();
    assertThat(shop.deploy(stoppingFirst(3, Program.ERRORS)).getRestored()).isTrue();

    assertThat(shop.running()).containsExactly("web:2", "web:2");
    assertThat(shop.outages).isEmpty();
  }

  @Test
  void lastGoodVersionCountsWhenNoTaskIsLeftToAsk() {
    given(web(1, Program.LOADING));
    scaleTo(0);

    scaleTo(2);
    shop.advance(15);

    assertThat(gated()).hasSize(2);
    assertThat(tasks().serving()).as("they have the traffic all the same").hasSize(2);
    shop.await(() -> tasks().ready().size() == 2);
  }

  @Test
  void readyTaskIsAskedUntilTheBaselineIsStored() {
    shop.submit(shop.request(web(1, Program.SLOW)));
    shop.advance(40);
    shop.outages.clear();

    scaleTo(3);
    shop.await(() -> tasks().ready().size() == 3);

    assertThat(shop.outages).isEmpty();
  }

  @Test
  void taskThatFailsLikeTheOthersIsReady() {
    given(web(1, Program.GOOD));
    shop.isProviderDown = true;

    scaleTo(3);
    shop.advance(20);

    assertThat(gated()).isEmpty();
  }

  @Test
  void taskThatFailsAloneGetsNoTrafficUntilItRecovers() {
    given(web(1, Program.GOOD));
    shop.failsAlone = task -> task.getSlot() == 3;

    scaleTo(3);
    shop.advance(200);
    assertThat(gated()).singleElement().extracting(task -> task.getGate().getProblem())
        .isEqualTo("responds to shop.test with status 500");
    shop.failsAlone = _ -> false;
    shop.advance(5);

    assertThat(tasks().ready()).hasSize(3);
    assertThat(shop.outages).isEmpty();
  }

  @Test
  void updateByAnotherClientIsNotComparedWithTheOldVersion() {
    given(web(1, Program.GOOD));

    shop.swarm.update(WEB, spec -> spec.setTask(web(2, Program.WRONG_PORT).getTask()));
    shop.advance(30);

    assertThat(shop.running()).containsExactly("web:2", "web:2");
    assertThat(gated()).isEmpty();
  }

  @Test
  void unverifiedServiceHasNoGate() {
    ServiceSpec.Builder spec = web(1, Program.SLOW);
    spec.getAnnotationsBuilder().putLabels(DeployLabels.VERIFY, "false");
    given(spec);

    scaleTo(3);

    assertThat(shop.started).isNotEmpty().noneMatch(Task::hasGate);
  }
}
