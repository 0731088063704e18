package io.swarmd.agent.docker;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.agent.docker.engine.Engine;

/** A container without options and without a program, which shows how the Engine itself behaves. Closing removes it. */
record TrialContainer(Engine engine, String name) implements AutoCloseable {

  /** No image has it. */
  static final String COMMAND = "/swarmd-no-such-command";

  /** @param name a container that a killed daemon has left with this name is replaced */
  static TrialContainer create(Engine engine, String name, String image) {
    ObjectNode request = JsonNodeFactory.instance.objectNode().put("Image", image);
    request.putArray("Entrypoint").add(COMMAND);
    request.putObject("HostConfig").put("NetworkMode", "none");
    TrialContainer trial = new TrialContainer(engine, name);
    trial.close();
    engine.create(name, request);
    return trial;
  }

  @Override
  public void close() {
    engine.tryRemove(client -> client.removeContainerCmd(name).withForce(true).withRemoveVolumes(true).exec());
  }
}
