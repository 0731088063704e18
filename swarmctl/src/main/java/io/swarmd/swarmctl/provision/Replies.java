package io.swarmd.swarmctl.provision;

import java.util.List;
import java.util.Map;

/** What a remote function has reported with {@code reply KEY VALUE}. */
record Replies(Map<String, List<String>> values) {

  List<String> all(String key) {
    return values.getOrDefault(key, List.of());
  }

  boolean has(String key) {
    return values.containsKey(key);
  }

  /** Empty if it is missing. */
  String text(String key) {
    return has(key) ? all(key).getFirst().strip() : "";
  }
}
