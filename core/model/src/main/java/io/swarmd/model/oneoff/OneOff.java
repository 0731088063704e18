package io.swarmd.model.oneoff;

import io.swarmd.api.Annotations;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Driver;
import io.swarmd.api.EndpointSpec;
import io.swarmd.api.HealthConfig;
import io.swarmd.api.Mount;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.container.SharedNamespace;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.expansion.SecretVariables;
import io.swarmd.model.expansion.TaskTemplates;
import io.swarmd.model.files.PackedFiles;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.service.Stack;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A one-off command is a temporary job with one task, created from another service's spec
 * (docs/reference/dispatch/connections.md, 12.9). Its node starts it when a client connects, and stops it when the client
 * disconnects. Pure.
 */
public final class OneOff {

  /** Its value is the name of the source service. */
  public static final String LABEL = "swarmd.one-off";
  /** How long a task that is ready waits for its client, and a client for a node. */
  public static final Duration CONNECT_TIMEOUT = Duration.ofMinutes(1);
  private static final int MAX_NAME_LENGTH = 63;
  /** With the container settings, these labels define a task. All others control when tasks run and what traffic they get. */
  private static final Set<String> INHERITED_LABELS = Set.of(Stack.LABEL, SecretVariables.LABEL, PackedFiles.LABEL,
      ServiceOption.BUILT_IMAGE.label(), ServiceOption.REGISTRY_ONLY.label(), ServiceOption.AVOID.label(), PlacementGroup.LABEL,
      SharedNamespace.NETWORK.label(), SharedNamespace.IPC.label(), SharedNamespace.PID.label());

  private OneOff() {}

  public static boolean is(Annotations service) {
    return service.containsLabels(LABEL);
  }

  /** Managers remove such a service automatically, so the label must never apply to a long-lived one. */
  public static boolean is(ServiceSpec spec) {
    return is(spec.getAnnotations()) && spec.getReplicatedJob().getTotalCompletions() == 1
        && !Schedule.isSet(spec.getAnnotations());
  }

  public static boolean is(Task task) {
    return task.hasJobIteration() && is(task.getServiceAnnotations());
  }

  /** Returns why managers reject the label. */
  public static Optional<String> validate(ServiceSpec spec) {
    return !is(spec.getAnnotations()) || is(spec) ? Optional.empty()
        : Optional.of("label " + LABEL + ": it is for the jobs that 'swarmctl service run SERVICE -- COMMAND' creates");
  }

  /**
   * The job for a command, still with the service's own command.
   *
   * @param slot whose volumes the command gets; 0 for a global service
   * @param suffix makes the name unique
   * @throws IllegalArgumentException if a template cannot be expanded
   */
  public static ServiceSpec.Builder of(Service service, long slot, String suffix) {
    ServiceSpec origin = service.getSpec();
    String name = origin.getAnnotations().getName();
    String end = "-run-" + suffix;
    ServiceSpec.Builder spec = ServiceSpec.newBuilder().setTask(expanded(service, slot));
    spec.getAnnotationsBuilder().setName(name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH - end.length())) + end)
        .putLabels(LABEL, name);
    origin.getAnnotations().getLabelsMap().forEach((label, value) -> {
      if (INHERITED_LABELS.contains(label) || ContainerSetting.all().stream()
          .anyMatch(setting -> setting.label().equals(label))) {
        spec.getAnnotationsBuilder().putLabels(label, value);
      }
    });
    spec.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);
    spec.getEndpointBuilder().setMode(EndpointSpec.ResolutionMode.DNSRR);
    TaskSpec.Builder task = spec.getTaskBuilder().clearForceUpdate()
        .setRestart(RestartPolicy.newBuilder().setCondition(RestartPolicy.RestartCondition.NONE));
    if (task.getNetworksCount() == 0) {
      task.addAllNetworks(origin.getNetworksList());
    }
    // Aliases, and for newer Engines the host name, are names in the network. Proxies find containers by their labels.
    task.getNetworksBuilderList().forEach(network -> network.clearAliases().clearAddresses());
    ContainerSpec.Builder container = task.getContainerBuilder().clearHostname().clearLabels().clearTty().clearOpenStdin()
        .setHealthcheck(HealthConfig.newBuilder().addTest("NONE"));
    Optional.ofNullable(origin.getTask().getContainer().getLabelsMap().get(Stack.LABEL))
        .ifPresent(stack -> container.putLabels(Stack.LABEL, stack));
    return spec;
  }

  /**
   * The job has another name and no slot, so templates would name other volumes. What is known only on the node stays a template.
   */
  private static TaskSpec expanded(Service service, long slot) {
    ServiceSpec origin = service.getSpec();
    Task.Builder task = Task.newBuilder().setId("{{.Task.ID}}").setNodeId("{{.Node.ID}}").setSlot(slot)
        .setServiceId(service.getId()).setServiceAnnotations(origin.getAnnotations()).setSpec(origin.getTask());
    NodeDescription.Builder node = NodeDescription.newBuilder().setHostname("{{.Node.Hostname}}");
    node.getPlatformBuilder().setArchitecture("{{.Node.Platform.Architecture}}").setOs("{{.Node.Platform.OS}}");
    // The expansion of another variable may be text that looks like a template, and the node expands once more.
    List<String> variables = origin.getTask().getContainer().getEnvList();
    TaskSpec.Builder spec = TaskTemplates.expand(task.build(), node.build()).getSpec().toBuilder();
    for (int at = 0; at < variables.size(); at++) {
      if (!variables.get(at).contains(".Service.") && !variables.get(at).contains(".Task.Slot")) {
        spec.getContainerBuilder().setEnv(at, variables.get(at));
      }
    }
    return spec.build();
  }

  /** Whether the mount's files are local to a node. */
  public static boolean isNodeLocal(Mount mount) {
    Driver driver = mount.getVolumeOptions().getDriverConfig();
    return mount.getType() == Mount.Type.BIND || (mount.getType() == Mount.Type.VOLUME && !mount.getSource().isEmpty()
        && VolumeNames.isLocal(driver.getName(), driver.getOptionsMap()));
  }
}
