package io.swarmd.dispatcher.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.Evacuation;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.release.Release;
import io.swarmd.store.image.NeededImage;
import io.swarmd.store.state.StoreState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CopyPlacementTest {

  private static Node node(String id, Release release) {
    Node.Builder node = ImageFinderTest.node(id, "x86_64").toBuilder();
    node.getSpecBuilder().setDesiredRole(node.getRole());
    node.getDescriptionBuilder().setCanManage(true).setRelease(release.number());
    return node.build();
  }

  private static boolean accepts(Release worker) {
    NeededImage need = new NeededImage(ServiceSpec.getDefaultInstance(), true);
    return new CopyPlacement("app:1", Map.of("s", need), StoreState.of(node("n1", Release.CURRENT)))
        .accepts(ScriptedNodes.image("app", false, 1)).test(node("n2", worker));
  }

  @Test
  void aNodeThatIsTooOldGetsNoCopy() {
    assertThat(accepts(Release.PREVIOUS)).isTrue();
    assertThat(accepts(new Release(6))).isFalse();
  }

  @Test
  void copyOnAnEvacuatedNodeCountsOnlyInARebootAndNeverAlone() {
    Node active = node("n1", Release.CURRENT);
    Node rebooting = Evacuations.start(active, Evacuation.Cause.REBOOT, Duration.ZERO, Instant.EPOCH);
    Node leaving = Evacuations.start(active, Evacuation.Cause.LEAVE, Duration.ZERO, Instant.EPOCH);

    assertThat(CopyPlacement.areEnough(List.of(active, rebooting))).isTrue();
    assertThat(CopyPlacement.areEnough(List.of(active, leaving))).isFalse();
    assertThat(CopyPlacement.areEnough(List.of(rebooting, rebooting))).isFalse();
  }
}
