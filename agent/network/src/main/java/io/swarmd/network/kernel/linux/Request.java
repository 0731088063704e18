package io.swarmd.network.kernel.linux;

import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A request to change something in the kernel.
 *
 * @param harmless the errors that mean that nothing was left to do
 */
record Request(Message message, Set<Integer> harmless) {

  static Request of(Message message, int... harmless) {
    return new Request(message, Arrays.stream(harmless).boxed().collect(Collectors.toSet()));
  }
}
