package io.swarmd.agent.data;

import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.Task;
import io.swarmd.api.v1.VolumeCall;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.task.TaskStates;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Keeps a node from using a volume that is missing, different or superseded, and maintains the stamps by which it knows
 * (docs/reference/orchestration/volume-identity.md). Calls block and are thread-safe.
 */
public final class VolumeGuard {
  private final VolumeStamps stamps;
  private final Supplier<String> identities;
  /** By id. */
  private final Map<String, Task> stopping = new ConcurrentHashMap<>();

  /** @param identities returns a new random identity each time */
  public VolumeGuard(VolumeStamps stamps, Supplier<String> identities) {
    this.stamps = stamps;
    this.identities = identities;
  }

  /** @throws IOException with a message for the operator, if this node does not have the claimed data */
  public void require(VolumeClaim claim) throws IOException {
    Optional<String> problem = VolumeChecks.problem(claim, find(claim.getName()));
    if (problem.isPresent()) {
      throw new IOException(problem.get());
    }
  }

  /** The name and stamp of an existing volume. */
  public Optional<VolumeCopy> find(String volume) throws IOException {
    VolumeCopy.Builder copy = VolumeCopy.newBuilder().setName(volume);
    stamps.read(volume).ifPresent(copy::setStamp);
    return copy.hasStamp() || stamps.exists(volume) ? Optional.of(copy.build()) : Optional.empty();
  }

  /**
   * Call this before anything that would create a missing volume.
   *
   * @throws TemporaryFailure if the task has to wait for its data
   */
  public void beforeCreation(Task task) {
    for (VolumeClaim claim : task.getVolumeClaimsList()) {
      if (!claim.getNodeId().equals(task.getNodeId())) {
        throw new IllegalStateException(
            "the home of " + VolumeNames.describe(claim.getName()) + " is now " + claim.getNodeName());
      }
      try {
        require(claim);
      } catch (IOException unusable) {
        throw waiting(unusable);
      }
    }
  }

  /**
   * Checks the volumes again, and marks them as active.
   *
   * @param first false for a restart without managers, which cannot wait for them
   * @throws CancellationException until the leader has stored the identity of a new volume, and as by
   *     {@link #whileStopping}; the agent silently retries
   */
  public void beforeStart(Task task, boolean first) {
    beforeCreation(task);
    if (first && task.getVolumeClaimsList().stream().anyMatch(claim -> claim.getState() == VolumeClaim.State.NEW)) {
      throw new CancellationException("a volume has no identity yet");
    }
    if (stopping.values().stream().anyMatch(other -> isInTheWay(other, task))) {
      throw new CancellationException("a stopping task still uses a volume");
    }
    try {
      for (VolumeClaim claim : task.getVolumeClaimsList()) {
        adopt(claim.getName(), claim.getGeneration());
      }
    } catch (IOException unwritten) {
      throw waiting(unwritten);
    }
  }

  /** Holds back the successors of a task until it has stopped. A restored swarm may not know it, and then does not wait. */
  public CompletableFuture<Void> whileStopping(Task task, CompletableFuture<Void> stopped) {
    if (task.getSpec().getContainer().getMountsCount() > 0) {
      stopping.put(task.getId(), task);
      stopped.whenComplete((_, _) -> stopping.remove(task.getId()));
    }
    return stopped.copy();
  }

  /** One that managers have stopped may be sharing the volume on purpose, and take long. */
  private static boolean isInTheWay(Task stopping, Task next) {
    boolean sharesVolume = !Collections.disjoint(volumes(stopping), volumes(next));
    return VolumeWriter.corrupt(stopping, next)
        || (sharesVolume && (TaskStates.wanted(stopping) || isInSameSlot(stopping, next)));
  }

  private static boolean isInSameSlot(Task one, Task other) {
    return one.getServiceId().equals(other.getServiceId()) && one.getSlot() == other.getSlot();
  }

  private static List<String> volumes(Task task) {
    return task.getVolumeClaimsList().stream().map(VolumeClaim::getName).toList();
  }

  private static TemporaryFailure waiting(IOException reason) {
    return TemporaryFailure.wrongData(reason.getMessage());
  }

  /** Stamps an existing volume as active, with at least this generation. Repeating the call changes nothing. */
  public synchronized void adopt(String volume, long generation) throws IOException {
    Optional<VolumeCopy> copy = find(volume);
    if (copy.isEmpty()) {
      return;
    }
    VolumeStamp found = copy.get().getStamp();
    VolumeStamp active = VolumeStamp.newBuilder().setIdentity(copy.get().hasStamp() ? found.getIdentity() : identities.get())
        .setGeneration(Math.max(generation, found.getGeneration())).build();
    if (!active.equals(found)) {
      stamps.write(volume, active);
    }
  }

  /** Call this before the receiver learns that its copy is complete. */
  public synchronized void markSent(VolumeCall call) throws IOException {
    String volume = call.getVolume().getName();
    Optional<VolumeStamp> stamp = stamps.read(volume);
    if (stamp.isPresent()) {
      // A volume that is no longer pinned has no claim.
      stamps.write(volume, stamp.get().toBuilder().setState(VolumeStamp.State.SENT).setSentTo(call.getReceiverName())
          .setMoveId(call.hasClaim() ? call.getClaim().getMoveId() : call.getTaskId()).build());
    }
  }

  /** The stamp for a complete copy of the volume with this one. */
  public static VolumeStamp received(VolumeStamp original) {
    return VolumeStamp.newBuilder().setIdentity(original.getIdentity()).setGeneration(original.getGeneration() + 1)
        .setState(VolumeStamp.State.RECEIVED).build();
  }
}
