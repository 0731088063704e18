package io.swarmd.swarmctl.reach;

import io.swarmd.api.GetVolumeRequest;
import io.swarmd.api.Mount;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.VolumeAttachment;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.model.data.AnonymousVolume;
import io.swarmd.model.data.Replica;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.data.HomeCommands;
import io.swarmd.swarmctl.data.LocalVolumes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the data that a one-off command has to get: that of one slot, on the node that has it.
 *
 * @param place the slot, or the node of a global service; empty for the first
 */
record OneOffPlace(Invocation in, Service service, String place) {

  /** The job, constrained to a node unless a home pins it or its mounts are the same everywhere. */
  ServiceSpec.Builder job(String suffix) {
    boolean everyNode = ServiceMode.of(service).everyNode();
    long slot = everyNode ? 0 : slot();
    String named = everyNode && !place.isEmpty() ? HomeCommands.node(in, place).getId() : "";
    Optional<Task> last = in.tasksOf(service.getId()).stream()
        .filter(task -> task.getStatus().hasContainer() && (task.getSlot() == slot || place.isEmpty())
            && (named.isEmpty() || task.getNodeId().equals(named)))
        .max(Comparator.comparing((Task task) -> task.getSlot() == slot).thenComparing(TaskStates::onAgent)
            .thenComparing(task -> WireTime.instant(task.getMeta().getCreatedAt())));
    // Scaling down may leave any slot.
    long used = service.getSpec().hasReplicated() && !Schedule.isSet(service.getSpec().getAnnotations())
        ? last.map(Task::getSlot).orElse(slot) : slot;
    ServiceSpec.Builder job;
    try {
      job = OneOff.of(service, used, suffix);
    } catch (IllegalArgumentException wrong) {
      throw new CommandException(wrong.getMessage());
    }
    job.getTaskBuilder().getContainerBuilder().getMountsBuilderList().forEach(mount -> chooseOfGroup(mount, last));
    (named.isEmpty() ? ownHomes(job, used).or(() -> node(job.build(), last)) : Optional.of(named))
        .ifPresent(node -> job.getTaskBuilder().getPlacementBuilder().addConstraints("node.id==" + node));
    return job;
  }

  private String name() {
    return service.getSpec().getAnnotations().getName();
  }

  private long slot() {
    if (place.isEmpty()) {
      return 1;
    }
    if (!place.matches("[1-9][0-9]{0,8}")) {
      throw new UsageException("'" + name() + "." + place + "' is not a valid slot: use a number, such as " + name() + ".2");
    }
    return Long.parseLong(place);
  }

  /** The scheduler would take any volume of the group. */
  private void chooseOfGroup(Mount.Builder mount, Optional<Task> last) {
    if (mount.getType() == Mount.Type.CLUSTER && mount.getSource().startsWith("group:")) {
      String id = last.stream().flatMap(task -> task.getVolumesList().stream())
          .filter(volume -> volume.getTarget().equals(mount.getTarget())).findFirst().map(VolumeAttachment::getId)
          .orElseThrow(() -> new CommandException(
              "no task of service " + name() + " shows which volume of " + mount.getSource() + " the command should get"));
      mount.setSource(in.control().getVolume(GetVolumeRequest.newBuilder().setVolumeId(id).build()).getVolume().getSpec()
          .getAnnotations().getName());
    }
  }

  /** Gives the job the data that only this replica has, and returns its node. No home of that applies to the job. */
  private Optional<String> ownHomes(ServiceSpec.Builder job, long slot) {
    Optional<Replica> replica = Optional.of(new Replica(name(), slot));
    List<LocalVolume> own = LocalVolumes.stored(in).stream()
        .filter(volume -> Replica.in(volume.getName()).equals(replica) && !volume.getNodeId().isEmpty())
        .filter(volume -> volume.getUsersCount() > 0 && !VolumeNames.local(volume.getName()).isEmpty()).toList();
    if (own.isEmpty()) {
      return Optional.empty();
    }
    List<Mount> anonymous = own.stream().filter(volume -> !volume.getTarget().isEmpty())
        .map(volume -> new AnonymousVolume(VolumeNames.local(volume.getName()), volume.getTarget()))
        .flatMap(volume -> volume.mountIn(job.getTask(), service.getSpec()).stream()).toList();
    job.setTask(AnonymousVolume.mountedBy(Task.newBuilder().setSpec(job.getTask()).build(), anonymous).getSpec());
    job.getAnnotationsBuilder().putLabels(VolumeNames.UNPINNED, "true");
    return Optional.of(own.getFirst().getNodeId());
  }

  private Optional<String> node(ServiceSpec job, Optional<Task> last) {
    List<Mount> local = job.getTask().getContainer().getMountsList().stream().filter(OneOff::isNodeLocal).toList();
    if (local.isEmpty()) {
      return Optional.empty();
    }
    List<String> following = names(local.stream().filter(mount -> VolumeNames.followsHome(mount, service.getSpec())), job);
    if (volumes(following, true).stream().anyMatch(LocalVolume::getHasHome)) {
      return Optional.empty();
    }
    return last.map(Task::getNodeId)
        .or(() -> onlyCopy(names(local.stream().filter(mount -> mount.getType() == Mount.Type.VOLUME), job)));
  }

  private static List<String> names(Stream<Mount> mounts, ServiceSpec job) {
    return mounts.flatMap(mount -> VolumeNames.mounted(mount, job.getAnnotations(), 0).stream()).filter(VolumeNames::isValid)
        .toList();
  }

  private List<LocalVolume> volumes(List<String> names, boolean storedOnly) {
    return names.isEmpty() ? List.of()
        : LocalVolumes.list(in, ListLocalVolumesRequest.newBuilder().addAllNames(names).setStoredOnly(storedOnly))
            .getVolumesList();
  }

  /** For volumes without a home, of a service without tasks. */
  private Optional<String> onlyCopy(List<String> names) {
    Map<String, String> nodes = new TreeMap<>();
    volumes(names, false).stream().flatMap(volume -> volume.getCopiesList().stream())
        .forEach(copy -> nodes.put(copy.getNodeId(), copy.getNodeName()));
    if (nodes.size() > 1) {
      throw new CommandException("several nodes have " + String.join(", ", names) + " ("
          + String.join(", ", new TreeSet<>(nodes.values())) + "): choose one with 'swarmctl volume home'");
    }
    if (nodes.isEmpty() && !names.isEmpty()) {
      in.warn(List.of("no node reports " + String.join(", ", names) + ": the command may get empty volumes"));
    }
    return nodes.keySet().stream().findFirst();
  }
}
