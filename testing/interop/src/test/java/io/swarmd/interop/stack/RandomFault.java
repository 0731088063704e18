package io.swarmd.interop.stack;

import java.util.List;
import java.util.Random;

/** A random fault of a shop and its machines. */
@FunctionalInterface
public interface RandomFault {

  /**
   * Injects the fault. Returns when everything works again.
   *
   * @return the faults that explain failed requests
   */
  List<ExplainedFault> inject(Shop shop, Random random);
}
