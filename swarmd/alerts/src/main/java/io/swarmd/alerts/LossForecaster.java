package io.swarmd.alerts;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.LossEffect.Code;
import io.swarmd.api.v1.LossForecast;
import io.swarmd.api.v1.NodeLoss;
import io.swarmd.model.access.Rights;
import io.swarmd.model.data.Home;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.VisibleObjects;
import io.swarmd.store.backup.SafeBackup;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.MountedVolumes;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.image.ImageCopies;
import io.swarmd.store.image.SoleImages;
import io.swarmd.store.route.RouteTable;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Computes for one reader what the failure of each node would cost (docs/operate/status.md, "If a node fails"). */
final class LossForecaster {

  private final NodeFailures failures;
  private final StoreView view;
  private final ImageCopies images;
  private final List<ManagerGroup.Member> managers;
  private final VisibleObjects visible;
  private final String stack;
  private final Map<String, Service> services;
  private final List<Node> nodes;

  /** @param stack empty for the whole swarm */
  LossForecaster(NodeFailures failures, ImageCopies images, List<ManagerGroup.Member> managers, Rights rights, String stack) {
    this.failures = failures;
    this.view = failures.view();
    this.images = images;
    this.managers = managers;
    this.visible = new VisibleObjects(view, rights);
    this.stack = stack;
    this.services = (stack.isEmpty() ? view.all(Table.SERVICE) : view.find(Index.SERVICE_BY_STACK, stack)).stream()
        .filter(service -> !OneOff.is(service.getSpec()) && !RouteProxy.is(service.getSpec().getAnnotations()))
        .filter(visible::sees).collect(Collectors.toMap(Service::getId, service -> service));
    this.nodes = view.all(Table.NODE).stream().filter(node -> node.hasDescription() && !NodeFitness.down(node)).toList();
  }

  LossForecast forecast(Instant now) {
    List<NodeLoss> losses = mostExposed().map(node -> lossOf(node, now)).filter(loss -> loss.getEffectsCount() > 0)
        .sorted(Comparator.comparing((NodeLoss loss) -> loss.getEffects(0).getCode()).thenComparing(NodeLoss::getNodeName))
        .toList();
    int unchecked = Math.max(0, nodes.size() - failures.nodeLimit());
    return LossForecast.newBuilder().addAllNodes(losses).setUncheckedNodes(unchecked).setNote(unchecked == 0 ? ""
        : "only the " + failures.nodeLimit() + " most exposed of " + nodes.size() + " nodes were examined").build();
  }

  /** Ranks the nodes without the scheduler, by what only they have. */
  private Stream<Node> mostExposed() {
    Map<String, Long> sole = services.values().stream().map(failures::nodesOf).filter(ids -> ids.size() == 1)
        .flatMap(Set::stream).collect(Collectors.groupingBy(id -> id, Collectors.counting()));
    Set<String> withData = Homes.all(view).stream().filter(home -> isSelected(home.name())).map(Home::nodeId)
        .collect(Collectors.toSet());
    return nodes.stream().sorted(Comparator.comparing(this::losesQuorum).thenComparing(node -> withData.contains(node.getId()))
        .thenComparing(node -> sole.getOrDefault(node.getId(), 0L)).thenComparing(Node::getRole).reversed()
        .thenComparing(Node::getId)).limit(failures.nodeLimit());
  }

  private boolean losesQuorum(Node node) {
    return managers.stream().anyMatch(member -> member.nodeId().equals(node.getId())) && managers.size() / 2
        >= managers.stream().filter(member -> member.reachable() && !member.nodeId().equals(node.getId())).count();
  }

  private NodeLoss lossOf(Node node, Instant now) {
    LossEffects effects = new LossEffects();
    if (stack.isEmpty()) {
      addSwarm(node, effects);
    }
    MountedVolumes.dataOn(node, view).stream().filter(this::isSelected)
        .forEach(volume -> SafeBackup.of(volume, view).ifPresentOrElse(
            backup -> effects.addBackedUp(volume, Duration.between(backup.time(), now)),
            () -> effects.add(Code.DATA_WITHOUT_BACKUP, volume)));
    if (nodes.size() > 1) {
      Map<String, List<Task>> tasks = view.find(Index.TASK_BY_NODE, node.getId()).stream().filter(NodeFailures::isRunningReplica)
          .collect(Collectors.groupingBy(Task::getServiceId));
      services.forEach((id, service) -> effectsOn(service, tasks.getOrDefault(id, List.of()), node)
          .forEach(code -> effects.add(code, Table.SERVICE.objectName(service))));
    }
    return effects.of(node);
  }

  private void addSwarm(Node node, LossEffects effects) {
    if (nodes.size() == 1) {
      effects.add(Code.ONLY_NODE);
      return;
    }
    if (losesQuorum(node)) {
      effects.add(Code.QUORUM_LOST);
    }
    if (RouteTable.proxy(view).filter(proxy -> failures.nodesOf(proxy).equals(Set.of(node.getId()))).isPresent()) {
      effects.add(Code.ROUTES_DOWN);
    }
  }

  private boolean isSelected(String volume) {
    return (stack.isEmpty() && view.get(Table.RESOURCE, Home.id(volume)).filter(visible::sees).isPresent())
        || MountedVolumes.users(volume, view).stream().anyMatch(user -> services.containsKey(user.getId()));
  }

  /** @param tasks those of the service that run on the node */
  private Set<Code> effectsOn(Service service, List<Task> tasks, Node node) {
    if (losesQuorum(node) && failures.stopsWithoutLeader(service)) {
      return Set.of(Code.NO_LEADER);
    }
    Set<Code> codes = EnumSet.noneOf(Code.class);
    tasks.forEach(task -> codes.add(losesQuorum(node) ? Code.NO_LEADER : failures.outcome(task, node)));
    boolean losesReplicas = codes.stream().anyMatch(code -> code != Code.INTERRUPTED);
    if (failures.nodesOf(service).stream().anyMatch(id -> !id.equals(node.getId()))) {
      return losesReplicas && !ServiceMode.of(service).everyNode() ? Set.of(Code.FEWER_REPLICAS) : Set.of();
    }
    Optional<SoleImages.Copy> copy = images.lostWith(node.getId(), service, view).map(SoleImages.SoleImage::copy)
        .filter(_ -> !SafeBackup.hasImageOf(service, node.getId(), view));
    if (copy.isPresent()) {
      codes.remove(Code.INTERRUPTED);
      codes.add(copy.get() == SoleImages.Copy.IMPOSSIBLE ? Code.NO_IMAGE : Code.IMAGE_NOT_COPIED_YET);
    }
    return losesReplicas && codes.contains(Code.INTERRUPTED) ? Set.of(Code.INTERRUPTED, Code.FEWER_REPLICAS) : codes;
  }
}
