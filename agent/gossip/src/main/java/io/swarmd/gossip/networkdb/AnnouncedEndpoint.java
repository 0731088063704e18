package io.swarmd.gossip.networkdb;

import io.swarmd.gossip.Endpoint;
import io.swarmd.gossip.ServiceRecord;
import java.time.Duration;
import java.util.Optional;

/**
 * An endpoint that was announced to Engines, and the next step towards its new state (docs/reference/gossip.md, 7.3).
 *
 * @param key of its rows; a changed endpoint gets new rows, because Engines up to 28.5 treat a changed peer as lost
 * @param disabledNanos since when it gets no new connections; set only if its record is disabled
 */
record AnnouncedEndpoint(String key, Endpoint endpoint, long disabledNanos) {

  /** How long an endpoint stays disabled before it is removed, so that Engines can stop using it. */
  static final Duration DRAIN_PERIOD = Duration.ofSeconds(2);

  /** The next step for an endpoint. */
  enum Step {
    KEEP,
    /** The task runs now: add its record to its peer. */
    ADD_RECORD,
    DISABLE,
    /** The endpoint has not been disabled long enough. */
    WAIT,
    DELETE,
    REPLACE
  }

  boolean isDisabled() {
    return endpoint.record().filter(ServiceRecord::disabled).isPresent();
  }

  /** @param wanted empty when the endpoint no longer exists */
  Step next(Optional<Endpoint> wanted, long nowNanos) {
    if (wanted.isEmpty()) {
      return withdraw(nowNanos);
    }
    if (wanted.get().equals(endpoint)) {
      return Step.KEEP;
    }
    if (!wanted.get().peer().equals(endpoint.peer())) {
      return Step.REPLACE;
    }
    if (endpoint.record().isEmpty()) {
      return Step.ADD_RECORD;
    }
    return wanted.get().record().equals(endpoint.record().map(ServiceRecord::disable)) ? Step.DISABLE : Step.REPLACE;
  }

  private Step withdraw(long nowNanos) {
    if (endpoint.record().isEmpty()) {
      return Step.DELETE;
    }
    if (!isDisabled()) {
      return Step.DISABLE;
    }
    return nowNanos - disabledNanos < DRAIN_PERIOD.toNanos() ? Step.WAIT : Step.DELETE;
  }
}
