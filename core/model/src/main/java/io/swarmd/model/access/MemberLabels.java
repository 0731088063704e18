package io.swarmd.model.access;

import io.swarmd.api.Annotations;
import io.swarmd.api.Mount;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.container.SharedNamespace;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.files.Upload;
import io.swarmd.model.label.KnownLabels;
import io.swarmd.model.label.Label;
import io.swarmd.model.label.Label.MemberAccess;
import io.swarmd.model.network.FixedAddresses;
import io.swarmd.model.route.HostNames;
import io.swarmd.model.route.Route;
import io.swarmd.model.service.Stack;
import io.swarmd.model.startorder.StartOrder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Checks which labels team members may set, of those that swarmd, Engines or ofelia act on (docs/reference/teams/fields.md, 3.3).
 */
final class MemberLabels {

  private static final String ENGINE_PREFIX = "com.docker.swarm.";
  private static final String OFELIA = "ofelia.";
  /** Ofelia's other labels run commands in its own container, in new ones, or with privileges. */
  private static final Pattern ALLOWED_OFELIA_LABELS = Pattern.compile(
      "ofelia\\.(enabled|job-exec\\.[^.]+\\.(?i:schedule|command|user|no-overlap|tty|environment|workdir|working-dir))");

  /** The rules for the labels that {@link KnownLabels} marks as checked. */
  static final Map<String, MemberFields.Check<String>> CHECKED = Map.of(
      StartOrder.LABEL, (member, _) -> startOrder(member),
      ContainerSetting.DEVICES.label(), (member, _) -> devices(member),
      ContainerSetting.GPUS.label(), (member, _) -> gpus(member),
      ContainerSetting.IPC.label(), (_, value) -> ownNamespace(ContainerSetting.IPC, value),
      ContainerSetting.CGROUP.label(), (_, value) -> ownNamespace(ContainerSetting.CGROUP, value),
      Route.LABEL, (member, _) -> routes(member),
      PlacementGroup.LABEL, (member, _) -> inStack(member, PlacementGroup.LABEL),
      SharedNamespace.NETWORK.label(), (member, _) -> sharedNetwork(member),
      FixedAddresses.LABEL, (member, _) -> MemberNetworks.fixedAddresses(member),
      Sticky.LABEL, MemberLabels::sticky);
  /** In {@code allow.devices}. */
  static final String GPUS = "gpus";

  private MemberLabels() {}

  static Optional<String> ofService(Member member, Annotations service) {
    return Member.first(service.getLabelsMap().entrySet(), label -> switch (access(label.getKey())) {
      case FREE -> Optional.empty();
      case CHECKED -> CHECKED.get(label.getKey()).refusal(member, label.getValue());
      case FORBIDDEN -> rejection(member, label.getKey(), label.getValue());
    });
  }

  private static MemberAccess access(String name) {
    return KnownLabels.ofServices(name).map(Label::members).orElse(MemberAccess.FORBIDDEN);
  }

  /** Checks labels of containers, volumes, networks, secrets and configs. There, members may only reserve addresses. */
  static Optional<String> ofOthers(Member member, Map<String, String> labels) {
    return Member.first(labels.entrySet(), label -> label.getKey().equals(FixedAddresses.RESERVED_LABEL) ? Optional.empty()
        : rejection(member, label.getKey(), label.getValue()));
  }

  /** As {@link #ofOthers}, but members control whether tasks are pinned to a volume's home, its backups, and uploads. */
  static Optional<String> ofLocalVolume(Member member, Map<String, String> labels) {
    return Member.first(labels.entrySet(), label ->
        label.getKey().equals(VolumeNames.LABEL) || label.getKey().equals(Upload.LABEL)
            || BackupLabels.ALL.contains(label.getKey()) ? Optional.empty()
            : rejection(member, label.getKey(), label.getValue()));
  }

  private static Optional<String> rejection(Member member, String name, String value) {
    if (name.equals(Stack.LABEL)) {
      return value.isEmpty() || member.hasStack(value) ? Optional.empty() : Optional.of("set the label " + name + " to " + value);
    }
    boolean isRejected = name.startsWith(Label.PREFIX) || name.startsWith(ENGINE_PREFIX)
        || name.startsWith(OFELIA) && !ALLOWED_OFELIA_LABELS.matcher(name).matches();
    return !isRejected ? Optional.empty() : Optional.of("set the label " + name
        + (access(name) != MemberAccess.FORBIDDEN ? " here: it is a label of services (deploy.labels)" : ""));
  }

  /** A waiting service reveals its dependency's state. */
  private static Optional<String> startOrder(Member member) {
    Annotations service = member.service().getAnnotations();
    return Member.first(StartOrder.of(service), dependency -> {
      String name = dependency.name(service);
      return member.objects().serviceNamed(name).map(other -> member.owns(other.getSpec().getAnnotations()))
          .orElseGet(() -> member.ownsName(name)) ? Optional.empty()
          : Optional.of("wait for the service " + name + " (label " + StartOrder.LABEL + "): it is not its own");
    });
  }

  /** Outside of stacks, all users have the same names of groups. */
  private static Optional<String> inStack(Member member, String label) {
    return Optional.of("set the label " + label + " outside of a stack")
        .filter(_ -> Stack.of(member.service().getAnnotations()).isEmpty());
  }

  /** An admin may have given a service of the team a network that members may not use, such as the host's. */
  private static Optional<String> sharedNetwork(Member member) {
    String name = SharedNamespace.NETWORK.owner(member.service().getAnnotations()).orElseThrow();
    String action = "use the network of service " + name + " (label " + SharedNamespace.NETWORK.label() + "): ";
    Optional<ServiceSpec> owner = member.objects().serviceNamed(name).map(Service::getSpec);
    if (!owner.map(spec -> member.owns(spec.getAnnotations())).orElseGet(() -> member.ownsName(name))) {
      return Optional.of(action + "it is not its own");
    }
    return owner.filter(spec -> SharedNamespace.NETWORK.owner(spec.getAnnotations()).isPresent()
        || !MemberNetworks.mayUseAll(member, spec)).map(_ -> action + "it is in a network that is neither its own nor allowed");
  }

  private static Optional<String> routes(Member member) {
    List<String> hosts = member.team().getHostsList();
    return Member.first(Route.of(member.service().getAnnotations()), route ->
        hosts.stream().noneMatch(allowed -> HostNames.includes(allowed, route.host()))
            ? Optional.of("use the host name " + route.host() + " (label " + Route.LABEL + "): the policy gives it "
                + (hosts.isEmpty() ? "no hosts" : String.join(", ", hosts)))
            : Member.first(route.secrets(), name -> MemberData.secretNamed(member, name)));
  }

  private static Optional<String> devices(Member member) {
    return Member.first(ContainerSetting.DEVICES.in(member.service().getAnnotations()).orElse(List.of()), device ->
        member.allow().getDevicesList().contains(device.source()) ? Optional.empty()
            : Optional.of("use the device " + device.source() + " (label " + ContainerSetting.DEVICES + ")"));
  }

  /** Other drivers, their options and names of CDI devices would reach any device. */
  private static Optional<String> gpus(Member member) {
    return Member.first(ContainerSetting.GPUS.in(member.service().getAnnotations()).orElse(List.of()), request ->
        member.allow().getDevicesList().contains(GPUS) && request.hasKnownDriver() && request.options().isEmpty()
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
