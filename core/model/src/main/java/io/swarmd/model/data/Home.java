package io.swarmd.model.data;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import io.swarmd.api.Annotations;
import io.swarmd.api.Extension;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.record.InternalResources;
import io.swarmd.model.service.Stack;
import io.swarmd.model.time.WireTime;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The node that has a local volume or a directory, and the identity of that data (docs/reference/orchestration/homes.md). It is
 * keyed by name, so it outlives services and is shared by all that mount the data. Pure.
 *
 * @param labels those of its resource, without empty values
 */
public record Home(SortedMap<String, String> labels) {

  /** The kind of the resources. */
  public static final String KIND = "swarmd.volume-home";
  public static final Extension EXTENSION = InternalResources.extension(KIND, "Nodes that have local volumes, kept by managers");
  /** The kind in which 0.7 and its backups have the homes of sticky slots. A migration converts them. */
  public static final String FORMER_SLOT_KIND = "swarmd.sticky-slot";
  /** Of the id of a move. Those of 0.7 were the ids of tasks. */
  public static final String MOVE_PREFIX = "move-";

  private static final String NAME = "volume";
  private static final String NODE = "node";
  private static final String NODE_NAME = "node-name";
  private static final String EPOCH = "generation";
  private static final String DATA_ID = "data-id";
  private static final String MOVES_TO = "moves-to";
  private static final String MOVE_ID = "carrier";
  private static final String PROGRESS = "move-progress";
  private static final String TO_CREATE = "to-create";
  private static final String UNUSED = "unused";
  private static final String CONTESTED = "contested";
  private static final String TARGET = "target";
  private static final String SERVICE = "service";
  private static final String STACK = "stack";
  private static final String PROJECT_PATH = "project-path";

  public Home {
    labels = ImmutableSortedMap.copyOf(Maps.filterValues(labels, value -> !value.isEmpty()));
  }

  /** A new home, whose node the first task decides. */
  public static Home undecided(String name) {
    return new Home(ImmutableSortedMap.of(NAME, name));
  }

  /** Id and name of the resource. The hash distinguishes names that differ only in case, which the store does not. */
  public static String id(String name) {
    return KIND + "." + name + "." + SlotVolumes.hash(name);
  }

  /** Empty for other resources. */
  public static Optional<Home> of(Resource resource) {
    if (!resource.getKind().equals(KIND) || HomeData.of(resource.getAnnotations().getLabelsMap()).isEmpty()) {
      return Optional.empty();
    }
    Home home = new Home(new TreeMap<>(resource.getAnnotations().getLabelsMap()));
    return home.id().equals(resource.getId()) ? Optional.of(home) : Optional.empty();
  }

  /** The resource to store, with the version of the one that it replaces. */
  public Resource resource(Optional<Resource> stored) {
    return stored.map(Resource::toBuilder).orElseGet(() -> Resource.newBuilder().setId(id()).setKind(KIND))
        .setAnnotations(Annotations.newBuilder().setName(id()).putAllLabels(labels)).build();
  }

  private String get(String label) {
    return labels.getOrDefault(label, "");
  }

  private Home with(Map<String, String> changes) {
    SortedMap<String, String> changed = new TreeMap<>(labels);
    changed.putAll(changes);
    return new Home(changed);
  }

  private Home with(String flag, boolean isSet) {
    return with(Map.of(flag, isSet ? "true" : ""));
  }

  public Home with(HomeData data) {
    return with(data.labels());
  }

  /** As {@link VolumeNames} gives it. */
  public String name() {
    return get(NAME);
  }

  public String id() {
    return id(name());
  }

  /** The name by which nodes know the data. Empty for a sticky replica that has no files. */
  public String localName() {
    return VolumeNames.local(name());
  }

  public boolean hasFiles() {
    return !localName().isEmpty();
  }

  /** Whether it only records that a service needs no home for this name. */
  public boolean isExemption() {
    return Replica.in(name()).filter(Replica::isWholeService).isPresent();
  }

  /** Describes the data, for a pending task's error. */
  public String contents() {
    return hasFiles() ? VolumeNames.describe(localName()) : "its data";
  }

  /** Empty until the next task's placement sets it. */
  public String nodeId() {
    return get(NODE);
  }

  /** The node's name when this was stored, for the time after its removal. */
  public String nodeName() {
    return get(NODE_NAME);
  }

  public boolean isForgotten() {
    return nodeId().isEmpty();
  }

  /** The same data on this node, and no move. */
  public Home on(String nodeId, String nodeName) {
    return with(Map.of(NODE, nodeId, NODE_NAME, nodeName)).movingTo("");
  }

  public Home on(Node node) {
    return on(node.getId(), NodeName.of(node));
  }

  /** The home without a node. Copies from before no longer count as old copies of it. */
  public Home forgotten(Resource stored) {
    return on("", "").with(Map.of(EPOCH, Long.toString(stored.getMeta().getVersion().getIndex()), DATA_ID, ""))
        .with(data().reset()).withToCreate(true).withContested(false);
  }

  /** Changes when a user sets or clears the node, as the data is then different. */
  public String epoch() {
    return get(EPOCH);
  }

  /** Is stable when the data moves, and changes when the home starts over. A copy with another id may be the last of its data. */
  public String dataId(Resource stored) {
    return labels.getOrDefault(DATA_ID, "volume/" + WireTime.instant(stored.getMeta().getCreatedAt()) + "/" + epoch());
  }

  public Home withDataId(String dataId) {
    return with(Map.of(DATA_ID, dataId));
  }

  /** The node to copy the data to while its own is drained; else empty. */
  public String movesTo() {
    return get(MOVES_TO);
  }

  /** Abandons any copy in progress. */
  public Home movingTo(String nodeId) {
    return with(Map.of(MOVES_TO, nodeId, MOVE_ID, "", PROGRESS, ""));
  }

  /** Identifies the copy in progress; empty until the tasks have stopped. */
  public String moveId() {
    return get(MOVE_ID);
  }

  public Home copiedBy(String moveId) {
    return with(Map.of(MOVE_ID, moveId)).with(data().copiedBy(moveId));
  }

  /** For display: how much has been copied, or why the copy fails. */
  public String progress() {
    return get(PROGRESS);
  }

  public Home withProgress(String text) {
    return with(Map.of(PROGRESS, text));
  }

  /** The home once its data has been copied to this node. */
  public Home movedTo(Node node) {
    return on(node).with(data().movedTo(node));
  }

  /** The next task creates the directory if it is missing. Once a task has run, a missing directory is lost data. */
  public boolean toCreate() {
    return labels.containsKey(TO_CREATE);
  }

  public Home withToCreate(boolean creates) {
    return with(TO_CREATE, creates && VolumeNames.isDirectory(name()));
  }

  /** No node had files, and no task has run with it. A task that fails to start then does not decide the node. */
  public boolean isUnused() {
    return labels.containsKey(UNUSED);
  }

  public Home withUnused(boolean isUnused) {
    return with(UNUSED, isUnused);
  }

  /** Several nodes have files under its name, and no user has chosen among them. */
  public boolean isContested() {
    return labels.containsKey(CONTESTED);
  }

  public Home withContested(boolean isContested) {
    return with(CONTESTED, isContested);
  }

  /** Where its replica mounts a volume that no spec names; else empty. */
  public String target() {
    return get(TARGET);
  }

  /** Of a volume that no spec names: the stack of its replica, which may have been removed. */
  public String stack() {
    return get(STACK);
  }

  /** Whether a volume that no spec names was created for this service, and not for an earlier one of its name. */
  public boolean wasCreatedFor(Service service) {
    return get(SERVICE).equals(service.getId());
  }

  public Home mountedAt(String target, Service service) {
    return target.isEmpty() ? this
        : with(Map.of(TARGET, target, STACK, Stack.of(service.getSpec().getAnnotations()), SERVICE, service.getId()));
  }

  /** Of a directory next to a Compose file: its path relative to that file, such as {@code ./data}; else empty. */
  public String projectPath() {
    return get(PROJECT_PATH);
  }

  public Home withProjectPath(String path) {
    return with(Map.of(PROJECT_PATH, path));
  }

  public HomeData data() {
    return HomeData.of(labels).orElseThrow();
  }

  /** The home of the data with this stamp. */
  public Home confirmed(VolumeStamp stamp) {
    return with(HomeData.confirmed(stamp.getIdentity(), stamp.getGeneration()));
  }

  public boolean isConfirmed() {
    return data().state() == VolumeClaim.State.CONFIRMED;
  }

  /** The home in a restored swarm. A move that was in progress may have ended either way since. */
  public Home unverified() {
    boolean isCheckable = hasFiles() && !isExemption() && (isConfirmed() || !VolumeNames.isDirectory(name()));
    return movingTo(movesTo()).with(isCheckable ? data().unverified() : data());
  }

  public VolumeClaim claim() {
    return data().claim().setName(localName()).setNodeId(nodeId()).setNodeName(nodeName())
        .setSlot(Replica.in(name()).map(Replica::toString).orElse("")).build();
  }
}
