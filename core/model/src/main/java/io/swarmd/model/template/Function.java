package io.swarmd.model.template;

import java.util.List;

/** A function that templates can call. */
interface Function {

  /**
   * Returns the result; spends from the budget when it costs more than one step.
   *
   * @throws IllegalArgumentException for invalid arguments
   */
  Value call(List<Value> arguments, Budget budget);
}
