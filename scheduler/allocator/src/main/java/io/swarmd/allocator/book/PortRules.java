package io.swarmd.allocator.book;

import java.util.Set;

/**
 * Rules for ports published on every node (scheduling sheet, 3.8).
 *
 * @param automaticFirst the lowest port that is chosen automatically
 * @param automaticLast the highest port that is chosen automatically
 * @param forbidden ports that the machines need themselves; no service gets them, in any protocol
 */
public record PortRules(int automaticFirst, int automaticLast, Set<Integer> forbidden) {

  /** The highest port number. */
  public static final int LAST = 65_535;

  public static final PortRules DEFAULTS = new PortRules(30_000, 32_767, Set.of());

  /** @throws IllegalArgumentException if the range is invalid */
  public PortRules {
    if (automaticFirst < 1 || automaticLast > LAST || automaticFirst > automaticLast) {
      throw new IllegalArgumentException(automaticFirst + "-" + automaticLast + " is not a port range");
    }
    forbidden = Set.copyOf(forbidden);
  }
}
