package io.swarmd.controlapi.listing;

import java.util.Map;

/** Matches label filters (control sheet, section 4). */
public final class Labels {

  private Labels() {}

  /** Whether all wanted keys exist; an empty wanted value matches any value. */
  public static boolean match(Map<String, String> wanted, Map<String, String> labels) {
    return wanted.entrySet().stream().allMatch(want -> {
      String value = labels.get(want.getKey());
      return value != null && (want.getValue().isEmpty() || want.getValue().equals(value));
    });
  }
}
