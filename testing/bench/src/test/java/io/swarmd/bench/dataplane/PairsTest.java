package io.swarmd.bench.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class PairsTest {

  @Test
  void ratioIsMedianOfPairsDespiteLoad() {
    Pairs pairs = new Pairs(new double[] {90, 9, 500}, new double[] {100, 10, 50});

    assertThat(pairs.ratio()).isEqualTo(0.9);
    assertThat(pairs.difference()).isEqualTo(-1);
  }

  @Test
  void bothWaysTakeTurnsAndTheFirstPairOnlyWarmsUp() {
    List<String> order = new ArrayList<>();
    Iterator<Integer> ours = List.of(1, 2, 3).iterator();
    Iterator<Integer> plain = List.of(10, 20, 30).iterator();

    Pairs pairs = Pairs.measure(2, () -> {
      order.add("ours");
      return ours.next();
    }, () -> {
      order.add("plain");
      return plain.next();
    });

    assertThat(order).containsExactly("ours", "plain", "plain", "ours", "ours", "plain");
    assertThat(pairs.ours()).containsExactly(2, 3);
    assertThat(pairs.plain()).containsExactly(20, 30);
  }
}
