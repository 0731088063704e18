package io.swarmd.dispatcher.network;

import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeRole;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.CarriedNetwork;
import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.IngressShare;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.dispatcher.network.PublishedServices.ServiceItems;
import io.swarmd.dispatcher.network.TopicUpdater.GossipRelays;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.node.NodeSite;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.rules.ReadinessGate;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The items that each node should have, computed from the whole state in the simplest way. */
public final class NeededItems {

  private final StoreView view;
  private final List<Network> overlays;
  private final Optional<String> ingress;
  private final List<AttachedTask> tasks;
  private final List<NetworkNode> withTunnel;
  private final Set<String> relays;

  public NeededItems(StoreView view) {
    this.view = view;
    this.overlays = view.all(Table.NETWORK).stream().filter(NetworkKind::isOverlay).toList();
    this.ingress = overlays.stream().filter(NetworkTraits::ingress).map(Network::getId).findFirst();
    this.tasks = view.all(Table.TASK).stream().flatMap(task -> attached(task).stream()).toList();
    this.withTunnel =
        view.all(Table.NODE).stream().map(node -> NodeItem.of(node, ingress)).filter(NetworkNode::hasTunnel).toList();
    this.relays = chooseRelays();
  }

  private Optional<AttachedTask> attached(Task task) {
    return AttachedTask.of(task, view.get(Table.NODE, task.getNodeId()).map(Node::getDescription)
        .orElse(NodeDescription.getDefaultInstance()),
        view.get(Table.SERVICE, task.getServiceId()).map(TaskSets::of).orElse(TaskSets.ONE), task.hasGate()
            && view.get(Table.SERVICE, task.getServiceId()).filter(it -> ReadinessGate.hasReadyTask(it, view)).isPresent());
  }

  public Set<NetworkChange> of(String nodeId) {
    Set<String> mine = tasks.stream().filter(task -> task.nodeId().equals(nodeId))
        .flatMap(task -> task.networkIds().stream()).collect(Collectors.toSet());
    Set<String> ofEngines = isGossipRelay(nodeId) ? view.all(Table.NODE).stream()
        .flatMap(node -> EngineItems.balancers(node).stream()).map(NetworkEndpoint::getNetworkId).collect(Collectors.toSet())
        : Set.of();
    boolean needsPorts = ingress.filter(ofEngines::contains).isPresent();
    boolean behindPorts = needsPorts || ingress.filter(mine::contains).isPresent();
    ingress.ifPresent(mine::add);
    mine.addAll(ofEngines);
    mine.removeIf(id -> overlays.stream().noneMatch(network -> network.getId().equals(id)));
    Set<NetworkChange> items = new HashSet<>(ports());
    overlays.stream().filter(network -> mine.contains(network.getId())).forEach(network -> items.add(
        NetworkChange.newBuilder().setNetwork(CarriedNetwork.newBuilder().setNetworkId(network.getId())
            .setNetwork(network).setDataPort(dataPort())).build()));
    tasks.stream().flatMap(task -> task.endpoints().stream()).filter(item -> mine.contains(item.getNetworkId()))
        .forEach(item -> items.add(NetworkChange.newBuilder().setEndpoint(item).build()));
    view.all(Table.NODE).stream().flatMap(node -> EngineItems.balancers(node).stream())
        .filter(item -> mine.contains(item.getNetworkId()) && !ingress.equals(Optional.of(item.getNetworkId())))
        .forEach(item -> items.add(NetworkChange.newBuilder().setEndpoint(item).build()));
    tasks.stream().flatMap(task -> task.own().stream())
        .filter(item -> item.getNodeId().equals(nodeId) || needsPorts && item.getIngressPortsCount() > 0)
        .filter(item -> mine.contains(item.getNetworkId()))
        .forEach(item -> items.add(NetworkChange.newBuilder().setEndpoint(item).build()));
    view.all(Table.SERVICE).stream().flatMap(service -> ServiceItems.of(service, mine::contains).stream())
        .forEach(item -> items.add(NetworkChange.newBuilder().setService(item).build()));
    view.all(Table.NODE).stream().map(this::item)
        .filter(node -> needsForTunnel(nodeId, node) || tasks.stream().anyMatch(task -> task.nodeId().equals(node.getNodeId())
            && task.networkIds().stream().anyMatch(mine::contains))
            || behindPorts && node.getIngressAddressesCount() > 0 && !node.getDataAddress().isEmpty())
        .forEach(node -> items.add(NetworkChange.newBuilder().setNode(node).build()));
    return items;
  }

  private NetworkNode item(Node node) {
    NetworkNode.Builder item = NodeItem.of(node, ingress).toBuilder();
    if (relays().contains(node.getId())) {
      item.getTunnelBuilder().setRelay(true);
    }
    return item.build();
  }

  public Set<String> relays() {
    return relays;
  }

  /** Whether some nodes are in different sites, or ready ones do not reach each other. */
  private boolean needRelays() {
    List<NetworkNode> ready = withTunnel.stream().filter(NetworkNode::getReady).toList();
    Set<String> unreachable = ready.stream().flatMap(node -> node.getTunnel().getUnreachableNodeIdsList().stream())
        .collect(Collectors.toSet());
    return withTunnel.stream().map(node -> node.getTunnel().getSite()).distinct().count() > 1
        || ready.stream().map(NetworkNode::getNodeId).anyMatch(unreachable::contains);
  }

  /** The first three labelled nodes that can be reached from everywhere, or else managers. */
  private Set<String> chooseRelays() {
    if (!needRelays()) {
      return Set.of();
    }
    List<Node> fit = withTunnel.stream().filter(TunnelRelays::canForward)
        .flatMap(node -> view.get(Table.NODE, node.getNodeId()).stream()).toList();
    List<Node> labelled = fit.stream().filter(TunnelRelays::isLabelled).toList();
    return (labelled.isEmpty() ? fit.stream().filter(node -> node.getRole() == NodeRole.MANAGER) : labelled.stream())
        .map(Node::getId).sorted().limit(3).collect(Collectors.toSet());
  }

  /** Relays need all nodes with a tunnel, these need the relays, and each needs itself. With a public address, all need all. */
  private boolean needsForTunnel(String nodeId, NetworkNode other) {
    boolean ingressEncrypted = overlays.stream()
        .anyMatch(network -> ingress.equals(Optional.of(network.getId())) && NetworkTraits.tunnelled(network));
    boolean hasPublic = withTunnel.stream().anyMatch(node -> NodeSite.isPublic(node.getDataAddress()));
    return other.hasTunnel() && withTunnel.stream().anyMatch(node -> node.getNodeId().equals(nodeId))
        && (hasPublic || other.getNodeId().equals(nodeId) && (needRelays() || ingressEncrypted)
            || relays().contains(nodeId) || relays().contains(other.getNodeId()));
  }

  /** The first two suitable nodes. */
  private boolean isGossipRelay(String nodeId) {
    return view.all(Table.NODE).stream().filter(node -> GossipRelays.isSuitable(node, NodeItem.of(node, ingress)))
        .map(Node::getId)
        .sorted().limit(2).anyMatch(nodeId::equals);
  }

  private int dataPort() {
    int given = view.all(Table.CLUSTER).stream().mapToInt(cluster -> cluster.getVXLANUDPPort()).sum();
    return given == 0 ? 4789 : given;
  }

  /** Each port belongs to the service that publishes it, or else to one whose tasks still serve it. */
  private List<NetworkChange> ports() {
    Set<Map.Entry<PortConfig.Protocol, Integer>> numbers = Stream.concat(
            view.all(Table.SERVICE).stream().flatMap(service -> offered(service).stream()),
            tasks.stream().filter(AttachedTask::serving).flatMap(task -> task.ports().stream()))
        .map(port -> Map.entry(port.getProtocol(), port.getPublishedPort())).collect(Collectors.toSet());
    return numbers.stream().flatMap(number -> port(number.getKey(), number.getValue())).toList();
  }

  private static List<IngressPort> offered(Service service) {
    return AttachedTask.ingress(service.getEndpoint().getPortsList(), service.getSpec().getAnnotations());
  }

  /** A port, and the number of tasks behind it on each node. */
  private Stream<NetworkChange> port(PortConfig.Protocol protocol, int number) {
    IngressPort.Builder port = IngressPort.newBuilder().setProtocol(protocol).setPublishedPort(number);
    List<Service> owners = view.all(Table.SERVICE).stream()
        .filter(service -> in(offered(service), port).isPresent()).toList();
    String owner = owners.isEmpty()
        ? new TreeSet<>(serving(port).map(AttachedTask::serviceId).toList()).first() : owners.getFirst().getId();
    List<AttachedTask> behind = serving(port).filter(task -> task.serviceId().equals(owner)).toList();
    port.setServiceId(owner).setTargetPort((owners.isEmpty() ? in(behind.getFirst().ports(), port)
        : in(offered(owners.getFirst()), port)).orElseThrow().getTargetPort());
    Map<String, Long> shares = behind.stream().collect(Collectors.groupingBy(AttachedTask::nodeId, Collectors.counting()));
    return Stream.concat(Stream.of(NetworkChange.newBuilder().setPort(port).build()),
        shares.entrySet().stream().map(share -> NetworkChange.newBuilder().setShare(IngressShare.newBuilder()
            .setProtocol(protocol).setPublishedPort(number).setNodeId(share.getKey()).setTasks(share.getValue().intValue()))
            .build()));
  }

  private Stream<AttachedTask> serving(IngressPort.Builder port) {
    return tasks.stream().filter(AttachedTask::serving).filter(task -> in(task.ports(), port).isPresent());
  }

  private static Optional<IngressPort> in(List<IngressPort> ports, IngressPort.Builder port) {
    return ports.stream().filter(config -> config.getProtocol() == port.getProtocol()
        && config.getPublishedPort() == port.getPublishedPort()).findFirst();
  }
}
