package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.HistoryEvent;
import io.swarmd.api.v1.HistoryScope;
import io.swarmd.api.v1.ListEventsRequest;
import io.swarmd.api.v1.ListEventsResponse;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.api.v1.UsageSample;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.ControlService;
import io.swarmd.controlapi.call.Author;
import io.swarmd.history.SwarmHistory;
import io.swarmd.history.segment.MemoryFiles;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.proto.CallingUser;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.LogFaults;
import io.swarmd.testtools.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Three managers keep a history of a service with one task. */
class StoredHistoryTest {

  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final List<Disk> disks = List.of(new Disk(), new Disk(), new Disk());
  private SimulatedEnvironment environment;
  private CheckedCluster cluster;

  private static final class Disk extends MemoryFiles {
    private boolean full;

    @Override
    public synchronized void append(String name, long offset, byte[] data) throws IOException {
      super.append(name, offset, full ? Arrays.copyOf(data, data.length / 2) : data);
      if (full) {
        throw new IOException("no space left on device");
      }
    }
  }

  private void start(long seed) {
    environment = new SimulatedEnvironment(seed);
    cluster = new CheckedCluster(environment, 2, LogFaults.NONE);
    cluster.network().conditions(Conditions.GOOD);
    cluster.managers().forEach(manager -> cluster.recordHistory(manager, disks.get(manager.member())));
    cluster.workers().forEach(worker -> {
      worker.machine().behavior(TaskBehavior.CALM);
      worker.machine().measure(_ ->
          Optional.of(TaskCounters.newBuilder().setCpuNanos(environment.monotonicNanos() / 2).setMemoryBytes(100).build()));
    });
    cluster.start();
    advance(Duration.ofSeconds(5));
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getTaskBuilder().getContainerBuilder().setImage("web:1");
    asAnn(control -> control.createService(CreateServiceRequest.newBuilder().setSpec(spec).build(), new Answer<>()));
  }

  /** Uses the store itself, as the simulation's wrapped transactions have no author. */
  private void asAnn(Consumer<ControlService> call) {
    ControlService control = new ControlService(environment, leader().store().orElseThrow(), leader().members(), Runnable::run);
    Context.current().withValue(CallingUser.KEY, User.newBuilder().setName("ann").build())
        .withValue(Author.LISTENER, leader().history().orElseThrow().authors())
        .run(() -> call.accept(control));
    advance(Duration.ofSeconds(30));
  }

  private void update(Consumer<ServiceSpec.Builder> change) {
    Service web = leader().store().orElseThrow().view().byName(Table.SERVICE, "web").iterator().next();
    ServiceSpec.Builder spec = web.getSpec().toBuilder();
    change.accept(spec);
    asAnn(control -> control.updateService(UpdateServiceRequest.newBuilder().setServiceId(web.getId())
        .setServiceVersion(web.getMeta().getVersion()).setSpec(spec).build(), new Answer<>()));
  }

  private SimulatedManager leader() {
    return cluster.leader().orElseThrow();
  }

  private void advance(Duration span) {
    environment.runFor(span);
    cluster.violations().throwIfAny();
  }

  private void replaceLeader() {
    SimulatedManager lost = leader();
    cluster.crash(lost);
    cluster.group().elect((lost.member() + 1) % disks.size());
    advance(MINUTE);
    cluster.start(lost);
    advance(MINUTE);
  }

  private void killTask() {
    cluster.workers().forEach(worker -> List.copyOf(worker.machine().running()).forEach(worker.machine()::kill));
  }

  private <T> T query(SimulatedManager manager, Function<SwarmHistory, CompletableFuture<T>> call) {
    CompletableFuture<T> response = call.apply(manager.history().orElseThrow());
    advance(Duration.ofMillis(400));
    return response.resultNow();
  }

  /** Oldest first. All running managers must agree. */
  private List<HistoryEvent> events(String type) {
    ListEventsRequest request = ListEventsRequest.newBuilder().setType(type).build();
    List<ListEventsResponse> responses = cluster.managers().stream().filter(SimulatedManager::isRunning)
        .map(manager -> query(manager, history -> history.events(request, Optional.empty()))).distinct().toList();
    assertThat(responses).hasSize(1);
    return responses.getFirst().getEventsList().reversed();
  }

  private List<String> texts(String type) {
    return events(type).stream().map(event -> (event.getUser() + " " + event.getText()).replaceAll(" after \\d.*", "").strip())
        .toList();
  }

  private List<UsageSample> usage(SimulatedManager manager) {
    return query(manager, history -> history.usage(HistoryScope.newBuilder().setService("web").build(), Optional.empty()))
        .getSamplesList();
  }

  @Test
  void deploysHaveTheirUserAndOutcomeButNoValues() {
    start(1);
    cluster.managers().forEach(manager -> assertThat(usage(manager)).as("the current minute").isNotEmpty());
    update(spec -> spec.getTaskBuilder().getContainerBuilder().setImage("web:2").addEnv("PASSWORD=hunter2"));
    replaceLeader();
    update(spec -> spec.getReplicatedBuilder().setReplicas(3));
    cluster.crash(cluster.managers().get((leader().member() + 1) % disks.size()));
    cluster.crash(leader());

    assertThat(texts("deploy"))
        .containsExactly("ann created: image web:1", "ann updated: image web:2, env PASSWORD", "update completed");
    assertThat(texts("scale")).containsExactly("ann scaled from 1 to 3");
    assertThat(events("crash")).isEmpty();
  }

  static long[] seeds() {
    return Seeds.first(1);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag(Seeds.TAG)
  void eachCrashIsListedOnceWhenLeadersDieWithIt(long seed) {
    start(seed);
    for (int crash = 0; crash < 15; crash++) {
      killTask();
      advance(Duration.ofMillis(environment.random().nextInt(200)));
      replaceLeader();
    }

    assertThat(events("crash")).hasSize(15).allMatch(event -> event.getExitCode() == 137)
        .extracting(HistoryEvent::getTaskId).doesNotHaveDuplicates();
  }

  @Test
  void anOutageSpansLeadersAndIsTheSameForASeed() {
    List<HistoryEvent> first = simulateOutage();

    assertThat(first).filteredOn(event -> event.getNodeId().equals(cluster.workers().getFirst().nodeId()))
        .extracting(event -> event.getText().split("[: ]", 2)[0]).containsExactly("down", "recovered");
    assertThat(new StoredHistoryTest().simulateOutage()).isEqualTo(first);
  }

  @Test
  void followersHaveAnOutageWithinSeconds() {
    start(1);
    String nodeId = cluster.workers().getFirst().nodeId();
    cluster.crash(cluster.workers().getFirst(), true);
    for (int second = 0; second < 60 && !isDown(nodeId); second++) {
      advance(Duration.ofSeconds(1));
    }
    advance(Duration.ofSeconds(3));
    cluster.crash(leader());

    assertThat(events("outage")).extracting(HistoryEvent::getNodeId).contains(nodeId);
  }

  private boolean isDown(String nodeId) {
    return NodeFitness.down(leader().store().orElseThrow().view().get(Table.NODE, nodeId).orElseThrow());
  }

  private List<HistoryEvent> simulateOutage() {
    start(1);
    cluster.crash(cluster.workers().getFirst(), true);
    advance(MINUTE);
    replaceLeader();
    cluster.start(cluster.workers().getFirst());
    advance(MINUTE);
    return events("outage");
  }

  @Test
  void followersRecordWhileTheLeadersDiskIsFull() {
    start(1);
    disks.get(leader().member()).full = true;
    update(spec -> spec.getReplicatedBuilder().setReplicas(2));
    ListEventsRequest scaling = ListEventsRequest.newBuilder().setType("scale").build();
    SimulatedManager follower = cluster.managers().get((leader().member() + 1) % disks.size());
    assertThat(query(follower, history -> history.events(scaling, Optional.empty())).getEventsList()).hasSize(1);

    disks.get(leader().member()).full = false;
    advance(MINUTE);

    assertThat(texts("scale")).containsExactly("ann scaled from 1 to 2");
  }

  @Test
  @Tag("soak")
  void sevenOfEightDaysRemainAndReachANewManager() {
    start(1);
    for (int day = 1; day <= 8; day++) {
      String image = "web:day" + day;
      update(spec -> spec.getTaskBuilder().getContainerBuilder().setImage(image));
      killTask();
      replaceLeader();
      advance(Duration.ofDays(1));
    }
    SimulatedManager replaced = cluster.managers().get((leader().member() + 1) % disks.size());
    Disk empty = new Disk();
    cluster.crash(replaced);
    cluster.recordHistory(replaced, empty);
    cluster.start(replaced);
    advance(MINUTE);

    assertThat(texts("deploy")).hasSize(2 * 7).startsWith("ann updated: image web:day2");
    assertThat(events("crash")).hasSize(7);
    assertThat(usage(replaced)).hasSizeBetween(380, 400).allMatch(sample -> sample.getCpus() == 0.5);
    assertThat(empty.sizes().keySet()).isEqualTo(disks.get(leader().member()).sizes().keySet()).hasSizeLessThan(250);
  }
}
