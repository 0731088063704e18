package io.swarmd.agent.volume;

import io.swarmd.agent.database.TaskDatabase;
import io.swarmd.agent.exec.MountedVolume;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.volume.VolumeWaits.Blocker;
import io.swarmd.api.Secret;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateVolumeStatusRequest.VolumeStatusUpdate;
import io.swarmd.api.VolumeAssignment;
import io.swarmd.api.VolumeAttachment;
import io.swarmd.api.VolumeSecret;
import io.swarmd.csi.DriverFailure;
import io.swarmd.csi.NodeStorage;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mounts the cluster volumes that the managers have attached to this node, and unmounts those that they release, once no task
 * here runs with them. CSI plugins get one call at a time for each volume, and failed calls are retried. A volume is stored
 * before its plugin is called, so that a restart of the agent forgets none. Runs on the worker's loop.
 */
public final class NodeVolumes {

  private static final Logger log = LoggerFactory.getLogger(NodeVolumes.class);
  /** How long a node that leaves its cluster waits for its drivers. */
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(30);

  /**
   * The parts of the worker that volumes use.
   *
   * @param guarded runs work on the loop, and ends the agent if the database fails
   * @param secrets returns a secret by id, if it has arrived
   * @param report reports to the managers what became of a volume; completes when they have stored it
   */
  public record Context(
      EventLoop loop,
      Consumer<Runnable> guarded,
      TaskDatabase database,
      Function<String, Optional<Secret>> secrets,
      Function<VolumeStatusUpdate, CompletableFuture<Void>> report) {}

  private final NodeStorage storage;
  private final Context context;
  private final VolumeWaits waits;
  private final Map<String, Volume> volumes = new HashMap<>();
  /** The tasks that have volumes, by id. */
  private final Map<String, Task> tasks = new HashMap<>();
  private final Set<String> runningTasks = new HashSet<>();
  /** Read by the threads of executors. */
  private final Map<String, MountedVolume> mounted = new ConcurrentHashMap<>();
  private Optional<CompletableFuture<Void>> leaving = Optional.empty();

  public NodeVolumes(NodeStorage storage, Context context) {
    this.storage = storage;
    this.context = context;
    this.waits = new VolumeWaits(context.loop(), this::blocker);
    storage.onChange(() -> context.guarded().accept(() -> List.copyOf(volumes.values()).forEach(Volume::driverChanged)));
  }

  /** Recovers the volumes that an earlier agent mounted. */
  public void recover() {
    context.database().volumes().forEach(stored -> {
      Volume volume = volume(stored);
      volume.isStored = true;
      volume.want(stored);
    });
  }

  private Volume volume(VolumeAssignment assigned) {
    return volumes.computeIfAbsent(assigned.getId(), id -> new Volume(assigned));
  }

  /**
   * Applies an assignment message, after its secrets and tasks.
   *
   * @param complete whether the managers named all volumes of this node. One whose removal was forced comes in no message.
   */
  public void apply(List<VolumeAssignment> wanted, List<VolumeAssignment> unwanted, boolean complete) {
    wanted.forEach(volume -> volume(volume).want(volume));
    unwanted.forEach(volume -> volume(volume).release(volume));
    if (complete) {
      Set<String> known = new HashSet<>();
      wanted.forEach(volume -> known.add(volume.getId()));
      unwanted.forEach(volume -> known.add(volume.getId()));
      tasks.values().forEach(task -> task.getVolumesList().forEach(attached -> known.add(attached.getId())));
      List.copyOf(volumes.values()).stream().filter(volume -> !known.contains(volume.assigned.getId()))
          .forEach(volume -> volume.release(volume.assigned));
    }
  }

  /** Has a task wait for its volumes, if it has any. */
  public TaskController control(Task task, TaskController controller) {
    if (task.getVolumesCount() == 0) {
      return controller;
    }
    tasks.put(task.getId(), task);
    return new TaskWithVolumes(controller, () -> {
      task.getVolumesList().stream().map(attached -> volumes.get(attached.getId())).filter(volume -> volume != null)
          .forEach(Volume::check);
      return waits.await(task);
    });
  }

  /** Called with each new state of a task. */
  public void changed(String taskId, TaskState state) {
    if (!tasks.containsKey(taskId)) {
      return;
    }
    if (state.getNumber() > TaskState.RUNNING.getNumber()) {
      waits.forget(taskId);
      if (runningTasks.remove(taskId)) {
        proceed();
      }
    } else if (state.getNumber() >= TaskState.STARTING.getNumber()) {
      runningTasks.add(taskId);
    }
  }

  /** Called when a task was removed and nothing of it runs. */
  public void removed(String taskId) {
    if (tasks.remove(taskId) != null) {
      waits.forget(taskId);
      runningTasks.remove(taskId);
      proceed();
    }
  }

  private void proceed() {
    List.copyOf(volumes.values()).forEach(Volume::proceed);
  }

  private boolean isInUse(String volumeId) {
    return runningTasks.stream().flatMap(id -> tasks.get(id).getVolumesList().stream())
        .anyMatch(attached -> attached.getId().equals(volumeId));
  }

  /**
   * The local mount of a task's volume. Thread-safe.
   *
   * @throws IllegalArgumentException if the task does not have the volume, or it is not mounted
   */
  public MountedVolume mounted(Task task, String volumeId) {
    if (task.getVolumesList().stream().noneMatch(attached -> attached.getId().equals(volumeId))) {
      throw new IllegalArgumentException("task not authorized to access volume " + volumeId);
    }
    return Optional.ofNullable(mounted.get(volumeId))
        .orElseThrow(() -> new IllegalArgumentException("volume " + volumeId + " is not mounted"));
  }

  private Optional<Blocker> blocker(Task task) {
    return task.getVolumesList().stream().flatMap(attached -> blocker(attached).stream()).findFirst();
  }

  private Optional<Blocker> blocker(VolumeAttachment attached) {
    Volume volume = volumes.get(attached.getId());
    if (volume == null) {
      return Optional.of(new Blocker(attached.getSource(), "it is not attached to this node yet", false));
    }
    return volume.blocker(attached.getSource());
  }

  /** Unmounts all volumes because the node leaves its cluster. Completes also if a driver fails. */
  public CompletableFuture<Void> leave() {
    CompletableFuture<Void> left = new CompletableFuture<>();
    leaving = Optional.of(left);
    context.loop().schedule(LEAVE_TIMEOUT, () -> left.complete(null));
    List.copyOf(volumes.values()).forEach(volume -> volume.release(volume.assigned));
    checkLeft();
    return left;
  }

  private void checkLeft() {
    leaving.filter(left -> volumes.values().stream().noneMatch(volume -> volume.isStored && volume.failures == 0))
        .ifPresent(left -> left.complete(null));
  }

  /** One volume. Its desired state may change at any time; the next call is chosen after the last one completes. */
  private final class Volume {

    private VolumeAssignment assigned;
    private boolean isWanted;
    private boolean isMounted;
    /** Whether the driver was, or may have been, asked to mount it. */
    private boolean isStored;
    /** Whether this agent has unmounted it. */
    private boolean isUnmounted;
    private boolean isCalling;
    /** Whether the last call failed, and the next has to wait for a timer or a change. */
    private boolean isPaused;
    private int failures;
    private Optional<Throwable> problem = Optional.empty();
    private Timer retryTimer = () -> { };

    Volume(VolumeAssignment assigned) {
      this.assigned = assigned;
    }

    void want(VolumeAssignment now) {
      assigned = now;
      isWanted = true;
      tryNow();
    }

    void release(VolumeAssignment last) {
      assigned = last;
      isWanted = false;
      tryNow();
    }

    /** The mounts of some drivers are gone when the driver is started again. */
    void driverChanged() {
      isMounted = false;
      tryNow();
    }

    /** Checks whether it is still mounted. */
    void check() {
      isMounted = false;
      proceed();
    }

    private void tryNow() {
      retryTimer.cancel();
      isPaused = false;
      problem = Optional.empty();
      failures = 0;
      proceed();
    }

    void proceed() {
      if (isCalling || isPaused) {
        return;
      }
      if (isWanted && !isMounted) {
        mount();
      } else if (!isWanted && !isInUse(assigned.getId())) {
        unmount();
      }
    }

    private void mount() {
      Map<String, String> secrets = new HashMap<>();
      for (VolumeSecret secret : assigned.getSecretsList()) {
        Optional<Secret> found = context.secrets().apply(secret.getSecret());
        if (found.isEmpty()) {
          failed(new IllegalStateException("its secret " + secret.getSecret() + " has not arrived"));
          return;
        }
        secrets.put(secret.getKey(), found.get().getSpec().getData().toStringUtf8());
      }
      if (!isStored) {
        context.database().putVolume(assigned);
        isStored = true;
      }
      isUnmounted = false;
      call(storage.mount(assigned, secrets), path -> {
        isMounted = true;
        mounted.put(assigned.getId(), new MountedVolume(path, assigned.getAccessMode().hasBlock()));
      }, this::failed);
    }

    private <T> void call(CompletableFuture<T> call, Consumer<T> succeeded, Consumer<Throwable> failed) {
      isCalling = true;
      call.whenComplete((result, failure) -> context.guarded().accept(() -> {
        isCalling = false;
        if (failure == null) {
          failures = 0;
          problem = Optional.empty();
          succeeded.accept(result);
        } else {
          failed.accept(failure);
        }
        proceed();
        waits.recheck();
        checkLeft();
      }));
    }

    private void failed(Throwable failure) {
      if (failures == 0) {
        log.warn("volume {} cannot be {}: {}", assigned.getVolumeId(), isWanted ? "mounted" : "unmounted",
            DriverFailure.reason(failure));
      }
      failures++;
      problem = Optional.of(failure);
      isPaused = true;
      if (!isWanted) {
        // The volume is stuck here, so the managers must show why. If the report is lost, the next failure resends it.
        var _ = context.report().apply(VolumeStatusUpdate.newBuilder().setId(assigned.getId())
            .setFailure("CSI plugin " + assigned.getDriver().getName() + " cannot unmount it: "
                + DriverFailure.reason(failure))
            .build());
      }
      // A volume that is not unmounted blocks its next node, so that is always tried again.
      if (!isWanted || DriverFailure.isTransient(failure)) {
        retryLater();
      }
    }

    private void retryLater() {
      retryTimer = context.loop().schedule(DriverFailure.backoff(failures), () -> context.guarded().accept(() -> {
        isPaused = false;
        proceed();
      }));
    }

    private void unmount() {
      boolean isUntouched = !isStored && !storage.has(assigned.getDriver().getName());
      if (isUnmounted || isUntouched) {
        report();
      } else {
        call(storage.unmount(assigned), done -> {
          isMounted = false;
          isStored = false;
          isUnmounted = true;
          mounted.remove(assigned.getId());
          context.database().removeVolume(assigned.getId());
        }, this::failed);
      }
    }

    /** Retried until the managers acknowledge it. */
    private void report() {
      call(leaving.isPresent() ? CompletableFuture.completedFuture(null) : context.report().apply(
          VolumeStatusUpdate.newBuilder().setId(assigned.getId()).setUnpublished(true).build()),
          heard -> {
            if (!isWanted) {
              isPaused = true;
              volumes.remove(assigned.getId());
            }
          }, unheard -> {
            failures++;
            isPaused = true;
            retryLater();
          });
    }

    Optional<Blocker> blocker(String name) {
      if (!isWanted) {
        return Optional.of(new Blocker(name, "it is being unmounted", false));
      }
      if (isMounted) {
        return Optional.empty();
      }
      String driver = "CSI plugin " + assigned.getDriver().getName();
      return Optional.of(problem.map(failure -> new Blocker(name, driver + ": " + DriverFailure.reason(failure),
          !DriverFailure.isTransient(failure))).orElseGet(() -> new Blocker(name, driver + " is mounting it", false)));
    }
  }
}
