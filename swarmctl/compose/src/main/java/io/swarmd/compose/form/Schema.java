package io.swarmd.compose.form;

import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Replacement;
import io.swarmd.compose.yaml.Value.Reset;
import io.swarmd.compose.yaml.Value.Scalar;

/** Describes the values of an attribute. Each file is normalized to long form; then the files are merged and completed. */
public abstract class Schema {

  /** Converts a value to long form. Returns null if it is unset, and after an error. */
  public final Value normalize(Value written, Attribute at) {
    return switch (written) {
      case null -> null;
      case Reset reset -> reset;
      case Replacement(Value by) -> {
        Value value = normalize(by, at);
        yield value == null || value instanceof Reset ? new Reset(by.place()) : new Replacement(value);
      }
      case Scalar(Object content, Place place) when content == null -> nullValue(place);
      default -> read(written, at);
    };
  }

  /** Merges a later file's value over an earlier one; each is in long form, or null. */
  public final Value merged(Value earlier, Value later) {
    return switch (later) {
      case null -> earlier;
      case Reset _, Replacement _ -> later;
      default -> switch (earlier) {
        case null -> later;
        case Reset _ -> later;
        case Replacement(Value by) -> merge(by, later);
        default -> merge(earlier, later);
      };
    };
  }

  /** Adds defaults, and removes {@code !reset} and {@code !override}. Reports missing and conflicting attributes. */
  public final Value completed(Value merged, Attribute at) {
    return switch (merged) {
      case null -> null;
      case Reset _ -> null;
      case Replacement(Value by) -> complete(by, at);
      default -> complete(merged, at);
    };
  }

  /** The meaning of an attribute without a value. By default it is ignored. */
  protected Value nullValue(Place place) {
    return null;
  }

  protected abstract Value read(Value written, Attribute at);

  protected Value merge(Value earlier, Value later) {
    return later;
  }

  protected Value complete(Value merged, Attribute at) {
    return merged;
  }
}
