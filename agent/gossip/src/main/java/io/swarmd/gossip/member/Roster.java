package io.swarmd.gossip.member;

import io.swarmd.gossip.wire.Address;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** All other known members. */
final class Roster {

  private final Map<String, Contact> byName = new HashMap<>();
  private final List<String> turns = new ArrayList<>();
  private final RandomGenerator random;
  private int turn;

  Roster(RandomGenerator random) {
    this.random = random;
  }

  Optional<Contact> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /** The current member at an address. */
  Optional<Contact> present(Address address) {
    return byName.values().stream().filter(contact -> contact.present() && contact.address().equals(address)).findFirst();
  }

  void put(Contact contact) {
    if (byName.put(contact.name(), contact) == null) {
      turns.add(random.nextInt(turns.size() + 1), contact.name());
    }
  }

  Collection<Contact> all() {
    return byName.values();
  }

  /** The size of the cluster, including this member. */
  int size() {
    return byName.size() + 1;
  }

  /** Returns some random members. */
  List<Contact> some(int count, Predicate<Contact> fit) {
    List<Contact> fitting = new ArrayList<>(byName.values().stream().filter(fit).toList());
    Collections.shuffle(fitting, Random.from(random));
    return fitting.subList(0, Math.min(count, fitting.size()));
  }

  /** Returns the next member to ping. After each round, members that are long gone are removed and the order is shuffled. */
  Optional<Contact> next(Predicate<Contact> longGone) {
    for (int looked = 0; looked <= byName.size(); looked++) {
      if (turn >= turns.size()) {
        turn = 0;
        byName.values().removeIf(longGone);
        turns.retainAll(byName.keySet());
        Collections.shuffle(turns, Random.from(random));
      }
      if (turn < turns.size()) {
        Contact contact = byName.get(turns.get(turn++));
        if (contact.present()) {
          return Optional.of(contact);
        }
      }
    }
    return Optional.empty();
  }
}
