package io.swarmd.agent.docker.pluginservice;

import io.swarmd.api.Task;
import io.swarmd.api.plugin.PluginSpec;
import io.swarmd.model.engine.PluginRuntime;
import io.swarmd.model.image.ImageName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The plugin that a task asks for. */
record WantedPlugin(String taskId, String serviceId, PluginSpec spec) {

  /** Begins the names of downloads, which end with the id of their task. */
  static final String DOWNLOAD_PREFIX = "swarmd-download:";

  /** @throws IllegalArgumentException if the task's payload names no plugin */
  static WantedPlugin of(Task task) {
    return new WantedPlugin(task.getId(), task.getServiceId(), PluginRuntime.read(task.getSpec())
        .filter(spec -> !spec.getRemote().isBlank())
        .orElseThrow(() -> new IllegalArgumentException("error reading plugin spec: the payload has no remote")));
  }

  /** Its name at the Engine, which cannot have a digest. */
  String name() {
    return spec.getName().isEmpty() ? spec.getRemote().split("@", 2)[0] : spec.getName();
  }

  /** The name of a disabled copy, which exists from the task's preparation until its start. */
  String downloadName() {
    return DOWNLOAD_PREFIX + taskId;
  }

  Map<String, String> variables() {
    return parseVariables(spec.getEnvList());
  }

  /** Skips entries without a value, as Docker does. */
  static Map<String, String> parseVariables(List<String> entries) {
    Map<String, String> variables = new LinkedHashMap<>();
    for (String entry : entries) {
      String[] parts = entry.split("=", 2);
      if (parts.length == 2) {
        variables.put(parts[0], parts[1]);
      }
    }
    return variables;
  }

  /** In the form that the Engine's API takes. */
  List<Map<String, Object>> privileges() {
    return spec.getPrivilegesList().stream().map(privilege -> Map.<String, Object>of(
        "Name", privilege.getName(), "Description", privilege.getDescription(), "Value", privilege.getValueList())).toList();
  }

  /** Whether the other task is for the same plugin of the same service. */
  boolean sharesPluginWith(WantedPlugin other) {
    return serviceId.equals(other.serviceId) && ImageName.of(name()).equals(ImageName.of(other.name()));
  }
}
