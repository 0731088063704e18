package io.swarmd.controlapi.dependency;

import com.google.protobuf.ByteString;
import io.swarmd.api.Annotations;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.service.Stack;
import io.swarmd.store.Table;
import java.util.Map;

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

  /** A deploy must not overwrite what another stack, or a user, keeps under the same name: secrets cannot be read back. */
  static void checkSameStack(Table<?> kind, Annotations stored, Annotations asked) {
    String owner = Stack.of(stored);
    if (!Stack.of(asked).isEmpty() && !Stack.of(asked).equals(owner)) {
      throw Refusal.failedPrecondition(kind.name() + " " + stored.getName() + " belongs to "
          + (owner.isEmpty() ? "no stack" : "stack " + owner) + " and has other data: choose another name for it in stack "
          + Stack.of(asked) + ", or declare it external");
    }
  }

  /**
   * Returns the labels after an update that keeps the data. A stack that deploys the same data shares the object. If it took
   * the label too, its next deploy could overwrite the data of the first stack.
   */
  static Map<String, String> labels(Annotations stored, Annotations asked, boolean withData) {
    boolean isShared = withData && !Stack.of(stored).isEmpty() && !Stack.of(asked).isEmpty()
        && !Stack.of(asked).equals(Stack.of(stored));
    return isShared ? stored.getLabelsMap() : asked.getLabelsMap();
  }

  /** Services find the object by its name. */
  static void checkSameName(Table<?> kind, Annotations stored, Annotations asked) {
    if (!asked.getName().equals(stored.getName())) {
      throw Refusal.invalidArgument("a " + kind.name() + " cannot be renamed: only its data and labels can be changed");
    }
  }
}
