package io.swarmd.simulation.advice;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.LostNodesRequest;
import io.swarmd.api.v1.RestoreLostDataResponse;
import io.swarmd.api.v1.RestoreStackRequest;
import io.swarmd.api.v1.RestoreStackResponse;
import io.swarmd.api.v1.RestoreTestResult.Outcome;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.service.Stack;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.StatusRules;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.store.Table;
import io.swarmd.store.backup.VolumeRuns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A deployed stack, whose data, services and secrets return together. */
class RestorePointsTest extends AdvisedSwarm {

  private static final BackupTarget TARGET = BackupTarget.newBuilder().setName("offsite").setRepository("offsite").build();
  private static final String POSTS = "blog_posts";

  @TempDir
  private Path directory;

  @BeforeEach
  void backUpFirstVersion() throws IOException {
    var _ = store().update(tx -> tx.create(Table.SECRET, TargetSecrets.secret(TARGET)));
    deploy("1", "first password");
    write(ROWS);
    swarmctl("backup enable --schedule @yearly blog");
    swarmctl("stack backup blog");
    advance(60);
  }

  private void deploy(String version, String password) throws IOException {
    swarmctl("stack deploy --wait --resolve-image never blog -c " + composeFile(version, password));
  }

  private Path composeFile(String version, String password) throws IOException {
    Files.writeString(directory.resolve("password"), password);
    return Files.writeString(directory.resolve("compose.yml"), """
        services:
          app:
            image: registry.example/blog:%s
            volumes: [posts:/posts]
            secrets: [password]
            deploy: {placement: {constraints: [node.hostname==w1]}}
          worker: {image: registry.example/worker:1}
        volumes: {posts: {}}
        secrets: {password: {file: ./password}}
        """.formatted(version));
  }

  private void upgrade() throws IOException {
    deploy("2", "second password");
    write(2 * ROWS);
  }

  private void write(long content) {
    node("w1").machine().data().put(POSTS, content);
  }

  /** The version of the image, the secret and the version of the data. Each start of a task adds a little to the data. */
  private String running(String stack) {
    ContainerSpec container = liveTasks(stack + "_app").getFirst().getSpec().getContainer();
    return container.getImage().replaceFirst(".*:", "") + ", " + secret(container) + ", "
        + node("w1").machine().data().all().get(stack + "_posts") / ROWS;
  }

  private String secret(ContainerSpec container) {
    return store().view().get(Table.SECRET, container.getSecrets(0).getSecretId()).orElseThrow().getSpec().getData()
        .toStringUtf8();
  }

  @Test
  void codeSecretsAndDataReturnTogetherAndSoDoesTheUndo() throws IOException {
    upgrade();
    Set<String> started = new TreeSet<>();
    crashWhen(task -> {
      if (task.getServiceAnnotations().getName().equals("blog_app")) {
        started.add(task.getSpec().getContainer().getImage().replaceFirst(".*:", "") + " on "
            + node("w1").machine().data().all().get(POSTS) / ROWS);
      }
      return false;
    });

    assertThat(swarmctl("stack restore --force blog")).contains("services: revision 1, with its secrets and configs");
    assertThat(running("blog")).isEqualTo("1, first password, 1");

    swarmctl("stack restore --force --undo blog");
    assertThat(running("blog")).isEqualTo("2, second password, 2");
    assertThat(liveTasks("blog_worker")).hasSize(1);
    assertThat(started).containsExactly("1 on 1", "2 on 2");
  }

  @Test
  void undoReturnsTheServicesOfAnInterruptedDeploy() throws IOException {
    swarmctl("stack deploy --detach --resolve-image never blog -c " + composeFile("2", "second password"));
    advance(3);
    write(2 * ROWS);

    swarmctl("stack restore --force blog");
    swarmctl("stack restore --force --undo blog");

    assertThat(running("blog")).isEqualTo("2, second password, 2");
  }

  @Test
  void dataThatAnotherStackHasTakenOverStays() {
    swarmctl("stack rm blog");
    advance(30);
    create("heir", "--label " + Stack.LABEL + "=archive --mount type=volume,source=" + POSTS + ",target=/posts");

    assertThatThrownBy(() -> swarmctl("stack restore --force blog")).hasMessageContaining("a service outside the stack uses now");
  }

  @Test
  void laterBackupOfOneVolumeIsNoPointOfTheRemovedStack() {
    swarmctl("stack rm blog");
    advance(30);
    swarmctl("volume backup " + POSTS);

    swarmctl("stack restore --force blog");

    assertThat(running("blog")).isEqualTo("1, first password, 1");
  }

  @Test
  void dataAloneReturnsOnRequest() throws IOException {
    upgrade();

    swarmctl("stack restore --force --data-only blog");

    assertThat(running("blog")).isEqualTo("2, second password, 1");
  }

  @Test
  void secretOfAnotherStackStays() throws IOException {
    upgrade();
    create("reader", "--secret blog_password");

    swarmctl("stack restore --force blog");

    assertThat(running("blog")).isEqualTo("1, first password, 1");
    assertThat(secret(liveTasks("reader").getFirst().getSpec().getContainer())).isEqualTo("second password");
  }

  @Test
  void neitherTheNodeNorTheTargetSeesASecret() {
    assertThat(backups.started()).filteredOn(call -> !call.getManifest().isEmpty()).isNotEmpty();
    assertThat(backups.started()).noneMatch(call -> call.toByteString().toString(ISO_8859_1).contains("first password"));
  }

  @Test
  void removedStackIsListedAndReturnsWithItsSecret() {
    swarmctl("stack rm blog");
    advance(30);
    assertThat(store().view().byName(Table.SECRET, "blog_password")).isEmpty();

    assertThat(swarmctl("stack backups blog")).containsPattern("2026-01-01T\\S+ +1 ");
    swarmctl("stack restore --force blog");

    assertThat(running("blog")).isEqualTo("1, first password, 1");
  }

  @Test
  void copyHasTheServicesOfTheBackupAndNoWayOut() throws IOException {
    upgrade();

    swarmctl("stack restore --force --as drill blog");

    assertThat(running("drill")).isEqualTo("1, first password, 1");
    assertThat(running("blog")).isEqualTo("2, second password, 2");
    assertThat(liveTasks("drill_app").getFirst().getNetworksList()).isNotEmpty()
        .allMatch(attachment -> attachment.getNetwork().getSpec().getInternal());
  }

  @Test
  void backupThatFailedItsTestIsNotTheDefault() throws IOException {
    swarmctl("backup test blog");
    upgrade();
    swarmctl("stack backup blog");
    backups.setTestOutcome(Outcome.FAILED, "it exited with code 1");
    assertThatThrownBy(() -> swarmctl("backup test blog")).hasMessageContaining("it exited with code 1");

    assertThat(swarmctl("stack backups blog")).containsPattern(" 1 .* started").containsPattern(" 2 .* failed");
    swarmctl("stack restore --force blog");

    assertThat(running("blog")).isEqualTo("1, first password, 1");
    backups.setTestOutcome(Outcome.STARTED, "");
    swarmctl("stack backup blog");
    swarmctl("backup test blog");
  }

  @Test
  void deployIsRefusedDuringARestore() throws IOException {
    upgrade();
    startRestore();

    assertThatThrownBy(() -> deploy("3", "third password")).hasMessageContaining("is being restored");

    advance(60);
    assertThat(running("blog")).isEqualTo("1, first password, 1");
  }

  private void startRestore() {
    this.<RestoreStackResponse>call(done ->
        stackBackups().restoreStack(RestoreStackRequest.newBuilder().setStack("blog")
            .setServices(RestoreStackRequest.Services.RESTORE).build(), done));
  }

  @ParameterizedTest
  @EnumSource(names = {"FETCH", "STOP", "SWAP", "APPLY", "VERIFY"})
  void nextLeaderFinishesTheRestore(Step step) throws IOException {
    upgrade();
    startRestore();
    awaitStep(step);

    SimulatedManager lost = cluster.leader().orElseThrow();
    cluster.crash(lost);
    cluster.group().elect((lost.member() + 1) % cluster.managers().size());
    advance(10);
    cluster.start(lost);
    advance(120);

    assertThat(running("blog")).isEqualTo("1, first password, 1");
    assertThat(VolumeRuns.of(POSTS, store().view())).isEmpty();
  }

  @Test
  void restoredStackThatDoesNotWorkIsUndoneByTheAdvice() throws IOException {
    upgrade();
    crashWhen(task -> task.getSpec().getContainer().getImage().endsWith("blog:1"));

    assertThatThrownBy(() -> swarmctl("stack restore --force blog")).hasMessageContaining("the restored stack does not work");
    swarmctl(awaitAdvice(NextStep.UNDO_RESTORE, "blog").replaceFirst(".*swarmctl ", "") + " --force");

    assertThat(running("blog")).isEqualTo("2, second password, 2");
  }

  @Test
  void backupDuringADeployThatHangsIsNotTheDefault() throws IOException {
    Instant before = environment.now();
    swarmctl("service update --detach --replicas 2 blog_worker");
    advance(20);
    swarmctl("service update --detach --force --update-delay 1h --update-parallelism 1 blog_worker");
    write(2 * ROWS);

    assertThat(swarmctl("stack backup blog")).contains("a deploy has not finished");

    assertThat(swarmctl("stack backups blog")).containsOnlyOnce("created during an unfinished deploy");
    assertThatThrownBy(() -> swarmctl("stack restore --force blog")).hasMessageContaining("during an unfinished deploy");
    swarmctl("stack restore --force --at " + before + " blog");
    assertThat(running("blog")).isEqualTo("1, first password, 1");
    swarmctl("stack backup blog");
    swarmctl("stack restore --force blog");
  }

  @Test
  void rejectedServiceLeavesDataAndSecretAsTheyWere() throws IOException {
    swarmctl("service update --detach --publish-add 8080:80 blog_worker");
    advance(30);
    swarmctl("stack backup blog");
    upgrade();
    advance(90);
    startRestore();
    awaitStep(Step.SWAP);
    swarmctl("service create --name squatter --image registry.example/app:1 --publish 8080:80");
    advance(180);

    assertThat(running("blog")).isEqualTo("2, second password, 2");
    swarmctl("service update --detach --force blog_app");
    advance(60);
    assertThat(running("blog")).isEqualTo("2, second password, 2");
    swarmctl("service rm squatter");
    swarmctl("stack restore --force blog");
  }

  @Test
  void lostNodeReturnsWithTheServicesOfItsBackup() throws IOException {
    upgrade();
    swarmctl("service update --detach --constraint-rm node.hostname==w1 blog_app");
    advance(90);
    swarmctl("stack backup blog");
    swarmctl("service update --detach --image registry.example/blog:3 blog_app");
    swarmctl("volume backup " + VOLUME);
    advance(60);
    cluster.crash(node("w1"), true);
    advance(60);
    LostNodesRequest request = LostNodesRequest.newBuilder().addNodeIds("manager-2").setTarget("offsite").build();

    RestoreLostDataResponse begun = call(done -> stackBackups().restoreLostData(request, done));
    advance(120);

    assertThat(begun.getProblemsList()).isEmpty();
    assertThat(begun.getWarningsList()).singleElement().asString().contains("stack blog was changed after its backup");
    assertThat(liveTasks("blog_app")).singleElement().satisfies(task -> {
      assertThat(task.getNodeId()).isEqualTo("manager-2");
      assertThat(task.getSpec().getContainer().getImage()).endsWith("blog:2");
    });
    swarmctl("node rm w1");
  }

  private void awaitStep(Step step) {
    for (int waited = 0; VolumeRuns.of(POSTS, store().view()).stream().noneMatch(run -> run.getStep() == step); waited++) {
      assertThat(waited).isLessThan(60_000);
      environment.runFor(Duration.ofMillis(1));
    }
  }

  @Test
  void oldVersionThatCrashesOnConvertedDataIsRestoredByTheAdvice() {
    crashWhen(task -> {
      if (task.getSpec().getContainer().getImage().endsWith("blog:2")) {
        write(2 * ROWS);
      }
      return task.getServiceAnnotations().getName().equals("blog_app")
          && node("w1").machine().data().all().get(POSTS) >= 2 * ROWS;
    });

    assertThatThrownBy(() -> deploy("2", "second password")).hasMessageContaining("the old version does not work")
        .hasMessageContaining("swarmctl stack restore --at").hasMessageNotContaining("runs revision");
    String advice = statuses().stream().filter(status -> status.getKind().equals(StatusRules.DEPLOY)).findFirst().orElseThrow()
        .getNextStep();
    swarmctl(advice.replaceFirst(".*swarmctl ", "") + " --force");

    assertThat(running("blog")).isEqualTo("1, first password, 1");
  }
}
