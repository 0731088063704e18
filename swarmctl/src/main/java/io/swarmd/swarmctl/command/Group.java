package io.swarmd.swarmctl.command;

import com.google.common.base.Suppliers;
import java.util.List;
import java.util.function.Supplier;

/**
 * A group of commands for one kind of object.
 *
 * @param source creates the commands when they are needed, so that a command does not pay for those of other groups
 */
public record Group(String name, List<String> aliases, String summary, Supplier<List<Entry>> source) implements Entry {

  public static Group of(String name, String summary, Supplier<List<Entry>> commands) {
    return new Group(name, List.of(), summary, Suppliers.memoize(commands::get)::get);
  }

  public List<Entry> commands() {
    return source.get();
  }

  public Group alias(String other) {
    return new Group(name, List.of(other), summary, source);
  }
}
