package io.swarmd.model.backup;

import io.swarmd.api.Annotations;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Mount;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.StackManifest;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.container.SharedNamespace;
import io.swarmd.model.data.HostPaths;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.network.FixedAddresses;
import io.swarmd.model.port.HostAddresses;
import io.swarmd.model.route.Route;
import io.swarmd.model.schedule.ExecJob;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.service.Stack;
import io.swarmd.model.startorder.StartOrder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names the parts of a stack's copy, which must neither write to the original's data nor get its traffic
 * (docs/services/stack-backups.md, "Copy a stack"). Pure.
 */
public record StackCopy(String original, String name) {

  /** Followed by the copy's name and the original path, so that nested directories stay nested. */
  public static final String DIRECTORY = "/srv/swarmd-copies/";

  private static final Pattern SERVICE_NAME = Pattern.compile("\\{\\{ *\\.Service\\.Name *}}");
  private static final Pattern SOCKETS = Pattern.compile("/?|/var/?|(/var)?/run(/.*)?|.*\\.sock");
  private static final String TRAEFIK = "traefik.";

  /** The name of a service, a network or a volume in the copy. */
  public String renamed(String object) {
    return name + "_" + (object.startsWith(original + "_") ? object.substring(original.length() + 1) : object);
  }

  /** The name of a volume or a directory in the copy. */
  public String data(String home) {
    return VolumeNames.isDirectory(home) ? name + ":" + DIRECTORY + name + VolumeNames.source(home) : renamed(home);
  }

  /**
   * The copy of a whole stack.
   *
   * @param restored the original's names of the data that the copy has
   * @param isOpen whether it keeps its schedules, and may reach other systems and its node's sockets
   */
  public StackManifest manifest(StackManifest stack, Set<String> restored, boolean isOpen) {
    StackManifest.Builder copy = stack.toBuilder().clearServices().clearNetworks().clearBaselines();
    Map<String, String> networks = new HashMap<>();
    stack.getNetworksMap().forEach((key, spec) -> {
      if (Stack.of(spec.getAnnotations()).equals(original)) {
        networks.put(key, renamed(key));
        copy.putNetworks(renamed(key), network(spec, isOpen));
      }
    });
    for (ServiceSpec spec : stack.getServicesList()) {
      ServiceSpec service = service(spec, networks, restored);
      if (isOpen) {
        copy.addServices(service);
      } else if (!Schedule.isSet(spec.getAnnotations())) {
        copy.addServices(isolated(service, copy));
      }
    }
    return copy.build();
  }

  private ServiceSpec isolated(ServiceSpec service, StackManifest.Builder stack) {
    ServiceSpec.Builder spec = service.toBuilder();
    ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder();
    spec.getAnnotationsBuilder().removeLabels(ExecJob.ENABLED);
    List<Mount> mounts = container.getMountsList().stream().filter(mount -> !reachesNode(mount)).toList();
    container.removeLabels(ExecJob.ENABLED).clearMounts().addAllMounts(mounts);
    // Without a network, a task gets the Engine's default one.
    if (spec.getTask().getNetworksCount() == 0 && !spec.getAnnotations().containsLabels(SharedNamespace.NETWORK.label())) {
      NetworkSpec.Builder network = NetworkSpec.newBuilder();
      network.getAnnotationsBuilder().setName("default");
      if (!stack.containsNetworks(renamed("default"))) {
        stack.putNetworks(renamed("default"), network(network.build(), false));
      }
      spec.getTaskBuilder().addNetworksBuilder().setTarget(renamed("default"));
    }
    return spec.build();
  }

  /** A read-only mount does not protect a socket. */
  private static boolean reachesNode(Mount mount) {
    return mount.getType() == Mount.Type.BIND && HostPaths.isSystem(mount.getSource())
        && (!mount.getReadonly() || SOCKETS.matcher(mount.getSource()).matches());
  }

  /** The copy gets its own subnets. */
  private NetworkSpec network(NetworkSpec spec, boolean isOpen) {
    NetworkSpec.Builder copy = spec.toBuilder().clearIpam().setInternal(spec.getInternal() || !isOpen);
    copy.getAnnotationsBuilder().setName(renamed(spec.getAnnotations().getName())).putLabels(Stack.LABEL, name)
        .removeLabels(FixedAddresses.RESERVED_LABEL);
    return copy.build();
  }

  /**
   * @param networks the copy's by those of the original; it joins no others
   * @param restored the original's names of the data that the copy has
   */
  ServiceSpec service(ServiceSpec spec, Map<String, String> networks, Set<String> restored) {
    ServiceSpec.Builder copy = spec.toBuilder().clearNetworks();
    copy.getEndpointBuilder().clearPorts();
    copy.setAnnotations(labels(spec.getAnnotations()));
    copy.getTaskBuilder().clearNetworks();
    spec.getTask().getNetworksList().stream().filter(network -> networks.containsKey(network.getTarget()))
        .forEach(network -> copy.getTaskBuilder().addNetworks(network.toBuilder().clearAddresses()
            .setTarget(networks.get(network.getTarget()))));
    copy.getTaskBuilder().getContainerBuilder().putLabels(Stack.LABEL, name).clearMounts().addAllMounts(
        spec.getTask().getContainer().getMountsList().stream().map(mount -> mount(mount, spec, restored)).toList());
    if (spec.getTask().getContainer().getMountsList().stream().anyMatch(mount -> isCopied(mount, spec, restored)
        && mount.getType() == Mount.Type.BIND)) {
      copy.getAnnotationsBuilder().putLabels(ContainerSetting.CREATE_HOST_PATH.label(), "true");
    }
    return copy.build();
  }

  private Annotations labels(Annotations service) {
    Map<String, String> labels = new TreeMap<>(service.getLabelsMap());
    labels.keySet().removeIf(label -> label.startsWith(TRAEFIK)
        || Set.of(Route.LABEL, HostAddresses.LABEL, FixedAddresses.LABEL, ServiceOption.CONTAINER_NAME.label()).contains(label));
    labels.put(Stack.LABEL, name);
    Pattern ownService = Pattern.compile("(?<![\\w.-])" + Pattern.quote(original + "_"));
    Stream.concat(Stream.of(StartOrder.LABEL), Stream.of(SharedNamespace.values()).map(SharedNamespace::label))
        .forEach(label -> labels.computeIfPresent(label, (_, value) -> ownService.matcher(value).replaceAll(name + "_")));
    return service.toBuilder().setName(renamed(service.getName())).clearLabels().putAllLabels(labels).build();
  }

  /** Whether the copy has its own volume or directory in place of this one. */
  public boolean isCopied(Mount mount, ServiceSpec service, Set<String> restored) {
    if (mount.getSource().isEmpty() || (mount.getType() == Mount.Type.BIND && HostPaths.isSystem(mount.getSource()))) {
      return false;
    }
    return !mount.getReadonly() || VolumeNames.mounted(mount, service).stream().anyMatch(mounted -> restored.stream()
        .anyMatch(data -> data.equals(mounted) || (VolumeNames.isDirectory(data) && mounted.startsWith(data + "/"))));
  }

  private Mount mount(Mount mount, ServiceSpec service, Set<String> restored) {
    if (!isCopied(mount, service, restored)) {
      return mount;
    }
    String source = SERVICE_NAME.matcher(mount.getSource()).replaceAll(service.getAnnotations().getName());
    if (mount.getType() == Mount.Type.BIND) {
      return mount.toBuilder().setSource(DIRECTORY + name + source).build();
    }
    // A driver's options would lead to the original's files.
    Mount.Builder local = mount.toBuilder().setType(Mount.Type.VOLUME).setSource(renamed(source));
    local.getVolumeOptionsBuilder().clearDriverConfig().clearLabels().putLabels(Stack.LABEL, name);
    return local.build();
  }
}
