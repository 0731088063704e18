package io.swarmd.scheduler.filter;

import io.swarmd.api.Resources;
import io.swarmd.api.Task;
import io.swarmd.api.v1.Team;
import io.swarmd.model.placement.NodeRule;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.model.port.PortNumber;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.resource.Available;
import io.swarmd.model.resource.GenericResources;
import io.swarmd.scheduler.host.GpuChoice;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.host.Hosts;
import io.swarmd.scheduler.volume.VolumeChoice;
import io.swarmd.scheduler.volume.Volumes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rules that a node must pass to get a task, in the order in which they are checked. The first that fails is the reason. */
public final class Filters {

  /**
   * Why a host is refused.
   *
   * @param filter the index of the rule
   * @param cause empty for rules with only one cause
   */
  public record Reason(int filter, String cause) implements Comparable<Reason> {

    @Override
    public int compareTo(Reason other) {
      return filter != other.filter ? Integer.compare(filter, other.filter) : cause.compareTo(other.cause);
    }
  }

  private static final Comparator<Map.Entry<Reason, Integer>> MOST_FREQUENT_FIRST =
      Map.Entry.<Reason, Integer>comparingByValue().reversed().thenComparing(Map.Entry.comparingByKey());
  private static final int MAX_REASONS = 10;
  /** In characters. */
  private static final int MAX_REQUEST_LENGTH = 200;

  private final List<Filter> filters;
  /** The index of the rule for constraints, or -1. */
  private final int constraints;
  private final int disk;
  private final LongSupplier position;

  private Filters(List<Filter> filters, int constraints, int disk, LongSupplier position) {
    this.constraints = constraints;
    this.disk = disk;
    this.filters = filters;
    this.position = position;
  }

  /** For tasks without cluster volumes: no node has those of others. */
  public static Filters of(Task task) {
    return of(task, new Volumes(new Hosts()));
  }

  /** For a task of no team. */
  public static Filters of(Task task, Volumes volumes) {
    return of(task, volumes, Optional.empty());
  }

  public static Filters of(Task task, Volumes volumes, Optional<Team> team) {
    Optional<ClusterVolumeFilter> ofVolumes = ClusterVolumeFilter.of(task, volumes);
    List<Filter> filters = new ArrayList<>(List.of(new ReadyFilter(task)));
    int constraints = -1;
    int disk = -1;
    for (NodeRules kind : NodeRules.values()) {
      Optional<NodeRule> rule = kind.of(task, team);
      // The rules that depend on a host's tasks go between the others, in SwarmKit's order.
      switch (kind) {
        case PLUGINS -> ResourceFilter.of(task).ifPresent(filters::add);
        case CONSTRAINTS -> constraints = rule.isPresent() ? filters.size() : -1;
        case DISK -> disk = rule.isPresent() ? filters.size() : -1;
        case CONTAINER -> {
          HostPortFilter.of(task).ifPresent(filters::add);
          MaxReplicasFilter.of(task).ifPresent(filters::add);
        }
        case SETTINGS -> ofVolumes.ifPresent(filters::add);
        default -> { }
      }
      rule.ifPresent(one -> filters.add(kind == NodeRules.SETTINGS ? new GpuFilter(one, GpuChoice.of(task)) : new OfNode(one)));
    }
    if (JobFilter.appliesTo(task)) {
      filters.add(new JobFilter());
    }
    return new Filters(filters, constraints, disk, ofVolumes.isPresent() ? volumes::position : () -> 0);
  }

  /** Changes when hosts that have not changed may fit, or fit no more. */
  public long position() {
    return position.getAsLong();
  }

  /** The error of a task that fits on no node. There are no reasons when there are no nodes. */
  public static String noSuitableNode(String reasons) {
    return reasons.isEmpty() ? "no suitable node" : "no suitable node (" + reasons + ")";
  }

  /** The error of a task that all hosts refuse. */
  public String noSuitableNode(Map<Reason, Integer> refusedHosts) {
    return withAsked(refusedHosts.entrySet().stream().sorted(MOST_FREQUENT_FIRST).map(Map.Entry::getKey),
        noSuitableNode(explain(refusedHosts)));
  }

  /** Puts what the task asks for in front of the text, by the first reason that names it. */
  public String withAsked(Stream<Reason> reasons, String text) {
    return reasons.map(reason -> filters.get(reason.filter()).asksFor()).filter(asked -> !asked.isEmpty()).findFirst()
        .map(asked -> asked.substring(0, Math.min(asked.length(), MAX_REQUEST_LENGTH)) + ": " + text).orElse(text);
  }

  /** The code for a task that hosts refuse. Missing resources come first, as they hide whether a host meets later rules. */
  public ReasonCode code(List<Reason> reasons) {
    if (reasons.stream().anyMatch(reason -> filters.get(reason.filter()) instanceof ResourceFilter)) {
      return ReasonCode.NO_RESOURCES;
    }
    if (reasons.stream().anyMatch(reason -> reason.filter() == disk)) {
      return ReasonCode.DISK_FULL;
    }
    return reasons.stream().anyMatch(reason -> reason.filter() == constraints) ? ReasonCode.CONSTRAINTS_UNMET : ReasonCode.OTHER;
  }

  public int count() {
    return filters.size();
  }

  /** The index of the first rule that the host fails, or -1. */
  public int firstFailed(Host host) {
    for (int i = 0; i < filters.size(); i++) {
      if (!filters.get(i).passes(host)) {
        return i;
      }
    }
    return -1;
  }

  /** Whether the host would fit if it had enough free resources. */
  public boolean passesWithMoreRoom(Host host) {
    return filters.stream().allMatch(filter -> filter instanceof ResourceFilter || filter.passes(host));
  }

  /** What exactly is missing on a host that fails the rule. */
  public String detail(int filter, Host host) {
    return filters.get(filter).detail(host);
  }

  /** Why the host fails the rule. */
  public Reason reason(int filter, Host host) {
    return new Reason(filter, filters.get(filter).cause(host));
  }

  /** Begins with the cause, as clients cut long texts off. */
  public String explain(Reason reason, int refusedHosts) {
    String why = filters.get(reason.filter()).explain(refusedHosts);
    return reason.cause().isEmpty() ? why : reason.cause() + ": " + why;
  }

  /** All reasons with their numbers of hosts, the most frequent first. */
  public String explain(Map<Reason, Integer> refusedHosts) {
    String text = refusedHosts.entrySet().stream()
        .sorted(MOST_FREQUENT_FIRST)
        .limit(MAX_REASONS).map(entry -> explain(entry.getKey(), entry.getValue())).collect(Collectors.joining("; "));
    int more = refusedHosts.size() - MAX_REASONS;
    return more > 0 ? text + "; and " + more + " more reasons" : text;
  }

  /** The node has as much free as the task reserves. */
  private record ResourceFilter(Resources reserved) implements Filter {

    static Optional<ResourceFilter> of(Task task) {
      return Optional.of(Available.reservedBy(task.getSpec())).filter(Available::asksForAny).map(ResourceFilter::new);
    }

    @Override
    public boolean passes(Host host) {
      return host.available().covers(reserved);
    }

    @Override
    public String asksFor() {
      List<String> asked = new ArrayList<>();
      if (reserved.getMemoryBytes() > 0) {
        asked.add(Amounts.bytes(reserved.getMemoryBytes()) + " of memory");
      }
      if (reserved.getNanoCpus() > 0) {
        asked.add(Amounts.cpus(reserved.getNanoCpus()) + " CPUs");
      }
      reserved.getGenericList().stream().map(GenericResources::kind).distinct().forEach(asked::add);
      return String.join(", ", asked);
    }

    @Override
    public String detail(Host host) {
      Available left = host.available();
      List<String> shortages = new ArrayList<>();
      if (reserved.getNanoCpus() > left.nanoCpus()) {
        shortages.add(Amounts.cpus(left.nanoCpus()) + " of " + Amounts.cpus(reserved.getNanoCpus()) + " CPUs left");
      }
      if (reserved.getMemoryBytes() > left.memoryBytes()) {
        shortages.add(Amounts.bytes(left.memoryBytes()) + " of " + Amounts.bytes(reserved.getMemoryBytes())
            + " of memory left");
      }
      reserved.getGenericList().stream().filter(one -> !GenericResources.enough(left.generic(), List.of(one)))
          .forEach(one -> shortages.add("not enough " + GenericResources.kind(one) + " left"));
      return String.join(", ", shortages);
    }

    @Override
    public String explain(int refusedNodes) {
      return Filter.onNodes("insufficient resources", refusedNodes);
    }
  }

  /** A rule that only needs the node. */
  record OfNode(NodeRule rule) implements Filter {

    @Override
    public boolean passes(Host host) {
      return rule.passes().test(host.node());
    }

    @Override
    public String asksFor() {
      return rule.requirement();
    }

    @Override
    public String cause(Host host) {
      return rule.cause().apply(host.node());
    }

    @Override
    public String detail(Host host) {
      return rule.detail().apply(host.node());
    }

    @Override
    public String explain(int refusedNodes) {
      return Filter.onNodes(rule.failure(), refusedNodes);
    }
  }

  /** The node has what the service's labels ask for, and other tasks leave enough of its GPUs. */
  record GpuFilter(NodeRule settings, GpuChoice gpus) implements Filter {

    @Override
    public boolean passes(Host host) {
      return cause(host).isEmpty();
    }

    @Override
    public String asksFor() {
      return settings.requirement();
    }

    @Override
    public String cause(Host host) {
      String missing = settings.cause().apply(host.node());
      return missing.isEmpty() ? gpus.rejectionReason(host).orElse("") : missing;
    }

    @Override
    public String explain(int refusedNodes) {
      return Filter.onNodes(settings.failure(), refusedNodes);
    }
  }

  /** No other task on the node has the ports that the task publishes in host mode. */
  private record HostPortFilter(List<PortNumber> ports) implements Filter {

    static Optional<HostPortFilter> of(Task task) {
      List<PortNumber> ports = PortNumber.onHost(task.getEndpoint());
      return ports.isEmpty() ? Optional.empty() : Optional.of(new HostPortFilter(ports));
    }

    @Override
    public boolean passes(Host host) {
      return ports.stream().noneMatch(host::portTaken);
    }

    @Override
    public String asksFor() {
      return ports.stream().map(HostPortFilter::name).collect(Collectors.joining(", ", "port ", ""));
    }

    private static String name(PortNumber port) {
      return port.number() + "/" + port.protocol().name().toLowerCase(Locale.ROOT);
    }

    @Override
    public String detail(Host host) {
      return host.charges().stream().flatMap(charge -> charge.hostPorts().stream().filter(ports::contains)
              .map(port -> name(port) + " is held by task "
                  + charge.taskId()))
          .sorted().collect(Collectors.joining(", "));
    }

    @Override
    public String explain(int refusedNodes) {
      return Filter.onNodes("host-mode port already in use", refusedNodes);
    }
  }

  /** The node runs fewer tasks of the service than the most per node. Each set of a blue-green update has that many. */
  private record MaxReplicasFilter(String serviceId, long taskSet, long maxReplicas) implements Filter {

    static Optional<MaxReplicasFilter> of(Task task) {
      long maxReplicas = task.getSpec().getPlacement().getMaxReplicas();
      return maxReplicas == 0 ? Optional.empty()
          : Optional.of(new MaxReplicasFilter(task.getServiceId(), task.getTaskSet(), maxReplicas));
    }

    @Override
    public boolean passes(Host host) {
      return Long.compareUnsigned(host.activeOf(serviceId, taskSet), maxReplicas) < 0;
    }

    @Override
    public String asksFor() {
      return "at most " + Long.toUnsignedString(maxReplicas) + " per node";
    }

    @Override
    public String detail(Host host) {
      return "runs " + host.activeOf(serviceId, taskSet) + " of at most " + Long.toUnsignedString(maxReplicas);
    }

    /** SwarmKit has this text, and clients may look for it. */
    @Override
    public String explain(int refusedNodes) {
      return "max replicas per node limit exceed";
    }
  }

  /** The node can have all cluster volumes that the task mounts. */
  private record ClusterVolumeFilter(VolumeChoice volumes) implements Filter {

    static Optional<ClusterVolumeFilter> of(Task task, Volumes volumes) {
      return VolumeChoice.of(task, volumes).map(ClusterVolumeFilter::new);
    }

    @Override
    public boolean passes(Host host) {
      return volumes.selectOn(host) instanceof VolumeChoice.Result.Chosen;
    }

    @Override
    public String cause(Host host) {
      return volumes.selectOn(host) instanceof VolumeChoice.Result.Rejected refused ? refused.why() : "";
    }

    @Override
    public String explain(int refusedNodes) {
      return Filter.onNodes("cannot fulfill requested CSI volume mounts", refusedNodes);
    }
  }
}
