package io.swarmd.scheduler;

import io.swarmd.api.GenericResource;
import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.VolumeAttachment;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.resource.Available;
import io.swarmd.model.resource.GenericResources;
import io.swarmd.model.time.WireTime;
import io.swarmd.scheduler.filter.ReadyFilter;
import io.swarmd.scheduler.host.GpuChoice;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.volume.VolumeChoice;
import io.swarmd.scheduler.volume.VolumePlacement;
import io.swarmd.scheduler.volume.Volumes;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The tasks as the scheduler writes them (docs/reference/scheduling/nodes.md, 1.4, 1.5 and 1.7). */
final class Decision {

  private Decision() {}

  static Task assign(Task task, Host host, Volumes volumes, Instant now) {
    return withVolumes(onNode(task, host, "scheduler assigned task to node", now), host, volumes);
  }

  static Task confirm(Task task, Host host, Volumes volumes, Instant now) {
    return withVolumes(onNode(task, host, "scheduler confirmed task can run on preassigned node", now), host, volumes);
  }

  private static Task withVolumes(Task task, Host host, Volumes volumes) {
    return VolumeChoice.of(task, volumes).map(choice -> task.toBuilder().clearVolumes().addAllVolumes(
        ((VolumeChoice.Result.Chosen) choice.selectOn(host)).volumes()).build()).orElse(task);
  }

  static Task explain(Task task, TaskReason reason, Instant now) {
    return task.toBuilder()
        .setStatus(reason.writeTo(task.getStatus().toBuilder()).setTimestamp(WireTime.timestamp(now)))
        .build();
  }

  static Task stop(Task task, Instant now) {
    return task.toBuilder()
        .setStatus(task.getStatus().toBuilder()
            .setState(TaskState.SHUTDOWN).setTimestamp(WireTime.timestamp(now)).clearErr().clearReason())
        .build();
  }

  /** The write fails if the node, the team or a volume has changed, as the task may not fit there any more. */
  static Unit placement(Task placed, Node seen, Predicate<StoreView> sameTeam) {
    List<Unit.Write> writes = new ArrayList<>();
    writes.add(new Unit.Require("node is available for new tasks and as it was when it was chosen",
        view -> sameTeam.test(view) && view.get(Table.NODE, seen.getId())
            .filter(node -> new ReadyFilter(placed).allows(node) && sameForFilters(seen, node)).isPresent()));
    writes.add(new Unit.Update<>(Table.TASK, placed));
    placed.getVolumesList().stream().map(VolumeAttachment::getId).distinct().forEach(id ->
        writes.add(new Unit.Edit<>(Table.VOLUME, id, volume -> VolumePlacement.on(seen, volume))));
    return new Unit(placed.getId(), writes);
  }

  private static boolean sameForFilters(Node seen, Node now) {
    return seen == now || seen.getSpec().equals(now.getSpec()) && seen.getDescription().equals(now.getDescription())
        && seen.getTunnel().equals(now.getTunnel()) && seen.getRole() == now.getRole()
        && seen.getStatus().getAddr().equals(now.getStatus().getAddr());
  }

  private static Task onNode(Task task, Host host, String message, Instant now) {
    List<GenericResource> claimed = GenericResources.claim(host.available().generic(),
        Available.reservedBy(task.getSpec()).getGenericList());
    return task.toBuilder()
        .setNodeId(host.id())
        .clearAssignedGenericResources()
        .addAllAssignedGenericResources(GpuChoice.of(task).addTo(claimed, host))
        .setStatus(TaskStatus.newBuilder().setState(TaskState.ASSIGNED).setMessage(message)
            .setTimestamp(WireTime.timestamp(now)))
        .build();
  }
}
