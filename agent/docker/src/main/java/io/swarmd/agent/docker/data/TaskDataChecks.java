package io.swarmd.agent.docker.data;

import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.Mount;
import io.swarmd.api.Task;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.model.data.VolumeNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Keeps one task from starting on data that is lost, outdated or incomplete. Calls block. */
public final class TaskDataChecks {

  private final List<Mount> mounts;
  private final VolumeMoves moves;
  private volatile Task latest;

  /** @param task with its templates expanded */
  public TaskDataChecks(Task task, VolumeMoves moves) {
    this.mounts = task.getSpec().getContainer().getMountsList();
    this.moves = moves;
    this.latest = task;
  }

  /** Applies a task update: the leader may have changed a claim. */
  public void update(Task changed) {
    latest = changed;
  }

  /** Call this first, so that the task neither mounts an interrupted copy nor recreates a lost volume. */
  public void beforeCreation() {
    if (!latest.getCopyFromNodeId().isEmpty()) {
      throw TemporaryFailure.waitsFor("an upgrade of the managers, which this node needs to receive data");
    }
    forEachVolume(moves::discardPartial);
    moves.guard().beforeCreation(latest);
  }

  /** From then on, its volumes are no longer treated as copies. */
  public void beforeStart(boolean first, Set<String> knownTasks) {
    // An old copy that is refused keeps its record.
    moves.guard().beforeCreation(latest);
    latest.getVolumeClaimsList().stream().map(VolumeClaim::getName).filter(name -> !VolumeNames.isDirectory(name))
        .forEach(name -> requireNoLeftover(name, knownTasks));
    if (moves.isOpen()) {
      mounts.stream().flatMap(mount -> VolumeNames.hostPath(mount).stream()).forEach(this::requireNotPartial);
    }
    forEachVolume(moves::markInUse);
    moves.guard().beforeStart(latest, first);
  }

  private void requireNotPartial(String path) {
    try {
      moves.hostPaths().copies().requireNotPartial(Path.of(path));
    } catch (IOException partial) {
      throw TemporaryFailure.wrongData(partial.getMessage());
    }
  }

  /** A machine that has become a new node, as by a restore, may still run the replicas of its former self. */
  private void requireNoLeftover(String volume, Set<String> knownTasks) {
    for (EngineVolumes.User user : moves.volumes().users(volume)) {
      if (user.isRunning() && user.isReplica() && !knownTasks.contains(user.labels().path("com.docker.swarm.task.id").asText())) {
        throw TemporaryFailure.wrongData("a container of an earlier node on its machine uses volume " + volume
            + ": run \"docker stop " + user.name() + "\" there");
      }
    }
  }

  /** See {@link VolumeGuard#whileStopping}. */
  public CompletableFuture<Void> whileStopping(CompletableFuture<Void> stopped) {
    return moves.guard().whileStopping(latest, stopped);
  }

  private interface Step {
    void on(String volume) throws IOException;
  }

  private void forEachVolume(Step step) {
    for (Mount mount : mounts) {
      try {
        if (mount.getType() == Mount.Type.VOLUME) {
          step.on(mount.getSource());
        }
      } catch (IOException | RuntimeException failure) {
        throw new TemporaryFailure("volume " + mount.getSource() + " is not ready: " + failure.getMessage(), failure);
      }
    }
  }
}
