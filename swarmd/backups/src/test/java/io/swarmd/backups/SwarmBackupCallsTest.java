package io.swarmd.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.alerts.AlertsFeature;
import io.swarmd.alerts.HttpWebhook;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.BackupPlace;
import io.swarmd.api.v1.GetBackupKeysRequest;
import io.swarmd.api.v1.ListHiddenProblemsRequest;
import io.swarmd.api.v1.Problem;
import io.swarmd.api.v1.ProblemsGrpc;
import io.swarmd.api.v1.RequestSwarmBackupRequest;
import io.swarmd.api.v1.SwarmBackupState;
import io.swarmd.api.v1.SwarmBackupsGrpc;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.ControlFixture;
import io.swarmd.model.access.Policy;
import io.swarmd.model.backup.SwarmBackupRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Visibility of swarm backups. */
class SwarmBackupCallsTest {

  private final BackupsFeature feature = BackupsFeature.withoutStorage();
  private final ControlFixture control = new ControlFixture().serving(feature::services)
      .serving(new AlertsFeature(new HttpWebhook(Runnable::run), List.of(feature))::services);
  private final SwarmBackupsGrpc.SwarmBackupsFutureStub backups = SwarmBackupsGrpc.newFutureStub(control.channel);

  @AfterEach
  void close() {
    control.close();
  }

  private void request() {
    control.call(_ -> backups.requestSwarmBackup(RequestSwarmBackupRequest.getDefaultInstance()));
  }

  private String key() {
    return control.call(_ -> backups.getBackupKeys(GetBackupKeysRequest.getDefaultInstance())).getRestoreKey();
  }

  private List<Problem> problemsOf(String user) {
    control.user = User.newBuilder().setName(user).setWay(User.Way.CERTIFICATE).build();
    return control.call(_ -> ProblemsGrpc.newFutureStub(control.channel)
        .listHiddenProblems(ListHiddenProblemsRequest.getDefaultInstance())).getProblemsList();
  }

  @Test
  void theRestoreKeyStaysTheSame() {
    request();
    String key = key();
    request();

    assertThat(key()).startsWith("SWMKEY-1-").isEqualTo(key);
  }

  @Test
  void onlyAdminsSeeProblemsAndKeys() {
    control.store.commit(SwarmBackupRecord.EXTENSION);
    control.store.commit(SwarmBackupRecord.with(SwarmBackupState.newBuilder()
        .addPlaces(BackupPlace.newBuilder().setNodeId("n1").setName("m1").setError("no space left")).build(), Optional.empty()));
    control.store.commit(Policy.EXTENSION);
    control.store.commit(new Policy(AccessPolicy.newBuilder().addAdmins("erin").addViewers("vera")
        .addTeams(Team.newBuilder().setName("shop").addStacks("shop").addMembers("alice")).build()).toResource(Optional.empty()));
    control.environment.runFor(Duration.ofMillis(1));

    assertThat(problemsOf("erin")).containsExactly(Problem.newBuilder().setKind("backup").setId("swarm n1").setName("the swarm")
        .setText("to manager m1 failed: no space left").build());
    for (String user : List.of("alice", "vera")) {
      assertThat(problemsOf(user)).isEmpty();
      assertThatThrownBy(this::key).hasMessageStartingWith("PERMISSION_DENIED");
    }
  }
}
