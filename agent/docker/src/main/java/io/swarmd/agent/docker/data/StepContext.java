package io.swarmd.agent.docker.data;

import io.swarmd.restic.Cancellation;
import io.swarmd.restic.Restic;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * What a step of a backup or a restore works with.
 *
 * @param progress what the leader learns while the step runs
 */
record StepContext(Restic restic, NodeBudget budget, AtomicReference<String> progress) {

  Cancellation cancellation() {
    return restic.cancellation();
  }

  void report(String text) {
    progress.set(text);
  }

  NodeBudget.Admission admit(NodeBudget.Lane lane) throws IOException {
    return budget.admit(lane, this);
  }
}
