package io.swarmd.dispatcher.network;

import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworksMessage;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The items that a node has after the messages it received. */
public final class ReceivedItems {

  private final Map<NetworkChange, NetworkChange> items = new LinkedHashMap<>();
  private long version;
  private boolean more;

  public void apply(NetworksMessage message) {
    if (message.getComplete()) {
      items.clear();
    }
    for (NetworkChange change : message.getChangesList()) {
      NetworkChange key = Removals.of(change);
      if (!change.getRemoved()) {
        items.put(key, change);
      } else if (change.hasNetwork()) {
        items.keySet().removeIf(item -> change.getNetwork().getNetworkId().equals(networkOf(item)));
      } else {
        items.remove(key);
      }
    }
    version = message.getMore() ? version : message.getVersion();
    more = message.getMore();
  }

  private static String networkOf(NetworkChange item) {
    return switch (item.getItemCase()) {
      case NETWORK -> item.getNetwork().getNetworkId();
      case ENDPOINT -> item.getEndpoint().getNetworkId();
      case SERVICE -> item.getService().getNetworkId();
      default -> "";
    };
  }

  public Set<NetworkChange> items() {
    return new HashSet<>(items.values());
  }

  /** Whether the last message completed an update. */
  public boolean isComplete() {
    return !more;
  }

  public long version() {
    return version;
  }

  /** The items after a list of messages. */
  static ReceivedItems after(List<NetworksMessage> messages) {
    ReceivedItems received = new ReceivedItems();
    messages.forEach(received::apply);
    return received;
  }
}
