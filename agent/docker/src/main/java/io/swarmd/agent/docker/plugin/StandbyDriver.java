package io.swarmd.agent.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the Engine while this node's networks are unavailable: containers can stop, and starts fail fast. Without a response,
 * the Engine retries each call for 15 s. A packaged script sends the same responses while no daemon runs.
 */
public final class StandbyDriver implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(StandbyDriver.class);

  private final PluginSocket socket;

  private StandbyDriver(PluginSocket socket) {
    this.socket = socket;
  }

  /** Serves the plugin's socket in a directory; empty if that is impossible, for example because a daemon serves it. */
  public static Optional<StandbyDriver> open(Path directory) {
    try {
      return Optional.of(new StandbyDriver(PluginSocket.open(PluginSocket.in(directory), (method, _) -> response(method))));
    } catch (IOException unavailable) {
      log.debug("no standby network driver: {}", unavailable.getMessage());
      return Optional.empty();
    }
  }

  /** Empty for an unknown method. */
  static Optional<JsonNode> response(String method) {
    ObjectNode response = JsonNodeFactory.instance.objectNode();
    return Optional.ofNullable(switch (method) {
      case "Plugin.Activate" -> response.<JsonNode>set("Implements", response.arrayNode().add("NetworkDriver"));
      case "NetworkDriver.GetCapabilities" -> response.put("Scope", "local").put("ConnectivityScope", "local");
      case "NetworkDriver.CreateNetwork", "NetworkDriver.CreateEndpoint", "NetworkDriver.Join" ->
          response.put("Err", "swarmd is not ready; it starts containers with a restart policy once it is");
      case "NetworkDriver.EndpointOperInfo" -> response.<JsonNode>set("Value", response.objectNode());
      case "NetworkDriver.Leave", "NetworkDriver.DeleteEndpoint", "NetworkDriver.DeleteNetwork", "NetworkDriver.DiscoverNew",
          "NetworkDriver.DiscoverDelete", "NetworkDriver.ProgramExternalConnectivity",
          "NetworkDriver.RevokeExternalConnectivity" -> response;
      default -> null;
    });
  }

  @Override
  public void close() {
    socket.close();
  }
}
