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
  private final List<String> probeOrder = new ArrayList<>();
  private final RandomGenerator random;
  private int probeIndex;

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
      probeOrder.add(random.nextInt(probeOrder.size() + 1), contact.name());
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
  List<Contact> sample(int count, Predicate<Contact> eligible) {
    List<Contact> fitting = new ArrayList<>(byName.values().stream().filter(eligible).toList());
    Collections.shuffle(fitting, Random.from(random));
    return fitting.subList(0, Math.min(count, fitting.size()));
  }

  /** Returns the next member to ping. After each round, members that are long gone are removed and the order is shuffled. */
  Optional<Contact> next(Predicate<Contact> expired) {
    for (int looked = 0; looked <= byName.size(); looked++) {
      if (probeIndex >= probeOrder.size()) {
        probeIndex = 0;
        byName.values().removeIf(expired);
        probeOrder.retainAll(byName.keySet());
        Collections.shuffle(probeOrder, Random.from(random));
      }
      if (probeIndex < probeOrder.size()) {
        Contact contact = byName.get(probeOrder.get(probeIndex++));
        if (contact.present()) {
          return Optional.of(contact);
        }
      }
    }
    return Optional.empty();
  }
}
