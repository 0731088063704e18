package io.swarmd.simulation.check;

/** The number of network messages to a machine, and of the changes in them. */
public record MessageCount(int messages, int changes) {

  static final MessageCount ZERO = new MessageCount(0, 0);

  MessageCount plus(int moreChanges) {
    return new MessageCount(messages + 1, changes + moreChanges);
  }

  /** The difference to an earlier count. */
  public MessageCount since(MessageCount before) {
    return new MessageCount(messages - before.messages, changes - before.changes);
  }
}
