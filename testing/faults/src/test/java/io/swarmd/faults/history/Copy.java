package io.swarmd.faults.history;

import java.util.List;

/**
 * One manager's copy of the cluster's state at the end, after all writes.
 *
 * @param entriesDigest of the applied log entries
 * @param objectsDigest of all objects
 * @param objects those that clients wrote
 */
public record Copy(String manager, long version, String entriesDigest, String objectsDigest, List<ObjectState> objects) {

  /** The fields by which managers are compared. */
  public record Mark(long version, String entriesDigest, String objectsDigest) {}

  public Mark mark() {
    return new Mark(version, entriesDigest, objectsDigest);
  }
}
