package io.swarmd.model.data;

import io.swarmd.api.Resource;
import java.util.Optional;

/** The stored node that has some data of a task: that of its sticky slot, or of a volume that it mounts. Pure. */
public sealed interface DataHome permits SlotHome, Home {

  /** Empty for other resources. */
  static Optional<DataHome> of(Resource resource) {
    return SlotHome.of(resource).map(DataHome.class::cast).or(() -> Home.of(resource));
  }

  /** Id and name of its resource. */
  String id();

  /** Empty until the next task's placement sets it. */
  String nodeId();

  /** The node's name when this was stored, for the time after its removal. */
  String nodeName();

  /** Describes the node's data, for a pending task's error. */
  String contents();

  /** The resource to store, with the version of the one that it replaces. */
  Resource resource(Optional<Resource> stored);

  /** Whether it is unpinned, so the next task's placement sets it. */
  default boolean isForgotten() {
    return nodeId().isEmpty();
  }
}
