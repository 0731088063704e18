package io.swarmd.agent.docker;

import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.request.TaskContainer;
import java.util.Optional;

/** Finds, starts, stops and removes the container of one task by its name. Each call blocks on the Engine. */
record EngineContainer(TaskContainer wanted, DockerExecutorContext context) {

  /** The container with that name, which may be another task's. */
  Optional<Container> find() {
    return Container.find(context.engine(), wanted.name());
  }

  Optional<Container> findOwn() {
    return find().filter(found -> found.isOfTask(wanted.task().getId()));
  }

  /** @throws IllegalStateException if the container no longer exists */
  Container require() {
    return findOwn().orElseThrow(() -> new IllegalStateException("container " + wanted.name() + " was removed"));
  }

  void start() {
    try {
      context.engine().ask(client -> client.startContainerCmd(wanted.name()).exec());
      context.runtime().started();
    } catch (EngineRefusal refused) {
      if (!refused.isNotModified()) {
        throw refused;
      }
    }
  }

  void stop() {
    try {
      context.engine().ask(client ->
          client.stopContainerCmd(wanted.name()).withTimeout(wanted.graceSeconds()).exec());
    } catch (EngineRefusal refused) {
      if (!refused.isNotFound() && !refused.isNotModified()) {
        throw refused;
      }
    }
  }

  void tryRemove() {
    context.engine().tryRemove(client -> client.removeContainerCmd(wanted.name()).exec());
  }
}
