package io.swarmd.model.sticky;

import io.swarmd.api.Annotations;
import io.swarmd.api.v1.VolumeClaim;
import java.util.Map;
import java.util.Optional;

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
    String generation = labels.getOrDefault(GENERATION, "0");
    return Optional.ofNullable(VolumeClaim.State.getDescriptor().findValueByName(labels.getOrDefault(STATE, "NEW")))
        .filter(_ -> generation.matches("[0-9]{1,18}"))
        .map(state -> new HomeData(VolumeClaim.State.valueOf(state), labels.getOrDefault(IDENTITY, ""),
            Long.parseLong(generation), labels.getOrDefault(MOVE, ""), labels.getOrDefault(OBSTACLE, "")));
  }

  void addTo(Annotations.Builder labels) {
    if (!equals(NEW)) {
      labels.putLabels(STATE, state.name()).putLabels(IDENTITY, identity).putLabels(GENERATION, Long.toString(generation))
          .putLabels(MOVE, moveId).putLabels(OBSTACLE, obstacle);
    }
  }

  static HomeData confirmed(String identity, long generation) {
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
    return identity.isEmpty() ? reset() : confirmed(identity, generation);
  }

  public HomeData blockedBy(String reason) {
    return new HomeData(state, identity, generation, moveId, reason);
  }

  HomeData carriedBy(String taskId) {
    return moveId.isEmpty() ? new HomeData(state, identity, generation, taskId, obstacle) : this;
  }

  HomeData moved() {
    return new HomeData(state, identity, generation + 1, "", "");
  }
}
