package io.swarmd.agent.docker;

import static io.swarmd.agent.docker.engine.RequestJson.list;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.List;

/**
 * The network of a container that starts in a namespace which this node has prepared.
 *
 * @param files replace those of the same names in the container's {@code /etc}
 */
public record PreparedNetwork(Path namespace, List<Path> files) {

  /** Settings that Podman applies only to its own networks. */
  private static final List<String> PODMAN_NETWORK_FIELDS = List.of("PortBindings", "Dns", "DnsOptions", "DnsSearch",
      "ExtraHosts");

  /** @param request the container create request; modified in place */
  public void addTo(ObjectNode request) {
    request.remove(List.of("NetworkingConfig", "ExposedPorts"));
    ObjectNode host = request.withObject("/HostConfig");
    host.remove(PODMAN_NETWORK_FIELDS);
    host.put("NetworkMode", "ns:" + namespace);
    ArrayNode binds = list(host, "Binds");
    // Z relabels the file so that this container can read it under SELinux.
    files.forEach(file -> binds.add(file + ":/etc/" + file.getFileName() + ":rw,Z"));
  }
}
