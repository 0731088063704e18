package io.swarmd.swarmctl.provision;

import java.util.Locale;

/** How a swarm comes to be. Its first machine notes that until the command has finished. */
enum Founding {
  CREATE("create the swarm"),
  RESTORE("restore the swarm"),
  DRILL("restore the swarm as a drill");

  private final String change;

  Founding(String change) {
    this.change = change;
  }

  /** As in the machine's note. */
  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** For the plan. */
  String change() {
    return change;
  }
}
