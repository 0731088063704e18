package io.swarmd.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.plugin.EngineNames;
import io.swarmd.agent.usage.KernelFiles;
import io.swarmd.agent.usage.MemoryCapacity;
import io.swarmd.api.Task;
import io.swarmd.model.defaults.SafeDefaults;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** Applies {@link SafeDefaults} to new containers. Thread-safe. */
final class ContainerDefaults {

  private static final String UNBOUNDED_DRIVER = "json-file";

  private final Engine engine;
  private final String nodeId;
  private final LongSupplier machineMemory;
  private volatile Optional<Boolean> engineConfiguresLogging = Optional.empty();

  ContainerDefaults(Engine engine, String nodeId, LongSupplier machineMemory) {
    this.engine = engine;
    this.nodeId = nodeId;
    this.machineMemory = machineMemory;
  }

  /** An Engine that has restarted may have another configuration. */
  void forgetEngine() {
    engineConfiguresLogging = Optional.empty();
  }

  /** Blocks. */
  void addTo(ObjectNode request, Task task, String image, boolean isPodman) {
    ObjectNode host = request.withObjectProperty("HostConfig");
    SafeDefaults.oomScore(task, this::memoryForContainers).ifPresent(score -> host.put("OomScoreAdj", score));
    if (!SafeDefaults.configuresLogging(task) && !engineConfiguresLogging(image)) {
      Map<String, String> options = isPodman ? SafeDefaults.PODMAN_LOG_LIMIT : SafeDefaults.LOG_ROTATION;
      options.forEach(host.putObject("LogConfig").put("Type", UNBOUNDED_DRIVER).putObject("Config")::put);
    }
  }

  private long memoryForContainers() {
    return Math.min(machineMemory.getAsLong(), EngineNames.cgroupParent(engine.address())
        .map(parent -> MemoryCapacity.ofCgroup(KernelFiles.OF_MACHINE, parent)).orElse(OptionalLong.empty())
        .orElse(Long.MAX_VALUE));
  }

  /** The API shows default log options only in a container, and the Engine's files may be out of sight. */
  private synchronized boolean engineConfiguresLogging(String image) {
    return engineConfiguresLogging.orElseGet(() -> {
      try (TrialContainer trial = TrialContainer.create(engine, "swarmd-log-check-" + nodeId, image)) {
        JsonNode logging = engine.json("/containers/" + trial.name() + "/json").at("/HostConfig/LogConfig");
        boolean configured = !logging.path("Type").asText().equals(UNBOUNDED_DRIVER) || !logging.path("Config").isEmpty();
        engineConfiguresLogging = Optional.of(configured);
        return configured;
      } catch (EngineRefusal unknown) {
        // The task's own container will most likely be refused too, with the reason.
        return true;
      }
    });
  }
}
