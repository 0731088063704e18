package io.swarmd.model.data;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import io.swarmd.api.Node;
import io.swarmd.api.v1.VolumeClaim;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** What a volume's home knows about its data. The components are described in {@link VolumeClaim}. Pure. */
public record HomeData(VolumeClaim.State state, String identity, long generation, String moveId, String obstacle) {
  /** Also that of a home that an earlier release has written. */
  public static final HomeData NEW = new HomeData(VolumeClaim.State.NEW, "", 0, "", "");

  private static final String STATE = "data-state";
  private static final String IDENTITY = "data-identity";
  private static final String GENERATION = "data-generation";
  private static final String MOVE = "data-move";
  private static final String OBSTACLE = "data-obstacle";
  private static final Pattern DIGITS = Pattern.compile("[0-9]{1,18}");

  /** Empty if the labels are malformed. */
  public static Optional<HomeData> of(Map<String, String> labels) {
    String generation = labels.getOrDefault(GENERATION, "0");
    EnumValueDescriptor state = VolumeClaim.State.getDescriptor().findValueByName(labels.getOrDefault(STATE, "NEW"));
    if (state == null || !DIGITS.matcher(generation).matches()) {
      return Optional.empty();
    }
    return Optional.of(new HomeData(VolumeClaim.State.valueOf(state), labels.getOrDefault(IDENTITY, ""),
        Long.parseLong(generation), labels.getOrDefault(MOVE, ""), labels.getOrDefault(OBSTACLE, "")));
  }

  /** Defaults are empty. */
  public Map<String, String> labels() {
    return Map.of(STATE, state == VolumeClaim.State.NEW ? "" : state.name(), IDENTITY, identity,
        GENERATION, generation == 0 ? "" : Long.toString(generation), MOVE, moveId, OBSTACLE, obstacle);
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

  public HomeData unverified() {
    return new HomeData(VolumeClaim.State.UNVERIFIED, identity, generation, "", "");
  }

  /** The state from before {@link #unverified}. */
  public HomeData verified() {
    return identity.isEmpty() ? reset() : new HomeData(VolumeClaim.State.CONFIRMED, identity, generation, moveId, "");
  }

  public HomeData blockedBy(String reason) {
    return new HomeData(state, identity, generation, moveId, reason);
  }

  HomeData copiedBy(String attempt) {
    return moveId.isEmpty() ? new HomeData(state, identity, generation, attempt, obstacle) : this;
  }

  public HomeData movedTo(Node node) {
    return VolumeChecks.areMadeBy(node) ? new HomeData(state, identity, generation + 1, "", "") : reset();
  }
}
