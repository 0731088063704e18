package io.swarmd.network.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.NetworkNode;
import io.swarmd.network.tunnel.NodePath.Direct;
import io.swarmd.network.tunnel.NodePath.Missing;
import io.swarmd.network.tunnel.NodePath.Relayed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NodePathTest {

  private static final List<NetworkNode> RELAYS = List.of(Sites.relay(1), Sites.relay(2), Sites.relay(3));

  @Test
  @Tag("encrypted-networks-7")
  void nodesOfOneSiteReachEachOtherDirectlyAndThoseOfTwoByARelay() {
    NetworkNode one = Sites.behind("203.0.113.1", 5);

    assertThat(NodePath.between(one, Sites.behind("203.0.113.1", 6), RELAYS)).isEqualTo(new Direct());
    assertThat(NodePath.between(one, Sites.open(6), RELAYS)).isEqualTo(new Direct());
    assertThat(NodePath.between(one, Sites.behind("203.0.113.2", 6), RELAYS)).isInstanceOf(Relayed.class);
    assertThat(NodePath.between(one, Sites.behind("203.0.113.2", 6), List.of())).isEqualTo(new Missing());
  }

  @Test
  void unreachableNodeUsesRelayIfAvailable() {
    NetworkNode one = Sites.missing(Sites.open(5), 6);

    assertThat(NodePath.between(one, Sites.open(6), RELAYS)).isInstanceOf(Relayed.class);
    assertThat(NodePath.between(Sites.open(6), one, RELAYS)).isInstanceOf(Relayed.class);
    assertThat(NodePath.between(one, Sites.open(6), List.of())).isEqualTo(new Direct());
    assertThat(NodePath.between(one, Sites.open(7), RELAYS)).isEqualTo(new Direct());
  }

  @Test
  @Tag("encrypted-networks-9")
  void aRelayThatFailsOrDoesNotReachBothIsReplaced() {
    NetworkNode one = Sites.behind("203.0.113.1", 5);
    NetworkNode other = Sites.behind("203.0.113.2", 6);
    String used = ((Relayed) NodePath.between(one, other, RELAYS)).relayId();
    int number = Integer.parseInt(used.substring(1));
    List<NetworkNode> withoutIt = RELAYS.stream()
        .map(relay -> relay.getNodeId().equals(used) ? relay.toBuilder().setReady(false).build() : relay).toList();

    assertThat(NodePath.between(one, other, withoutIt)).isInstanceOf(Relayed.class).isNotEqualTo(new Relayed(used));
    assertThat(NodePath.between(one, Sites.missing(other, number), RELAYS)).isEqualTo(NodePath.between(one, other, withoutIt));
  }

  @Test
  void pairsAreSpreadOverTheRelays() {
    Map<NodePath, Long> pairs = IntStream.range(10, 310)
        .mapToObj(number -> NodePath.between(Sites.behind("203.0.113.1", 5), Sites.behind("203.0.113.2", number), RELAYS))
        .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));

    assertThat(pairs).hasSize(3);
    assertThat(pairs.values()).allSatisfy(count -> assertThat(count).isBetween(70L, 130L));
  }

  /** Packets that take another way back are dropped. */
  @Test
  void bothEndsAlwaysAgree() {
    Random random = new Random(7);
    for (int round = 0; round < 2000; round++) {
      List<NetworkNode> nodes = new ArrayList<>();
      for (int number = 1; number <= 6; number++) {
        NetworkNode node = random.nextBoolean() ? Sites.relay(number)
            : random.nextBoolean() ? Sites.open(number) : Sites.behind("203.0.113." + random.nextInt(3), number);
        nodes.add(random.nextInt(3) == 0 ? Sites.missing(node, 1 + random.nextInt(6)) : node);
      }
      List<NetworkNode> relays = nodes.stream().filter(node -> node.getTunnel().getRelay()).toList();
      NodePath path = NodePath.between(nodes.get(0), nodes.get(5), relays);

      assertThat(NodePath.between(nodes.get(5), nodes.get(0), relays.reversed())).isEqualTo(path);
      if (path instanceof Relayed relayed) {
        NetworkNode relay = relays.stream().filter(node -> node.getNodeId().equals(relayed.relayId())).findFirst().orElseThrow();
        assertThat(List.of(nodes.get(0), nodes.get(5)))
            .allSatisfy(end -> assertThat(NodePath.between(relay, end, relays)).isEqualTo(new Direct()));
      }
    }
  }
}
