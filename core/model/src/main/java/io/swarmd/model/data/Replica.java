package io.swarmd.model.data;

import io.swarmd.api.Task;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A slot of a service, by name, so that its homes outlive the service. They are named {@code SERVICE.SLOT@NAME}. Pure.
 *
 * @param slot 0 stands for the whole service, whose records say that it needs no home
 */
public record Replica(String service, long slot) {

  private static final Pattern PREFIX = Pattern.compile("([\\w-]+)\\.([0-9]{1,18})@");

  /** All runs of a job count as one replica. */
  public static Replica of(Task task) {
    return new Replica(task.getServiceAnnotations().getName(), task.hasJobIteration() ? 1 : Math.max(task.getSlot(), 1));
  }

  /** Empty for a name that all services share. */
  public static Optional<Replica> in(String name) {
    if (name.indexOf('@') < 0) {
      return Optional.empty();
    }
    Matcher prefix = PREFIX.matcher(name);
    return prefix.lookingAt() ? Optional.of(new Replica(prefix.group(1), Long.parseLong(prefix.group(2)))) : Optional.empty();
  }

  public Replica wholeService() {
    return new Replica(service, 0);
  }

  public boolean isWholeService() {
    return slot == 0;
  }

  /** The name of its own home for a volume or directory. */
  public String home(String localName) {
    return this + "@" + localName;
  }

  @Override
  public String toString() {
    return service + "." + slot;
  }
}
