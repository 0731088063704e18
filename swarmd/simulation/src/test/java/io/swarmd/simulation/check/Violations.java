package io.swarmd.simulation.check;

import java.util.ArrayList;
import java.util.List;

/** Collects violations. An error thrown in a callback might be swallowed, so they are stored and checked after each step. */
public final class Violations {

  private static final int SHOWN = 5;

  private final List<String> found = new ArrayList<>();

  public void add(String text) {
    found.add(text);
  }

  /** @throws AssertionError if there are any violations */
  public void throwIfAny() {
    if (!found.isEmpty()) {
      throw new AssertionError(String.join("\n", found.subList(0, Math.min(SHOWN, found.size()))));
    }
  }
}
