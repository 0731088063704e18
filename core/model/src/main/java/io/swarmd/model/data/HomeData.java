package io.swarmd.model.data;

import io.swarmd.api.Annotations;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.VolumeClaim;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What a volume's home knows about its data. The components are described in {@link VolumeClaim}. Pure. */
public record HomeData(VolumeClaim.State state, String identity, long generation, String moveId, String obstacle) {
  /** Also that of a home that an earlier release has written. */
  public static final HomeData NEW = new HomeData(VolumeClaim.State.NEW, "", 0, "", "");

  private static final String STATE = "data-state";
  private static final String IDENTITY = "data-identity";
  private static final String GENERATION = "data-generation";
  private static final String MOVE = "data-move";
  private static final String OBSTACLE = "data-obstacle";

  /** Empty if the labels are malformed. */
  static Optional<HomeData> of(Map<String, String> labels) {
    return of(labels, "");
  }

  private static Optional<HomeData> of(Map<String, String> labels, String suffix) {
    String generation = labels.getOrDefault(GENERATION + suffix, "0");
    return Optional.ofNullable(VolumeClaim.State.getDescriptor().findValueByName(labels.getOrDefault(STATE + suffix, "NEW")))
        .filter(_ -> generation.matches("[0-9]{1,18}"))
        .map(state -> new HomeData(VolumeClaim.State.valueOf(state), labels.getOrDefault(IDENTITY + suffix, ""),
            Long.parseLong(generation), labels.getOrDefault(MOVE + suffix, ""), labels.getOrDefault(OBSTACLE + suffix, "")));
  }

  void addTo(Annotations.Builder labels) {
    if (!equals(NEW)) {
      addTo(labels, "");
    }
  }

  private void addTo(Annotations.Builder labels, String suffix) {
    labels.putLabels(STATE + suffix, state.name()).putLabels(IDENTITY + suffix, identity)
        .putLabels(GENERATION + suffix, Long.toString(generation)).putLabels(MOVE + suffix, moveId)
        .putLabels(OBSTACLE + suffix, obstacle);
  }

  /** The home of a sticky slot has these labels for each volume that has no home of its own. By the volume's name. */
  public static Map<String, HomeData> ofSlot(Resource home) {
    Map<String, String> labels = home.getAnnotations().getLabelsMap();
    Map<String, HomeData> volumes = new TreeMap<>();
    labels.keySet().stream().filter(key -> key.startsWith(STATE + ".")).map(key -> key.substring(STATE.length()))
        .forEach(suffix -> of(labels, suffix).ifPresent(data -> volumes.put(suffix.substring(1), data)));
    return volumes;
  }

  /** The labels without a suffix stand for volumes that have none of their own. */
  public static HomeData ofSlot(Resource home, String volume) {
    return Optional.ofNullable(ofSlot(home).get(volume)).or(() -> of(home.getAnnotations().getLabelsMap())).orElse(NEW);
  }

  /** The home of a sticky slot in a restored swarm. */
  public static Resource unverifiedSlot(Resource home) {
    Resource.Builder changed = home.toBuilder();
    Map<String, HomeData> volumes = ofSlot(home);
    volumes.forEach((name, data) -> data.unverified().addTo(changed.getAnnotationsBuilder(), "." + name));
    if (volumes.isEmpty()) {
      NEW.unverified().addTo(changed.getAnnotationsBuilder());
    }
    return changed.build();
  }

  /** Adds this to the home of a sticky slot. */
  public Resource inSlot(Resource home, String volume) {
    Resource.Builder changed = home.toBuilder();
    addTo(changed.getAnnotationsBuilder(), "." + volume);
    return changed.build();
  }

  /** Leaves the volume and its node for the caller to set. */
  public VolumeClaim.Builder claim() {
    return VolumeClaim.newBuilder().setState(state).setIdentity(identity).setGeneration(generation).setMoveId(moveId)
        .setObstacle(obstacle);
  }

  public static HomeData confirmed(String identity, long generation) {
    return new HomeData(VolumeClaim.State.CONFIRMED, identity, generation, "", "");
  }

  /** Accepts any data. The generation is kept, so that the next one is higher. */
  public HomeData reset() {
    return new HomeData(VolumeClaim.State.NEW, "", generation, "", "");
  }

  HomeData unverified() {
    return new HomeData(VolumeClaim.State.UNVERIFIED, identity, generation, "", "");
  }

  /** The state from before {@link #unverified}. */
  public HomeData verified() {
    return identity.isEmpty() ? reset() : new HomeData(VolumeClaim.State.CONFIRMED, identity, generation, moveId, "");
  }

  public HomeData blockedBy(String reason) {
    return new HomeData(state, identity, generation, moveId, reason);
  }

  public HomeData carriedBy(String taskId) {
    return moveId.isEmpty() ? new HomeData(state, identity, generation, taskId, obstacle) : this;
  }

  public HomeData movedTo(Node node) {
    return VolumeChecks.areMadeBy(node) ? new HomeData(state, identity, generation + 1, "", "") : reset();
  }
}
