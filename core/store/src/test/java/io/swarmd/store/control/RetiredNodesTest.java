package io.swarmd.store.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.store.Table;
import io.swarmd.store.fixture.LoopOnState;
import org.junit.jupiter.api.Test;

/** The loop that docs/internals/architecture.md shows. */
class RetiredNodesTest {

  private final LoopOnState store = new LoopOnState(new RetiredNodes()).start();

  private Availability availability(String nodeId) {
    return store.get(Table.NODE, nodeId).getSpec().getAvailability();
  }

  @Test
  void aNodeIsDrainedOnceItHasTheLabel() {
    store.put(Table.NODE, Node.newBuilder().setId("a").build(), Node.newBuilder().setId("b").build()).settle();
    assertThat(availability("a")).isEqualTo(Availability.ACTIVE);
    Node.Builder labelled = store.get(Table.NODE, "a").toBuilder();
    labelled.getSpecBuilder().getAnnotationsBuilder().putLabels("retire", "");
    store.put(Table.NODE, labelled.build()).settle();
    assertThat(availability("a")).isEqualTo(Availability.DRAIN);
    assertThat(availability("b")).isEqualTo(Availability.ACTIVE);
    assertThat(store.unitsWritten()).isEqualTo(1);
  }
}
