package io.swarmd.scheduler.waiting;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.ExplainTasksRequest;
import io.swarmd.api.v1.ExplainTasksResponse;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.api.v1.WaitingTask;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.access.Policy;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.simulated.StoreFixture;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WaitingServiceTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(3);
  private final StoreFixture store = StoreFixture.leading(environment);
  private final List<Runnable> work = new ArrayList<>();
  private final WaitingService service = new WaitingService(store.store(), work::add);

  /** Stores the answer to one call. */
  private static final class Answer implements StreamObserver<ExplainTasksResponse> {
    private Optional<ExplainTasksResponse> response = Optional.empty();
    private Status status = Status.UNKNOWN;

    @Override
    public void onNext(ExplainTasksResponse given) {
      response = Optional.of(given);
    }

    @Override
    public void onError(Throwable refusal) {
      status = Status.fromThrowable(refusal);
    }

    @Override
    public void onCompleted() {
      status = Status.OK;
    }
  }

  private Answer ask(List<String> ids) {
    Answer answer = new Answer();
    service.explainTasks(ExplainTasksRequest.newBuilder().addAllTaskIds(ids).build(), answer);
    environment.runDue();
    return answer;
  }

  private void doTheWork() {
    List.copyOf(work).forEach(Runnable::run);
    work.clear();
  }

  @Test
  void tasksThatWaitAreExplainedInTheOrderAsked() {
    for (String id : new String[] {"a", "b"}) {
      Task.Builder task = Task.newBuilder().setId(id).setDesiredState(TaskState.RUNNING);
      task.getStatusBuilder().setState(TaskState.PENDING);
      store.commit(task.build());
    }
    Answer answer = ask(List.of("b", "unknown", "a"));
    doTheWork();
    assertThat(answer.status.isOk()).isTrue();
    assertThat(answer.response.orElseThrow().getTasksList()).extracting(WaitingTask::getTaskId)
        .containsExactly("b", "a");
  }

  @Test
  void membersLearnOnlyOfTheirOwnTasks() {
    AccessPolicy policy =
        AccessPolicy.newBuilder().addTeams(Team.newBuilder().setName("shop").addStacks("shop").addMembers("alice")).build();
    Node.Builder node = Node.newBuilder().setId("n1");
    node.getStatusBuilder().setState(NodeStatus.State.READY);
    store.commit(Policy.EXTENSION, new Policy(policy).toResource(Optional.empty()), node.build());
    for (String id : List.of("shop_waits", "pay_waits", "pay_runs")) {
      Task.Builder task = Task.newBuilder().setId(id).setServiceId(id).setDesiredState(TaskState.RUNNING)
          .setNodeId(id.endsWith("runs") ? "n1" : "");
      task.getStatusBuilder().setState(id.endsWith("runs") ? TaskState.RUNNING : TaskState.PENDING);
      task.getServiceAnnotationsBuilder().setName(id);
      task.getEndpointBuilder().addPortsBuilder().setPublishedPort(80).setPublishMode(PortConfig.PublishMode.HOST);
      store.commit(task.build());
    }
    List<Answer> answers = new ArrayList<>();
    Context.current().withValue(CallingUser.KEY, User.newBuilder().setName("alice").setWay(User.Way.SOCKET).build())
        .run(() -> answers.add(ask(List.of("shop_waits", "pay_waits"))));
    doTheWork();
    assertThat(answers.getFirst().response.orElseThrow().toString()).contains("shop_waits", "held by another task")
        .doesNotContain("pay_");
  }

  @Test
  void tooManyTasksAreRefused() {
    Answer answer = ask(Collections.nCopies(WaitingService.MAX_TASKS + 1, "a"));
    assertThat(answer.status.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(answer.status.getDescription()).startsWith("task_ids: 1001 are too many");
  }

  @Test
  void tooManyCallsAreRefusedUntilSomeAreAnswered() {
    for (int i = 0; i < ConsistentReads.MAX_CALLS; i++) {
      ask(List.of());
    }
    assertThat(ask(List.of()).status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    doTheWork();
    Answer answer = ask(List.of());
    doTheWork();
    assertThat(answer.status.isOk()).isTrue();
  }
}
