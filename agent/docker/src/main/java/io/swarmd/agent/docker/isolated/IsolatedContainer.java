package io.swarmd.agent.docker.isolated;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.regex.Pattern;

/** A container from an {@link IsolatedSpec}, which is removed when it is closed. Calls block. */
public final class IsolatedContainer implements AutoCloseable {

  private static final int LOG_LINES = 5;
  private static final int MAX_LOG_BYTES = 16 << 10;

  /** The header of a part of the output. */
  private static final Pattern FRAMING = Pattern.compile("(?s)[\\x01\\x02]\\x00{3}.{4}");

  private final Engine engine;
  private final String name = IsolatedSpec.LABEL + "-" + UUID.randomUUID();

  public IsolatedContainer(Engine engine) {
    this.engine = engine;
  }

  /** Removes those that an earlier process has left. */
  public static void removeAll(Engine engine) {
    String filter = URLEncoder.encode("{\"label\":[\"" + IsolatedSpec.LABEL + "\"]}", StandardCharsets.UTF_8);
    engine.json("/containers/json?all=1&filters=" + filter).forEach(container -> remove(engine, container.path("Id").asText()));
  }

  private static void remove(Engine engine, String container) {
    engine.tryRemove(client -> client.removeContainerCmd(container).withForce(true).withRemoveVolumes(true).exec());
  }

  public void start(ObjectNode request) {
    engine.create(name, request);
    engine.ask(client -> {
      client.startContainerCmd(name).exec();
      return true;
    });
  }

  public String name() {
    return name;
  }

  /** As in {@code docker inspect}. */
  public JsonNode state() {
    return engine.json("/containers/" + name + "/json").path("State");
  }

  /** Empty if its logging driver keeps none. */
  public String lastOutput() {
    try (DockerHttpClient.Response response = engine.open("/containers/" + name + "/logs?stdout=1&stderr=1&tail=" + LOG_LINES)) {
      String framed = new String(response.getBody().readNBytes(MAX_LOG_BYTES), StandardCharsets.ISO_8859_1);
      return new String(FRAMING.matcher(framed).replaceAll("").getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8)
          .strip();
    } catch (IOException | EngineRefusal unavailable) {
      return "";
    }
  }

  @Override
  public void close() {
    remove(engine, name);
  }
}
