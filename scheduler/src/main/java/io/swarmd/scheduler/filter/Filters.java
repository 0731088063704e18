package io.swarmd.scheduler.filter;

import io.swarmd.api.Node;
import io.swarmd.api.Platform;
import io.swarmd.api.Resources;
import io.swarmd.api.Task;
import io.swarmd.api.v1.Team;
import io.swarmd.model.constraint.Constraint;
import io.swarmd.model.engine.EngineApi;
import io.swarmd.model.engine.EngineNeed;
import io.swarmd.model.engine.NewerOption;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.platform.PlatformMatch;
import io.swarmd.model.port.HostAddresses;
import io.swarmd.model.port.PortNumber;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.resource.Available;
import io.swarmd.model.resource.GenericResources;
import io.swarmd.model.service.ServiceOption;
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
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
  private final LongSupplier position;

  private Filters(List<Filter> filters, LongSupplier position) {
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
    return new Filters(Stream.<Optional<? extends Filter>>of(
        Optional.of(new ReadyFilter()),
        team.map(TeamFilter::of),
        ResourceFilter.of(task),
        PluginFilter.of(task),
        ConstraintFilter.of(task),
        PlatformFilter.of(task),
        NetworkFilter.of(task),
        HostPortFilter.of(task),
        MaxReplicasFilter.of(task),
        ContainerFilter.of(task),
        EngineFilter.of(task),
        DiskFilter.of(task),
        HostAddressFilter.of(task),
        BuiltImageFilter.of(task),
        BlueGreenFilter.of(task),
        CopyFilter.of(task),
        ReleaseFilter.of(task),
        ofVolumes,
        SettingFilter.of(task)).<Filter>flatMap(Optional::stream).toList(), ofVolumes.isPresent() ? volumes::position : () -> 0);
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

  /** The node meets the placement constraints. A list that cannot be parsed has none. */
  private record ConstraintFilter(List<String> written, List<Constraint> parsed, Predicate<Node> constraints) implements Filter {

    /** Most nodes meet constraints with these keys, so the others explain more and come first. */
    private static final List<String> USUAL = List.of("node.role", "node.platform.");

    static Optional<ConstraintFilter> of(Task task) {
      List<String> written = task.getSpec().getPlacement().getConstraintsList();
      List<Constraint> parsed = Constraint.parseOrNone(written);
      return parsed.stream().map(Constraint::asPredicate).reduce(Predicate::and)
          .map(all -> new ConstraintFilter(written, parsed, all));
    }

    @Override
    public boolean passes(Host host) {
      return constraints.test(host.node());
    }

    @Override
    public String asksFor() {
      return written.stream().map(String::strip)
          .sorted(Comparator.comparing(constraint -> USUAL.stream().anyMatch(constraint::startsWith)))
          .collect(Collectors.joining(", "));
    }

    @Override
    public String detail(Host host) {
      return parsed.stream().filter(constraint -> !constraint.matches(host.node())).map(Constraint::toString)
          .collect(Collectors.joining(", "));
    }

    @Override
    public String explain(int refusedNodes) {
      return Filter.onNodes("scheduling constraints not satisfied", refusedNodes);
    }
  }

  /** The node has one of the platforms that the image is built for. */
  private record PlatformFilter(List<Platform> platforms) implements Filter {

    static Optional<PlatformFilter> of(Task task) {
      List<Platform> platforms = task.getSpec().getPlacement().getPlatformsList();
      return platforms.isEmpty() ? Optional.empty() : Optional.of(new PlatformFilter(platforms));
    }

    @Override
    public boolean passes(Host host) {
      return PlatformMatch.matchesAny(platforms, host.node());
    }

    @Override
    public String asksFor() {
      return platforms.stream().map(platform -> Stream.of(platform.getOs(), platform.getArchitecture())
              .filter(name -> !name.isEmpty()).collect(Collectors.joining("/")))
          .filter(name -> !name.isEmpty()).collect(Collectors.joining(" or "));
    }

    @Override
    public String detail(Host host) {
      Platform platform = host.node().getDescription().getPlatform();
      return host.node().getDescription().hasPlatform()
          ? "is " + platform.getOs() + "/" + platform.getArchitecture() : "does not report its platform";
    }

    @Override
    public String explain(int refusedNodes) {
      return Filter.onNodes("unsupported platform", refusedNodes);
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

  /** The node runs swarmd, for ports that are open on some of its addresses alone: stock Docker Engines open them on all. */
  record HostAddressFilter() implements Filter {

    static Optional<HostAddressFilter> of(Task task) {
      return HostAddresses.areNamed(task.getServiceAnnotations(), task.getEndpoint().getSpec().getPortsList())
          ? Optional.of(new HostAddressFilter()) : Optional.empty();
    }

    @Override
    public boolean passes(Host host) {
      return host.carrier() != NetworkCarrier.DOCKER_ENGINE;
    }

    @Override
    public String asksFor() {
      return "swarmd for label " + HostAddresses.LABEL;
    }

    @Override
    public String explain(int refusedNodes) {
      return Filter.onNodes("no swarmd", refusedNodes);
    }
  }

  /** The node runs swarmd, for an image that only nodes have: stock Docker Engines ask a registry for it. */
  record BuiltImageFilter(String image) implements Filter {

    static Optional<BuiltImageFilter> of(Task task) {
      String image = task.getSpec().getContainer().getImage();
      return ServiceOption.BUILT_IMAGE.value(task.getServiceAnnotations()).filter(image::equals)
          .map(built -> new BuiltImageFilter(built.replaceFirst("@.*", "")));
    }

    @Override
    public boolean passes(Host host) {
      return host.carrier() != NetworkCarrier.DOCKER_ENGINE;
    }

    @Override
    public String asksFor() {
      return "swarmd for image " + image + ", which no registry has";
    }

    @Override
    public String explain(int refusedNodes) {
      return Filter.onNodes("no swarmd", refusedNodes);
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

  /**
   * The node runs containers, if the task needs one.
   *
   * @param need the option or image that needs a container
   */
  record ContainerFilter(String need) implements Filter {

    static Optional<ContainerFilter> of(Task task) {
      return EngineNeed.of(task.getSpec()).map(ContainerFilter::new);
    }

    @Override
    public boolean passes(Host host) {
      return EngineNeed.isMetBy(host.node().getDescription());
    }

    @Override
    public String asksFor() {
      return "Docker Engine for " + need;
    }

    @Override
    public String explain(int refusedNodes) {
      return Filter.onNodes("no Docker Engine", refusedNodes);
    }
  }

  /** The node's Docker Engine knows all options of the task. An older one would ignore them. */
  private record EngineFilter(List<NewerOption> asked) implements Filter {

    static Optional<EngineFilter> of(Task task) {
      List<NewerOption> asked = NewerOption.of(task.getSpec());
      return asked.isEmpty() ? Optional.empty() : Optional.of(new EngineFilter(asked));
    }

    @Override
    public boolean passes(Host host) {
      return cause(host).isEmpty();
    }

    @Override
    public String cause(Host host) {
      return EngineApi.of(host.node().getDescription().getEngine())
          .flatMap(engine -> NewerOption.missing(asked, engine, host.carrier() == NetworkCarrier.DOCKER_ENGINE)
              .map(missing -> missing + ", the Engine speaks " + engine))
          .orElse("");
    }

    @Override
    public String explain(int refusedNodes) {
      return Filter.onNodes("Docker Engine too old", refusedNodes);
    }
  }

  /** The node does not report a full disk. */
  private record DiskFilter() implements Filter {

    /** The container of an attachment already exists. */
    static Optional<DiskFilter> of(Task task) {
      return task.getSpec().hasAttachment() ? Optional.empty() : Optional.of(new DiskFilter());
    }

    @Override
    public boolean passes(Host host) {
      return DiskLabels.full(host.node().getDescription()).isEmpty();
    }

    @Override
    public String detail(Host host) {
      return DiskLabels.full(host.node().getDescription()).orElse("");
    }

    @Override
    public String explain(int refusedNodes) {
      return Filter.onNodes("disk full", refusedNodes);
    }
  }

  /** The node can have all cluster volumes that the task mounts. */
  private record ClusterVolumeFilter(VolumeChoice volumes) implements Filter {

    static Optional<ClusterVolumeFilter> of(Task task, Volumes volumes) {
      return VolumeChoice.of(task, volumes).map(ClusterVolumeFilter::new);
    }

    @Override
    public boolean passes(Host host) {
      return volumes.on(host) instanceof VolumeChoice.Result.Chosen;
    }

    @Override
    public String cause(Host host) {
      return volumes.on(host) instanceof VolumeChoice.Result.Refused refused ? refused.why() : "";
    }

    @Override
    public String explain(int refusedNodes) {
      return Filter.onNodes("cannot fulfill requested CSI volume mounts", refusedNodes);
    }
  }

  @Deprecated
  public String explain(int filter, int refusedHosts) {
    return explain(new Reason(filter, ""), refusedHosts);
  }

  @Deprecated
  public String explain(int[] refusedByFilter) {
    return explain(IntStream.range(0, refusedByFilter.length).filter(filter -> refusedByFilter[filter] > 0).boxed()
        .collect(Collectors.toMap(filter -> new Reason(filter, ""), filter -> refusedByFilter[filter])));
  }
}
