package io.swarmd.gossip.networkdb;

import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Exchanges all rows once with each new member, one at a time. Nothing is announced in a network before the first response,
 * because the Lamport clock would be behind (docs/reference/gossip.md, 3.4).
 */
final class FirstSyncs {

  private static final Duration READY_TIMEOUT = Duration.ofSeconds(3);
  /** A member does not respond if it does not know this one yet. */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(500);
  /** How long to wait for further new members before the first exchange. */
  private static final Duration COLLECT_TIME = Duration.ofSeconds(1);
  /**
   * A joining member syncs with all others itself, one at a time. An Engine that gets a request while awaiting the same member's
   * response misses that response, and its container starts half a minute late.
   */
  private static final Duration NEWCOMER_DELAY = Duration.ofSeconds(15);

  /** How many members to sync with after joining a network. Each has all rows except the latest. */
  private static final int MAX_INITIAL_SYNCS = 5;

  private final EventLoop loop;
  private final RandomGenerator random;
  private final NetworkView view;
  private final Consumer<String> requestSync;
  private final Consumer<String> ready;
  /** The members whose rows have been requested, by network. */
  private final Map<String, Set<String>> done = new HashMap<>();
  private final Set<String> notReady = new HashSet<>();
  /** Members that have just joined a network. */
  private final Set<String> newcomers = new HashSet<>();
  private Optional<Timer> pause = Optional.empty();

  /**
   * @param requestSync sends all rows to a member and requests its own
   * @param ready called with each network in which announcements may start
   */
  FirstSyncs(EventLoop loop, RandomGenerator random, NetworkView view, Consumer<String> requestSync, Consumer<String> ready) {
    this.loop = loop;
    this.random = random;
    this.view = view;
    this.requestSync = requestSync;
    this.ready = ready;
  }

  /** This member joined a network. It waits even if no other member is known there, because some may still be found. */
  void joined(String network) {
    List<String> members = new ArrayList<>(view.attachments().membersOf(network));
    Collections.shuffle(members, Random.from(random));
    done.put(network, new HashSet<>(members.subList(Math.min(MAX_INITIAL_SYNCS, members.size()), members.size())));
    notReady.add(network);
    loop.schedule(READY_TIMEOUT, () -> release(network));
    next();
  }

  void left(String network) {
    done.remove(network);
    notReady.remove(network);
  }

  boolean isReady(String network) {
    return done.containsKey(network) && !notReady.contains(network);
  }

  /** A member has just joined a network that this one was already on. */
  void newcomer(String member) {
    if (newcomers.add(member)) {
      loop.schedule(NEWCOMER_DELAY, () -> {
        newcomers.remove(member);
        membersChanged();
      });
    }
  }

  /** New members may be known that are on a common network. */
  void membersChanged() {
    if (pause.isEmpty() && missing().isPresent()) {
      pause(COLLECT_TIME);
    }
  }

  /** All other members may have dropped this member's rows. */
  void restart() {
    done.values().forEach(Set::clear);
    membersChanged();
  }

  /** A member is gone. If it comes back, it counts as new. */
  void forget(String member) {
    done.values().forEach(members -> members.remove(member));
  }

  /** A member sent its rows. */
  void onResponse(String member, Collection<String> networks) {
    for (String network : networks) {
      if (done.containsKey(network)) {
        done.get(network).add(member);
        release(network);
      }
    }
    if (pause.isPresent()) {
      next();
    }
  }

  private void release(String network) {
    if (notReady.remove(network)) {
      ready.accept(network);
    }
  }

  /** Syncs with the next member, once each. The periodic 30-second sync covers those that do not respond. */
  private void next() {
    pause.ifPresent(Timer::cancel);
    pause = Optional.empty();
    missing().ifPresent(member -> {
      done.forEach((network, members) -> {
        if (view.attachments().has(network, member)) {
          members.add(member);
        }
      });
      pause(RESPONSE_TIMEOUT);
      requestSync.accept(member);
    });
  }

  private void pause(Duration length) {
    pause = Optional.of(loop.schedule(length, this::next));
  }

  private Optional<String> missing() {
    return done.entrySet().stream().flatMap(network -> view.attachments().membersOf(network.getKey()).stream()
        .filter(member -> !member.equals(view.localName()) && !network.getValue().contains(member)
            && !newcomers.contains(member)))
        .findFirst();
  }
}
