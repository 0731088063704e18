package io.swarmd.gossip.simulated;

import static io.swarmd.gossip.simulated.Tasks.NETWORK;
import static io.swarmd.gossip.simulated.Tasks.task;

import io.swarmd.gossip.Endpoint;
import io.swarmd.gossip.networkdb.TableAccess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** After any faults, all members finally have the same rows, and these are the announced ones. */
@Tag("longer")
class GossipFaultsTest {

  private static final int MEMBERS = 6;

  @Property(tries = 10)
  void allMembersFinallyHaveTheSameRows(@ForAll long seed) {
    SimulatedNetwork lan = new SimulatedNetwork(seed);
    Random random = new Random(seed);
    List<SimulatedMember> parties = new ArrayList<>();
    for (int number = 1; number <= MEMBERS; number++) {
      parties.add(number <= 2 ? lan.node(number) : lan.engine(number));
    }
    parties.forEach(party -> party.join(parties.toArray(SimulatedMember[]::new)));
    Map<SimulatedMember, Map<String, Endpoint>> wanted = new HashMap<>();
    lan.loseOneOf = 5;
    for (int step = 0; step < 40; step++) {
      SimulatedMember party = parties.get(random.nextInt(MEMBERS));
      switch (random.nextInt(6)) {
        case 0 -> {
          party.machine.pause();
          lan.run(Duration.ofMillis(random.nextInt(20_000)));
          party.machine.resume();
        }
        case 1 -> lan.cut(party, parties.get(random.nextInt(MEMBERS)));
        case 2 -> lan.heal();
        case 3 -> party.announce(Map.of());
        default -> {
          int task = random.nextInt(100);
          Map<String, Endpoint> own = new HashMap<>(wanted.getOrDefault(party, Map.of()));
          if (own.size() < 3) {
            own.put("task" + step, task(task, random.nextInt(5)));
          } else {
            own.remove(own.keySet().iterator().next());
          }
          wanted.put(party, own);
          party.announce(NETWORK, own);
        }
      }
      lan.run(Duration.ofMillis(random.nextInt(3000)));
    }

    lan.heal();
    lan.loseOneOf = 0;
    parties.forEach(party -> party.announce(NETWORK, wanted.getOrDefault(party, Map.of())));

    int rows = 2 * wanted.values().stream().mapToInt(Map::size).sum();
    lan.until(Duration.ofMinutes(4), () -> parties.stream().map(party -> TableAccess.live(party.member, NETWORK))
        .collect(Collectors.toSet()).size() == 1 && live(parties.getFirst()).size() == rows);
  }

  private static Set<String> live(SimulatedMember party) {
    return TableAccess.live(party.member, NETWORK);
  }
}
