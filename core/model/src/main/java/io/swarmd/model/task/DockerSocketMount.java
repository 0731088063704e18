package io.swarmd.model.task;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Replaces Docker's socket in the mounts of tasks by the one on which swarmd serves the Docker API: such tasks want to access the
 * swarm, and an Engine that is in no swarm cannot serve them.
 */
public final class DockerSocketMount {

  /**
   * The engine label with the path of the socket for containers on the node's machine. It is set only when the socket stays the
   * same after a restart of swarmd.
   */
  public static final String LABEL = "swarmd.docker-socket";

  private static final Set<Path> DEFAULT_PATHS = Set.of(Path.of("/var/run/docker.sock"), Path.of("/run/docker.sock"));

  private DockerSocketMount() {}

  public static boolean isIn(Task task) {
    return isIn(task.getSpec());
  }

  public static boolean isIn(TaskSpec spec) {
    return spec.getContainer().getMountsList().stream().anyMatch(DockerSocketMount::isDockerSocket);
  }

  public static boolean isDefaultPath(String source) {
    return source.indexOf(0) < 0 && DEFAULT_PATHS.contains(Path.of(source).normalize());
  }

  /** The task with Docker's socket replaced by another one. */
  public static Task of(Task task, String socket) {
    if (socket.isEmpty() || !isIn(task)) {
      return task;
    }
    Task.Builder changed = task.toBuilder();
    ContainerSpec.Builder container = changed.getSpecBuilder().getContainerBuilder();
    List<Mount> mounts = container.getMountsList();
    container.clearMounts().addAllMounts(mounts.stream()
        .map(mount -> isDockerSocket(mount) ? mount.toBuilder().setSource(socket).build() : mount).toList());
    return changed.build();
  }

  private static boolean isDockerSocket(Mount mount) {
    return mount.getType() == Mount.Type.BIND && isDefaultPath(mount.getSource());
  }

  /** The socket that a node reports for containers on its machine; empty when there is none. */
  public static String socketOf(Node node) {
    return node.getDescription().getEngine().getLabelsOrDefault(LABEL, "");
  }
}
