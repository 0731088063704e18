package io.swarmd.orchestrator;

import io.swarmd.orchestrator.job.JobTally;
import io.swarmd.orchestrator.restart.DelayedStarts;
import io.swarmd.orchestrator.restart.RestartHistories;
import io.swarmd.orchestrator.update.Handovers;
import io.swarmd.orchestrator.work.Worklist;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The state that the task orchestrator keeps between calls. Each start of the loop creates a new one.
 *
 * @param globals ids of the global services and jobs, whose slots depend on the nodes
 * @param tallies counts of the replicated jobs that were reconciled, by service id
 */
record OrchestratorState(Worklist work, DelayedStarts starts, RestartHistories histories, Set<String> globals,
    Map<String, JobTally> tallies, Handovers handovers) {

  OrchestratorState() {
    this(new Worklist(), new DelayedStarts());
  }

  private OrchestratorState(Worklist work, DelayedStarts starts) {
    this(work, starts, new RestartHistories(), new LinkedHashSet<>(), new HashMap<>(), new Handovers(work, starts));
  }
}
