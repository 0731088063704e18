package io.swarmd.model.data;

import io.swarmd.api.Annotations;
import io.swarmd.api.Extension;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.record.InternalResources;
import io.swarmd.model.time.WireTime;
import java.util.Optional;

/**
 * The node that has a local volume or a data directory. It is keyed by name, so it outlives services and is shared by all that
 * mount the volume (docs/reference/orchestration/sticky-slots-and-volume-homes.md, 24.8). The values are the labels of a
 * resource. Pure.
 *
 * @param name as {@link VolumeNames} gives it
 * @param movesTo the node to copy the volume to while its own is drained; else empty
 * @param carrier the task that copies it; empty if none was assigned since a task was last placed on the home
 * @param epoch changes when a user sets or clears the node, as the data is then different
 * @param toCreate the next task creates the directory if it is missing. Once a task has run, a missing directory is lost data.
 */
public record Home(String name, String nodeId, String nodeName, String movesTo, String carrier, String epoch,
    HomeData data, boolean toCreate) implements DataHome {

  /** The kind of the resources. */
  public static final String KIND = "swarmd.volume-home";
  public static final Extension EXTENSION = InternalResources.extension(KIND, "Nodes that have local volumes, kept by managers");

  private static final String VOLUME = "volume";
  private static final String NODE = "node";
  private static final String NODE_NAME = "node-name";
  private static final String MOVES_TO = "moves-to";
  private static final String CARRIER = "carrier";
  private static final String EPOCH = "generation";
  private static final String TO_CREATE = "to-create";
  private static final String DATA_ID_PREFIX = "volume/";

  /** A new home, whose node the first task decides. */
  public static Home undecided(String name) {
    return new Home(name, "", "", "", "", "", HomeData.NEW, false);
  }

  /** Id and name of the volume's resource. The hash distinguishes names that differ only in case, which the store does not. */
  public static String id(String name) {
    return KIND + "." + name + "." + SlotVolumes.hash(name);
  }

  @Override
  public String id() {
    return id(name);
  }

  /** Empty for other resources. */
  public static Optional<Home> of(Resource resource) {
    if (!resource.getKind().equals(KIND)) {
      return Optional.empty();
    }
    Annotations stored = resource.getAnnotations();
    return HomeData.of(stored.getLabelsMap()).map(data -> new Home(
        stored.getLabelsOrDefault(VOLUME, ""), stored.getLabelsOrDefault(NODE, ""),
        stored.getLabelsOrDefault(NODE_NAME, ""), stored.getLabelsOrDefault(MOVES_TO, ""), stored.getLabelsOrDefault(CARRIER, ""),
        stored.getLabelsOrDefault(EPOCH, ""), data, stored.containsLabels(TO_CREATE)))
        .filter(home -> home.id().equals(resource.getId()));
  }

  /** As {@link SlotHome#dataId}, for the resource of a volume. */
  public static String dataId(Resource stored) {
    return DATA_ID_PREFIX + WireTime.instant(stored.getMeta().getCreatedAt()) + "/"
        + stored.getAnnotations().getLabelsOrDefault(EPOCH, "");
  }

  /** Whether the data is identified by volume name, not by slot. */
  public static boolean isDataId(String dataId) {
    return dataId.startsWith(DATA_ID_PREFIX);
  }

  @Override
  public String contents() {
    return VolumeNames.describe(name);
  }

  /** The same data on this node, and no move. */
  public Home on(Node node) {
    return new Home(name, node.getId(), NodeName.of(node), "", "", epoch, data, toCreate);
  }

  /** The same data on the node of another volume. */
  public Home coLocatedWith(Home other) {
    return new Home(name, other.nodeId, other.nodeName, "", "", epoch, data, toCreate);
  }

  public Home movingTo(String target) {
    return new Home(name, nodeId, nodeName, target, carrier, epoch, data, toCreate);
  }

  public Home carriedBy(String taskId) {
    return new Home(name, nodeId, nodeName, movesTo, taskId, epoch, data.carriedBy(taskId), toCreate);
  }

  /** The home after its carrier has copied the data to this node. */
  public Home movedTo(Node node) {
    return on(node).with(data.movedTo(node));
  }

  public Home with(HomeData changed) {
    return new Home(name, nodeId, nodeName, movesTo, carrier, epoch, changed, toCreate);
  }

  public Home withToCreate(boolean creates) {
    return new Home(name, nodeId, nodeName, movesTo, carrier, epoch, data, creates && VolumeNames.isDirectory(name));
  }

  /** The home of the data with this stamp. */
  public Home confirmed(VolumeStamp stamp) {
    return with(HomeData.confirmed(stamp.getIdentity(), stamp.getGeneration()));
  }

  public boolean isConfirmed() {
    return data.state() == VolumeClaim.State.CONFIRMED;
  }

  /** The home in a restored swarm. A move that was in progress may have ended either way since. */
  public Home unverified() {
    return VolumeNames.isDirectory(name) ? this : new Home(name, nodeId, nodeName, movesTo, "", epoch,
        data.unverified(), false);
  }

  public VolumeClaim claim() {
    return data.claim().setName(name).setNodeId(nodeId).setNodeName(nodeName).build();
  }

  /**
   * The home without a node. Copies from before no longer count as old copies of it.
   *
   * @param stored its present resource
   */
  public Home forgotten(Resource stored) {
    return new Home(name, "", "", "", "", Long.toString(stored.getMeta().getVersion().getIndex()), data.reset(),
        VolumeNames.isDirectory(name));
  }

  @Override
  public Resource resource(Optional<Resource> stored) {
    Annotations.Builder labels = Annotations.newBuilder().setName(id()).putLabels(VOLUME, name).putLabels(NODE, nodeId)
        .putLabels(NODE_NAME, nodeName).putLabels(MOVES_TO, movesTo).putLabels(CARRIER, carrier)
        .putLabels(EPOCH, epoch);
    data.addTo(labels);
    if (toCreate) {
      labels.putLabels(TO_CREATE, "true");
    }
    return stored.map(Resource::toBuilder).orElseGet(() -> Resource.newBuilder().setId(id()).setKind(KIND))
        .setAnnotations(labels).build();
  }
}
