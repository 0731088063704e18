package io.swarmd.model.placement;

import io.swarmd.api.Annotations;
import io.swarmd.api.Endpoint;
import io.swarmd.api.Node;
import io.swarmd.api.Platform;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.Team;
import io.swarmd.model.access.TeamNodes;
import io.swarmd.model.constraint.Constraint;
import io.swarmd.model.container.NodeRequirement;
import io.swarmd.model.container.SharedNamespace;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.engine.EngineApi;
import io.swarmd.model.engine.EngineNeed;
import io.swarmd.model.engine.NewerOption;
import io.swarmd.model.expansion.SecretVariables;
import io.swarmd.model.files.PackedFiles;
import io.swarmd.model.files.Upload;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.platform.PlatformMatch;
import io.swarmd.model.port.HostAddresses;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.release.Additions;
import io.swarmd.model.release.Release;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.service.ServiceOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a node can run a task (docs/reference/scheduling/nodes.md, section 2). The scheduler, rebalancing, rollouts,
 * start order and warnings all use it, so a new rule is one more constant. Only the scheduler adds rules that depend on the
 * node's state and other tasks. The rules are checked in declaration order.
 */
public enum NodeRules {

  TEAM, PLUGINS, CONSTRAINTS, PLATFORM, NETWORKS, CONTAINER, ENGINE_API, DISK, HOST_ADDRESSES, BUILT_IMAGE, BLUE_GREEN,
  VOLUME_COPIES, DIRECTORIES, SECRET_VARIABLES, PROXY, ONE_OFF, NAMESPACES, RELEASE, SETTINGS;

  /** Most nodes meet constraints with these keys, so the others explain more and come first. */
  private static final List<String> COMMON_KEYS = List.of("node.role", "node.platform.");

  /** Accepts the nodes that pass all rules. It parses the spec, so call it once for many nodes. */
  public static Predicate<Node> canRun(Service service, Optional<Team> team) {
    Task task = taskOf(service);
    return Stream.of(values()).flatMap(rule -> rule.of(task, team).stream()).map(NodeRule::passes)
        .reduce(Predicate::and).orElse(node -> true);
  }

  /** A task of the service before it gets its networks. */
  public static Task taskOf(Service service) {
    return Task.newBuilder().setSpec(service.getSpec().getTask()).setServiceAnnotations(service.getSpec().getAnnotations())
        .setEndpoint(Endpoint.newBuilder().setSpec(service.getSpec().getEndpoint())).build();
  }

  /** Empty if the task has no such requirement. */
  public Optional<NodeRule> of(Task task, Optional<Team> team) {
    Annotations labels = task.getServiceAnnotations();
    return switch (this) {
      case TEAM -> team.map(NodeRules::team);
      case PLUGINS -> RequestedPlugins.rule(task);
      case CONSTRAINTS -> constraints(task.getSpec().getPlacement().getConstraintsList());
      case PLATFORM -> when(task.getSpec().getPlacement().getPlatformsCount() > 0,
          () -> platforms(task.getSpec().getPlacement().getPlatformsList()));
      case NETWORKS -> RequestedNetworks.rule(task);
      case CONTAINER -> EngineNeed.of(task.getSpec()).map(need ->
          NodeRule.of("Docker Engine for " + need, "no Docker Engine", node -> EngineNeed.isMetBy(node.getDescription())));
      case ENGINE_API -> Optional.of(NewerOption.of(task.getSpec())).filter(requested -> !requested.isEmpty())
          .map(NodeRules::engineApi);
      // The container of an attachment already exists.
      case DISK -> when(!task.getSpec().hasAttachment(), () ->
          NodeRule.of("", ReasonCode.DISK_FULL.toString(), node -> DiskLabels.full(node.getDescription()).isEmpty())
              .withDetail(node -> DiskLabels.full(node.getDescription()).orElse("")));
      // A stock Docker Engine opens a port on all addresses.
      case HOST_ADDRESSES -> when(HostAddresses.areSpecified(labels, task.getEndpoint().getSpec().getPortsList()),
          () -> swarmd("label " + HostAddresses.LABEL));
      // A stock Engine pulls every image from a registry.
      case BUILT_IMAGE -> ServiceOption.BUILT_IMAGE.value(labels).filter(task.getSpec().getContainer().getImage()::equals)
          .map(built -> swarmd("image " + built.replaceFirst("@.*", "") + ", which no registry has"));
      // A stock Engine routes to every running task.
      case BLUE_GREEN -> when(labels.containsLabels(RolloutPolicy.UPDATE), () -> swarmd("blue-green updates"));
      case VOLUME_COPIES -> when(Sticky.of(labels) == Sticky.MOVE,
          () -> NodeRule.of("swarmd for " + Sticky.LABEL + "=move", "no swarmd that copies volumes", Sticky::copies));
      case DIRECTORIES -> forDirectories(task, labels);
      // A stock Docker Engine would mount files.
      case SECRET_VARIABLES -> when(labels.containsLabels(SecretVariables.LABEL), () -> swarmd("label " + SecretVariables.LABEL));
      // A stock Engine would start the command although no client can attach.
      case ONE_OFF -> when(OneOff.is(labels), () -> swarmd("a one-off command"));
      case PROXY -> when(RouteProxy.is(labels), () -> swarmd("a proxy"));
      // Any other node would start the task in namespaces of its own.
      case NAMESPACES -> when(!SharedNamespace.owners(labels).isEmpty(), () -> NodeRule.of("swarmd for a shared namespace",
          "no swarmd with a Docker Engine", NodeRules::unpacksDirectories));
      case RELEASE -> Optional.of(release(labels));
      case SETTINGS -> NodeRequirement.of(labels).map(need -> NodeRule.byCause(need.text(),
          "labels of the service not satisfied", node -> need.missingOn(node.getDescription()).orElse("")));
    };
  }

  /** The previous release would ignore a new label, and nobody tests what earlier ones do with a task. */
  private static NodeRule release(Annotations labels) {
    Optional<String> added = Additions.CURRENT.labelIn(labels);
    Predicate<Node> isBehind = added.isPresent() ? Release::isOutdated : Release::isTooOld;
    return NodeRule.of(added.map(label -> "a newer swarmd for " + label).orElse(""), "swarmd too old", isBehind.negate());
  }

  /** Other nodes would mount the packed data as it is, or an empty volume. */
  private static Optional<NodeRule> forDirectories(Task task, Annotations labels) {
    if (!Upload.in(task.getSpec().getContainer()).isEmpty()) {
      return Optional.of(NodeRule.of("swarmd for uploaded directories", "no swarmd with a Docker Engine",
          NodeRules::unpacksDirectories));
    }
    return when(labels.containsLabels(PackedFiles.LABEL),
        () -> NodeRule.of("swarmd for mounted directories", "no swarmd with a Docker Engine", NodeRules::unpacksDirectories));
  }

  public static boolean unpacksDirectories(Node node) {
    return NetworkCarrier.of(node) != NetworkCarrier.DOCKER_ENGINE && EngineNeed.isMetBy(node.getDescription());
  }

  private static Optional<NodeRule> when(boolean requested, Supplier<NodeRule> rule) {
    return requested ? Optional.of(rule.get()) : Optional.empty();
  }

  private static NodeRule swarmd(String purpose) {
    return NodeRule.of("swarmd for " + purpose, "no swarmd", node -> NetworkCarrier.of(node) != NetworkCarrier.DOCKER_ENGINE);
  }

  private static NodeRule team(Team team) {
    Function<Node, String> cause = node -> NetworkCarrier.runsProcesses(node.getDescription()) ? "no Docker Engine" : "";
    return new NodeRule("", "team " + team.getName() + " may not run",
        TeamNodes.constraints(team).stream().map(Constraint::asPredicate).reduce(Predicate::and).orElseThrow(), cause,
        node -> cause.apply(node).isEmpty() ? "the team has " + String.join(", ", team.getNodesList()) : cause.apply(node));
  }

  /** A list that cannot be parsed has no constraints. */
  private static Optional<NodeRule> constraints(List<String> written) {
    List<Constraint> parsed = Constraint.parseOrNone(written);
    return parsed.stream().map(Constraint::asPredicate).reduce(Predicate::and).map(all -> NodeRule.of(
            written.stream().map(String::strip)
                .sorted(Comparator.comparing(constraint -> COMMON_KEYS.stream().anyMatch(constraint::startsWith)))
                .collect(Collectors.joining(", ")), "scheduling constraints not satisfied", all)
        .withDetail(node -> parsed.stream().filter(constraint -> !constraint.matches(node)).map(Constraint::toString)
            .collect(Collectors.joining(", "))));
  }

  private static NodeRule platforms(List<Platform> platforms) {
    String names = platforms.stream().map(platform -> Stream.of(platform.getOs(), platform.getArchitecture())
            .filter(name -> !name.isEmpty()).collect(Collectors.joining("/")))
        .filter(name -> !name.isEmpty()).collect(Collectors.joining(" or "));
    return NodeRule.of(names, "unsupported platform", node -> PlatformMatch.matchesAny(platforms, node)).withDetail(node -> {
      Platform platform = node.getDescription().getPlatform();
      return node.getDescription().hasPlatform() ? "is " + platform.getOs() + "/" + platform.getArchitecture()
          : "does not report its platform";
    });
  }

  /** An older Engine would ignore the options. */
  private static NodeRule engineApi(List<NewerOption> requested) {
    return NodeRule.byCause("", "Docker Engine too old", node -> EngineApi.of(node.getDescription().getEngine())
        .flatMap(engine -> NewerOption.missing(requested, engine, NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE)
            .map(missing -> missing + ", the Engine speaks " + engine))
        .orElse(""));
  }
}
