package io.swarmd.interop;

import io.swarmd.interop.MixedTasks.Reply;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets the tasks of a service, one on each node, call each other repeatedly. */
final class MixedTraffic {

  private static final Logger log = LoggerFactory.getLogger(MixedTraffic.class);

  /** The calling node and the address it calls. */
  private record Pair(String name, String address) {}

  private final MixedTasks mixed;
  private final String service;
  private final List<String> names;
  private final Map<String, String> nodesByAddress;
  /** Since when the calls of each pair have succeeded without a failure. */
  private final Map<Pair, Instant> since = new ConcurrentHashMap<>();

  /**
   * @param names of the running nodes
   * @param nodesByAddress the nodes by the addresses of their tasks
   */
  MixedTraffic(MixedTasks mixed, String service, List<String> names, Map<String, String> nodesByAddress) {
    this.mixed = mixed;
    this.service = service;
    this.names = names;
    this.nodesByAddress = nodesByAddress.entrySet().stream().filter(place -> names.contains(place.getValue()))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /** Waits until the calls of all pairs succeed. Returns how long the last pair took. */
  Duration await(String event, Duration most) {
    Instant begun = Instant.now();
    Awaitility.await(event).atMost(most).pollInterval(Duration.ofMillis(200)).until(() -> {
      List<CompletableFuture<Void>> asking = names.stream()
          .map(name -> CompletableFuture.runAsync(() -> probe(name), Thread::startVirtualThread)).toList();
      asking.forEach(CompletableFuture::join);
      Map<String, List<String>> unreachable = unreachable();
      log.info("{}: {} s later these do not hear: {}", event, Duration.between(begun, Instant.now()).toSeconds(), unreachable);
      return unreachable.isEmpty();
    });
    Duration took = since.values().stream().max(Comparator.naturalOrder()).map(last -> Duration.between(begun, last))
        .filter(Duration::isPositive).orElse(Duration.ZERO);
    log.info("{}: all of {} talk after {}", event, names.size(), took);
    return took;
  }

  private void probe(String name) {
    Map<String, Reply> replies = mixed.replies(service, name, "", List.copyOf(nodesByAddress.keySet()));
    nodesByAddress.forEach((address, there) -> {
      Reply answer = replies.get(address);
      if (answer != null && answer.name().equals(there)) {
        since.putIfAbsent(new Pair(name, address), answer.at());
      } else {
        since.remove(new Pair(name, address));
      }
    });
  }

  private Map<String, List<String>> unreachable() {
    Map<String, List<String>> unreachable = new TreeMap<>();
    for (String name : names) {
      List<String> missing = nodesByAddress.entrySet().stream()
          .filter(place -> !since.containsKey(new Pair(name, place.getKey())))
          .map(place -> place.getValue() + " at " + place.getKey()).toList();
      if (!missing.isEmpty()) {
        unreachable.put(name, missing);
      }
    }
    return unreachable;
  }
}
