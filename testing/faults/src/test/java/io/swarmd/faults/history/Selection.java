package io.swarmd.faults.history;

import java.util.Optional;

/**
 * The selection of a list request: all objects of a kind, or those whose value is in one half of all values. Since every write
 * changes the value, objects enter and leave such a list.
 */
public record Selection(ObjectKind kind, Optional<Half> half) {

  /** The halves of all values. A label of each object contains its half. */
  public enum Half {
    ODD, EVEN;

    public static Half of(String value) {
      return value.hashCode() % 2 == 0 ? EVEN : ODD;
    }
  }

  public static Selection all(ObjectKind kind) {
    return new Selection(kind, Optional.empty());
  }

  /** Whether the selection contains the object. Objects that no client has written are in neither half. */
  public boolean holds(ObjectState object) {
    return object.kind() == kind
        && half.filter(asked -> object.value().isEmpty() || Half.of(object.value()) != asked).isEmpty();
  }

  @Override
  public String toString() {
    return kind + half.map(asked -> " " + asked).orElse("");
  }
}
