package io.swarmd.leader;

import io.swarmd.api.v1.ObjectStatus;
import java.util.List;

/** A manager's statuses, for features that record them. */
public interface StatusSource {

  /** Returns all, as an admin sees them, worst first. Any thread may call. Only services that changed are evaluated again. */
  List<ObjectStatus> current();

  /** Frees the memory of cached results that are too old to be used again. Every manager calls this periodically. */
  default void forgetOutdated() {}
}
