package io.swarmd.swarmctl.command;

import java.util.List;

/** A group of commands for one kind of object. */
public record Group(String name, List<String> aliases, String summary, List<Entry> commands) implements Entry {

  public static Group of(String name, String summary, Entry... commands) {
    return new Group(name, List.of(), summary, List.of(commands));
  }

  public Group alias(String other) {
    return new Group(name, List.of(other), summary, commands);
  }
}
