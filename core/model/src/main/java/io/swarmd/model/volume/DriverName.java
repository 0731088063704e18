package io.swarmd.model.volume;

/** The name of a CSI plugin. Docker Engines add {@code :latest} to those of their plugins, and users leave it out. */
public final class DriverName {

  private static final String LATEST = ":latest";

  private DriverName() {}

  /** The form in which names are compared. */
  public static String plain(String name) {
    return name.endsWith(LATEST) ? name.substring(0, name.length() - LATEST.length()) : name;
  }

  public static boolean isSame(String one, String other) {
    return plain(one).equals(plain(other));
  }
}
