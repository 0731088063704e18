package io.swarmd.model.access;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Driver;
import io.swarmd.api.GenericResource;
import io.swarmd.api.ResourceRequirements;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.container.TaskGpus;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.resource.GenericResources;
import io.swarmd.model.schedule.ThirdPartyProgram;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Checks the fields that set a team member's container command and privileges (docs/reference/teams/fields.md, 3.2). */
final class MemberContainers {

  private static final ImageName HOST_IMAGE = ImageName.of("host");
  private static final String LIBRARY = "library/";
  /** Engines also accept an id prefix, older ones even a single character. */
  private static final Pattern IMAGE_ID = Pattern.compile("sha256:[0-9a-f]+|[0-9a-f]{1,64}");
  /** Every container has these unless it drops them, so adding one back gives nothing new. */
  private static final Set<String> DEFAULT_CAPABILITIES = Set.of("CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL",
      "NET_BIND_SERVICE", "SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT");
  /** Excludes those that raise a priority, or that apply per user to the whole host and are useless in containers. */
  private static final Set<String> ULIMITS =
      Set.of("as", "core", "cpu", "data", "fsize", "locks", "memlock", "nofile", "nproc", "rss", "stack");
  /** The Engine runs log drivers on the host, where other drivers open the addresses and files in their options. */
  private static final Set<String> LOG_DRIVERS = Set.of("", "json-file", "local", "none");
  private static final Set<String> LOG_OPTIONS = Set.of("max-size", "max-file", "compress", "mode", "max-buffer-size", "tag",
      "labels", "labels-regex", "env", "env-regex");

  private MemberContainers() {}

  static Optional<String> runtime(Member member, ServiceSpec spec) {
    return spec.getTask().hasContainer() ? Optional.empty() : Optional.of("run tasks without a container");
  }

  static Optional<String> image(Member member, ContainerSpec spec) {
    String text = spec.getImage().strip();
    if (text.isEmpty()) {
      return Optional.of("run tasks without an image");
    }
    ImageName image = ImageName.of(text.toLowerCase(Locale.ROOT));
    if (image.isOfRepository(HOST_IMAGE)) {
      return Optional.of("use the image " + text + ": it runs commands on the machine itself");
    }
    if (IMAGE_ID.matcher(text).matches()) {
      return Optional.of("use the image " + text + " by its id: write its name and tag");
    }
    if (ThirdPartyProgram.of(text).isPresent()) {
      return Optional.of("use the image " + text + ": it would take over the labels of all teams, which managers follow");
    }
    return isBuiltForOthers(member, image) ? Optional.of("use the image " + text + ": it is named after another team's stack")
        : Optional.empty();
  }

  /** Images that are built for a stack are called {@code STACK-SERVICE}, and by older programs {@code STACK_SERVICE}. */
  private static boolean isBuiltForOthers(Member member, ImageName image) {
    if (!image.host().equals(HOST_IMAGE.host()) || !image.path().startsWith(LIBRARY)) {
      return false;
    }
    return member.policy().ownerOfImage(image.path().substring(LIBRARY.length())).filter(team -> !member.is(team)).isPresent();
  }

  static Optional<String> capabilities(Member member, ContainerSpec spec) {
    return Member.first(spec.getCapabilityAddList(), added -> DEFAULT_CAPABILITIES.contains(capability(added))
        || member.allow().getCapabilitiesList().stream().anyMatch(allowed -> capability(allowed).equals(capability(added)))
        ? Optional.empty() : Optional.of("add the capability " + added));
  }

  private static String capability(String written) {
    String name = written.toUpperCase(Locale.ROOT);
    return name.startsWith("CAP_") ? name.substring("CAP_".length()) : name;
  }

  static Optional<String> sysctls(Member member, ContainerSpec spec) {
    return Member.first(spec.getSysctlsMap().keySet(), name ->
        member.allow().getSysctlsList().contains(name) ? Optional.empty() : Optional.of("set the sysctl " + name));
  }

  /** Nodes offer their GPUs as a generic resource, and give a task the devices that it has reserved. */
  static Optional<String> genericResource(Member member, GenericResource resource) {
    return !GenericResources.kind(resource).equals(TaskGpus.KIND) || member.allow().getDevicesList().contains(MemberLabels.GPUS)
        ? Optional.empty() : Optional.of("reserve GPUs (generic resource " + TaskGpus.KIND + ")");
  }

  static Optional<String> oomScore(Member member, ContainerSpec spec) {
    return spec.getOomScoreAdj() >= 0 ? Optional.empty()
        : Optional.of("set oom_score_adj below 0: the kernel would kill the tasks of others first");
  }

  static Optional<String> ulimit(Member member, ContainerSpec.Ulimit limit) {
    return ULIMITS.contains(limit.getName()) ? Optional.empty() : Optional.of("set the ulimit " + limit.getName());
  }

  /** Without the field a container may swap as much as its limit of memory. */
  static Optional<String> swap(Member member, ResourceRequirements resources) {
    long swap = resources.getSwapBytes().getValue();
    return member.team().getQuota().getMemoryBytes() == 0 || swap >= 0 && swap <= resources.getLimits().getMemoryBytes()
        ? Optional.empty() : Optional.of("set swap_bytes above the memory limit, as it has a memory quota");
  }

  static Optional<String> logs(Member member, Driver driver) {
    return !LOG_DRIVERS.contains(driver.getName())
        ? Optional.of("use the log driver " + driver.getName() + ", only json-file, local or none")
        : Member.first(driver.getOptionsMap().keySet(), option ->
            LOG_OPTIONS.contains(option) ? Optional.empty() : Optional.of("set the log option " + option));
  }
}
