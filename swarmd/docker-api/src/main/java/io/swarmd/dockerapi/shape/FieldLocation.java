package io.swarmd.dockerapi.shape;

/**
 * The location of a value in a request, for error messages, and the client's API version.
 *
 * @param path empty for the whole body
 * @param minor the second part of the API's version; the first is always 1
 */
public record FieldLocation(String path, int minor) {

  /** Returns the location of the whole body. */
  public static FieldLocation body(int minor) {
    return new FieldLocation("", minor);
  }

  /** Returns the location in a request of a client that knows all members. */
  public static FieldLocation of(String path) {
    return new FieldLocation(path, Integer.MAX_VALUE);
  }

  public FieldLocation member(String name) {
    return new FieldLocation(path.isEmpty() ? name : path + "." + name, minor);
  }

  FieldLocation element(int index) {
    return new FieldLocation(path + "[" + index + "]", minor);
  }

  /** Whether the client knows members that were added in a version. */
  public boolean knows(int since) {
    return minor >= since;
  }

  @Override
  public String toString() {
    return path.isEmpty() ? "the body" : path;
  }
}
