package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.ListUsageRequest;
import io.swarmd.api.v1.ListUsageResponse;
import io.swarmd.api.v1.UsageGrpc;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Slot 1 of the service "web" is a canary that waits. */
class CanaryCommandsTest {

  private final CommandLineFixture line = new CommandLineFixture(new Leader());
  private final Service.Builder web = Service.newBuilder().setId("sid");

  private static final class Leader extends UsageGrpc.UsageImplBase {

    @Override
    public void listUsage(ListUsageRequest request, StreamObserver<ListUsageResponse> observer) {
      ListUsageResponse.Builder figures = ListUsageResponse.newBuilder();
      figures.addTasksBuilder().setId("t1").getRequestsBuilder().setBad(3).setAll(40);
      figures.addTasksBuilder().setId("t2").getRequestsBuilder().setProblem("80/metrics: HTTP status 404");
      observer.onNext(figures.build());
      observer.onCompleted();
    }
  }

  @BeforeEach
  void waits() {
    web.getSpecBuilder().getAnnotationsBuilder().setName("web").putLabels("swarmd.canary", "1")
        .putLabels("swarmd.canary.errors", "80/metrics bad all");
    web.getSpecBuilder().getReplicatedBuilder().setReplicas(2);
    web.getUpdateStatusBuilder().setState(UpdateState.PAUSED).setMessage("1 of 2 tasks runs the new version");
    web.getRolloutBuilder().getTrialBuilder().setVersion(7).addCanarySlots(1);
    store();
    task(1, 7, 0);
    task(2, 0, 0);
  }

  private void store() {
    line.control.services.clear();
    line.control.services.add(web.build());
  }

  private void task(int slot, long version, long set) {
    Task.Builder task = Task.newBuilder().setId("t" + slot).setServiceId("sid").setSlot(slot).setTaskSet(set)
        .setDesiredState(TaskState.RUNNING).setServiceAnnotations(web.getSpec().getAnnotations());
    task.getSpecVersionBuilder().setIndex(version);
    task.getSpecBuilder().getContainerBuilder().setImage("web:" + version);
    task.getStatusBuilder().setState(TaskState.RUNNING);
    line.control.tasks.add(task.build());
  }

  @AfterEach
  void close() {
    line.close();
  }

  private Map<String, String> labels() {
    return ((UpdateServiceRequest) line.control.changes.getLast()).getSpec().getAnnotations().getLabelsMap();
  }

  @Test
  void flagsSetAndRemoveTheLabels() {
    line.shows("service", "update", "web", "--canary", "", "--canary-errors", "", "--blue-green", "--keep-old", "1m",
        "--canary-for", "5m", "--canary-on-failure", "pause");
    assertThat(labels()).isEqualTo(Map.of("swarmd.update", "blue-green", "swarmd.keep-old", "1m", "swarmd.canary.for", "5m",
        "swarmd.canary.on-failure", "pause"));
  }

  @Test
  void aCanaryThatFailsAfterTwoSecondsFailsTheWaiting() {
    Instant fails = line.now.plusSeconds(2);
    line.control.absence = () -> {
      if (line.now.equals(fails)) {
        web.clearRollout().getUpdateStatusBuilder().setState(UpdateState.ROLLBACK_COMPLETED).setMessage("a canary failed");
        store();
      }
      return Status.OK;
    };

    assertThat(line.run("service", "update", "web", "--image", "web:7", "--wait")).isEqualTo(255);
    assertThat(line.err).contains("its update failed: a canary failed").doesNotContain("To promote");
  }

  @Test
  void trialOfADeployIsNotPromoted() {
    web.getRolloutBuilder().setOfDeploy(true);
    store();
    line.fails("service web is being deployed with its stack: managers promote the new version once it works",
        "service", "promote", "web");
  }

  @Test
  void onlyAVersionThatWaitsIsPromoted() {
    line.shows("service", "promote", "web");
    assertThat(labels()).containsEntry("swarmd.promote", "true");
    web.clearRollout();
    store();
    line.fails("no version of service web is awaiting promotion", "service", "promote", "web");
  }

  @Test
  @Tag("automation-25")
  void waitSucceedsUnlessVersionFailed() {
    line.shows("service", "update", "web", "--image", "web:7", "--wait");
    assertThat(line.err).contains("service web is waiting: 1 of 2 tasks runs the new version", "swarmctl service promote web");

    web.getRolloutBuilder().getTrialBuilder().setFailure("too many errors");
    store();
    assertThat(line.run("service", "update", "web", "--image", "web:7", "--wait")).isEqualTo(255);
  }

  @Test
  void statusHasTheErrorsOfEachVersion() {
    assertThat(line.shows("service", "status", "web")).containsPattern("canary +1/1 +web:7 +7.5% of 40 requests")
        .containsPattern("serving +1/1 +web:0 +cannot read 80/metrics: HTTP status 404").contains("service rollback web");
  }

  @Test
  void taskListsMarkCanaries() {
    assertThat(line.shows("service", "ps", "web", "--format", "{{.Name}}")).isEqualTo("web.1 (canary)\nweb.2\n");
    web.getRolloutBuilder().clearTrial().setServingSet(1).setNextSet(2).getKeptBuilder();
    store();
    task(3, 8, 1);
    task(4, 9, 2);
    assertThat(line.shows("service", "ps", "web", "--format", "{{.Name}}"))
        .isEqualTo("web.1 (kept)\nweb.2 (kept)\nweb.3\nweb.4 (next)\n");
  }
}
