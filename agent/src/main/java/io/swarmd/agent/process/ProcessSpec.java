package io.swarmd.agent.process;

import io.swarmd.agent.exec.ResourceVariables;
import io.swarmd.agent.health.HealthCheck;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Resources;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.engine.EngineNeed;
import io.swarmd.model.expansion.SecretVariables;
import io.swarmd.model.expansion.TaskTemplates;
import io.swarmd.model.network.HostNetwork;
import io.swarmd.model.task.ShownTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a task requires of the process executor.
 *
 * @param task the task with its templates filled in
 * @param command with its arguments; never empty
 * @param environment variables by name; the last value of a name wins
 * @param directory the working directory
 * @param user empty for the agent's own
 * @param stopSignal number of the signal
 * @param limits zero for no limit
 * @param hostname empty for the machine's
 */
record ProcessSpec(
    Task task,
    List<String> command,
    Map<String, String> environment,
    String directory,
    Optional<String> user,
    int stopSignal,
    Duration grace,
    Resources limits,
    long processesMax,
    String hostname,
    Optional<HealthCheck> health,
    PrivateFiles files) {

  /** The image name for tasks that run directly on the machine's file system. */
  static final String IMAGE = "host";

  private static final String IMAGE_WITH_TAG = "host:latest";

  /**
   * Creates the spec of a task on this node.
   *
   * @param ownNetwork whether the task gets its own network
   * @throws IllegalArgumentException naming what this executor does not support, or what is missing
   */
  static ProcessSpec of(Task assigned, NodeDescription node, Namespaces namespaces, boolean ownNetwork) {
    checkRuntime(assigned.getSpec());
    Task task = TaskTemplates.expand(assigned, node);
    ContainerSpec container = task.getSpec().getContainer();
    checkImage(container.getImage());
    Unsupported.refuse(task, namespaces, ownNetwork);
    // As in Docker, an entrypoint of one empty word is none.
    List<String> entrypoint = container.getCommandList();
    List<String> command = new ArrayList<>(entrypoint.equals(List.of("")) ? List.of() : entrypoint);
    command.addAll(container.getArgsList());
    if (command.isEmpty()) {
      throw new IllegalArgumentException("command required: the image \"host\" has none of its own");
    }
    return new ProcessSpec(
        task,
        List.copyOf(command),
        environment(task, container, node),
        container.getDir().isEmpty() ? "/" : container.getDir(),
        Optional.of(container.getUser()).filter(user -> !user.isEmpty()),
        container.getStopSignal().isEmpty() ? Signals.TERM : Signals.number(container.getStopSignal()),
        ShownTask.grace(task),
        task.getSpec().getResources().getLimits(),
        container.getPidsLimit(),
        container.getHostname(),
        HealthCheck.of(container),
        PrivateFiles.of(container));
  }

  /** The spec of an additional command in the task. Values that the command does not set are those of the task. */
  ProcessSpec withCommand(TaskCommand asked) {
    if (asked.getWordsCount() == 0) {
      throw new IllegalArgumentException("command required");
    }
    Map<String, String> all = new LinkedHashMap<>(environment);
    if (asked.getTerminal()) {
      all.put("TERM", "xterm");
    }
    asked.getEnvironmentList().forEach(entry -> put(all, entry));
    return new ProcessSpec(task, asked.getWordsList(), all, asked.getDirectory().isEmpty() ? directory : asked.getDirectory(),
        asked.getUser().isEmpty() ? user : Optional.of(asked.getUser()), stopSignal, grace, limits, processesMax, hostname,
        health, files);
  }

  private static void checkRuntime(TaskSpec spec) {
    switch (spec.getRuntimeCase()) {
      case CONTAINER -> { } // the only supported kind
      case GENERIC -> throw new IllegalArgumentException("no container engine on this node for runtime type \""
          + spec.getGeneric().getKind() + "\": place the service on nodes that have one");
      case ATTACHMENT -> throw new IllegalArgumentException(
          "unsupported runtime: this node attaches no containers to networks");
      case RUNTIME_NOT_SET -> throw new IllegalArgumentException("unrecognized runtime");
    }
  }

  private static void checkImage(String image) {
    if (image.isEmpty()) {
      throw new IllegalArgumentException("image required");
    }
    if (!image.equals(IMAGE) && !image.equals(IMAGE_WITH_TAG)) {
      throw new IllegalArgumentException("no container engine on this node for image " + image + ": place the service on"
          + " nodes that have one, or give it the image \"host\" and a command of the machine itself");
    }
  }

  private static Map<String, String> environment(Task task, ContainerSpec container, NodeDescription node) {
    Map<String, String> environment = new LinkedHashMap<>(ResourceVariables.environment(task));
    environment.putAll(ResourceVariables.ofGpus(task, node));
    container.getEnvList().forEach(entry -> put(environment, entry));
    environment.keySet().removeAll(SecretVariables.of(task).keySet());
    return environment;
  }

  private static void put(Map<String, String> environment, String entry) {
    int equals = entry.indexOf('=');
    if (equals > 0) {
      environment.put(entry.substring(0, equals), entry.substring(equals + 1));
    }
  }

  /** Refuses tasks with options that a process cannot have, instead of ignoring the options. */
  private static final class Unsupported {

    private static final String OVERLAY_DRIVER = "overlay";
    private static final String ROOT = "; secrets, configs, cluster volumes, host names and init processes are also available "
        + "where swarmd runs as root and the kernel allows namespaces";

    private Unsupported() {}

    /**
     * @param ownNetwork whether the task gets its own network
     * @throws IllegalArgumentException naming all unsupported options
     */
    static void refuse(Task task, Namespaces namespaces, boolean ownNetwork) {
      HostNetwork.conflict(task).ifPresent(reason -> {
        throw new IllegalArgumentException(reason);
      });
      ContainerSpec container = task.getSpec().getContainer();
      List<String> unsupported = new ArrayList<>(EngineNeed.options(container));
      ContainerSetting.of(task.getServiceAnnotations()).stream()
          .filter(setting -> !setting.isMetByProcesses(task.getServiceAnnotations()))
          .forEach(setting -> unsupported.add("label " + setting));
      if (!ownNetwork) {
        addUsed(networkOptions(container), unsupported);
      }
      int before = unsupported.size();
      if (!namespaces.available()) {
        addUsed(namespaceOptions(container), unsupported);
      }
      boolean rootSuffices = unsupported.size() > before;
      String logDriver = task.getLogDriver().getName();
      if (!logDriver.isEmpty()) {
        unsupported.add("log driver " + logDriver);
      }
      task.getNetworksList().stream()
          .filter(network -> !HostNetwork.is(network.getNetwork()) && !(ownNetwork && isOverlay(network)))
          .forEach(network -> unsupported.add(describe(network)));
      if (!ownNetwork) {
        task.getEndpoint().getPortsList().stream().filter(Unsupported::isMapped).forEach(port -> unsupported.add(describe(port)));
      }
      if (!unsupported.isEmpty()) {
        throw new IllegalArgumentException("needs a container engine: " + String.join(", ", unsupported)
            + "; place the service on nodes that have one" + (rootSuffices ? ROOT : ""));
      }
    }

    private static void addUsed(Map<String, Boolean> all, List<String> unsupported) {
      all.forEach((name, used) -> {
        if (used) {
          unsupported.add(name);
        }
      });
    }

    /** Options that need namespaces, which only root can create and not every kernel allows. */
    private static Map<String, Boolean> namespaceOptions(ContainerSpec container) {
      Map<String, Boolean> used = new LinkedHashMap<>();
      used.put("secrets", container.getSecretsCount() > 0);
      used.put("configs", container.getConfigsCount() > 0);
      used.put("a host name", !container.getHostname().isEmpty());
      used.put("an init process", container.getInit().getValue());
      used.put("cluster volumes", container.getMountsCount() > 0);
      return used;
    }

    /** Options that need the task's own network. */
    private static Map<String, Boolean> networkOptions(ContainerSpec container) {
      Map<String, Boolean> used = new LinkedHashMap<>();
      used.put("hosts entries", container.getHostsCount() > 0);
      used.put("DNS settings",
          !container.getDnsConfig().equals(ContainerSpec.DNSConfig.getDefaultInstance()));
      return used;
    }

    private static boolean isOverlay(NetworkAttachment attachment) {
      return attachment.getNetwork().getDriverState().getName().equals(OVERLAY_DRIVER);
    }

    private static String describe(NetworkAttachment attachment) {
      return "network " + attachment.getNetwork().getSpec().getAnnotations().getName();
    }

    /** Whether a port is published under another number. A process in the machine's network cannot do that. */
    private static boolean isMapped(PortConfig port) {
      return port.getPublishMode() == PortConfig.PublishMode.HOST
          && port.getPublishedPort() != 0
          && port.getPublishedPort() != port.getTargetPort();
    }

    private static String describe(PortConfig port) {
      return "port " + port.getTargetPort() + " published as " + port.getPublishedPort();
    }
  }
}
