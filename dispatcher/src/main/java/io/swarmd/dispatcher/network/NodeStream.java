package io.swarmd.dispatcher.network;

import io.swarmd.api.EncryptionKey;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.dispatcher.assignment.SendSchedule;
import io.swarmd.dispatcher.stream.Outlet;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An open stream to a node. It has no queue, but remembers the number of the last change that it has sent. When the transport is
 * ready, it reads later changes from the topics. Runs on the feed's loop.
 */
final class NodeStream {

  private final String nodeId;
  private final Outlet<NetworksMessage> outlet;
  private final TopicUpdater topicUpdater;
  private final NetworkLimits limits;
  private final SendSchedule pace;
  private final boolean ignoresHostAddresses;
  private final boolean knowsPortRanges;
  private Set<Topic> followed = Set.of();
  /** The last change that was sent or is in {@link #unsent}. */
  private long number;
  private long version;
  private List<NetworkChange> unsent = List.of();
  private List<EncryptionKey> keys = List.of();
  private List<EncryptionKey> sentKeys = List.of();
  private boolean complete = true;
  private boolean behind = true;
  private boolean urgent;

  /** @param ignoresHostAddresses whether the node's release would open a port on all addresses, whatever its service says */
  NodeStream(String nodeId, boolean ignoresHostAddresses, boolean knowsPortRanges, Outlet<NetworksMessage> outlet,
      TopicUpdater topicUpdater, NetworkLimits limits, Environment environment, EventLoop loop) {
    this.knowsPortRanges = knowsPortRanges;
    this.ignoresHostAddresses = ignoresHostAddresses;
    this.nodeId = nodeId;
    this.outlet = outlet;
    this.topicUpdater = topicUpdater;
    this.limits = limits;
    this.pace = new SendSchedule(environment, loop, limits.pace(), outlet::ready, this::send);
  }

  String nodeId() {
    return nodeId;
  }

  /** The last change that it has read from its topics. */
  long number() {
    return number;
  }

  /** Sends the complete state, and its first part at once. */
  void begin() {
    read();
    sendPart();
    flush();
  }

  /** Records that there are changes to send. */
  void markBehind(boolean isUrgent) {
    behind = true;
    urgent |= isUrgent;
  }

  /** Sends the waiting changes, now or later. Called again when the transport is ready. */
  void flush() {
    if (hasUnsent()) {
      send();
    }
    if (behind && !hasUnsent()) {
      pace.waiting(urgent ? limits.pace().changes() : 1);
    }
  }

  /** A complete state is sent even if it is empty, as are changed keys. */
  private boolean hasUnsent() {
    return complete || !unsent.isEmpty() || !keys.equals(sentKeys);
  }

  private void send() {
    if (!hasUnsent()) {
      read();
    }
    while (hasUnsent() && outlet.ready()) {
      sendPart();
    }
  }

  private void read() {
    Set<Topic> topics = topicUpdater.topics().of(nodeId);
    complete |= !followed.stream().allMatch(topic -> topic.canResumeAfter(number));
    unsent = TopicDiff.changes(complete ? Set.of() : followed, number, topics);
    if (!knowsPortRanges) {
      unsent = unsent.stream().flatMap(SinglePorts::of).toList();
    }
    if (ignoresHostAddresses) {
      unsent = unsent.stream().map(change -> change.getPort().getHostAddressesCount() > 0 ? Removals.of(change) : change)
          .toList();
    }
    follow(topics);
    number = topicUpdater.topics().number();
    version = topicUpdater.version();
    keys = topicUpdater.topics().keysFor(nodeId);
    behind = false;
    urgent = false;
  }

  private void follow(Set<Topic> topics) {
    followed.stream().filter(topic -> !topics.contains(topic)).forEach(topic -> topic.followers().remove(this));
    topics.forEach(topic -> topic.followers().add(this));
    followed = topics;
  }

  private void sendPart() {
    int end = 0;
    for (int bytes = 0; end < unsent.size() && bytes < limits.messageBytes(); end++) {
      bytes += unsent.get(end).getSerializedSize();
    }
    List<NetworkChange> part = unsent.subList(0, end);
    unsent = new ArrayList<>(unsent.subList(end, unsent.size()));
    NetworksMessage.Builder message = NetworksMessage.newBuilder().setComplete(complete).addAllChanges(part);
    // Only the last part has a version, which changes with every change in the cluster. So the other parts are equal for many
    // nodes.
    outlet.send((unsent.isEmpty()
        ? message.setVersion(version).addAllGossipKeys(keys) : message.setMore(true)).build());
    complete = false;
    sentKeys = unsent.isEmpty() ? keys : sentKeys;
    pace.sent();
  }

  /** Cleans up after the node has gone or opened another stream. */
  void close() {
    pace.stop();
    follow(Set.of());
  }

  /** Ends the stream without an error. */
  void end() {
    close();
    outlet.complete();
  }

  /** Computes the changes between two sets of topics. An item may be in several topics. */
  private static final class TopicDiff {

    private TopicDiff() {}

    /**
     * The changes, in the order in which the node must apply them.
     *
     * @param before the topics that the node has received
     * @param number the last change that it has received; the topics must still have all later ones
     * @param now the topics that it should have
     */
    static List<NetworkChange> changes(Set<Topic> before, long number, Set<Topic> now) {
      List<NetworkChange> networks = new ArrayList<>();
      Set<NetworkChange> removed = new LinkedHashSet<>();
      List<NetworkChange> put = new ArrayList<>();
      Set<NetworkChange> nodes = new LinkedHashSet<>();
      for (Topic topic : before) {
        if (!now.contains(topic)) {
          topic.networkId().map(Removals::network).ifPresentOrElse(networks::add, () -> {
            topic.items().all().stream().map(Removals::of).forEach(removed::add);
            topic.items().since(number).filter(NetworkChange::getRemoved).forEach(removed::add);
          });
          topic.nodes().all().stream().map(Removals::of).forEach(removed::add);
          topic.nodes().since(number).filter(NetworkChange::getRemoved).forEach(removed::add);
        }
      }
      for (Topic topic : now) {
        boolean followed = before.contains(topic);
        Stream.concat(followed ? topic.items().since(number) : topic.items().all().stream(),
                followed ? topic.nodes().since(number) : topic.nodes().all().stream())
            .forEach(change -> (change.getRemoved() ? removed : change.hasNode() ? nodes : put).add(change));
      }
      List<NetworkChange> changes = new ArrayList<>(networks);
      removed.stream().filter(item -> now.stream().noneMatch(topic -> topic.contains(item))).forEach(changes::add);
      changes.addAll(put);
      changes.addAll(nodes);
      return changes;
    }
  }
}
