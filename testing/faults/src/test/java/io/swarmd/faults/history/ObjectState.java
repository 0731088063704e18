package io.swarmd.faults.history;

/**
 * An object as a client or watcher received it.
 *
 * @param version of the object
 * @param value written by its last update; every write uses a different one. Empty if no client has written it
 */
public record ObjectState(ObjectKind kind, String id, long version, String value) {

  @Override
  public String toString() {
    return kind + " " + id + "@" + version + "=" + value;
  }
}
