package io.swarmd.web.entry;

import io.swarmd.api.Annotations;
import io.swarmd.api.ConfigReference;
import io.swarmd.api.Endpoint.VirtualIP;
import io.swarmd.api.Mount;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Resources;
import io.swarmd.api.SecretReference;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.v1.Rollout;
import io.swarmd.api.v1.ScalingStatus;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.engine.PluginRuntime;
import io.swarmd.model.port.PublishedRange;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.scaling.ScalingText;
import io.swarmd.model.service.ServiceMode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A service as JSON, without its command, environment and mounts other than those of cluster volumes: they may contain passwords
 * that not all users of the web UI may see.
 */
public final class ServiceEntry {

  private ServiceEntry() {}

  /** @param isForeign whether the reader may neither change the service nor read its log */
  public static String of(Service service, boolean isForeign, List<String> routeSecretIds) {
    ServiceSpec spec = service.getSpec();
    TaskSpec task = spec.getTask();
    Entry entry = Entry.of(spec.getAnnotations()).flag("foreign", isForeign)
        .text("image", PluginRuntime.imageOrPlugin(task).replaceFirst("@sha256:.*", ""))
        .text("mode", ServiceMode.of(service).name().toLowerCase(Locale.ROOT).replace('_', '-'))
        .number("replicas", spec.hasReplicatedJob() ? spec.getReplicatedJob().getMaxConcurrent()
            : spec.getReplicated().getReplicas())
        .number("completions", spec.getReplicatedJob().getTotalCompletions())
        .texts("ports", PublishedRange.of(service.getEndpoint().getPortsList(), Annotations.getDefaultInstance()).stream()
            .map(ServiceEntry::port).toList())
        .pairs("networks", networks(service))
        .texts("secrets", Stream.concat(task.getContainer().getSecretsList().stream().map(SecretReference::getSecretId),
            routeSecretIds.stream()).distinct().toList())
        .texts("configs", task.getContainer().getConfigsList().stream().map(ConfigReference::getConfigId).toList())
        .texts("volumes", task.getContainer().getMountsList().stream().filter(mount -> mount.getType() == Mount.Type.CLUSTER)
            .map(Mount::getSource).toList())
        .texts("constraints", task.getPlacement().getConstraintsList())
        .text("sticky", Sticky.isOn(spec) ? Sticky.of(spec).name().toLowerCase(Locale.ROOT) : "")
        .number("version", service.getSpecVersion().getIndex()).flag("rollback", service.hasPreviousSpec())
        .time("made", service.getMeta().getCreatedAt());
    Resources reserved = task.getResources().getReservations();
    Resources limits = task.getResources().getLimits();
    entry.number("reservedCpus", reserved.getNanoCpus()).number("reservedMemory", reserved.getMemoryBytes())
        .number("cpuLimit", limits.getNanoCpus()).number("memoryLimit", limits.getMemoryBytes());
    scaling(service, entry);
    if (service.hasUpdateStatus()) {
      UpdateStatus update = service.getUpdateStatus();
      entry.word("update", update.getState()).text("updateMessage", update.getMessage())
          .time("updateBegan", update.getStartedAt()).time("updateEnded", update.getCompletedAt());
    }
    if (service.hasRollout()) {
      rollout(entry, service.getRollout()).flag("countsErrors", spec.getAnnotations().containsLabels(RolloutPolicy.ERRORS));
    }
    return entry.toString();
  }

  /** The page finds the roles of tasks by these, so that a promotion sends one service and not all its tasks. */
  private static Entry rollout(Entry entry, Rollout rollout) {
    Rollout.Trial trial = rollout.getTrial();
    return entry.number("servingSet", rollout.getServingSet()).number("nextSet", rollout.getNextSet())
        .flag("keeps", rollout.hasKept()).flag("trial", rollout.hasTrial()).number("trialVersion", trial.getVersion())
        .flag("ofDeploy", rollout.getOfDeploy()).text("trialFailure", trial.getFailure()).texts("canaries", Stream.concat(
            trial.getCanarySlotsList().stream().map(String::valueOf), trial.getCanaryNodesList().stream()).toList());
  }

  private static void scaling(Service service, Entry entry) {
    ScalingText.reason(service).ifPresent(reason -> entry.text("scaleReason", reason));
    Scaling.of(service.getSpec()).ifPresent(scaling -> {
      ScalingStatus status = service.getScaling();
      entry.text("scaleRule", ScalingText.rule(scaling)).number("scaleMin", scaling.min()).number("scaleMax", scaling.max())
          .flag("scaleAtMax", status.getReason() == ScalingStatus.Reason.AT_MAX);
      scaling.targets().forEach(target -> entry.number(switch (target.kind()) {
        case CPU -> "scaleCpu";
        case MEMORY -> "scaleMemory";
        case REQUESTS -> "scaleRequests";
      }, target.percent()));
      if (status.hasLastChange()) {
        entry.text("scaleChange", ScalingText.change(status.getLastChange()))
            .time("scaleChanged", status.getLastChange().getAt());
      }
    });
  }

  /** Formats a port as docker does: {@code 8080->80/tcp}. */
  private static String port(PublishedRange range) {
    return range.ports().first() == 0 ? range.targets().toString()
        : range.ports().numbers() + "->" + range.targets() + (range.mode() == PortConfig.PublishMode.HOST ? " (host)" : "");
  }

  /** Returns the service's virtual IP by network id; empty for a network where it has none. */
  private static Map<String, String> networks(Service service) {
    List<NetworkAttachmentConfig> asked = service.getSpec().getTask().getNetworksCount() > 0
        ? service.getSpec().getTask().getNetworksList() : service.getSpec().getNetworksList();
    Map<String, String> addresses = new LinkedHashMap<>();
    asked.forEach(network -> addresses.put(network.getTarget(), ""));
    for (VirtualIP virtual : service.getEndpoint().getVirtualIpsList()) {
      addresses.put(virtual.getNetworkId(), virtual.getAddr().replaceFirst("/.*", ""));
    }
    return addresses;
  }
}
