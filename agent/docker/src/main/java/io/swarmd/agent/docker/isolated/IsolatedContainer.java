package io.swarmd.agent.docker.isolated;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.transport.DockerHttpClient;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.regex.Pattern;

/** A container of an {@link IsolatedStack}. Calls block. */
public final class IsolatedContainer implements AutoCloseable {

  private static final int LOG_LINES = 5;
  private static final int MAX_LOG_BYTES = 16 << 10;

  /** The header of a part of the output. */
  private static final Pattern FRAMING = Pattern.compile("(?s)[\\x01\\x02]\\x00{3}.{4}");

  private final Engine engine;
  private final String name = IsolatedSpec.LABEL + "-" + UUID.randomUUID();

  IsolatedContainer(Engine engine) {
    this.engine = engine;
  }

  static void remove(Engine engine, String container) {
    engine.tryRemove(client -> client.removeContainerCmd(container).withForce(true).withRemoveVolumes(true).exec());
  }

  /** Also after it has exited. */
  public void start() {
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
