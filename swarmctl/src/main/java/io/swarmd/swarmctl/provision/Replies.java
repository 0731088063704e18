package io.swarmd.swarmctl.provision;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import io.swarmd.swarmctl.connection.DockerContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What a remote function has reported with {@code reply KEY VALUE}. */
record Replies(Map<String, List<String>> values) {

  List<String> all(String key) {
    return values.getOrDefault(key, List.of());
  }

  boolean has(String key) {
    return values.containsKey(key);
  }

  /** A text in a reply that is a JSON object. */
  Optional<String> field(String key, String... path) {
    return json(text(key)).map(object -> DockerContext.text(object, path)).filter(text -> !text.isEmpty());
  }

  static Optional<Struct> json(String text) {
    try {
      return Optional.of(DockerContext.parse(text));
    } catch (InvalidProtocolBufferException other) {
      return Optional.empty();
    }
  }

  /** Empty if it is missing. */
  String text(String key) {
    return has(key) ? all(key).getFirst().strip() : "";
  }
}
