package io.swarmd.identity.remote;

import io.swarmd.identity.IdentityException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * The managers that a node can contact, each with a weight that reflects how it has answered; the next one is chosen at random by
 * weight (identity sheet, section 16). Thread-safe.
 */
public final class KnownManagers {

  private static final int GOOD = 10;
  private static final int BAD = -10;
  /** The weight used for a manager with a weight of zero or less, so that it can still be chosen. */
  private static final double LEAST = 0.001;
  private static final Comparator<KnownManager> ORDER =
      Comparator.comparing(KnownManager::nodeId).thenComparing(KnownManager::address);

  private final RandomGenerator random;
  private final Consumer<List<KnownManager>> onChange;
  private final Map<KnownManager, Integer> weights = new HashMap<>();
  /** While managers have no leader all of them fail, and the weights no longer show which one is lost. */
  private Optional<KnownManager> failedLast = Optional.empty();

  /** @param onChange receives the managers, ordered by node id, each time the set (not a weight) has changed */
  public KnownManagers(
      RandomGenerator random, Collection<KnownManager> known, Consumer<List<KnownManager>> onChange) {
    this.random = random;
    this.onChange = onChange;
    known.forEach(manager -> observe(manager, GOOD));
  }

  /** Replaces the set of managers by a list that a manager sent. */
  public synchronized void learn(List<KnownManager> received) {
    Set<KnownManager> named = received.stream().filter(manager -> !manager.address().isEmpty()).collect(Collectors.toSet());
    boolean changed = !weights.keySet().equals(named);
    weights.keySet().retainAll(named);
    named.forEach(manager -> observe(manager, GOOD));
    if (changed) {
      onChange.accept(all());
    }
  }

  /** Records the end of a connection; ignored when the manager is no longer known. */
  public void ended(KnownManager manager, boolean served) {
    if (served) {
      succeeded(manager);
    } else {
      failed(manager);
    }
  }

  /** Records a successful connection; ignored when the manager is no longer known. */
  public synchronized void succeeded(KnownManager manager) {
    failedLast = failedLast.filter(failed -> !failed.equals(manager));
    observeKnown(manager, GOOD);
  }

  /** Records a failed connection; ignored when the manager is no longer known. */
  public synchronized void failed(KnownManager manager) {
    failedLast = Optional.of(manager);
    observeKnown(manager, BAD);
  }

  private void observeKnown(KnownManager manager, int observation) {
    if (weights.containsKey(manager)) {
      observe(manager, observation);
    }
  }

  private void observe(KnownManager manager, int observation) {
    weights.merge(manager, weighed(0, observation), (weight, first) -> weighed(weight, observation));
  }

  /** The average of the old weight and the observation, rounded up. */
  static int weighed(int weight, int observation) {
    return (int) Math.ceil(0.5 * observation + 0.5 * weight);
  }

  /**
   * Chooses a manager; the one that failed last only if there is no other.
   *
   * @param except excluded node ids and addresses
   * @throws IdentityException when there is none
   */
  public synchronized KnownManager select(Set<String> except) {
    List<KnownManager> candidates = weights.keySet().stream()
        .filter(manager -> !except.contains(manager.nodeId()) && !except.contains(manager.address()))
        .sorted(ORDER).toList();
    if (candidates.isEmpty()) {
      throw new IdentityException("no known manager to contact: start this node with --join-addr and the address of one");
    }
    if (candidates.size() > 1) {
      candidates = candidates.stream().filter(manager -> !failedLast.equals(Optional.of(manager))).toList();
    }
    double total = candidates.stream().mapToDouble(this::chance).sum();
    double drawn = random.nextDouble() * total;
    for (KnownManager candidate : candidates) {
      drawn -= chance(candidate);
      if (drawn < 0) {
        return candidate;
      }
    }
    return candidates.getLast();
  }

  private double chance(KnownManager manager) {
    return Math.max(weights.get(manager), 0) + LEAST;
  }

  /** All managers, ordered by node id. */
  public synchronized List<KnownManager> all() {
    return weights.keySet().stream().sorted(ORDER).toList();
  }
}
