package io.swarmd.orchestrator.work;

import io.swarmd.store.StoreView;
import java.time.Instant;

/** Runs after a unit was committed. */
@FunctionalInterface
public interface Landing {

  Landing NOTHING = (view, now) -> {};

  void written(StoreView view, Instant now);
}
