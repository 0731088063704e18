package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.BoolValue;
import io.grpc.Context;
import io.swarmd.alerts.StatusBoard;
import io.swarmd.api.EndpointSpec;
import io.swarmd.api.PortConfig;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfig;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateServiceResponse;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.ApplyPolicyRequest;
import io.swarmd.api.v1.ApplyPolicyResponse;
import io.swarmd.api.v1.ApplyStackRequest;
import io.swarmd.api.v1.DeployFailure.Reason;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.ExtendDeployRequest;
import io.swarmd.api.v1.ExtendDeployResponse;
import io.swarmd.api.v1.GetStackHistoryRequest;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StackRevision.State;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.access.AccessService;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.service.Stack;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.status.StatusRules;
import io.swarmd.proto.CallingUser;
import io.swarmd.simulation.DeployedStack.Program;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.stacks.StacksFeature;
import io.swarmd.store.Store;
import io.swarmd.store.Table;
import io.swarmd.store.image.ImageLookup;
import io.swarmd.store.image.UnneededImages;
import io.swarmd.store.stack.DeployActivity;
import io.swarmd.store.stack.TaskProbes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Deploys on managers (docs/reference/orchestration/stack-revisions.md). */
@Tag("longer")
class StackDeploysTest {

  private final DeployedStack shop = new DeployedStack(1, 1);

  private ServiceSpec.Builder web(int version, Program program, String... dependencies) {
    return shop.spec("web", version, program, dependencies);
  }

  private ServiceSpec.Builder worker(int version) {
    return shop.spec("worker", version, Program.WORKER);
  }

  private ServiceSpec.Builder migrate(int version, Program program) {
    return shop.spec("migrate", version, program);
  }

  private void given(ServiceSpec.Builder... specs) {
    assertThat(shop.deploy(specs).getState()).isEqualTo(State.SUCCEEDED);
    shop.outages.clear();
    shop.started.clear();
  }

  private void rollBackWeb() {
    Service web = shop.swarm.service("shop_web");
    List<UpdateServiceResponse> responses = new ArrayList<>();
    shop.swarm.control().orElseThrow().updateService(UpdateServiceRequest.newBuilder().setServiceId(web.getId())
        .setServiceVersion(web.getMeta().getVersion()).setSpec(web.getSpec()).setRollback(UpdateServiceRequest.Rollback.PREVIOUS)
        .build(), new Answers().then(responses::add));
    shop.advance(20);
    assertThat(responses).hasSize(1);
  }

  @Test
  void oldVersionServesUntilASlowOneListens() {
    given(web(1, Program.GOOD), worker(1));

    StackRevision revision = shop.deploy(web(2, Program.SLOW), worker(2));

    assertThat(revision.getGood()).isTrue();
    assertThat(revision.getStepsList()).extracting(DeployStep::getNoOverlapReason)
        .containsExactly("", "it listens on no TCP port");
    assertThat(shop.starts()).isEqualTo(shop.running()).containsExactly("web:2", "worker:2");
    assertThat(shop.outages).doesNotContainKey("web");
  }

  @ParameterizedTest
  @CsvSource({"CRASHES, TASK_EXITED, non-zero exit (1)", "CRASHES_SOON, TASK_EXITED, non-zero exit (1)",
      "WRONG_PORT, NOT_SERVING, does not listen on port 8080", "ERRORS, NOT_SERVING, with status 500"})
  void badVersionGetsNoTraffic(Program program, Reason reason, String message) {
    given(web(0, Program.GOOD), worker(1));
    given(web(1, Program.GOOD), worker(1));

    StackRevision revision = shop.deploy(web(2, program), worker(2));
    rollBackWeb();

    assertThat(revision.getFailure().getReason()).isEqualTo(reason);
    assertThat(revision.getFailure().getMessage()).contains(message);
    assertThat(revision.getFailure().getTaskId()).isEqualTo(shop.started.getFirst().getId());
    assertThat(revision.getRestored()).isTrue();
    assertThat(shop.starts()).containsExactly("web:2");
    assertThat(shop.running()).containsExactly("web:1", "worker:1");
    assertThat(shop.outages).isEmpty();
  }

  @Test
  void lateCrashRestoresTheWholeStack() {
    given(web(1, Program.GOOD), shop.spec("api", 1, Program.GOOD), worker(1));

    StackRevision revision =
        shop.deploy(web(2, Program.CRASHES_LATE), shop.spec("api", 2, Program.GOOD), shop.spec("extra", 2, Program.WORKER));

    assertThat(revision.getRestored()).isTrue();
    assertThat(shop.starts()).containsExactlyInAnyOrder("web:2", "api:2", "extra:2", "worker:1");
    assertThat(shop.running()).containsExactly("api:1", "web:1", "worker:1");
    assertThat(shop.outages.getOrDefault("web", 0)).isLessThan(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void lateCrashOfAnAddedServiceRestoresTheStack(int webVersion) {
    given(web(1, Program.GOOD));

    StackRevision revision = shop.deploy(web(webVersion, Program.GOOD), shop.spec("extra", 2, Program.CRASHES_LATE));

    assertThat(revision.getFailure().getService()).isEqualTo("shop_extra");
    assertThat(revision.getRestored()).isTrue();
    assertThat(shop.running()).containsExactly("web:1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void failedMigrationChangesNothingElse(boolean verify) {
    given(web(0, Program.GOOD));
    given(migrate(1, Program.JOB), web(1, Program.GOOD, "migrate"), worker(1), shop.spec("old", 1, Program.GOOD));

    shop.submit(shop.request(migrate(2, Program.FAILING_JOB), web(2, Program.GOOD, "migrate"), worker(2),
        shop.spec("renamed", 2, Program.GOOD)).setVerify(BoolValue.of(verify)));

    assertThat(shop.outcome().getFailure().getService()).isEqualTo("shop_migrate");
    rollBackWeb();
    assertThat(shop.rollBack(0).getRollbackTo()).isEqualTo(2);
    assertThat(shop.starts()).containsExactly("migrate:2");
    assertThat(shop.running()).containsExactly("old:1", "web:1", "worker:1");
  }

  @Test
  void laterDeployWaitsForTheJobAndSupersedesTheRest() {
    given(migrate(1, Program.JOB), web(1, Program.GOOD, "migrate"));
    shop.submit(shop.request(migrate(2, Program.LONG_JOB), web(2, Program.GOOD, "migrate")));
    shop.advance(10);

    shop.submit(shop.request(migrate(3, Program.JOB), web(3, Program.GOOD, "migrate")));
    shop.advance(20);

    assertThat(shop.running()).containsExactly("migrate:2", "web:1");
    assertThat(shop.newest().getWaitsFor()).isEqualTo("shop_migrate");
    shop.outcome();
    assertThat(shop.starts()).containsExactly("migrate:2", "migrate:3", "web:3");
    assertThat(shop.view().history().getRevisionsList()).extracting(StackRevision::getState)
        .containsExactly(State.SUCCEEDED, State.SUPERSEDED, State.SUCCEEDED);
  }

  @Test
  void deployOfAnotherPartKeepsTheChangesThatItSupersedes() {
    given(web(1, Program.GOOD), worker(1));

    shop.submit(shop.request(web(2, Program.SLOW)).setPrune(false));
    shop.submit(shop.request(worker(2)).setPrune(false));

    assertThat(shop.outcome().getGood()).isTrue();
    assertThat(shop.running()).containsExactly("web:2", "worker:2");
  }

  @Test
  void databaseNeverGetsItsOlderImage() {
    given(shop.spec("db", 1, Program.GOOD), web(1, Program.GOOD, "db"));

    StackRevision failed = shop.deploy(shop.spec("db", 2, Program.GOOD), web(2, Program.CRASHES, "db"));
    StackRevision rollback = shop.rollBack(0);

    assertThat(failed.getRestored()).isFalse();
    assertThat(failed.getNotesList()).isEqualTo(rollback.getNotesList()).singleElement().asString().contains("shop_db");
    assertThat(shop.running()).containsExactly("db:2", "web:1");
  }

  @Test
  void rollbacksRecreatePrunedServicesAndRunNoJob() {
    given(migrate(1, Program.JOB), web(1, Program.GOOD, "migrate"));
    given(migrate(2, Program.JOB), web(2, Program.SLOW, "migrate"), worker(2));
    given(shop.spec("other", 3, Program.GOOD));

    assertThat(shop.rollBack(0).getRollbackTo()).isEqualTo(2);
    assertThat(shop.running()).containsExactly("web:2", "worker:2");
    shop.advance(30);
    shop.outages.clear();
    assertThat(shop.rollBack(0).getRollbackTo()).isEqualTo(1);

    assertThat(shop.running()).containsExactly("web:1");
    assertThat(shop.outages).isEmpty();
    assertThat(shop.starts()).noneMatch(task -> task.startsWith("migrate"));
    assertThatThrownBy(() -> shop.rollBack(0)).hasMessageContaining("no earlier good revision");
  }

  @Test
  void rollbackDuringTheWatchUsesTheOldTasks() {
    given(web(1, Program.GOOD));
    shop.submit(shop.request(web(2, Program.GOOD)));
    shop.await(() -> shop.newest().getState() == State.WATCHING);

    assertThat(shop.rollBack(0).getGood()).isTrue();

    assertThat(shop.starts()).containsExactly("web:2");
    assertThat(shop.running()).containsExactly("web:1");
  }

  @Test
  void existingStackIsVerifiedUnlessItOptsOut() {
    shop.swarm.create("shop_web", spec -> spec.clear().mergeFrom(web(1, Program.GOOD).build()));
    shop.advance(15);
    shop.outages.clear();

    assertThat(shop.deploy(web(2, Program.CRASHES)).getRestored()).isTrue();
    assertThat(shop.outages).isEmpty();

    shop.submit(shop.request(web(2, Program.CRASHES)).setVerify(BoolValue.of(false)));
    assertThat(shop.outcome().getRestored()).isFalse();
    assertThat(shop.deploy(web(3, Program.CRASHES_SOON)).getState()).isEqualTo(State.FAILED);
    shop.rollBack(0);
    assertThat(shop.running()).containsExactly("web:1");

    shop.submit(shop.request(web(1, Program.GOOD)).setVerify(BoolValue.of(true)));
    assertThat(shop.deploy(web(4, Program.CRASHES)).getRestored()).isTrue();
  }

  @Test
  void exitsBeforeADeployDoNotFailIt() {
    ServiceSpec.Builder supervised = shop.spec("git", 1, Program.EXITS_AT_FIRST);
    assertThat(shop.deploy(supervised, web(1, Program.GOOD)).getFailure().getMessage()).contains("does not stay up");
    shop.await(() -> shop.running().contains("git:1"));

    assertThat(shop.deploy(supervised, web(2, Program.GOOD)).getGood()).isTrue();
  }

  private ServiceSpec.Builder postgres(int version, Program program) {
    ServiceSpec.Builder spec = shop.spec("db", version, program);
    spec.getTaskBuilder().getContainerBuilder().setImage("app/postgres:" + version + "-" + program).getMountsBuilder(0)
        .setTarget("/var/lib/postgresql/data");
    return spec;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void failedPostgresUpgradeReturnsToTheOldServer(boolean verify) {
    given(postgres(17, Program.GOOD));

    shop.submit(shop.request(postgres(18, Program.CRASHES)).setVerify(BoolValue.of(verify)));

    assertThat(shop.outcome().getRestored()).isEqualTo(verify);
    assertThat(shop.rollBack(0).getGood()).isTrue();
    assertThat(shop.running()).containsExactly("db/postgres:17");
  }

  @Test
  void rollbackFailsWhileADatabaseThatItKeepsIsDown() {
    given(shop.spec("db", 1, Program.GOOD));

    assertThat(shop.deploy(shop.spec("db", 2, Program.CRASHES)).getNotesList())
        .contains("service shop_db still has the version that failed, and may be down");
    assertThat(shop.rollBack(0).getFailure().getService()).isEqualTo("shop_db");
  }

  @Test
  void explicitUpdateConfigWins() {
    given(web(1, Program.GOOD));

    StackRevision revision = shop.deploy(web(2, Program.CRASHES).setUpdate(UpdateConfig.newBuilder().setParallelism(1)));

    assertThat(revision.getState()).isEqualTo(State.FAILED);
    assertThat(shop.swarm.service("shop_web").getUpdateStatus().getState()).isEqualTo(UpdateState.PAUSED);
  }

  @Test
  void oldTasksStopFirstOnlyIfThatMakesRoom() {
    long memory = shop.swarm.view().get(Table.NODE, "w1").orElseThrow().getDescription().getResources().getMemoryBytes();
    given(reserving(web(1, Program.GOOD), memory));

    assertThat(shop.deploy(reserving(web(2, Program.GOOD), memory + 1)).getRestored()).isTrue();
    assertThat(shop.outages).isEmpty();
    assertThat(shop.deploy(reserving(web(3, Program.GOOD), memory)).getSteps(0).getNoOverlapReason()).contains("no room");
    assertThat(shop.running()).containsExactly("web:3");
    assertThat(shop.deploy(reserving(web(4, Program.CRASHES), memory)).getRestored()).isTrue();
    assertThat(shop.running()).containsExactly("web:3");
  }

  private static ServiceSpec.Builder reserving(ServiceSpec.Builder spec, long memory) {
    spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.id==w1");
    spec.getTaskBuilder().getResourcesBuilder().getReservationsBuilder().setMemoryBytes(memory);
    return spec;
  }

  @Test
  void renamedServiceTakesOverItsPortAndReturnsIt() {
    EndpointSpec port =
        EndpointSpec.newBuilder().addPorts(PortConfig.newBuilder().setPublishedPort(81).setTargetPort(8080)).build();
    given(shop.spec("one", 1, Program.GOOD).setEndpoint(port));

    assertThat(shop.deploy(shop.spec("two", 2, Program.CRASHES).setEndpoint(port)).getFailure().getReason())
        .isEqualTo(Reason.TASK_EXITED);
    assertThat(shop.deploy(shop.spec("two", 3, Program.WRONG_PORT).setEndpoint(port)).getRestored()).isTrue();

    assertThat(shop.running()).containsExactly("one:1");
  }

  @Test
  void scalingJoinsADeployAndAnotherUpdateSupersedesIt() {
    given(web(1, Program.GOOD));
    shop.submit(shop.request(web(2, Program.SLOW)));
    shop.swarm.update("shop_web", spec -> spec.getReplicatedBuilder().setReplicas(2));
    assertThat(shop.outcome().getGood()).isTrue();
    assertThat(shop.running()).containsExactly("web:2", "web:2");
    assertThat(shop.outages).isEmpty();

    shop.submit(shop.request(web(3, Program.SLOW)));
    shop.swarm.update("shop_web", spec -> spec.setTask(web(4, Program.GOOD).getTask()));

    assertThat(shop.outcome().getFailure().getReason()).isEqualTo(Reason.OTHER_CLIENT);
    assertThat(shop.running()).containsExactly("web:4");
  }

  @Test
  void unchangedAndRepeatedRequestsAddNoRevision() {
    ApplyStackRequest.Builder first = shop.request(migrate(1, Program.JOB), web(1, Program.GOOD));
    shop.submit(first);
    StackRevision revision = shop.outcome();

    assertThat(shop.submit(first).getRevision().getNumber()).isEqualTo(1);
    assertThat(shop.submit(shop.request(web(1, Program.GOOD)).setPrune(false)).getRevision().getNumber()).isZero();

    assertThat(shop.newest()).isEqualTo(revision);
    assertThat(shop.starts()).hasSize(2);
  }

  @Test
  void fiveGoodRevisionsKeepTheirImagesUntilTheStackIsRemoved() {
    IntStream.rangeClosed(1, 6).forEach(version -> given(worker(version)));
    IntStream.rangeClosed(7, 30).forEach(version -> shop.deploy(shop.spec("worker", version, Program.CRASHES)));

    assertThat(shop.view().history().getRevisionsList()).hasSize(25).filteredOn(StackRevision::getKept)
        .extracting(StackRevision::getNumber).containsExactly(2L, 3L, 4L, 5L, 6L, 29L, 30L);
    assertThat(UnneededImages.of(shop.swarm.view()).names()).contains(ImageName.of("registry.example/app:2-WORKER"))
        .doesNotContain(ImageName.of("registry.example/app:1-WORKER"));
    assertThatThrownBy(() -> shop.rollBack(1)).hasMessageContaining("keeps no revision 1, only 2, 3");

    shop.swarm.control().orElseThrow().removeService(RemoveServiceRequest.newBuilder()
        .setServiceId(shop.swarm.service("shop_worker").getId()).build(), new Answers().then(_ -> { }));
    shop.advance(1);
    assertThat(shop.view().newest()).isEmpty();
    assertThat(shop.swarm.view().byIdPrefix(Table.SECRET, StackRecord.CONTENT_PREFIX)).isEmpty();
  }

  @Test
  void invalidRequestsStoreNothing() {
    ServiceSpec.Builder foreign = worker(1);
    foreign.getAnnotationsBuilder().putLabels(Stack.LABEL, "other");
    ServiceSpec.Builder huge = worker(1);
    List.of("A", "B", "C", "D", "E", "F")
        .forEach(name -> huge.getTaskBuilder().getContainerBuilder().addEnv(name + "=" + "a".repeat(100_000)));

    assertThatThrownBy(() -> shop.deploy(web(1, Program.GOOD), foreign)).hasMessageContaining("services: shop_worker");
    assertThatThrownBy(() -> shop.deploy(worker(1), worker(2))).hasMessageContaining("listed once");
    assertThatThrownBy(() -> shop.deploy(huge)).hasMessageContaining("a revision holds 512 KiB");

    assertThat(shop.view().services()).isEmpty();
    assertThat(shop.view().newest()).isEmpty();
  }

  @Test
  void serviceRollbackUndoesTheLastDeployThatChangedSomething() {
    given(web(1, Program.GOOD), worker(1));
    given(web(2, Program.GOOD), worker(1));
    given(web(2, Program.GOOD), worker(2));
    rollBackWeb();
    assertThat(shop.running()).contains("web:2");

    given(web(3, Program.GOOD), worker(2));
    given(web(3, Program.GOOD), worker(2));
    rollBackWeb();
    assertThat(shop.running()).contains("web:2");
  }

  @Test
  void timedBlueGreenDecidesTheOutcome() {
    ServiceSpec.Builder timed = web(2, Program.CRASHES_LATE);
    timed.getAnnotationsBuilder().putLabels(RolloutPolicy.UPDATE, RolloutPolicy.BLUE_GREEN).putLabels(RolloutPolicy.FOR, "30s");
    given(web(1, Program.GOOD));

    shop.submit(shop.request(timed));
    shop.await(() -> shop.newest().getState() == State.WATCHING);

    assertThat(shop.outcome().getFailure().getReason()).isEqualTo(Reason.ROLLED_BACK);
    assertThat(shop.running()).containsExactly("web:1");
  }

  @Test
  void eachWriteNeedsTheRightsOfTheAuthor() throws Exception {
    Context ann = Context.ROOT.withValue(CallingUser.KEY, User.newBuilder().setName("ann").setWay(User.Way.CERTIFICATE).build());
    Team.Builder team = Team.newBuilder().setName("shop").addStacks("shop").addMembers("ann");
    team.getAllowBuilder().addNetworks("app");
    given(worker(1));
    applyPolicy(team);
    ServiceSpec.Builder mountsHost = shop.spec("db", 1, Program.GOOD);

    assertThatThrownBy(() -> ann.call(() -> shop.deploy(worker(2), mountsHost))).hasMessageContaining("PERMISSION_DENIED");
    ann.call(() -> shop.submit(shop.request(migrate(2, Program.LONG_JOB), worker(2))));
    applyPolicy(team.setMembers(0, "bob"));

    assertThat(shop.outcome().getFailure().getReason()).isEqualTo(Reason.REJECTED);
    assertThat(shop.newest().getAuthor()).isEqualTo("ann");
    assertThat(shop.running()).containsExactly("worker:1");
    assertThatThrownBy(() -> ann.call(() -> shop.rollBack(1))).hasMessageContaining("PERMISSION_DENIED");
    assertThatThrownBy(() -> ann.call(() -> shop.<StackHistory>call((api, observer) ->
        api.getStackHistory(GetStackHistoryRequest.newBuilder().setStack("shop").build(), observer))))
        .hasMessageContaining("NOT_FOUND");
  }

  private void applyPolicy(Team.Builder team) {
    SimulatedManager leader = shop.swarm.cluster.leader().orElseThrow();
    List<ApplyPolicyResponse> responses = new ArrayList<>();
    new AccessService(shop.swarm.environment, leader.store().orElseThrow(), leader.members(), Runnable::run).applyPolicy(
        ApplyPolicyRequest.newBuilder().setPolicy(AccessPolicy.newBuilder().addAdmins("root").addTeams(team)).build(),
        new Answers().then(responses::add));
    shop.await(() -> !responses.isEmpty());
  }

  @Test
  void failedDeployIsAProblemUntilSomebodyKeepsTheOldVersion() {
    given(worker(1));
    shop.deploy(shop.spec("worker", 2, Program.CRASHES));

    assertThat(problems()).containsExactly("deploy Failed", "stack Running");
    assertThat(shop.rollBack(2).getNotesList()).containsExactly("revision 2 failed when it was deployed");
    assertThat(shop.rollBack(0).getRollbackTo()).isEqualTo(1);
    assertThat(problems()).isEmpty();
  }

  private List<String> problems() {
    SimulatedManager leader = shop.swarm.cluster.leader().orElseThrow();
    Store store = leader.store().orElseThrow();
    StacksFeature stacks = new StacksFeature(store, new DeployActivity(), ImageLookup.NONE, TaskProbes.NONE,
        _ -> Optional.empty(), (_, _) -> CompletableFuture.completedFuture(Map.of()), (_, _) -> List.of(), (_, _, _) -> { });
    return new StatusBoard(List.of(stacks)).source(shop.swarm.environment, store, leader.members()).current().stream()
        .filter(StatusRules::isProblem).map(status -> status.getKind() + " " + status.getState()).toList();
  }

  @Test
  void fixOfAWrongPortPasses() {
    given(web(1, Program.WRONG_PORT));

    assertThat(shop.deploy(web(2, Program.GOOD)).getGood()).isTrue();
  }

  @Test
  void editOfAnUnverifiedVersionIsVerifiedToo() {
    given(web(1, Program.GOOD));
    ServiceSpec.Builder bad = web(2, Program.WRONG_PORT);
    bad.getAnnotationsBuilder().putLabels(DeployLabels.TIMEOUT, "20s");

    shop.submit(shop.request(bad));
    shop.swarm.update("shop_web", spec -> spec.getTaskBuilder().getContainerBuilder().addEnv("A=1"));

    assertThat(shop.outcome().getFailure().getMessage()).endsWith("(waited 20s)");
    assertThat(shop.swarm.service("shop_web").getSpec()).isEqualTo(web(1, Program.GOOD).build());
    assertThat(shop.outages).isEmpty();
  }

  @Test
  void rollbackSkipsARevisionThatCrashedAfterItsWatchWasCutShort() {
    given(web(1, Program.GOOD));
    shop.submit(shop.request(web(2, Program.CRASHES_LATE)));
    shop.await(() -> shop.newest().getState() == State.WATCHING);
    shop.deploy(web(3, Program.CRASHES));
    shop.advance(30);

    assertThat(shop.rollBack(0).getRollbackTo()).isEqualTo(1);
  }

  @Test
  void imageLookupsOfADockerClientExtendItsDeploy() {
    given(migrate(1, Program.JOB), web(1, Program.GOOD, "migrate"));

    shop.swarm.update("shop_web", spec -> spec.setTask(web(2, Program.GOOD).getTask()));
    for (int second = 0; second < 30; second++) {
      shop.<ExtendDeployResponse>call((api, observer) ->
          api.extendDeploy(ExtendDeployRequest.newBuilder().setStack(DeployedStack.NAME).build(), observer));
      shop.advance(1);
    }
    assertThat(shop.starts()).isEmpty();

    shop.advance(20);
    assertThat(shop.starts()).containsExactly("web:2");
  }

  private void deployLikeDocker(ServiceSpec.Builder... specs) {
    for (ServiceSpec.Builder wanted : specs) {
      shop.swarm.update(wanted.getAnnotations().getName(), spec -> spec.setTask(wanted.getTask()));
      shop.advance(1);
    }
    shop.advance(25);
  }

  @Test
  void rollbackAfterARepeatedDockerDeployRestoresTheLastDifferentVersion() {
    given(web(1, Program.GOOD), worker(1));
    deployLikeDocker(web(2, Program.ERRORS), worker(2));
    deployLikeDocker(web(2, Program.ERRORS), worker(2));
    rollBackWeb();
    assertThat(shop.running()).containsExactly("web:1", "worker:2");

    deployLikeDocker(web(1, Program.GOOD), worker(2));
    rollBackWeb();
    assertThat(shop.running()).as("the version that a rollback has left").containsExactly("web:1", "worker:2");
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "60, 2"})
  void rollbackSkipsAServiceThatTheBadDockerDeployHasNotChanged(int pause, int deploys) {
    given(web(1, Program.GOOD), worker(1));
    deployLikeDocker(web(2, Program.GOOD), worker(1));
    shop.advance(pause);
    IntStream.range(0, deploys).forEach(_ -> deployLikeDocker(web(2, Program.GOOD), worker(2)));
    rollBackWeb();
    assertThat(shop.running()).containsExactly("web:2", "worker:2");
  }

  @Test
  void lateCrashReportsFailANewStack() {
    shop.delayExitReports(15);
    assertThat(shop.deploy(web(1, Program.CRASHES_SOON)).getState()).isEqualTo(State.FAILED);
  }

  @Test
  void lateCrashReportsKeepTrafficFromATaskThatIsNotProbed() {
    shop.swarm.cluster.managers().forEach(manager -> manager.setTaskProbes(TaskProbes.NONE));
    given(web(1, Program.GOOD));
    shop.delayExitReports(15);

    assertThat(shop.deploy(web(2, Program.CRASHES_SOON)).getRestored()).isTrue();
    assertThat(shop.outages).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"swarmd.update, blue-green", "swarmd.canary, 1"})
  void lateCrashReportsPreventATimedPromotion(String label, String value) {
    ServiceSpec.Builder web = web(1, Program.GOOD);
    web.getReplicatedBuilder().setReplicas(2);
    web.getAnnotationsBuilder().putLabels(label, value).putLabels(RolloutPolicy.FOR, "30s");
    given(web);
    shop.delayExitReports(30);

    deployLikeDocker(web(2, Program.CRASHES_LATE));
    shop.advance(20);
    assertThat(shop.swarm.service("shop_web").getRollout().hasTrial()).isTrue();
    shop.advance(40);
    assertThat(shop.running()).containsExactly("web:1", "web:1");

    deployLikeDocker(web(3, Program.GOOD));
    shop.advance(30);
    assertThat(shop.swarm.service("shop_web").getRollout().hasTrial()).isFalse();
    assertThat(shop.running()).contains("web:3");
  }
}
