package io.swarmd.gossip.networkdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.gossip.Endpoint;
import io.swarmd.gossip.Peer;
import io.swarmd.gossip.ServiceRecord;
import io.swarmd.gossip.networkdb.AnnouncedEndpoint.Step;
import io.swarmd.model.address.IpAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The next step for an endpoint that Engines know already. */
class AnnouncedEndpointTest {

  private static final long DISABLED = 5;
  private static final Endpoint STARTING = endpoint(1, Optional.empty());
  private static final Endpoint RUNNING = endpoint(1, Optional.of(record("web", false)));
  private static final Endpoint ENDING = endpoint(1, Optional.of(record("web", true)));

  private static Endpoint endpoint(int node, Optional<ServiceRecord> record) {
    return new Endpoint(new Peer(IpAddress.ofIpv4(10), 24, "02:42:00:00:00:0a", IpAddress.ofIpv4(node)), record);
  }

  private static ServiceRecord record(String service, boolean disabled) {
    return new ServiceRecord("web.1", service, "id", Optional.empty(), List.of(), List.of(), List.of(), disabled);
  }

  private static Step next(Endpoint known, Endpoint wanted) {
    return new AnnouncedEndpoint("key", known, DISABLED).next(Optional.ofNullable(wanted), DISABLED);
  }

  @Test
  void aTaskGetsItsRecordWhenItRuns() {
    assertThat(next(STARTING, STARTING)).isEqualTo(Step.KEEP);
    assertThat(next(STARTING, RUNNING)).isEqualTo(Step.ADD_RECORD);
  }

  @Test
  void endpointsAreDisabledBeforeTheyAreRemoved() {
    assertThat(next(RUNNING, ENDING)).isEqualTo(Step.DISABLE);
    assertThat(next(RUNNING, null)).isEqualTo(Step.DISABLE);
    assertThat(next(ENDING, null)).isEqualTo(Step.WAIT);
    assertThat(new AnnouncedEndpoint("key", ENDING, DISABLED).next(Optional.empty(), DISABLED + Duration.ofSeconds(2).toNanos()))
        .isEqualTo(Step.DELETE);
  }

  @Test
  void endpointsWithoutARecordAreRemovedAtOnce() {
    assertThat(next(STARTING, null)).isEqualTo(Step.DELETE);
  }

  @Test
  void changedEndpointsAreReplaced() {
    assertThat(next(RUNNING, endpoint(2, RUNNING.record()))).isEqualTo(Step.REPLACE);
    assertThat(next(RUNNING, endpoint(1, Optional.of(record("shop", false))))).isEqualTo(Step.REPLACE);
    assertThat(next(ENDING, RUNNING)).isEqualTo(Step.REPLACE);
    assertThat(next(RUNNING, STARTING)).isEqualTo(Step.REPLACE);
  }
}
