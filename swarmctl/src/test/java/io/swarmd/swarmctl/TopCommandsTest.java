package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.CapacityGrpc;
import io.swarmd.api.v1.HostUsage;
import io.swarmd.api.v1.ListNodeCapacitiesRequest;
import io.swarmd.api.v1.ListNodeCapacitiesResponse;
import io.swarmd.api.v1.ListUsageRequest;
import io.swarmd.api.v1.ListUsageResponse;
import io.swarmd.api.v1.UsageGrpc;
import io.swarmd.api.v1.UsageRates;
import io.swarmd.model.node.DiskLabels;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How {@code service top} and {@code node top} show present and missing metrics. */
class TopCommandsTest {

  private static final String WHY =
      "no usage data: usage data comes within 20 s after a task starts or the leader changes; stock Docker Engines send none\n";
  private static final UsageRates BUSY = UsageRates.newBuilder().setCpus(1.234).setMemoryBytes(96 << 20).setReceived(1536)
      .setSent(3 << 20).setDiskRead(0).setDiskWritten(512.4).build();
  private static final UsageRates IDLE = UsageRates.newBuilder().setCpus(0).setMemoryBytes(1 << 20).build();

  private final ListUsageResponse.Builder figures = ListUsageResponse.newBuilder();
  private Status refusal = Status.OK;
  private ListUsageRequest asked;
  private final CommandLineFixture line = new CommandLineFixture(new Leader(), new Capacities());

  private final class Leader extends UsageGrpc.UsageImplBase {
    @Override
    public void listUsage(ListUsageRequest request, StreamObserver<ListUsageResponse> observer) {
      asked = request;
      if (refusal.isOk()) {
        observer.onNext(figures.build());
        observer.onCompleted();
      } else {
        observer.onError(refusal.asRuntimeException());
      }
    }
  }

  private static final class Capacities extends CapacityGrpc.CapacityImplBase {
    @Override
    public void listNodeCapacities(ListNodeCapacitiesRequest request, StreamObserver<ListNodeCapacitiesResponse> observer) {
      ListNodeCapacitiesResponse.Builder response = ListNodeCapacitiesResponse.newBuilder();
      request.getNodeIdsList().forEach(id -> response.addNodesBuilder().setNodeId(id).setTasks(1));
      observer.onNext(response.build());
      observer.onCompleted();
    }
  }

  @BeforeEach
  void swarm() {
    node("n1", Map.of(DiskLabels.FREE, "0", DiskLabels.FULL, "no space left at /var/lib/docker"));
    node("n2", Map.of(DiskLabels.FREE, "20 GiB"));
    node("n3", Map.of());
    for (String name : List.of("absent", "cache", "web")) {
      Service.Builder service = Service.newBuilder().setId("id-" + name);
      service.getSpecBuilder().getAnnotationsBuilder().setName(name);
      if (!name.equals("cache")) {
        service.getSpecBuilder().getReplicatedBuilder().setReplicas(3);
        service.getSpecBuilder().getAnnotationsBuilder().putLabels("swarmd.scale.cpu", "70").putLabels("swarmd.scale.max", "9");
      }
      line.control.services.add(service.build());
    }
    task("t1", 1, "n1", TaskState.RUNNING, TaskState.RUNNING);
    task("t2", 2, "n2", TaskState.RUNNING, TaskState.RUNNING);
    task("t3", 3, "n3", TaskState.RUNNING, TaskState.RUNNING);
    task("ended", 1, "n2", TaskState.FAILED, TaskState.SHUTDOWN);
    figures.addServicesBuilder().setId("id-cache").setTasks(1).setUse(IDLE);
    figures.addServicesBuilder().setId("id-web").setTasks(2).setUse(BUSY);
    figures.addNodesBuilder().setId("n1").setTasks(1).setUse(IDLE);
    figures.addNodesBuilder().setId("n2").setTasks(1).setUse(BUSY);
    figures.addTasksBuilder().setId("ended").setTasks(1).setUse(BUSY);
    figures.addTasksBuilder().setId("t1").setTasks(1).setUse(IDLE);
    figures.addTasksBuilder().setId("t2").setTasks(1).setUse(BUSY);
  }

  private void node(String id, Map<String, String> labels) {
    Node.Builder node = Node.newBuilder().setId(id);
    node.getStatusBuilder().setState(NodeStatus.State.READY);
    node.getDescriptionBuilder().setHostname("host-" + id).getEngineBuilder().putAllLabels(labels);
    node.getDescriptionBuilder().getResourcesBuilder().setNanoCpus(4_000_000_000L).setMemoryBytes(1 << 30);
    line.control.nodes.add(node.build());
  }

  private void task(String id, int slot, String node, TaskState state, TaskState desired) {
    Task.Builder task = Task.newBuilder().setId(id).setServiceId("id-web").setSlot(slot).setNodeId(node).setDesiredState(desired);
    task.getServiceAnnotationsBuilder().setName("web");
    task.getStatusBuilder().setState(state);
    if (slot == 2) {
      task.getSpecBuilder().getResourcesBuilder().getLimitsBuilder().setNanoCpus(1_500_000_000L).setMemoryBytes(128 << 20);
    }
    line.control.tasks.add(task.build());
  }

  @AfterEach
  void close() {
    line.close();
  }

  /** Returns the lines of a table without the dashes below its titles, with a bar between cells. */
  private List<String> table(String... words) {
    return line.shows(words).lines().filter(row -> !row.startsWith("--"))
        .map(row -> row.strip().replaceAll(" {2,}", "|")).toList();
  }

  @Test
  void sortsBusiestFirstAndMissingMetricIsNotZero() {
    assertThat(table("service", "top")).containsExactly(
        "Name|Tasks|CPU|Memory|Net In|Net Out|Disk Read|Disk Write|Aim",
        "web|3|123.4%|96 MiB|1.5 KiB/s|3 MiB/s|0 B/s|512 B/s|CPU 70% (now 62%)",
        "cache|0|0.0%|1 MiB|-|-|-|-|-",
        "absent|0|-|-|-|-|-|-|CPU 70%");
    assertThat(line.err).isEqualTo("1 task has " + WHY);
    assertThat(asked).isEqualTo(ListUsageRequest.getDefaultInstance());
  }

  @Test
  void tasksOfAServiceHaveTheirNodesAndLimits() {
    assertThat(table("service", "top", "web")).containsExactly(
        "Name|Node|CPU|Memory|Net In|Net Out|Disk Read|Disk Write",
        "web.2|host-n2|123.4% of 150%|96 MiB of 128 MiB|1.5 KiB/s|3 MiB/s|0 B/s|512 B/s",
        "web.1|host-n1|0.0%|1 MiB|-|-|-|-",
        "web.3|host-n3|-|-|-|-|-|-");
    assertThat(asked).isEqualTo(ListUsageRequest.newBuilder().setServiceId("id-web").setTasks(true).build());
  }

  @Test
  void showsStoppingTaskWhileItHasMetrics() {
    task("stops", 2, "n3", TaskState.RUNNING, TaskState.SHUTDOWN);
    assertThat(line.shows("node", "top", "host-n3", "-q")).isEqualTo("t3\n");
    figures.addTasksBuilder().setId("stops").setTasks(1).setUse(IDLE);
    assertThat(line.shows("node", "top", "host-n3", "-q")).isEqualTo("stops\nt3\n");
  }

  @Test
  void nodesShowCapacityAndFreeDisk() {
    assertThat(table("node", "top")).containsExactly(
        "Name|Status|Tasks|CPU|Memory|Net In|Net Out|Disk Free",
        "host-n2|READY|1|123.4% of 400%|96 MiB of 1 GiB|1.5 KiB/s|3 MiB/s|20 GiB+",
        "host-n1|READY|1|0.0% of 400%|1 MiB of 1 GiB|-|-|full",
        "host-n3|READY|1|- of 400%|- of 1 GiB|-|-|-");
    assertThat(table("node", "top", "host-n1")).containsExactly(
        "Name|CPU|Memory|Net In|Net Out|Disk Read|Disk Write", "web.1|0.0%|1 MiB|-|-|-|-");
    assertThat(line.err).isEmpty();
    assertThat(asked).isEqualTo(ListUsageRequest.newBuilder().setNodeId("n1").setTasks(true).build());
  }

  @Test
  void formatsAndFiltersAreThoseOfOtherLists() {
    assertThat(line.shows("service", "top", "--format", "{{.Name}} {{.NetOut}}")).isEqualTo("web 3 MiB/s\ncache -\nabsent -\n");
    assertThat(line.shows("service", "top", "web", "--filter", "node=host-n1", "-q")).isEqualTo("t1\n");
    assertThat(line.shows("node", "top", "--filter", "id=n1", "-q")).isEqualTo("n1\n");
    assertThat(line.shows("node", "top", "--format", "json")).contains("\"usage\": {", "\"cpus\": 1.234");
    assertThat(line.err).isEmpty();
    assertThat(line.shows("__complete", "service", "top", "we")).startsWith("web");
  }

  @Test
  void explainsMissingMetrics() {
    figures.clear();
    line.shows("service", "top", "web");
    assertThat(line.err).isEqualTo(WHY);
    line.shows("service", "top", "absent");
    assertThat(line.err).isEqualTo("no usage data: no tasks are running\n");
  }

  @Test
  void mistakesAndDockerManagersGetAClearLine() {
    line.fails("service wbe not found: did you mean web?", "service", "top", "wbe");
    line.fails("top takes one node, or none for all", "node", "top", "n1", "n2");
    refusal = Status.UNIMPLEMENTED;
    line.fails(CommandLineFixture.UNSUPPORTED, "node", "top");
  }

  @Test
  void hostUsageLeavesPipedColumnsUnchanged() {
    List<String> before = table("node", "top", "--format", "wide");
    figures.putHosts("n1", HostUsage.newBuilder().setCpus(3.9).setMemoryBytes(1 << 29).setMemoryTotalBytes(1 << 30).build());

    assertThat(table("node", "top", "--format", "wide")).isEqualTo(before);
    assertThat(table("node", "top", "--format", "{{.Name}}|{{.HostCPU}}|{{.HostMemory}}"))
        .contains("host-n1|390.0% of 400%|512 MiB of 1 GiB", "host-n2|-|-");
  }
}
