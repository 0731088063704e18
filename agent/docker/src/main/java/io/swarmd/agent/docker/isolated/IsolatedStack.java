package io.swarmd.agent.docker.isolated;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.agent.docker.engine.Engine;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/** Containers that reach each other by name, and nothing else. They are removed when it is closed. Thread-safe. */
public final class IsolatedStack implements AutoCloseable {

  /** Without an address on the bridge, the machine can neither be reached nor route, whatever its firewall does. */
  private static final Map<String, String> OPTIONS = Map.of("com.docker.network.bridge.inhibit_ipv4", "true");

  private final Engine engine;
  private final String network = IsolatedSpec.LABEL + "-" + UUID.randomUUID();
  private final List<IsolatedContainer> containers = new ArrayList<>();
  private boolean hasNetwork;

  public IsolatedStack(Engine engine) {
    this.engine = engine;
  }

  /** Removes what an earlier process has left. */
  public static void removeAll(Engine engine) {
    String filter = URLEncoder.encode("{\"label\":[\"" + IsolatedSpec.LABEL + "\"]}", UTF_8);
    engine.json("/containers/json?all=1&filters=" + filter)
        .forEach(container -> IsolatedContainer.remove(engine, container.path("Id").asText()));
    engine.json("/networks?filters=" + filter).forEach(found -> removeNetwork(engine, found.path("Id").asText()));
  }

  private static void removeNetwork(Engine engine, String network) {
    engine.tryRemove(client -> client.removeNetworkCmd(network).exec());
  }

  /**
   * Creates a container, and does not start it.
   *
   * @param request from an {@link IsolatedSpec}
   */
  public synchronized IsolatedContainer add(ObjectNode request, List<String> names) {
    if (!hasNetwork) {
      engine.ask(client -> client.createNetworkCmd().withName(network).withDriver("bridge").withInternal(true)
          .withOptions(OPTIONS).withLabels(Map.of(IsolatedSpec.LABEL, "true")).exec());
      hasNetwork = true;
    }
    ObjectNode attached = request.deepCopy();
    // The Engine would pass other names on to the machine's name servers.
    attached.withObjectProperty("HostConfig").put("NetworkMode", network).putArray("Dns").add("127.0.0.1");
    ArrayNode aliases =
        attached.putObject("NetworkingConfig").putObject("EndpointsConfig").putObject(network).putArray("Aliases");
    Stream.concat(names.stream(), Stream.of(request.path("Hostname").asText())).filter(name -> !name.isEmpty())
        .forEach(aliases::add);
    IsolatedContainer container = new IsolatedContainer(engine);
    containers.add(container);
    engine.create(container.name(), attached);
    return container;
  }

  @Override
  public synchronized void close() {
    containers.forEach(IsolatedContainer::close);
    if (hasNetwork) {
      removeNetwork(engine, network);
    }
  }
}
