package io.swarmd.dockerapi.local;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.dockerapi.local.EngineRequests.NetworkIds;
import io.swarmd.dockerapi.local.FakeEngine.CannedResponse;
import io.swarmd.model.network.EngineCopy;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(TEST_SECONDS)
class NetworkIdsTest {

  private static final String COPIES = "[{\"Id\":\"copy\",\"Labels\":{\""
      + EngineCopy.LABEL + "\":\"front\"}}]";

  @Test
  void onlyNewNetworksAreRequested() throws IOException {
    try (FakeEngine engine = new FakeEngine("1.41", Map.of("GET /networks", new CannedResponse(200, COPIES)))) {
      NetworkIds ids = new NetworkIds(new CopiedNetworks(engine.asLocal()));
      assertThat(ids.of(Set.of("copy", "own", "gone"))).containsEntry("copy", "front").containsEntry("own", "");
      assertThat(ids.of(Set.of("own", "gone"))).containsEntry("gone", "");
      assertThat(engine.requests()).hasSize(1);
      ids.of(Set.of("new"));
      assertThat(engine.requests()).hasSize(2);
    }
  }

  @Test
  void retriesAfterMissingResponse() throws IOException {
    try (FakeEngine engine = new FakeEngine("1.41", Map.of())) {
      NetworkIds ids = new NetworkIds(new CopiedNetworks(engine.asLocal()));
      assertThat(ids.of(Set.of("copy"))).isEmpty();
      ids.of(Set.of("copy"));
      assertThat(engine.requests()).hasSize(2);
    }
  }
}
