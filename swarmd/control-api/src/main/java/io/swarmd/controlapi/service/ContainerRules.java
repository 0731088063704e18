package io.swarmd.controlapi.service;

import com.google.common.base.Ascii;
import com.google.protobuf.Duration;
import io.swarmd.api.Annotations;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.HealthConfig;
import io.swarmd.api.Mount;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Platform;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.call.Spans;
import io.swarmd.model.expansion.TaskTemplates;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.volume.VolumeSource;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Validates container specs (control sheet, 7.1). Pure. */
final class ContainerRules {

  private static final java.time.Duration SHORTEST = java.time.Duration.ofMillis(1);
  /** Linux starts no program with a longer argument or variable. Its limit of 128 KiB includes the final NUL. */
  private static final int MAX_STRING_BYTES = (128 << 10) - 1;
  private static final int MAX_NAME_LENGTH = 100;

  private ContainerRules() {}

  static void check(TaskSpec task, Annotations service) {
    ContainerSpec container = expanded(task, service);
    checkImage(container.getImage());
    checkMounts(container.getMountsList());
    task.getContainer().getMountsList().stream().filter(mount -> mount.getType() == Mount.Type.CLUSTER)
        .forEach(ContainerRules::checkClusterMount);
    checkHealth(container.getHealthcheck());
    container.getEnvList().forEach(variable -> checkLength("environment variable " + variable.split("=", 2)[0], variable));
    container.getCommandList().forEach(word -> checkLength("an argument of the entrypoint", word));
    container.getArgsList().forEach(word -> checkLength("an argument of the command", word));
  }

  private static void checkLength(String name, String text) {
    int bytes = text.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > MAX_STRING_BYTES) {
      throw Refusal.invalidArgument(Ascii.truncate(name, MAX_NAME_LENGTH, "...") + " has " + Amounts.bytes(bytes)
          + ", and Linux allows less than 128 KiB: put the value into a config or secret");
    }
  }

  /** Expands the templates for an example task, so that invalid templates are refused now. */
  private static ContainerSpec expanded(TaskSpec spec, Annotations service) {
    if (!TaskTemplates.in(spec.getContainer())) {
      return spec.getContainer();
    }
    Task task = Task.newBuilder()
        .setId("taskid").setServiceId("serviceid").setNodeId("nodeid").setSlot(1)
        .setServiceAnnotations(service).setSpec(spec)
        .build();
    NodeDescription node = NodeDescription.newBuilder()
        .setHostname("nodehostname")
        .setPlatform(Platform.newBuilder().setArchitecture("architecture").setOs("os"))
        .build();
    try {
      return TaskTemplates.expand(task, node).getSpec().getContainer();
    } catch (IllegalArgumentException refused) {
      throw Refusal.invalidArgument(refused.getMessage());
    }
  }

  private static void checkImage(String image) {
    if (image.isEmpty()) {
      throw Refusal.invalidArgument("ContainerSpec: image reference must be provided");
    }
    if (!ImageName.valid(image)) {
      throw Refusal.invalidArgument("ContainerSpec: \"" + image + "\" is not a valid repository/tag");
    }
  }

  private static void checkMounts(List<Mount> mounts) {
    Set<String> targets = new HashSet<>();
    for (Mount mount : mounts) {
      if (!targets.add(mount.getTarget())) {
        throw Refusal.invalidArgument("ContainerSpec: duplicate mount point: " + mount.getTarget());
      }
    }
  }

  /** @param mount as given, without expanded templates: the scheduler chooses the volume by it */
  private static void checkClusterMount(Mount mount) {
    String source = mount.getSource();
    if (VolumeSource.of(source).name().isEmpty()) {
      throw Refusal.invalidArgument("ContainerSpec: mount " + mount.getTarget()
          + ": a mount of type cluster needs a source, the name of a cluster volume or group:NAME");
    }
    if (mount.getTarget().isEmpty()) {
      throw Refusal.invalidArgument("ContainerSpec: mount of the cluster volume " + source
          + " needs a target, the path in the container");
    }
    if (source.contains("{{")) {
      throw Refusal.invalidArgument("ContainerSpec: mount " + mount.getTarget() + ": the source " + source
          + " of a cluster volume cannot be a template; for a volume for each task, give the volumes one group and mount group:NAME");
    }
  }

  private static void checkHealth(HealthConfig health) {
    checkSpan("Interval", health.getInterval());
    checkSpan("Timeout", health.getTimeout());
    checkSpan("StartPeriod", health.getStartPeriod());
    checkSpan("StartInterval", health.getStartInterval());
    if (health.getRetries() < 0) {
      throw Refusal.invalidArgument("ContainerSpec: Retries in HealthConfig cannot be negative");
    }
  }

  private static void checkSpan(String name, Duration given) {
    if (Spans.setButBelow(given, SHORTEST)) {
      throw Refusal.invalidArgument("ContainerSpec: " + name + " in HealthConfig cannot be less than 1ms");
    }
  }

  /**
   * Whether a text is a valid name of an image: an optional host, a lower-case path, an optional tag and digest. 64 hex digits
   * alone are an id and not a name.
   */
  private static final class ImageName {

    private static final String DOMAIN_PART = "(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9])";
    private static final String DOMAIN =
        "(?:" + DOMAIN_PART + "(?:\\." + DOMAIN_PART + ")*|\\[[a-fA-F0-9:]+\\])(?::[0-9]+)?";
    private static final String PATH_PART = "[a-z0-9]+(?:(?:\\.|_|__|-+)[a-z0-9]+)*";
    private static final String TAG = "[\\w][\\w.-]{0,127}";
    private static final String DIGEST = "(?:sha256:[a-f0-9]{64}|sha384:[a-f0-9]{96}|sha512:[a-f0-9]{128})";
    private static final Pattern NAMED = Pattern.compile("(?:" + DOMAIN + "/)?(?<path>" + PATH_PART + "(?:/" + PATH_PART
        + ")*)(?::" + TAG + ")?(?:@" + DIGEST + ")?");
    private static final Pattern ID = Pattern.compile("[a-f0-9]{64}");
    private static final int PATH_BYTES = 255;
    /** The maximum length of host, path, tag and digest; longer texts are not parsed. */
    private static final int MAX_BYTES = 2 * PATH_BYTES + 300;

    private ImageName() {}

    static boolean valid(String image) {
      if (image.length() > MAX_BYTES || ID.matcher(image).matches()) {
        return false;
      }
      Matcher named = NAMED.matcher(image);
      return named.matches() && named.group("path").length() <= PATH_BYTES;
    }
  }
}
