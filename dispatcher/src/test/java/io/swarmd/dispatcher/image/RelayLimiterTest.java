package io.swarmd.dispatcher.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.dispatcher.image.RelayLimiter.Delivery;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RelayLimiterTest {

  private final RelayLimiter turns = new RelayLimiter(2);
  private final List<String> started = new ArrayList<>();

  private void enter(String nodeId, String part) {
    turns.enter(new Delivery(nodeId, "image"), () -> started.add(nodeId + "/" + part));
  }

  @Test
  void twoImagesPassAtATimeWithAllTheirParts() {
    enter("n1", "a");
    enter("n2", "a");
    enter("n3", "a");
    enter("n1", "b");
    enter("n4", "a");
    enter("n3", "b");
    assertThat(started).containsExactly("n1/a", "n2/a", "n1/b");
    turns.leave(new Delivery("n1", "image"));
    assertThat(started).as("a part of the first image still passes").hasSize(3);
    turns.leave(new Delivery("n1", "image"));
    assertThat(started).endsWith("n3/a", "n3/b").hasSize(5);
    turns.leave(new Delivery("n2", "image"));
    assertThat(started).endsWith("n4/a");
  }
}
