package io.swarmd.dispatcher.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.CountedRequests;
import io.swarmd.api.v1.DoorCounters;
import io.swarmd.api.v1.ListUsageRequest;
import io.swarmd.api.v1.ListUsageResponse;
import io.swarmd.api.v1.ReportUsageRequest;
import io.swarmd.api.v1.ReportUsageResponse;
import io.swarmd.api.v1.RouteCounters;
import io.swarmd.api.v1.RouteStatus;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.UsageOf;
import io.swarmd.api.v1.UsagePoint;
import io.swarmd.api.v1.UsageRates;
import io.swarmd.api.v1.User;
import io.swarmd.dispatcher.Samples;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.access.Policy;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.rollout.RequestCounts.Counts;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.StoreFixture;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UsageTrackerTest {

  private static final long SECOND = 1_000_000_000L;

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final StoreFixture store = StoreFixture.leading(environment);
  private final UsageTracker tracker = new UsageTracker(environment, store.store());

  @BeforeEach
  void setUp() {
    store.commit(task("web1", "web", "n1", TaskState.RUNNING));
    store.commit(task("web2", "web", "n2", TaskState.RUNNING));
    store.commit(task("db1", "db", "n1", TaskState.RUNNING));
  }

  private static Task task(String id, String service, String node, TaskState state) {
    return Samples.task(id, node, state).toBuilder().setServiceId(service).build();
  }

  private static TaskCounters counters(String task, long cpuSeconds, long memory) {
    return TaskCounters.newBuilder().setTaskId(task).setCpuNanos(cpuSeconds * SECOND).setMemoryBytes(memory).build();
  }

  private void report(String node, long clockSeconds, TaskCounters... tasks) {
    tracker.report(node,
        ReportUsageRequest.newBuilder().setClockNanos(clockSeconds * SECOND).addAllTasks(List.of(tasks)).build());
    environment.runDue();
  }

  private ListUsageResponse list(ListUsageRequest.Builder request) {
    CompletableFuture<ListUsageResponse> answer = tracker.list(request.build());
    environment.runDue();
    return answer.resultNow();
  }

  private List<UsageOf> tasks() {
    return list(ListUsageRequest.newBuilder().setTasks(true)).getTasksList();
  }

  private static UsageOf row(String id, int tasks, double cpus, long memory) {
    return UsageOf.newBuilder().setId(id).setTasks(tasks)
        .setUse(UsageRates.newBuilder().setCpus(cpus).setMemoryBytes(memory)).build();
  }

  private void tryVersion(long version) {
    Service.Builder web = Service.newBuilder().setId("web");
    web.getSpecBuilder().getAnnotationsBuilder().setName("web").putLabels("swarmd.canary.errors", "80/metrics bad all");
    if (version > 0) {
      web.getRolloutBuilder().getTrialBuilder().setVersion(version);
    }
    store.commit(web.build());
  }

  private Map<String, String> reportRequests(String node, CountedRequests requests) {
    environment.runFor(Duration.ofSeconds(10));
    CompletableFuture<ReportUsageResponse> answer = tracker.report(node, ReportUsageRequest.newBuilder()
        .setClockNanos(environment.monotonicNanos()).addTasks(counters("db1", 0, 0))
        .addTasks(counters("web1", 0, 0).toBuilder().setRequests(requests)).build());
    environment.runDue();
    return answer.resultNow().getReadMap();
  }

  private static CountedRequests counted(int bad, int all) {
    return CountedRequests.newBuilder().setBad(bad).setAll(all).build();
  }

  @Test
  void membersGetMetricsOfTheirOwnTasks() {
    tryVersion(0);
    Service.Builder web = store.get(Table.SERVICE, "web").toBuilder();
    web.getSpecBuilder().getAnnotationsBuilder().setName("shop_web");
    store.commit(web.build(), Policy.EXTENSION, new Policy(AccessPolicy.newBuilder()
        .addTeams(Team.newBuilder().setName("shop").addStacks("shop").addMembers("alice")).build()).toResource(Optional.empty()));
    report("n1", 0, counters("web1", 0, 5), counters("db1", 0, 7));
    environment.runFor(Duration.ofSeconds(11));
    Optional<User> alice = Optional.of(User.newBuilder().setName("alice").setWay(User.Way.SOCKET).build());
    var ofNode = tracker.list(ListUsageRequest.newBuilder().setNodeId("n1").setTasks(true).setHistory(true).build(), alice);
    var ofOthers = tracker.list(ListUsageRequest.newBuilder().setServiceId("db").setHistory(true).build(), alice);
    var own = tracker.list(ListUsageRequest.newBuilder().setServiceId("web").setHistory(true).build(), alice);
    environment.runDue();
    assertThat(ofNode.resultNow().getTasksList()).extracting(UsageOf::getId).containsExactly("web1");
    assertThat(ofNode.resultNow().getNodes(0).getUse().getMemoryBytes()).isEqualTo(5);
    assertThat(ofOthers.resultNow()).isEqualTo(ListUsageResponse.getDefaultInstance());
    assertThat(own.resultNow().getHistoryList()).isNotEmpty();
  }

  @Test
  void scrapesOnlyDuringTrial() {
    tryVersion(0);
    assertThat(reportRequests("n1", counted(1, 2))).isEmpty();
    tryVersion(5);
    assertThat(reportRequests("n2", counted(1, 2))).as("not its task").isEmpty();
    assertThat(tracker.requests().of("web1")).isEmpty();

    assertThat(reportRequests("n1", counted(1, 2))).containsOnly(Map.entry("web", "80/metrics bad all"));
    assertThat(tracker.requests().of("web1")).contains(new Counts(1, 2));
    environment.runFor(Duration.ofSeconds(36));
    assertThat(tracker.requests().of("web1")).isEmpty();
  }

  @Test
  void showsRequestsOfCurrentTrial() {
    tryVersion(5);
    List.of(counted(50, 1000), counted(52, 1100), counted(1, 10)).forEach(requests -> reportRequests("n1", requests));
    assertThat(tasks().getLast().getRequests()).as("with a restart of the counters").isEqualTo(counted(3, 110));

    reportRequests("n1", CountedRequests.newBuilder().setProblem("refused").build());
    assertThat(tasks().getLast().getRequests()).isEqualTo(counted(3, 110).toBuilder().setProblem("refused").build());
    assertThat(tracker.requests().of("web1")).isEmpty();

    tryVersion(6);
    reportRequests("n1", counted(2, 20));
    assertThat(tasks().getLast().getRequests()).isEqualTo(counted(0, 0));
  }

  @Test
  void ratesUseNodeClocksAndAreSummed() {
    report("n1", 500, counters("web1", 7, 100), counters("db1", 0, 1000));
    report("n2", -40, counters("web2", 0, 300));
    report("n1", 510, counters("web1", 12, 200), counters("db1", 20, 1000));
    report("n2", -20, counters("web2", 5, 300));
    ListUsageResponse all = list(ListUsageRequest.newBuilder());
    assertThat(all.getServicesList()).containsExactly(row("db", 1, 2, 1000), row("web", 2, 0.75, 500));
    assertThat(all.getNodesList()).containsExactly(row("n1", 2, 2.5, 1200), row("n2", 1, 0.25, 300));
    assertThat(all.getTasksList()).isEmpty();
    assertThat(list(ListUsageRequest.newBuilder().setServiceId("web").setNodeId("n1").setTasks(true)).getTasksList())
        .containsExactly(row("web1", 1, 0.5, 200));
  }

  @Test
  void unknownValuesAreAbsentNotZero() {
    report("n1", 0, counters("web1", 7, 100).toBuilder().setReceivedBytes(900).setSentBytes(0).build());
    assertThat(tasks().getFirst().getUse()).isEqualTo(UsageRates.newBuilder().setMemoryBytes(100).build());
    report("n1", 10, counters("web1", 7, 100).toBuilder().setReceivedBytes(20).setSentBytes(50).build());
    assertThat(tasks().getFirst().getUse()).as("a counter that fell has no rate")
        .isEqualTo(UsageRates.newBuilder().setCpus(0).setMemoryBytes(100).setSent(5).build());
    report("n1", 3, counters("web1", 8, 100));
    assertThat(tasks().getFirst().getUse().hasCpus()).as("nor one whose clock began anew").isFalse();
  }

  @Test
  void aRepeatedReportChangesNothing() {
    report("n1", 0, counters("web1", 0, 100));
    report("n1", 10, counters("web1", 10, 100));
    report("n1", 10, counters("web1", 10, 100));
    assertThat(tasks()).containsExactly(row("web1", 1, 1, 100));
  }

  @Test
  void aNodeReportsOnlyItsOwnTasks() {
    report("n2", 0, counters("web1", 0, 100), counters("nobody", 0, 100), counters("web2", 0, 100));
    assertThat(tasks()).extracting(UsageOf::getId).containsExactly("web2");
  }

  @Test
  void metricsExpireWithTaskOrSilentNode() {
    report("n1", 0, counters("web1", 0, 100), counters("db1", 0, 100));
    report("n2", 0, counters("web2", 0, 100));
    store.commit(task("db1", "db", "n1", TaskState.FAILED));
    assertThat(tasks()).extracting(UsageOf::getId).containsExactly("web1", "web2");
    environment.runFor(Duration.ofSeconds(30));
    report("n2", 30, counters("web2", 0, 100));
    environment.runFor(Duration.ofSeconds(6));
    assertThat(tasks()).extracting(UsageOf::getId).containsExactly("web2");
    report("n2", 40);
    assertThat(tasks()).isEmpty();
  }

  @Test
  void historyCoversLast15Minutes() {
    for (int step = 0; step < 100; step++) {
      report("n1", step * 10L, counters("web1", step * 5L, step));
      environment.runFor(Duration.ofSeconds(10));
    }
    List<UsagePoint> curve = list(ListUsageRequest.newBuilder().setServiceId("web").setHistory(true)).getHistoryList();
    assertThat(curve).hasSize(90).allSatisfy(point -> assertThat(point.getUse().getCpus()).isEqualTo(0.5));
    assertThat(List.of(curve.getFirst().getSecondsAgo(), curve.getLast().getSecondsAgo())).containsExactly(890, 0);
    assertThat(curve.getLast().getUse().getMemoryBytes()).isEqualTo(99);
    assertThat(list(ListUsageRequest.newBuilder().setNodeId("n1").setHistory(true)).getHistoryList()).isEqualTo(curve);
    environment.runFor(Duration.ofMinutes(16));
    assertThat(list(ListUsageRequest.newBuilder().setServiceId("web").setHistory(true)).getHistoryList()).isEmpty();
  }

  @Test
  void portIsClosedOnlyWhileNoProxyGotAResponse() {
    RouteStatus route = RouteStatus.newBuilder().setName("shop.test").build();
    RouteCounters.Builder counted = RouteCounters.newBuilder().setName("shop.test");
    tracker.proxies().update("door1",
        DoorCounters.newBuilder().addRoutes(counted.clone().setProblem(ReasonCode.ROUTE_PORT_CLOSED + "80")).build(), 1);
    tracker.proxies().update("door2", DoorCounters.newBuilder().addRoutes(counted).build(), 1);
    assertThat(tracker.proxies().addTo(route).getProblem()).isEqualTo(ReasonCode.ROUTE_PORT_CLOSED + "80");

    tracker.proxies().update("door2", DoorCounters.newBuilder().addRoutes(counted.setAnswered(true)).build(), 2);

    assertThat(tracker.proxies().addTo(route).getProblem()).isEmpty();
  }

  @Test
  void aClosedPortIsRecognizedByItsCode() {
    RouteStatus route = RouteStatus.newBuilder().setName("shop.test").build();
    RouteCounters.Builder counted = RouteCounters.newBuilder().setName("shop.test");
    tracker.proxies().update("proxy1",
        DoorCounters.newBuilder().addRoutes(counted.clone().setProblem("reworded").setReason("ROUTE_PORT_CLOSED")).build(), 1);
    assertThat(tracker.proxies().addTo(route).getReason()).isEqualTo("ROUTE_PORT_CLOSED");

    tracker.proxies().update("proxy2", DoorCounters.newBuilder().addRoutes(counted.setAnswered(true)).build(), 1);
    assertThat(tracker.proxies().addTo(route).getProblem()).isEmpty();
  }
}
