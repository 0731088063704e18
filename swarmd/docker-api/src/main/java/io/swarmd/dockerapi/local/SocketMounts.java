package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.model.task.DockerSocketMount;
import java.nio.file.Path;

/** Does for standalone containers what {@link DockerSocketMount} does for tasks. Pure. */
final class SocketMounts {

  private SocketMounts() {}

  /** Returns the same request for a new container unless it mounts Docker's socket. */
  static JsonNode redirect(JsonNode request, Path socket) {
    JsonNode changed = request.deepCopy();
    if (changed.at("/HostConfig/Binds") instanceof ArrayNode binds) {
      for (int at = 0; at < binds.size(); at++) {
        String[] parts = binds.get(at).asText().split(":", 2);
        if (parts.length == 2 && DockerSocketMount.isDefaultPath(parts[0])) {
          binds.set(at, socket + ":" + parts[1]);
        }
      }
    }
    for (JsonNode mount : changed.at("/HostConfig/Mounts")) {
      if (mount.path("Type").asText().equals("bind") && DockerSocketMount.isDefaultPath(mount.path("Source").asText())) {
        ((ObjectNode) mount).put("Source", socket.toString());
      }
    }
    return changed.equals(request) ? request : changed;
  }
}
