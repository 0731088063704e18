package io.swarmd.controlapi.call;

import io.swarmd.loop.Environment;
import io.swarmd.store.Store;
import io.swarmd.store.group.ManagerGroup;
import java.util.concurrent.Executor;

/**
 * What a gRPC service needs of its manager.
 *
 * @param workers threads that may block
 */
public record ManagerContext(Environment environment, Store store, ManagerGroup managers, Executor workers) {

  public Calls newCalls() {
    return new Calls(environment, store, managers, workers);
  }
}
