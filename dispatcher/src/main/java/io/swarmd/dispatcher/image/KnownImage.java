package io.swarmd.dispatcher.image;

import io.swarmd.api.v1.ImageDescription;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The leader's state for an image that some task waits for. Immutable.
 *
 * @param copies the nodes that have it, with their descriptions; empty ones if only inferred from their tasks
 * @param spare the nodes' images under the tag: used only if the registry pull fails
 * @param transfers from node to node, by the waiting task
 * @param silent the nodes that cannot serve while still receiving
 * @param registry the state of the registry pull
 * @param queriedNanos when all nodes were last queried
 */
record KnownImage(Map<String, ImageDescription> copies, Map<String, ImageDescription> spare, Map<String, Transfer> transfers,
    Set<String> silent, RegistryState registry, OptionalLong queriedNanos) {

  static final KnownImage NOTHING =
      new KnownImage(Map.of(), Map.of(), Map.of(), Set.of(), new RegistryState.NotQueried(), OptionalLong.empty());

  /** @param image what the source offers */
  record Transfer(String to, String from, ImageDescription image) {}

  /** One node at a time pulls from the registry for all. */
  sealed interface RegistryState {

    record NotQueried() implements RegistryState {}

    /** @param failures how often others failed before, in a row */
    record Pulling(String taskId, String nodeId, int failures) implements RegistryState {}

    /**
     * @param failures in a row
     * @param isFinal whether the registry has no image of this name
     * @param retryAtNanos when it may be retried
     */
    record Failed(String reason, int failures, boolean isFinal, long retryAtNanos) implements RegistryState {}
  }

  KnownImage with(RegistryState now) {
    return new KnownImage(copies, spare, transfers, silent, now, queriedNanos);
  }

  KnownImage withCopy(String nodeId, ImageDescription image) {
    return withCopies(changed(copies, all -> all.put(nodeId, image)));
  }

  KnownImage withoutCopy(String nodeId) {
    return withCopies(changed(copies, all -> all.remove(nodeId)));
  }

  KnownImage withCopies(Map<String, ImageDescription> now) {
    return new KnownImage(Map.copyOf(now), spare, transfers, silent, registry, queriedNanos);
  }

  KnownImage queried(Map<String, ImageDescription> outdated, long nanos) {
    return new KnownImage(copies, Map.copyOf(outdated), transfers, silent, registry, OptionalLong.of(nanos));
  }

  KnownImage withTransfer(String taskId, Transfer transfer) {
    return withTransfers(changed(transfers, all -> all.put(taskId, transfer)));
  }

  KnownImage withoutTransfer(String taskId) {
    return transfers.containsKey(taskId) ? withTransfers(changed(transfers, all -> all.remove(taskId))) : this;
  }

  private KnownImage withTransfers(Map<String, Transfer> now) {
    return new KnownImage(copies, spare, now, silent, registry, queriedNanos);
  }

  KnownImage withSilent(String nodeId) {
    Set<String> more = new HashSet<>(silent);
    more.add(nodeId);
    return new KnownImage(copies, spare, transfers, Set.copyOf(more), registry, queriedNanos);
  }

  private static <V> Map<String, V> changed(Map<String, V> map, Consumer<Map<String, V>> change) {
    Map<String, V> copy = new HashMap<>(map);
    change.accept(copy);
    return Map.copyOf(copy);
  }

  /** What a node offers: its own copy, or the one that it is getting. */
  Optional<ImageDescription> offer(String nodeId) {
    return Optional.ofNullable(copies.get(nodeId))
        .or(() -> transfers.values().stream().filter(transfer -> transfer.to().equals(nodeId)).map(Transfer::image).findFirst());
  }
}
