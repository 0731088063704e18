package io.swarmd.store.data;

import com.google.common.collect.Maps;
import com.google.common.graph.GraphBuilder;
import com.google.common.graph.Graphs;
import com.google.common.graph.MutableGraph;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.HostPaths;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.release.Release;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Homes on one node that can only move together: a replica or a placement group has several of them, or they share files. Pure.
 *
 * @param homes by name
 */
public record LinkedHomes(List<Home> homes, List<Homes.Use> uses, StoreView view) {

  public static List<LinkedHomes> on(String nodeId, StoreView view) {
    List<Home> homes = Homes.on(nodeId, view);
    Map<String, List<Homes.Use>> uses = homes.stream().collect(Collectors.toMap(Home::name, home -> Homes.usesOf(home, view)));
    MutableGraph<String> links = GraphBuilder.undirected().build();
    List<Home> directories = homes.stream().filter(home -> VolumeNames.isDirectory(home.name())).toList();
    for (Home home : homes) {
      links.addNode(home.id());
      Stream.concat(uses.get(home.name()).stream().flatMap(LinkedHomes::links), sharedFiles(home, directories))
          .forEach(link -> links.putEdge(home.id(), link));
    }
    List<LinkedHomes> groups = new ArrayList<>();
    Map<String, Home> byId = Maps.uniqueIndex(homes, Home::id);
    Set<String> seen = new HashSet<>();
    for (Home first : homes) {
      if (!seen.contains(first.id())) {
        Set<String> linked = Graphs.reachableNodes(links, first.id());
        seen.addAll(linked);
        List<Home> members = linked.stream().filter(byId::containsKey).map(byId::get).sorted(Comparator.comparing(Home::name))
            .toList();
        groups.add(new LinkedHomes(members, members.stream().flatMap(home -> uses.get(home.name()).stream()).toList(), view));
      }
    }
    return groups;
  }

  private static Stream<String> links(Homes.Use use) {
    return Stream.concat(Stream.of(use.service().getId() + " " + use.slot()),
        PlacementGroup.key(use.service().getSpec().getAnnotations()).map(key -> "group " + key).stream());
  }

  private static Stream<String> sharedFiles(Home home, List<Home> directories) {
    Stream<Home> sharing = VolumeNames.isDirectory(home.name())
        ? directories.stream().filter(other -> contains(other, home)) : Stream.of(home).filter(Home::hasFiles);
    return sharing.map(other -> "files " + other.localName());
  }

  private static boolean contains(Home outer, Home inner) {
    return outer.hasFiles() && HostPaths.overlap(outer.localName(), inner.localName())
        && SlotVolumes.plainPath(outer.localName()).length() <= SlotVolumes.plainPath(inner.localName()).length();
  }

  /** Those that are copied. The files of the others are within them. */
  public List<Home> outermost() {
    List<Home> outermost = new ArrayList<>();
    homes.stream().filter(Home::hasFiles).sorted(Comparator.comparing(home -> home.localName().length())).forEach(home -> {
      if (outermost.stream().noneMatch(outer -> contains(outer, home))) {
        outermost.add(home);
      }
    });
    return outermost;
  }

  /** The services that use them, and the other members of their placement groups. */
  public List<ServiceSpec> services() {
    Stream<Service> users = uses.stream().map(Homes.Use::service).distinct();
    return users.flatMap(user -> Stream.concat(Stream.of(user), PlacementGroup.key(user.getSpec().getAnnotations()).stream()
        .flatMap(key -> view.find(Index.SERVICE_BY_GROUP, key).stream()))).distinct().map(Service::getSpec).toList();
  }

  /** Whether they move on every drain. Only a user's request moves a host path. */
  public boolean moveByThemselves() {
    return uses.stream().anyMatch(use -> Sticky.of(use.service().getSpec()) == Sticky.MOVE)
        && uses.stream().allMatch(use -> !use.home().hasFiles() || SlotVolumes.moves(use.mount()))
        && homes.stream().noneMatch(home -> VolumeNames.isDirectory(home.name()));
  }

  /** The nodes of the replicas' other homes, as after a move of some of them. */
  public Set<String> otherNodes() {
    String source = homes.getFirst().nodeId();
    return uses.stream().flatMap(use -> Homes.usesOf(use.service(), view).stream().filter(other -> other.slot() == use.slot()))
        .map(other -> other.home().nodeId()).filter(id -> !id.isEmpty() && !id.equals(source)).collect(Collectors.toSet());
  }

  /** The best node among the allowed ones. It prefers an earlier choice, and then one without other replicas. */
  public Optional<Node> target(HomeChoice choice, Predicate<Node> allowed) {
    Set<String> others = otherNodes();
    Predicate<Node> possible = allowed.and(this::canReceive).and(node -> others.stream().allMatch(node.getId()::equals));
    Set<String> taken = nodesOfOtherReplicas();
    List<ServiceSpec> services = services();
    boolean excludesReplicas = services.stream().anyMatch(VolumeWriter::hasOneTaskPerNode);
    return choice.of(services, possible.and(node -> node.getId().equals(homes.getFirst().movesTo())))
        .or(() -> choice.of(services, possible.and(node -> !taken.contains(node.getId()))))
        .or(() -> choice.of(services, possible.and(_ -> !excludesReplicas)));
  }

  /** For a move that nobody has requested, which must not take a task to a node where it does not fit. */
  public Optional<Node> ownTarget(HomeChoice choice) {
    return target(choice, node -> choice.hasRoom(node, services()));
  }

  private boolean canReceive(Node node) {
    Set<String> names = homes.stream().filter(Home::hasFiles).map(Home::localName).collect(Collectors.toSet());
    return !node.getId().equals(homes.getFirst().nodeId()) && Sticky.copies(node) && !Release.isOutdated(node)
        && Homes.on(node.getId(), view).stream().noneMatch(other -> names.contains(other.localName()));
  }

  private Set<String> nodesOfOtherReplicas() {
    return uses.stream().map(Homes.Use::service).distinct().flatMap(service -> Homes.usesOf(service, view).stream())
        .map(Homes.Use::home).filter(home -> !homes.contains(home))
        .map(home -> home.movesTo().isEmpty() ? home.nodeId() : home.movesTo())
        .filter(id -> !otherNodes().contains(id)).collect(Collectors.toSet());
  }
}
