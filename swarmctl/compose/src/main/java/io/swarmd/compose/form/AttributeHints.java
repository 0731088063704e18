package io.swarmd.compose.form;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;

/** Suggests a correction for an unknown attribute. */
final class AttributeHints {

  private static final Map<String, String> LEGACY_NAMES = Map.of("net", "network_mode", "log_driver", "driver below logging",
      "log_opt", "options below logging", "volume_driver", "driver of the volume", "cpuset_cpus", "cpuset", "envfile",
      "env_file");

  private AttributeHints() {}

  /** Returns the text that follows the message about an unknown name. */
  static String hint(String name, ObjectSchema schema) {
    for (Map.Entry<String, Schema> inner : schema.attributes().entrySet()) {
      if (inner.getValue() instanceof ObjectSchema object && object.attributes().containsKey(name)) {
        return ": it belongs below " + inner.getKey();
      }
    }
    if (ComposeSchema.attributesOfService().containsKey(name)) {
      return ": it is an attribute of services, so check how far it is indented";
    }
    if (ComposeSchema.attributesOfFile().containsKey(name)) {
      return ": it belongs to the top level, so do not indent it";
    }
    if (LEGACY_NAMES.containsKey(name)) {
      return ": write " + LEGACY_NAMES.get(name);
    }
    String close = closest(name, schema.attributes().keySet());
    return close == null ? ": remove it, or prefix it with x- if it is a custom attribute" : ": did you mean " + close + "?";
  }

  private static String closest(String name, Collection<String> names) {
    int most = name.length() < 4 ? 1 : 2;
    return names.stream().filter(known -> distance(name, known) <= most)
        .min(Comparator.comparingInt(known -> distance(name, known))).orElse(null);
  }

  /** The edit distance. A swap of neighbours counts as one edit; differences in case or dashes count as none. */
  private static int distance(String a, String b) {
    String from = a.toLowerCase(Locale.ROOT).replace('-', '_');
    int[][] cost = new int[from.length() + 1][b.length() + 1];
    for (int i = 0; i <= from.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          cost[i][j] = i + j;
          continue;
        }
        boolean same = from.charAt(i - 1) == b.charAt(j - 1);
        cost[i][j] = Math.min(Math.min(cost[i - 1][j], cost[i][j - 1]) + 1, cost[i - 1][j - 1] + (same ? 0 : 1));
        if (i > 1 && j > 1 && from.charAt(i - 1) == b.charAt(j - 2) && from.charAt(i - 2) == b.charAt(j - 1)) {
          cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
        }
      }
    }
    return cost[from.length()][b.length()];
  }
}
