package io.swarmd.simulation.check;

import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.dispatcher.network.ReceivedItems;
import java.util.Set;

/** The network state that one machine has received from any manager. */
public final class ReceivedNetworks {

  private final String nodeId;
  private final Violations violations;
  private final ReceivedItems items = new ReceivedItems();
  private Runnable listener = () -> { };
  private MessageCount count = MessageCount.ZERO;
  /** The last version that the current agent received. Its successor starts without one. */
  private long version;

  ReceivedNetworks(String nodeId, Violations violations) {
    this.nodeId = nodeId;
    this.violations = violations;
  }

  void agentStarted() {
    version = 0;
  }

  void receive(NetworksMessage message) {
    if (message.getVersion() < version) {
      violations.add(nodeId + " was told of version " + message.getVersion() + " after " + version);
    }
    version = message.getVersion();
    items.apply(message);
    count = count.plus(message.getChangesCount());
    listener.run();
  }

  /** Runs a check after each message. */
  public void afterEachMessage(Runnable check) {
    listener = check;
  }

  /** The current network state of the machine. */
  public Set<NetworkChange> items() {
    return items.items();
  }

  /** How many messages it has received. */
  public MessageCount count() {
    return count;
  }
}
