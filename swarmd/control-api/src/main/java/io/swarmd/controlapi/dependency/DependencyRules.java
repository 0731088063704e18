package io.swarmd.controlapi.dependency;

import com.google.protobuf.ByteString;
import io.swarmd.api.Annotations;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.store.Table;

/** Validates the data of secrets and configs; error messages contain the kind (control sheet, 10, 11). */
final class DependencyRules {

  private DependencyRules() {}

  /** Refuses empty data, and data with {@code bound} bytes or more. */
  static void checkSize(Table<?> kind, ByteString data, int bound) {
    if (data.isEmpty() || data.size() >= bound) {
      throw Refusal.invalidArgument(
          kind.name() + " data must be larger than 0 and less than " + bound + " bytes");
    }
  }

  /** Services find the object by its name. */
  static void checkSameName(Table<?> kind, Annotations stored, Annotations asked) {
    if (!asked.getName().equals(stored.getName())) {
      throw Refusal.invalidArgument("a " + kind.name() + " cannot be renamed: only its data and labels can be changed");
    }
  }
}
