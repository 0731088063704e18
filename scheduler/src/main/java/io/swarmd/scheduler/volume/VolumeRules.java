package io.swarmd.scheduler.volume;

import io.swarmd.api.Node;
import io.swarmd.api.NodeCSIInfo;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Topology;
import io.swarmd.api.VolumeAccessMode.Scope;
import io.swarmd.api.VolumeAccessMode.Sharing;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.api.VolumeSpec;
import io.swarmd.api.VolumeSpec.VolumeAvailability;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.volume.DriverName;
import io.swarmd.model.volume.RequestedVolume;
import io.swarmd.model.volume.VolumeStates;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.host.Hosts;
import io.swarmd.scheduler.volume.Volumes.Use;
import io.swarmd.scheduler.volume.Volumes.Used;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Decides whether a volume suits a task's mount on a node (docs/reference/scheduling/nodes.md, 2.7). Checks that are the same for
 * all nodes come first, so that they count as one reason.
 */
record VolumeRules(Used used, RequestedVolume mount, Hosts hosts) {

  /** Releases of Docker Engine that do not report their CSI plugins. */
  private static final Pattern ENGINE_WITHOUT_CSI_INFO = Pattern.compile("(26\\.[1-9]|27\\.\\d|28\\.[01])\\b.*");

  /** Why it does not suit; empty if it does. */
  Optional<String> rejectionReason(Host host) {
    return state().or(this::users).or(() -> elsewhere(host)).or(() -> driver(host));
  }

  private VolumeSpec spec() {
    return used.volume().getSpec();
  }

  private Optional<String> state() {
    if (used.volume().getPendingDelete()) {
      return reject("is being removed");
    }
    if (!VolumeStates.isCreated(used.volume())) {
      String reason = used.volume().getMessage();
      return reject("is not created yet" + (reason.isEmpty() ? "" : ": " + reason));
    }
    if (spec().getAvailability() != VolumeAvailability.ACTIVE) {
      return reject("takes no new tasks: its availability is " + spec().getAvailability().name().toLowerCase(Locale.ROOT));
    }
    return spec().getAccessMode().getSharing() == Sharing.READ_ONLY && !mount.readOnly()
        ? reject("can only be mounted read-only") : Optional.empty();
  }

  private Optional<String> reject(String reason) {
    return Optional.of("volume " + used.name() + " " + reason);
  }

  /**
   * A single-node volume is detached before it moves to another node. So is a single-writer volume, as a lost task may still
   * write there.
   */
  private Optional<String> elsewhere(Host host) {
    boolean oneNode = spec().getAccessMode().getScope() == Scope.SINGLE_NODE;
    boolean oneWriter = spec().getAccessMode().getSharing() == Sharing.ONE_WRITER && !mount.readOnly();
    List<VolumePublishStatus> statuses = used.volume().getPublishStatusList();
    Optional<VolumePublishStatus> leaving = statuses.stream().filter(VolumeStates::isUnpublishing)
        .filter(status -> oneNode || oneWriter || status.getNodeId().equals(host.id())).findFirst();
    if (leaving.isPresent()) {
      return Optional.of(leaving(leaving.get()));
    }
    return !oneNode ? Optional.empty()
        : used.nodeIds().stream().filter(node -> !node.equals(host.id())).min(String::compareTo).flatMap(this::inUseOn);
  }

  private String leaving(VolumePublishStatus status) {
    return lostOn(status.getNodeId()).orElseGet(() -> "volume " + used.name() + " is being detached from node "
        + nameOf(status.getNodeId()) + (status.getMessage().isEmpty() ? "" : ": " + status.getMessage()));
  }

  private Optional<String> inUseOn(String nodeId) {
    return lostOn(nodeId).or(() -> reject("is in use on node " + nameOf(nodeId)));
  }

  /** Only the user can know whether an unresponsive node is really off. */
  private Optional<String> lostOn(String nodeId) {
    return node(nodeId).filter(node -> node.getStatus().getState() == NodeStatus.State.DOWN).flatMap(node ->
        reject("may still be in use on node " + NodeName.of(node) + ", which is down: start it, or remove it from the swarm"));
  }

  private Optional<Node> node(String nodeId) {
    return hosts.find(nodeId).filter(Host::present).map(Host::node);
  }

  private String nameOf(String nodeId) {
    return NodeName.of(node(nodeId), nodeId);
  }

  private Optional<String> users() {
    Sharing sharing = spec().getAccessMode().getSharing();
    boolean isAlone = sharing == Sharing.NONE;
    Optional<Use> other = sharing == Sharing.ONE_WRITER && mount.readOnly() ? Optional.empty()
        : used.users().filter(use -> isAlone || sharing == Sharing.ONE_WRITER && use.writes()).findFirst();
    return other.flatMap(use -> lostOn(use.nodeId())
        .or(() -> reject((isAlone ? "is in use by task " : "is written to by task ") + use.taskName())));
  }

  static Optional<NodeCSIInfo> driverOn(Host host, String driver) {
    return host.node().getDescription().getCsiInfoList().stream()
        .filter(info -> DriverName.isSame(info.getPluginName(), driver)).findFirst();
  }

  private Optional<String> driver(Host host) {
    String driver = spec().getDriver().getName();
    Optional<NodeCSIInfo> there = driverOn(host, driver);
    boolean isEngine = host.carrier() == NetworkCarrier.DOCKER_ENGINE;
    if (there.isEmpty()) {
      String engine = host.node().getDescription().getEngine().getEngineVersion();
      return Optional.of(isEngine && ENGINE_WITHOUT_CSI_INFO.matcher(engine).matches()
          ? "Docker Engine " + engine + " does not report CSI plugins, 28.2 does" : "no CSI plugin " + driver);
    }
    // Docker Engines do not report their drivers' topology.
    boolean isAnywhere = used.volume().getVolumeInfo().getAccessibleTopologyCount() == 0
        || isEngine && !there.get().hasAccessibleTopology();
    return isAnywhere || used.volume().getVolumeInfo().getAccessibleTopologyList().stream()
        .anyMatch(place -> covers(there.get().getAccessibleTopology(), place))
        ? Optional.empty() : reject("is not accessible there");
  }

  private static boolean covers(Topology node, Topology volume) {
    return node.getSegmentsMap().entrySet().containsAll(volume.getSegmentsMap().entrySet());
  }
}
