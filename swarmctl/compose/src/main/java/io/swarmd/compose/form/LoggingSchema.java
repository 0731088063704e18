package io.swarmd.compose.form;

import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.yaml.Value;

/** The attribute {@code logging}. Options belong to a driver, so a later file with another driver drops them. */
final class LoggingSchema extends Schema {

  private static final Schema OBJECT = new ObjectSchema().with("driver", ScalarSchema.TEXT)
      .with("options", ServiceSchema.OPTIONS);

  @Override
  protected Value read(Value written, Attribute at) {
    return OBJECT.normalize(written, at);
  }

  @Override
  protected Value merge(Value earlier, Value later) {
    String before = ServiceSchema.member(earlier, "driver", "");
    String now = ServiceSchema.member(later, "driver", "");
    return now.isEmpty() || before.isEmpty() || now.equals(before) ? OBJECT.merged(earlier, later) : later;
  }

  @Override
  protected Value complete(Value merged, Attribute at) {
    return OBJECT.completed(merged, at);
  }
}
