package io.swarmd.orchestrator.dependency;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Config;
import io.swarmd.api.ConfigReference;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretReference;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeSecret;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.model.access.Policy;
import io.swarmd.model.files.UploadedFileName;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.service.Stack;
import io.swarmd.orchestrator.LoopRig;
import io.swarmd.orchestrator.TestObjects;
import io.swarmd.store.Table;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SecretAndConfigRotationTest {

  private final LoopRig rig = new LoopRig(new SecretAndConfigRotation());

  private static Config config(String id, String name, String stack) {
    Config.Builder config = Config.newBuilder().setId(id);
    config.getSpecBuilder().getAnnotationsBuilder().setName(name).putLabels(Stack.LABEL, stack);
    return config.build();
  }

  private static Secret secret(String id, String name) {
    Secret.Builder secret = Secret.newBuilder().setId(id);
    secret.getSpecBuilder().getAnnotationsBuilder().setName(name);
    return secret.build();
  }

  private static Service using(Service service, String stack, String config, String secret) {
    Service.Builder user = service.toBuilder();
    if (!stack.isEmpty()) {
      user.getSpecBuilder().getAnnotationsBuilder().putLabels(Stack.LABEL, stack);
    }
    ContainerSpec.Builder container = user.getSpecBuilder().getTaskBuilder().getContainerBuilder();
    container.addConfigs(ConfigReference.newBuilder().setConfigId(config).setConfigName("conf"));
    container.addSecrets(SecretReference.newBuilder().setSecretId(secret).setSecretName("key"));
    return user.build();
  }

  private void changeConfig(String before, String after) {
    rig.write(tx -> {
      Config old = tx.get(Table.CONFIG, before).orElseThrow();
      tx.update(Table.CONFIG, old.toBuilder().setFormer(true).setStillToReplace(true).build());
      tx.create(Table.CONFIG, old.toBuilder().setId(after).build());
    });
  }

  private void changeSecret(String before, String after) {
    rig.write(tx -> {
      Secret old = tx.get(Table.SECRET, before).orElseThrow();
      tx.update(Table.SECRET, old.toBuilder().setFormer(true).setStillToReplace(true).build());
      tx.create(Table.SECRET, old.toBuilder().setId(after).build());
    });
  }

  private String configOf(String service) {
    return rig.service(service).getSpec().getTask().getContainer().getConfigs(0).getConfigId();
  }

  private String secretOf(String service) {
    return rig.service(service).getSpec().getTask().getContainer().getSecrets(0).getSecretId();
  }

  private boolean isStored(String config) {
    return rig.view().get(Table.CONFIG, config).isPresent();
  }

  @Test
  @Tag("compose-files-35")
  void servicesOfTheSameStackAreLeftToTheClientThatDeploys() {
    rig.given(config("c1", "conf", "shop"), secret("s1", "key"),
        using(TestObjects.replicated("same", 1), "shop", "c1", "s1"),
        using(TestObjects.replicated("other", 1), "blog", "c1", "s1"),
        using(TestObjects.replicated("none", 1), "", "c1", "s1")).start().settle();
    changeConfig("c1", "c2");
    rig.pass(Duration.ofSeconds(2));

    assertThat(configOf("same")).isEqualTo("c1");
    assertThat(configOf("other")).isEqualTo("c2");
    assertThat(configOf("none")).isEqualTo("c2");
    assertThat(rig.service("none").getPreviousSpec().getTask().getContainer().getConfigs(0).getConfigId()).isEqualTo("c1");
  }

  @Test
  void configsAndMountedFilesStayWhileAFormerVersionHasThem() {
    Secret.Builder mounted = secret("m1", UploadedFileName.of("shop", "key", false)).toBuilder();
    mounted.getSpecBuilder().getAnnotationsBuilder().putLabels(Stack.LABEL, "shop");
    Service plain = TestObjects.replicated("web", 1);
    Service first = using(using(plain, "shop", "c1", "s1"), "shop", "c1", "m1");
    rig.given(config("c1", "conf", "shop"), secret("s1", "key"), mounted.build(), plain, ServiceHistory.EXTENSION,
        ServiceHistory.changed(first, plain, Optional.empty(), Instant.EPOCH).orElseThrow()).start().settle();
    changeConfig("c1", "c2");
    changeSecret("s1", "s2");
    changeSecret("m1", "m2");
    rig.pass(Duration.ofMinutes(1));
    assertThat(isStored("c1")).isTrue();
    assertThat(rig.view().all(Table.SECRET)).extracting(Secret::getId).containsExactlyInAnyOrder("s2", "m1", "m2");

    rig.write(tx -> tx.delete(Table.RESOURCE, "web")).pass(Duration.ofSeconds(1));
    assertThat(isStored("c1")).isFalse();
    assertThat(rig.view().get(Table.SECRET, "m1")).isEmpty();
  }

  @Test
  void teamsGetNewDataOnlyFromPermittedObjects() {
    AccessPolicy.Builder policy = AccessPolicy.newBuilder();
    policy.addTeamsBuilder().setName("shop").addStacks("shop").getAllowBuilder().addSecrets("key");
    policy.addTeamsBuilder().setName("pay").addStacks("pay");
    rig.given(Policy.EXTENSION, new Policy(policy.build()).toResource(Optional.empty()), config("c1", "conf", ""),
        secret("s1", "key"), using(TestObjects.replicated("allowed", 1), "shop", "c1", "s1"),
        using(TestObjects.replicated("no-more", 1), "pay", "c1", "s1"),
        using(TestObjects.replicated("of-admins", 1), "", "c1", "s1")).start().settle();
    changeSecret("s1", "s2");
    rig.pass(Duration.ofSeconds(2));
    assertThat(secretOf("allowed")).isEqualTo("s2");
    assertThat(secretOf("of-admins")).isEqualTo("s2");
    assertThat(secretOf("no-more")).isEqualTo("s1");
  }

  @Test
  @Tag("compose-files-36")
  void serviceIsUpdatedOncePerDeploy() {
    rig.given(config("c1", "conf", "shop"), secret("s1", "key"),
        using(TestObjects.replicated("web", 1), "", "c1", "s1")).start().settle();
    changeSecret("s1", "s2");
    rig.pass(Duration.ofMillis(900));
    changeConfig("c1", "c2");
    rig.pass(Duration.ofMillis(900));
    assertThat(secretOf("web")).isEqualTo("s1");
    rig.pass(Duration.ofSeconds(1));

    assertThat(configOf("web")).isEqualTo("c2");
    assertThat(secretOf("web")).isEqualTo("s2");
    assertThat(rig.service("web").getPreviousSpec().getTask().getContainer().getSecrets(0).getSecretId()).isEqualTo("s1");
  }

  @Test
  @Tag("compose-files-33")
  void unusedOldDataIsDeleted() {
    Service web = using(TestObjects.replicated("web", 1), "", "c1", "s1");
    rig.given(config("c1", "conf", ""), secret("s1", "key"), web, TestObjects.running(web, "t", 1, "n")).start().settle();
    changeConfig("c1", "c2");
    rig.pass(Duration.ofSeconds(2));
    changeConfig("c2", "c3");
    rig.pass(Duration.ofSeconds(2));
    assertThat(configOf("web")).isEqualTo("c3");
    assertThat(isStored("c2")).as("for a rollback").isTrue();
    rig.write(tx -> tx.delete(Table.RESOURCE, "web")).settle();
    assertThat(isStored("c1")).as("for its task, also without a history").isTrue();

    rig.report("t", TaskState.SHUTDOWN).settle();
    assertThat(isStored("c1")).as("for its replacement").isTrue();
    rig.pass(SecretAndConfigRotation.REPLACEMENT_GRACE);
    assertThat(isStored("c1")).isFalse();
    assertThat(isStored("c2")).isTrue();
    rig.write(tx -> tx.delete(Table.SERVICE, "web")).settle();
    assertThat(isStored("c2")).isFalse();
    assertThat(isStored("c3")).isTrue();
  }

  @Test
  @Tag("compose-files-32")
  void aRollbackIsNotUndoneUntilTheDataChangesAgain() {
    rig.given(config("c1", "conf", ""), secret("s1", "key"), using(TestObjects.replicated("web", 1), "", "c1", "s1"))
        .start().settle();
    changeConfig("c1", "c2");
    rig.pass(Duration.ofSeconds(2));
    rig.update(Table.SERVICE, "web", TestObjects::rolledBack).pass(Duration.ofMinutes(1));
    rig.start().pass(Duration.ofMinutes(1));
    assertThat(configOf("web")).isEqualTo("c1");

    rig.write(tx -> tx.update(Table.CONFIG,
        tx.get(Table.CONFIG, "c1").orElseThrow().toBuilder().setStillToReplace(true).build()));
    changeConfig("c2", "c3");
    rig.pass(Duration.ofSeconds(2));
    assertThat(configOf("web")).isEqualTo("c3");
  }

  @Test
  void newLeaderResumes() {
    rig.given(config("c1", "conf", ""), secret("s1", "key"), using(TestObjects.replicated("web", 1), "", "c1", "s1"))
        .start().settle();
    changeConfig("c1", "c2");
    rig.start().pass(Duration.ofSeconds(2));
    assertThat(configOf("web")).isEqualTo("c2");
  }

  /** Its rollback has to lead to the spec before the update. */
  @Test
  void aChangeJoinsTheUpdateThatRuns() {
    Service web = using(TestObjects.replicated("web", 1), "", "c1", "s1");
    Service.Builder updating = TestObjects.withImage(web, "image:2").toBuilder();
    updating.getUpdateStatusBuilder().setState(UpdateState.PAUSED);
    rig.given(config("c1", "conf", ""), secret("s1", "key"), updating.build()).start().settle();
    changeConfig("c1", "c2");
    rig.pass(Duration.ofSeconds(2));

    assertThat(configOf("web")).isEqualTo("c2");
    assertThat(rig.service("web").getUpdateStatus().getState()).isEqualTo(UpdateState.PAUSED);
    assertThat(rig.service("web").getPreviousSpec()).isEqualTo(web.getSpec());
  }

  @Test
  void aJobIsNotRunAgain() {
    Service job = using(TestObjects.replicatedJob("job", 1, 1), "", "c1", "s1");
    rig.given(config("c1", "conf", ""), secret("s1", "key"), job).start().settle();
    changeConfig("c1", "c2");
    rig.pass(Duration.ofSeconds(2));
    assertThat(configOf("job")).isEqualTo("c2");
    assertThat(rig.service("job").getJobStatus()).isEqualTo(job.getJobStatus());
  }

  @Test
  void volumesGetNewSecrets() {
    Volume.Builder volume = Volume.newBuilder().setId("v");
    volume.getSpecBuilder().addSecrets(VolumeSecret.newBuilder().setKey("password").setSecret("s1"));
    rig.given(secret("s1", "key"), volume.build()).start().settle();
    changeSecret("s1", "s2");
    rig.pass(Duration.ofSeconds(2));
    assertThat(rig.view().get(Table.VOLUME, "v").orElseThrow().getSpec().getSecrets(0).getSecret()).isEqualTo("s2");
    assertThat(rig.view().get(Table.SECRET, "s1")).isEmpty();
  }

  @Test
  void tasksThatUseNothingCauseNoWork() {
    Service web = TestObjects.replicated("web", 1);
    Task task = TestObjects.running(web, "t", 1, "n");
    rig.given(web, task).start().settle().report("t", TaskState.FAILED).settle();
    assertThat(rig.unitsSeen()).isZero();
  }
}
