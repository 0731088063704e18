package io.swarmd.dispatcher.network;

import io.swarmd.api.v1.NetworkChange;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/** A set of items that are always sent to the same nodes, for example a network with everything in it. */
final class Topic {

  private final Optional<String> networkId;
  private final ChangeLog items;
  private final ChangeLog nodes;
  private final Set<NodeStream> followers = new LinkedHashSet<>();

  /**
   * @param networkId if the topic is a network
   * @param numbers returns the numbers of changes, shared by all topics
   */
  Topic(Optional<String> networkId, LongSupplier numbers) {
    this.networkId = networkId;
    this.items = new ChangeLog(numbers);
    this.nodes = new ChangeLog(numbers);
  }

  Optional<String> networkId() {
    return networkId;
  }

  /** All items except nodes. */
  ChangeLog items() {
    return items;
  }

  /** Separate from the other items, because a node may be in several topics. */
  ChangeLog nodes() {
    return nodes;
  }

  /** The streams that receive every change. */
  Set<NodeStream> followers() {
    return followers;
  }

  boolean isEmpty() {
    return items.isEmpty() && nodes.isEmpty();
  }

  /** Whether the item with this removal exists. */
  boolean contains(NetworkChange removal) {
    return (removal.hasNode() ? nodes : items).contains(removal);
  }

  /** Whether a reader can continue after this number. */
  boolean canResumeAfter(long number) {
    return items.canResumeAfter(number) && nodes.canResumeAfter(number);
  }

  /** A stream that follows later gets only the existing items. */
  void forgetReadRemovals() {
    long read = followers.stream().mapToLong(NodeStream::number).min().orElse(Long.MAX_VALUE);
    items.forgetRemovalsUpTo(read);
    nodes.forgetRemovalsUpTo(read);
  }
}
