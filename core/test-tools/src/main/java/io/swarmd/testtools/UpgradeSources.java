package io.swarmd.testtools;

import java.util.List;

/** Chooses the releases that the long tests upgrade from: the oldest and the newest, or that of {@code -Dupgrade.from=0.3}. */
public final class UpgradeSources {

  private UpgradeSources() {}

  /** @param released the oldest first; the text of each is its version */
  public static <R> List<R> among(List<R> released) {
    String wanted = System.getProperty("upgrade.from");
    if (wanted == null) {
      return List.of(released.getFirst(), released.getLast());
    }
    return List.of(released.stream().filter(release -> release.toString().equals(wanted)).findFirst()
        .orElseThrow(() -> new IllegalArgumentException("upgrade.from must be one of " + released + ", not " + wanted)));
  }
}
