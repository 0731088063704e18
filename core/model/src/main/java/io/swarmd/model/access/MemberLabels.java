package io.swarmd.model.access;

import io.swarmd.api.Annotations;
import io.swarmd.api.Mount;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.service.Stack;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.sticky.Sticky;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The labels that swarmd, Engines or helpers act on, and which of them members may set (teams sheet, 3.3). */
final class MemberLabels {

  private static final String OURS = "swarmd.";
  private static final String OF_ENGINES = "com.docker.swarm.";
  private static final String OFELIA = "ofelia.";
  /** Ofelia's other labels run commands in its own container, in new ones, or with privileges. */
  private static final Pattern OF_OWN_TASKS = Pattern.compile(
      "ofelia\\.(enabled|job-exec\\.[^.]+\\.(?i:schedule|command|user|no-overlap|tty|environment|workdir|working-dir))");

  /** Labels of services. All others that begin with {@code swarmd.} are refused, and all on other objects. */
  static final Set<String> FREE = ours("rebalance replace-at-once warn-of-unknown-labels spread-by-reservation unlabelled-last"
      + " avoid registry-only built-image stopped host-ip schedule schedule.zone schedule.overlap schedule.late canary canary.for"
      + " canary.on-failure canary.errors update keep-old promote scale.cpu scale.memory scale.min scale.max shm-size"
      + " network-mode domainname create-host-path");
  static final Map<String, MemberFields.Check<String>> CHECKED = Map.of(
      StartOrder.LABEL, (member, _) -> startOrder(member),
      ContainerSetting.DEVICES.label(), (member, _) -> devices(member),
      ContainerSetting.GPUS.label(), (member, _) -> gpus(member),
      ContainerSetting.IPC.label(), (_, value) -> ownNamespace(ContainerSetting.IPC, value),
      ContainerSetting.CGROUP.label(), (_, value) -> ownNamespace(ContainerSetting.CGROUP, value),
      Sticky.LABEL, MemberLabels::sticky);
  /** These are refused like labels without a class. The list records that somebody has thought about them. */
  static final Set<String> FORBIDDEN = ours("privileged device-cgroup-rules runtime pid userns-mode uts cgroup-parent storage-opt"
      + " annotations blkio-config oom-kill-disable cpuset cpu-shares cpu-period cpu-quota cpu-rt-period cpu-rt-runtime cpu-count"
      + " cpu-percent selinux registry");

  /** In {@code allow.devices}. */
  static final String GPUS = "gpus";

  private MemberLabels() {}

  private static Set<String> ours(String names) {
    return Stream.of(names.split(" ")).map(name -> OURS + name).collect(Collectors.toUnmodifiableSet());
  }

  static Optional<String> ofService(Member member, Annotations service) {
    return Member.first(service.getLabelsMap().entrySet(), label -> FREE.contains(label.getKey()) ? Optional.empty()
        : CHECKED.containsKey(label.getKey()) ? CHECKED.get(label.getKey()).refusal(member, label.getValue())
        : refusal(member, label.getKey(), label.getValue()));
  }

  /** Of containers, volumes, networks, secrets and configs. */
  static Optional<String> ofOthers(Member member, Map<String, String> labels) {
    return Member.first(labels.entrySet(), label -> refusal(member, label.getKey(), label.getValue()));
  }

  private static Optional<String> refusal(Member member, String name, String value) {
    if (name.equals(Stack.LABEL)) {
      return value.isEmpty() || member.hasStack(value) ? Optional.empty() : Optional.of("set the label " + name + " to " + value);
    }
    boolean isRefused = name.startsWith(OURS) || name.startsWith(OF_ENGINES)
        || name.startsWith(OFELIA) && !OF_OWN_TASKS.matcher(name).matches();
    return !isRefused ? Optional.empty() : Optional.of("set the label " + name
        + (FREE.contains(name) || CHECKED.containsKey(name) ? " here: it is a label of services (deploy.labels)" : ""));
  }

  /** A service that waits shows the state of the other one. */
  private static Optional<String> startOrder(Member member) {
    Annotations service = member.service().getAnnotations();
    return Member.first(StartOrder.of(service), dependency -> {
      String name = dependency.name(service);
      return member.objects().serviceNamed(name).map(other -> member.owns(other.getSpec().getAnnotations()))
          .orElseGet(() -> member.ownsName(name)) ? Optional.empty()
          : Optional.of("wait for the service " + name + " (label " + StartOrder.LABEL + "): it is not its own");
    });
  }

  private static Optional<String> devices(Member member) {
    return Member.first(ContainerSetting.DEVICES.in(member.service().getAnnotations()).orElse(List.of()), device ->
        member.allow().getDevicesList().contains(device.source()) ? Optional.empty()
            : Optional.of("use the device " + device.source() + " (label " + ContainerSetting.DEVICES + ")"));
  }

  /** Other drivers, their options and names of CDI devices would reach any device. */
  private static Optional<String> gpus(Member member) {
    return Member.first(ContainerSetting.GPUS.in(member.service().getAnnotations()).orElse(List.of()), request ->
        member.allow().getDevicesList().contains(GPUS) && request.isOfKnownDriver() && request.options().isEmpty()
            && request.ids().stream().noneMatch(id -> id.contains("/")) ? Optional.empty()
            : Optional.of("use the GPUs " + request + " (label " + ContainerSetting.GPUS + ")"));
  }

  private static Optional<String> ownNamespace(ContainerSetting<String> setting, String value) {
    return List.of("", "private", "shareable", "none").contains(value.strip()) ? Optional.empty()
        : Optional.of("set the label " + setting + " to " + value);
  }

  /** A slot that moves takes its volumes along, which others may use too. */
  private static Optional<String> sticky(Member member, String value) {
    return Sticky.parse(value).orElse(Sticky.OFF) != Sticky.MOVE ? Optional.empty()
        : member.service().getTask().getContainer().getMountsList().stream()
            .filter(mount -> mount.getType() == Mount.Type.VOLUME).map(Mount::getSource)
            .filter(name -> !name.isEmpty() && !MemberData.isOwnVolume(member, name)).findFirst()
            .map(name -> "move the volume " + name + " (label " + Sticky.LABEL + "): it is not its own");
  }
}
