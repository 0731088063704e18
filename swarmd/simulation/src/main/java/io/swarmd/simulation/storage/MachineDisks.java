package io.swarmd.simulation.storage;

import io.grpc.Status;
import io.swarmd.api.NodeCSIInfo;
import io.swarmd.api.Task;
import io.swarmd.api.VolumeAssignment;
import io.swarmd.api.VolumeAttachment;
import io.swarmd.api.v1.DriverAnswer;
import io.swarmd.api.v1.DriverCall;
import io.swarmd.csi.NodeStorage;
import io.swarmd.simulation.observe.Observer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The mounted disks of one machine. Mounts outlive the agent, but not the machine. The CSI plugin uses the node's id. */
public final class MachineDisks implements NodeStorage {

  private final Disks disks;
  private final String nodeId;
  private final Observer observer;
  /** The disk of each mounted volume, by the volume's id. */
  private final Map<String, String> mounted = new TreeMap<>();
  private final Map<String, Task> running = new HashMap<>();
  /** Counts power failures, which abort all operations in progress. */
  private int outages;

  MachineDisks(Disks disks, String nodeId, Observer observer) {
    this.disks = disks;
    this.nodeId = nodeId;
    this.observer = observer;
  }

  boolean isMounted(String diskId) {
    return mounted.containsValue(diskId);
  }

  public void losePower() {
    mounted.clear();
    outages++;
  }

  /** A task has started. */
  public void started(Task task) {
    if (task.getVolumesCount() > 0) {
      running.put(task.getId(), task);
    }
    for (VolumeAttachment volume : task.getVolumesList()) {
      String disk = mounted.get(volume.getId());
      // A removed node loses its disks immediately, and may start a task before it is notified.
      if (disk == null || disks.isMember(nodeId) && !disks.isAttached(disk, nodeId)) {
        observer.violation("task " + task.getId() + " runs on " + nodeId + " without its volume " + volume.getSource());
      }
    }
  }

  /** A task has ended, or its machine has lost power. */
  public void ended(Task task) {
    running.remove(task.getId());
  }

  @Override
  public CompletableFuture<Offer> offer() {
    return CompletableFuture.completedFuture(new Offer(
        List.of(NodeCSIInfo.newBuilder().setPluginName(Disks.DRIVER).setNodeId(nodeId).build()), List.of(Disks.DRIVER)));
  }

  @Override
  public boolean has(String driver) {
    return driver.equals(Disks.DRIVER);
  }

  @Override
  public CompletableFuture<Path> mount(VolumeAssignment volume, Map<String, String> secrets) {
    return runOperation(volume, () -> {
      if (!disks.isAttached(volume.getVolumeId(), nodeId)) {
        throw Status.FAILED_PRECONDITION.withDescription("the disk is not attached").asRuntimeException();
      }
      mounted.put(volume.getId(), volume.getVolumeId());
    }).thenApply(done -> Path.of("/", "volumes", volume.getId()));
  }

  @Override
  public CompletableFuture<Void> unmount(VolumeAssignment volume) {
    return runOperation(volume, () -> {
      running.values().stream().filter(task -> task.getVolumesList().stream()
          .anyMatch(used -> used.getId().equals(volume.getId()))).findFirst().ifPresent(task -> observer.violation(
              "volume " + volume.getVolumeId() + " is unmounted on " + nodeId + " while task " + task.getId() + " uses it"));
      mounted.remove(volume.getId());
    });
  }

  private CompletableFuture<Void> runOperation(VolumeAssignment volume, Runnable effect) {
    int begun = outages;
    return disks.runOperation(nodeId + " " + volume.getId(), () -> {
      if (begun == outages) {
        effect.run();
      }
      return null;
    });
  }

  @Override
  public CompletableFuture<DriverAnswer> call(DriverCall call) {
    return disks.call(call);
  }
}
