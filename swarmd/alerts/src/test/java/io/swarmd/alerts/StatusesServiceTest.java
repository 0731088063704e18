package io.swarmd.alerts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.ListStatusesRequest;
import io.swarmd.api.v1.ListStatusesResponse;
import io.swarmd.api.v1.LossEffect;
import io.swarmd.api.v1.LossForecast;
import io.swarmd.api.v1.NodeLoss;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.StatusesGrpc;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.ControlFixture;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.Rights;
import io.swarmd.model.service.Stack;
import io.swarmd.store.Table;
import io.swarmd.store.state.StoreState;
import io.swarmd.testtools.ObjectGraph;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StatusesServiceTest {

  private final StatusBoard board = new StatusBoard(List.of());
  private final ControlFixture control = new ControlFixture().serving(manager -> List.of(new StatusesService(manager, board)));

  @AfterEach
  void close() {
    control.close();
  }

  private ListStatusesResponse list(String kind) {
    return control.call(_ -> StatusesGrpc.newFutureStub(control.channel)
        .listStatuses(ListStatusesRequest.newBuilder().setKind(kind).build()));
  }

  private String seenBy(String user) {
    control.user = User.newBuilder().setName(user).setWay(User.Way.CERTIFICATE).build();
    return list("").toString();
  }

  private void addUnhealthy(String stack) {
    Service.Builder service = Service.newBuilder().setId(stack).setSpec(ControlFixture.spec(stack + "_web"));
    service.getSpecBuilder().getAnnotationsBuilder().putLabels(Stack.LABEL, stack);
    control.store.commit(service.build());
    control.store.commit(Task.newBuilder().setId(stack).setServiceId(stack).setSlot(1).setDesiredState(TaskState.RUNNING)
        .setStatus(TaskStatus.newBuilder().setState(TaskState.FAILED)
            .setErr(stack.equals("pay") ? "not healthy yet: hush" : "dockerexec: unhealthy container: hush")).build());
  }

  @Test
  void teamsSeeTheirOwnAndViewersNoOutput() {
    addUnhealthy("shop");
    addUnhealthy("pay");
    control.store.commit(Policy.EXTENSION);
    control.store.commit(new Policy(AccessPolicy.newBuilder().addAdmins("erin").addViewers("vera")
        .addTeams(Team.newBuilder().setName("shop").addStacks("shop").addMembers("alice")).build()).toResource(Optional.empty()));
    control.environment.runFor(Duration.ofMillis(1));
    assertThat(seenBy("erin")).contains("shop_web", "pay_web", "hush").doesNotContain("incomplete");
    assertThat(seenBy("alice")).contains("shop_web", "hush").doesNotContain("pay");
    assertThat(seenBy("vera")).contains("shop_web", "pay_web", "Unhealthy").doesNotContain("hush");
    assertThatThrownBy(() -> seenBy("stranger")).hasMessageStartingWith("PERMISSION_DENIED");
  }

  @Test
  void rejectsUnknownKind() {
    assertThatThrownBy(() -> list("services")).hasMessageStartingWith("INVALID_ARGUMENT: kind");
  }

  @Test
  void answersWithoutLeadershipAndSaysSo() {
    addUnhealthy("shop");
    control.store.group().depose();
    control.environment.runDue();
    assertThat(list("service").toString()).contains("shop_web", "incomplete");
  }

  @Test
  void unchangedServiceIsNotEvaluatedAgain() {
    ServiceStatusCache cache = new ServiceStatusCache();
    addUnhealthy("pay");
    ObjectStatus first = cache.all(control.store.view(), control.environment.now()).getFirst();
    Supplier<List<Task>> tasks =
        () -> cache.get(first.getId(), control.store.view(), control.environment.now()).orElseThrow().input().tasks();
    List<Task> before = tasks.get();
    addUnhealthy("shop");
    assertThat(cache.all(control.store.view(), control.environment.now())).hasSize(2).first().isSameAs(first);
    assertThat(tasks.get()).isNotEmpty().isSameAs(before);
  }

  @Test
  void forecastOfALargeSwarmCoversTheMostExposedNodes() {
    List<Message> objects = new ArrayList<>();
    Stream.of("wide", "single")
        .forEach(id -> objects.add(Service.newBuilder().setId(id).setSpec(ControlFixture.spec(id)).build()));
    for (int number = 0; number < 1000; number++) {
      String id = "n" + number;
      objects.add(Node.newBuilder().setId(id).setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.READY))
          .setDescription(NodeDescription.newBuilder().setHostname(id)).build());
      objects.add(Task.newBuilder().setId(id).setNodeId(id).setServiceId(number == 700 ? "single" : "wide")
          .setDesiredState(TaskState.RUNNING).setStatus(TaskStatus.newBuilder().setState(TaskState.RUNNING))
          .setSlot(number + 1L).setSpec(TaskSpec.newBuilder().setRestart(RestartPolicy.newBuilder()
              .setCondition(RestartPolicy.RestartCondition.ANY))).build());
    }

    LossForecast forecast = board.forecast(StoreState.load(1, objects), Rights.EVERYTHING, List.of(), "", Instant.EPOCH);

    assertThat(forecast.getNodesList()).map(NodeLoss::getNodeId).containsExactly("n700");
    assertThat(forecast.getUncheckedNodes()).isEqualTo(980);
  }

  @Test
  void forecastOfASingleNodeIsOneLine() {
    StoreState single = StoreState.of(Node.newBuilder().setId("m1").setDescription(NodeDescription.getDefaultInstance()).build());

    assertThat(board.forecast(single, Rights.EVERYTHING, List.of(), "", Instant.EPOCH).getNodes(0).getEffectsList())
        .map(LossEffect::getCode).containsExactly(LossEffect.Code.ONLY_NODE);
  }

  @Test
  void forgetsRemovedServicesIfNobodyAsksAgain() {
    addUnhealthy("removed");
    Instant asked = control.environment.now();
    board.list(control.store.view(), Rights.EVERYTHING, List.of(), asked);
    board.forecast(control.store.view(), Rights.EVERYTHING, List.of(), "", asked);
    board.forgetOutdated(control.store.view(), asked);
    assertThat(ObjectGraph.of(board).pathsTo("removed_web")).isNotEmpty();

    control.store.delete(Table.SERVICE, "removed");
    board.forgetOutdated(control.store.view(), asked.plus(Duration.ofMinutes(2)));
    assertThat(ObjectGraph.of(board).pathsTo("removed_web")).isEmpty();
  }
}
