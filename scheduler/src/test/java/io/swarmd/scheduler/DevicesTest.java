package io.swarmd.scheduler;

import static io.swarmd.scheduler.Samples.moved;
import static io.swarmd.scheduler.Samples.node;
import static io.swarmd.scheduler.Samples.pending;
import static io.swarmd.scheduler.Samples.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.container.NodeDevices;
import io.swarmd.model.container.NodeRequirement;
import io.swarmd.model.container.TaskGpus;
import io.swarmd.model.resource.GenericResources;
import io.swarmd.store.Table;
import io.swarmd.store.fixture.LoopOnState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tasks that ask for devices and GPUs (docs/reference/scheduling/nodes.md, 2.9). */
class DevicesTest {

  private static final Node TWO_GPUS = having("n1", "/dev/nvidia0", "/dev/nvidia1");

  private final LoopOnState cluster = new LoopOnState(new Scheduler()).start()
      .put(Table.SERVICE, service("s", 1), service("other", 1));

  private static Node reporting(String id, NodeDevices devices) {
    return node(id, node -> {
      node.getDescriptionBuilder().getEngineBuilder().putLabels("executor", "docker").putLabels(NodeRequirement.RUNTIMES, "runc");
      devices.addTo(node.getDescriptionBuilder());
    });
  }

  private static Node having(String id, String... files) {
    return reporting(id,
        new NodeDevices(Optional.of(List.of(files)), Optional.of(List.of()), true, NodeDevices.gpusOfDrivers(List.of(files))));
  }

  private static Task reserving(String id) {
    return pending(id, "s", spec -> spec.getResourcesBuilder().getReservationsBuilder()
        .addGeneric(GenericResources.count("gpu", 1)));
  }

  private static Task labelled(Task task, int slot, String label, String value) {
    Task.Builder labelled = task.toBuilder().setSlot(slot);
    labelled.getServiceAnnotationsBuilder().putLabels("swarmd." + label, value);
    return labelled.build();
  }

  private Task decided(Task task) {
    cluster.put(Table.TASK, task).settle();
    return task(task.getId());
  }

  private Task gpus(String id, String service, int slot, String value) {
    return decided(labelled(pending(id, service), slot, "gpus", value));
  }

  private Task task(String id) {
    return cluster.get(Table.TASK, id);
  }

  @Test
  @Tag("automation-41")
  void twoTasksGetDifferentGpusAndAThirdWaits() {
    cluster.put(Table.NODE, TWO_GPUS);
    assertThat(TaskGpus.of(decided(reserving("a")))).containsExactly("0");
    assertThat(TaskGpus.of(gpus("b", "other", 1, "1"))).containsExactly("1");
    assertThat(decided(reserving("c")).getStatus().getErr()).contains("insufficient resources on 1 node");
    cluster.put(Table.TASK, moved(task("b"), TaskState.FAILED)).settle();
    assertThat(TaskGpus.of(task("c"))).containsExactly("1");
  }

  @Test
  void allTakesTheWholeNodeAndNamedGpusAreShared() {
    cluster.put(Table.NODE, TWO_GPUS);
    assertThat(TaskGpus.of(gpus("a", "s", 1, "all"))).containsExactly("0", "1");
    assertThat(gpus("b", "other", 1, "all").getStatus().getErr()).isEqualTo("swarmd.gpus=all: no suitable node (GPUs are in use, "
        + "and only device=all shares them: labels of the service not satisfied on 1 node)");
    Task sharing = gpus("c", "other", 0, "device=0");
    assertThat(sharing.getNodeId()).isEqualTo("n1");
    assertThat(TaskGpus.of(sharing)).isEmpty();
  }

  @Test
  void onlyItsSuccessorGetsTheGpuOfATask() {
    cluster.put(Table.NODE, TWO_GPUS);
    gpus("one", "s", 1, "1");
    gpus("two", "s", 2, "1");
    assertThat(gpus("three", "s", 3, "1").getStatus().getErr()).contains("(GPUs are in use: ");
    assertThat(TaskGpus.of(gpus("next", "s", 2, "1"))).containsExactly("1");
    cluster.put(Table.TASK, moved(task("two"), TaskState.SHUTDOWN)).settle();
    assertThat(task("three").getNodeId()).isEmpty();
  }

  @Test
  void aReservedGpuCountsForTheLabelAndADriverChoosesTheVendor() {
    cluster.put(Table.NODE, TWO_GPUS);
    assertThat(TaskGpus.of(decided(labelled(reserving("a"), 1, "gpus", "1")))).containsExactly("0");
    assertThat(gpus("b", "other", 1, "1,driver=amd").getStatus().getErr()).contains("too few GPUs of that driver");
  }

  @Test
  @Tag("automation-42")
  @Tag("automation-43")
  void taskWaitsForDeviceAndReportsReason() {
    cluster.put(Table.NODE, having("n1", "/dev/kvm"), node("stock"));
    assertThat(decided(labelled(pending("a", "s"), 1, "devices", "/dev/dri")).getStatus().getErr())
        .isEqualTo("swarmd.devices=/dev/dri: no suitable node (no device /dev/dri: labels of the service not satisfied on 1 node;"
            + " no swarmd: labels of the service not satisfied on 1 node)");
    assertThat(decided(labelled(pending("b", "other"), 1, "devices", "a.com/toy=one")).getStatus().getErr())
        .contains("Docker Engine without CDI: ");
    cluster.put(Table.NODE, having("n1", "/dev/kvm", "/dev/dri/card0")).settle();
    assertThat(task("a").getNodeId()).isEqualTo("n1");
  }

  @Test
  void aNodeThatReportsNoDevicesIsTried() {
    Node.Builder older = reporting("n1", NodeDevices.UNKNOWN).toBuilder();
    older.getDescriptionBuilder().getEngineBuilder().putLabels(NodeRequirement.GPUS, "1");
    cluster.put(Table.NODE, older.build());
    assertThat(decided(labelled(pending("a", "s"), 1, "devices", "/dev/dri")).getNodeId()).isEqualTo("n1");
    assertThat(List.of(gpus("b", "other", 1, "all"), gpus("c", "other", 2, "all"))).extracting(Task::getNodeId)
        .containsOnly("n1");
  }
}
