package io.swarmd.compose.form;

import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Scalar;

/** How many devices: a number, or {@code all}, which is -1. */
final class CountSchema extends Schema {

  @Override
  protected Value read(Value written, Attribute at) {
    return written instanceof Scalar(String text, Place place) && text.equalsIgnoreCase("all") ? new Scalar(-1L, place)
        : ScalarSchema.INTEGER.normalize(written, at);
  }
}
