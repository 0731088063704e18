package io.swarmd.model.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Task;
import io.swarmd.model.container.SharedNamespace;
import java.util.List;
import org.junit.jupiter.api.Test;

class DrillRulesTest {

  @Test
  void serviceThatSharesTheNetworkOfAHeldOneIsHeld() {
    Task.Builder guest = Task.newBuilder();
    guest.getServiceAnnotationsBuilder().setName("guest").putLabels(SharedNamespace.NETWORK.label(), "vpn");
    Task.Builder owner = Task.newBuilder();
    owner.getServiceAnnotationsBuilder().setName("vpn");
    List<Task> tasks = List.of(guest.build(), owner.build());

    assertThat(DrillRules.heldServices(tasks, true)).containsOnlyKeys("guest", "vpn").containsEntry("guest", "it needs vpn");
    assertThat(DrillRules.heldServices(tasks, false)).isEmpty();
  }
}
