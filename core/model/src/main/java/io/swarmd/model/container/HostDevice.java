package io.swarmd.model.container;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A device of the machine that a container gets.
 *
 * @param source a path, or the name of a CDI device such as {@code example.com/toy=one}
 * @param target its path in the container; for a CDI device its name again
 * @param permissions of r, w and m
 */
public record HostDevice(String source, String target, String permissions) {

  private static final String ALL = "rwm";
  private static final Pattern FORM = Pattern.compile("(/[^:]+)(?::(/[^:]+))?(?::([rwm]{1,3}))?");
  private static final Pattern CDI = Pattern.compile("[\\w.-]+/[\\w.-]+=[\\w.:-]+");

  static HostDevice parse(String given) {
    String text = given.strip();
    if (CDI.matcher(text).matches()) {
      return new HostDevice(text, text, ALL);
    }
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw ContainerSetting.invalid(text, "is not a device: write /dev/dri or /dev/sda:/dev/xvda:r");
    }
    return new HostDevice(parts.group(1), parts.group(2) == null ? parts.group(1) : parts.group(2),
        parts.group(3) == null ? ALL : parts.group(3));
  }

  /** Whether the Engine finds it in the files of the Container Device Interface. */
  public boolean isCdi() {
    return !source.startsWith("/");
  }

  boolean isSameInside() {
    return !isCdi() && source.equals(target);
  }

  @Override
  public String toString() {
    String permitted = permissions.equals(ALL) ? "" : ":" + permissions;
    return source + (source.equals(target) ? "" : ":" + target) + permitted;
  }
}
