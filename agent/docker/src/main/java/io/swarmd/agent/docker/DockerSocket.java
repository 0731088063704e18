package io.swarmd.agent.docker;

import com.github.dockerjava.api.command.InspectContainerResponse;
import io.swarmd.api.Task;
import io.swarmd.model.task.DockerSocketMount;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * The socket at which this node's swarmd serves the Docker API. Tasks that mount Docker's socket get this one instead, because
 * the Engine next to swarmd is not in a swarm and such tasks want to manage one.
 *
 * @param path of the unix socket
 * @param persistent whether the socket remains the same when swarmd restarts
 */
public record DockerSocket(Path path, boolean persistent) {

  /** Replaces Docker's socket by this one in the task's mounts. */
  Task mountedBy(Task task) {
    return DockerSocketMount.of(task, path.toString());
  }

  /** Whether a container started before swarmd restarted has mounted a stale socket. */
  boolean isStaleIn(InspectContainerResponse container) {
    List<InspectContainerResponse.Mount> mounts = container.getMounts();
    return !persistent && mounts != null
        && mounts.stream().anyMatch(mount -> Objects.equals(mount.getSource(), path.toString()));
  }
}
