package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.alerts.StatusBoard;
import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.stack.RevisionText;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.StatusRules;
import io.swarmd.model.time.Durations;
import io.swarmd.simulation.DeployedStack.Program;
import io.swarmd.simulation.cluster.SimulatedManager;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Deploys of versions that convert their data as they start (docs/reference/orchestration/stack-revisions.md, "Migrations"). */
@Tag("longer")
class MigrationsTest {

  private final DeployedStack shop = new DeployedStack(1, 1);
  private final ServiceSpec.Builder database = shop.spec("db", 1, Program.GOOD);

  /** It stops first. */
  private ServiceSpec.Builder web(int version, Program program) {
    ServiceSpec.Builder spec = shop.spec("web", version, program);
    spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.BIND).setSource("/srv/web")
        .setTarget("/files");
    return spec;
  }

  private void deployFirstVersion() {
    assertThat(shop.deploy(web(1, Program.GOOD), database).getGood()).isTrue();
    shop.started.clear();
  }

  private List<ObjectStatus> problems() {
    SimulatedManager leader = shop.swarm.cluster.leader().orElseThrow();
    return new StatusBoard(List.of(leader.stacksFeature().orElseThrow()))
        .source(shop.swarm.environment, leader.store().orElseThrow(), leader.members()).current().stream()
        .filter(status -> status.getKind().equals(StatusRules.DEPLOY) && StatusRules.isProblem(status)).toList();
  }

  @ParameterizedTest
  @EnumSource(names = {"ALTERS_DATABASE", "MIGRATES_DATABASE", "MIGRATES_OUTSIDE", "MIGRATES_FILES"})
  void migrationOfTenMinutesSucceeds(Program program) {
    deployFirstVersion();

    shop.submit(shop.request(web(2, program), database));
    shop.advance(170);
    assertThat(shop.newest().getWaitMessage()).contains("shop_web", "may be migrating");
    assertThat(problems()).isEmpty();
    shop.advance(60);
    assertThat(problems()).singleElement().satisfies(status -> assertThat(status.getAlertsList()).hasSize(1));

    assertThat(shop.outcome().getGood()).isTrue();
    assertThat(shop.starts()).containsExactly("web:2");
    assertThat(problems()).isEmpty();
  }

  @Test
  void proxyInFrontWaitsToo() {
    shop.deploy(shop.spec("web", 1, Program.PROXY), shop.spec("app", 1, Program.GOOD), database);
    ServiceSpec.Builder app = shop.spec("app", 2, Program.MIGRATES_FILES).mergeTask(web(2, Program.MIGRATES_FILES).getTask()
        .toBuilder().clearNetworks().build());

    assertThat(shop.deploy(shop.spec("web", 2, Program.PROXY), app, database).getGood()).isTrue();
  }

  @Test
  void rollbackEndsIt() {
    deployFirstVersion();
    shop.submit(shop.request(web(2, Program.MIGRATES_DATABASE), database));
    shop.advance(230);

    assertThat(problems()).extracting(ObjectStatus::getNextStep).containsExactly(NextStep.AWAIT_MIGRATION.text("shop"));
    shop.rollBack(0);

    assertThat(shop.running()).containsExactly("db:1", "web:1");
    assertThat(problems()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"RETRIES, '', 3m", "HANGS, '', 3m", "LOCAL_ONLY, '', 3m", "BUSY_WORKER, '', 30m", "READS_FOREVER, '', 30m",
      "MIGRATES_DATABASE, 4m, 4m"})
  void taskWithoutProgressFails(Program program, String timeout, String waited) {
    deployFirstVersion();
    ServiceSpec.Builder next = web(2, program);
    if (!timeout.isEmpty()) {
      next.getAnnotationsBuilder().putLabels(DeployLabels.TIMEOUT, timeout);
    }

    shop.submit(shop.request(next, database));
    shop.swarm.advance((int) Durations.parse(waited).orElseThrow().toSeconds());
    assertThat(shop.newest().hasFailure()).isFalse();
    shop.advance(20);

    assertThat(shop.newest().getFailure().getMessage()).contains("does not listen on port 8080 (waited " + waited);
    assertThat(shop.outcome().getRestored()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oldVersionThatFailsOnConvertedDataIsNotCalledRestored(boolean overlaps) {
    deployFirstVersion();
    if (overlaps) {
      shop.deploy(shop.spec("web", 1, Program.GOOD), database);
    }

    Program bad = Program.CONVERTS_AND_CRASHES;
    StackRevision failed = shop.deploy(overlaps ? shop.spec("web", 2, bad) : web(2, bad), database);

    assertThat(failed.getRestored()).isFalse();
    assertThat(failed.getNotesList())
        .containsExactly("the old version of service shop_web responds to shop.test with status 500");
    assertThat(problems()).extracting(ObjectStatus::getNextStep)
        .containsExactly(NextStep.RESTORE_CONVERTED_DATA.text("shop", RevisionText.timeBefore(failed)));
  }

  @Test
  void oldVersionThatPassesMayStillHaveConvertedData() {
    deployFirstVersion();

    assertThat(shop.deploy(web(2, Program.CRASHES_SOON), database).getRestored()).isTrue();

    assertThat(problems()).extracting(ObjectStatus::getNextStep).containsExactly(NextStep.CHECK_CONVERTED_DATA.text("shop"));
    shop.rollBack(0);
    assertThat(problems()).isEmpty();
  }

  @Test
  void workingOldVersionOnAnUpgradedDatabaseNeedsNoRestore() {
    deployFirstVersion();

    StackRevision failed = shop.deploy(shop.spec("web", 2, Program.CRASHES_SOON, "db"), shop.spec("db", 2, Program.GOOD));

    assertThat(failed.getMayHaveConverted()).isTrue();
    assertThat(failed.getNotesList()).singleElement().asString().contains("keeps its new image");
    assertThat(RevisionText.needsEarlierData(failed)).isFalse();
  }

  @Test
  void oldVersionGetsItsTimeToStart() {
    shop.deploy(web(1, Program.MIGRATES_FILES), database);
    shop.advance(700);

    assertThat(shop.deploy(web(2, Program.CRASHES_SOON), database).getRestored()).isTrue();
  }
}
