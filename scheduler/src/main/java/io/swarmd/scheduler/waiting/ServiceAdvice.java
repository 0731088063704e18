package io.swarmd.scheduler.waiting;

import io.swarmd.api.Annotations;
import io.swarmd.api.Mount;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.PortConfig;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.WaitingReason;
import io.swarmd.model.constraint.Constraint;
import io.swarmd.model.constraint.KnownKeys;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.network.HostNetwork;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.model.placement.RequestedNetworks.RequestedNetwork;
import io.swarmd.model.port.PortNumber;
import io.swarmd.model.rollout.RolloutText;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.schedule.ExecJob;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.schedule.ThirdPartyProgram;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.volume.RequestedVolume;
import io.swarmd.model.volume.VolumeSource;
import io.swarmd.scheduler.Standing;
import io.swarmd.scheduler.filter.Filters;
import io.swarmd.scheduler.filter.ReadyFilter;
import io.swarmd.scheduler.host.Charge;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.host.Hosts;
import io.swarmd.scheduler.volume.Volumes;
import io.swarmd.scheduler.waiting.WaitingReasons.Rejections;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import io.swarmd.store.data.Homes;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Warnings for a service that no node can run. They begin with what to do, as clients cut long texts off. */
final class ServiceAdvice {

  /** Directories that every machine has. */
  private static final List<String> STANDARD_DIRECTORIES =
      List.of("/bin", "/boot", "/dev", "/etc", "/lib", "/proc", "/run", "/sbin", "/sys", "/tmp", "/usr", "/var");

  private static final Volumes NO_VOLUMES = new Volumes(new Hosts());

  private ServiceAdvice() {}

  static List<String> of(Service service, StoreView view) {
    return Stream.of(TeamAdvice.of(service, view).stream(), onExecJobs(service, view), onScaling(service, view),
        onSchedule(service, view), onVolumes(service, view), onNodes(service, view).stream(),
        onNetworks(service, view).stream(), KnownKeys.spreadWarnings(service.getSpec().getTask().getPlacement()).stream(),
        RolloutText.advice(service).stream())
        .flatMap(texts -> texts).toList();
  }

  static Stream<String> onSchedule(Service service, StoreView view) {
    Annotations own = service.getSpec().getAnnotations();
    Optional<Service> helper = !Schedule.usesHelperLabels(own) ? Optional.empty()
        : view.all(Table.SERVICE).stream().filter(Schedule::runsHelper).findFirst();
    if (helper.isEmpty() && Schedule.usesHelperLabels(own)) {
      return nodeWith(ThirdPartyProgram.CRONJOB, view).map(node -> "remove the swarm-cronjob container on " + node
          + ", as managers run schedules themselves, in UTC by default; it starts this one until then")
          .or(() -> Schedule.warning(own)).stream();
    }
    return helper.isEmpty() ? Schedule.warning(own).stream() : Stream.of(
        "remove the service swarm-cronjob, as managers run schedules themselves; it starts this one until then"
            + zoneAdvice(helper.get()));
  }

  private static Optional<String> nodeWith(ThirdPartyProgram program, StoreView view) {
    return view.all(Table.NODE).stream().filter(program::runsOn).map(NodeName::of).sorted().findFirst();
  }

  /** A helper reads schedules in the zone of its variable TZ, and managers in UTC. */
  private static String zoneAdvice(Service helper) {
    return helper.getSpec().getTask().getContainer().getEnvList().stream()
        .filter(variable -> variable.matches("TZ=[\\w/+-]{1,40}") && !variable.matches("TZ=(Etc/)?UTC")).findFirst()
        .map(zone -> ". First put 'CRON_" + zone + " ' in front of each schedule without a zone: managers use UTC")
        .orElse("");
  }

  static Stream<String> onScaling(Service service, StoreView view) {
    if (!Scaling.isSet(service.getSpec().getAnnotations())) {
      return Stream.empty();
    }
    if (Scaling.usesHelperLabels(service.getSpec().getAnnotations())
        && view.all(Table.SERVICE).stream().anyMatch(Scaling::runsHelper)) {
      return Stream.of(
          "remove the service docker-swarm-autoscaler, as managers follow its labels themselves; it scales this one until then");
    }
    Optional<String> node = Scaling.usesHelperLabels(service.getSpec().getAnnotations())
        ? nodeWith(ThirdPartyProgram.AUTOSCALER, view) : Optional.empty();
    if (node.isPresent()) {
      return Stream.of("remove the docker-swarm-autoscaler container on " + node.get()
          + ", as managers follow its labels themselves; it scales this one until then");
    }
    return Scaling.parseError(service.getSpec()).or(() -> mayRunOnEngines(service, view) ? Optional.of(
        "keep its tasks on nodes that run swarmd: stock Docker Engines send no usage data, so it cannot scale down there")
        : Optional.empty()).stream();
  }

  private static boolean mayRunOnEngines(Service service, StoreView view) {
    List<Constraint> constraints = Constraint.parseOrNone(service.getSpec().getTask().getPlacement().getConstraintsList());
    return view.all(Table.NODE).stream().filter(ReadyFilter::ready)
        .anyMatch(node -> NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE && Constraint.allMatch(constraints, node));
  }

  static Stream<String> onExecJobs(Service service, StoreView view) {
    Stream<String> wrong = ExecJob.warnings(service.getSpec()).stream();
    if (ExecJob.of(service.getSpec()).isEmpty()) {
      return wrong;
    }
    Optional<Service> helper = view.all(Table.SERVICE).stream().filter(ExecJob::runsHelper).findFirst();
    if (helper.isPresent()) {
      return Stream.concat(wrong, Stream.of("remove the service ofelia, as managers run its job-exec labels themselves; it runs "
          + "those of its own node until then" + zoneAdvice(helper.get())));
    }
    return mayRunOnEngines(service, view) ? Stream.concat(wrong, Stream.of(
        "keep a task on a node that runs swarmd: the commands of ofelia's labels cannot run in tasks on stock Docker Engines"))
        : wrong;
  }

  /** Names the cluster volumes that do not exist. Stacks cannot create them. */
  static Stream<String> onVolumes(Service service, StoreView view) {
    return service.getSpec().getTask().getContainer().getMountsList().stream()
        .filter(mount -> mount.getType() == Mount.Type.CLUSTER).map(Mount::getSource).distinct().map(VolumeSource::of)
        .filter(source -> view.all(Table.VOLUME).stream().noneMatch(volume -> source.includes(volume.getSpec())))
        .map(source -> source.isGroup() ? "create a cluster volume with --group " + source.name() + ": there is none"
            : "create the cluster volume " + source.name() + ": it does not exist");
  }

  /** Ignores what other tasks reserve. Empty when a node could run the service, and while no node is up. */
  static Optional<String> onNodes(Service service, StoreView view) {
    List<Node> up = view.all(Table.NODE).stream().filter(node -> ReadyFilter.ready(node) || isReconnecting(node)).toList();
    if (up.isEmpty()) {
      return Optional.empty();
    }
    Task asking = NodeRules.taskOf(service);
    CapableNodes capable = CapableNodes.of(asking, up, Set.of());
    if (capable.isRuledOutByConstraints() && ServiceOption.WARN_OF_UNKNOWN_LABELS.isOn(service.getSpec())) {
      return Optional.empty(); // warned elsewhere
    }
    return capable.obstacle().or(() -> ofDirectories(service.getSpec(), asking, capable.nodes(), view));
  }

  /** After a leader change, a node's state is unknown until it has found the new leader. */
  private static boolean isReconnecting(Node node) {
    return node.getStatus().getState() == NodeStatus.State.UNKNOWN && node.hasDescription()
        && node.getSpec().getAvailability() == NodeSpec.Availability.ACTIVE;
  }

  /** Engines refuse to mount a directory that their machine does not have. */
  private static Optional<String> ofDirectories(ServiceSpec spec, Task task, List<Node> nodes, StoreView view) {
    if (nodes.size() < 2 || !Homes.of(task.toBuilder().setSlot(1).build(), view).isEmpty()) {
      return Optional.empty();
    }
    Predicate<Mount> isMade = mount -> STANDARD_DIRECTORIES.stream()
        .noneMatch(directory -> mount.getSource().equals("/") || (mount.getSource() + "/").startsWith(directory + "/"));
    return task.getSpec().getContainer().getMountsList().stream()
        .filter(mount -> mount.getType() == Mount.Type.BIND && !mount.getBindOptions().getCreatemountpoint())
        .filter(mount -> !VolumeNames.hasOptedOut(mount, spec))
        .filter(isMade).findFirst().map(mount -> "have " + mount.getSource() + " on all " + nodes.size()
            + " nodes that may run this, or choose one (--constraint node.hostname==NAME): a mount uses the directory of the "
            + "machine where the task runs");
  }

  /** Empty also when no node could run the service without networks and ports, as {@link #onNodes} then says why. */
  static Optional<String> onNetworks(Service service, StoreView view) {
    Task plain = withoutConnections(service);
    Task task = connected(plain, service.getSpec(), view);
    if (task.equals(plain)) {
      return Optional.empty();
    }
    Optional<String> contradiction = HostNetwork.conflict(task);
    if (contradiction.isPresent()) {
      return contradiction;
    }
    Collection<Host> hosts = hosts(task, view).all().stream().filter(Host::present).toList();
    Optional<Team> team = Teams.of(service, view);
    Rejections rejections = Rejections.of(task, hosts, NO_VOLUMES, team);
    if (rejections.fitting() > 0) {
      return betweenMachines(task, hosts);
    }
    return Rejections.of(plain, hosts, NO_VOLUMES, team).fitting() == 0 ? Optional.empty()
        : Optional.of(text(rejections) + "; its tasks wait for one" + workaround(task));
  }

  /** Docker Engines announce only the IPv4 addresses of their tasks. */
  private static Optional<String> betweenMachines(Task task, Collection<Host> hosts) {
    Filters filters = Filters.of(task);
    return RequestedNetwork.of(task).stream().filter(RequestedNetwork::ipv6).findFirst()
        .filter(network -> hosts.stream()
            .anyMatch(host -> host.carrier() == NetworkCarrier.DOCKER_ENGINE && filters.firstFailed(host) < 0))
        .map(network ->
            "network " + network.name() + ": tasks on Docker Engines reach those of other machines by IPv4 only");
  }

  private static Task withoutConnections(Service service) {
    Task.Builder task = Task.newBuilder().setServiceId(service.getId()).setSpec(service.getSpec().getTask());
    task.getSpecBuilder().clearResources().getPlacementBuilder().clearMaxReplicas();
    if (!RequestedVolume.of(task.getSpec()).isEmpty()) {
      List<Mount> others = task.getSpec().getContainer().getMountsList().stream()
          .filter(mount -> mount.getType() != Mount.Type.CLUSTER).toList();
      task.getSpecBuilder().getContainerBuilder().clearMounts().addAllMounts(others);
    }
    return task.build();
  }

  private static String text(Rejections rejections) {
    return Filters.noSuitableNode(
        rejections.reasons().stream().map(WaitingReason::getReason).collect(Collectors.joining("; ")));
  }

  private static String workaround(Task task) {
    List<RequestedNetwork> networks = RequestedNetwork.of(task);
    return !networks.isEmpty() && networks.stream().allMatch(RequestedNetwork::isIngress)
        ? ", while ports published with mode=host would not need it" : "";
  }

  /**
   * The task as it will be once its networks and ports are allocated. Omits new encrypted networks whose encryption method is not
   * yet decided.
   */
  static Task connected(Task plain, ServiceSpec spec, StoreView view) {
    List<PortConfig> ports = spec.getEndpoint().getPortsList();
    List<NetworkAttachmentConfig> requested = NetworkTraits.requestedBy(spec);
    Stream<Network> ingress = ports.stream().noneMatch(port -> port.getPublishMode() == PublishMode.INGRESS)
        ? Stream.empty() : view.all(Table.NETWORK).stream().filter(NetworkTraits::ingress).limit(1);
    Task.Builder task = plain.toBuilder();
    Stream.concat(ingress, requested.stream().flatMap(network -> view.get(Table.NETWORK, network.getTarget()).stream()))
        .filter(network -> network.hasDriverState() || !NetworkTraits.encrypted(network))
        .forEach(network -> task.addNetworksBuilder().setNetwork(network));
    if (!ports.isEmpty()) {
      task.getEndpointBuilder().addAllPorts(ports);
    }
    return task.build();
  }

  /** The nodes with the tasks of other services that publish ports on them. All other tasks are ignored. */
  private static Hosts hosts(Task task, StoreView view) {
    Hosts hosts = new Hosts();
    view.all(Table.NODE).forEach(hosts::describe);
    if (!PortNumber.onHost(task.getEndpoint()).isEmpty()) {
      view.all(Table.TASK).stream()
          .filter(other -> Standing.of(other) == Standing.PLACED && !other.getServiceId().equals(task.getServiceId()))
          .forEach(other -> hosts.charge(other.getNodeId(), Charge.of(other, false)));
    }
    return hosts;
  }
}
