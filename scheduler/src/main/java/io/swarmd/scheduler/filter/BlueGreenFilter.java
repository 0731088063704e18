package io.swarmd.scheduler.filter;

import io.swarmd.api.Task;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.scheduler.host.Host;
import java.util.Optional;

/** The node runs swarmd, for blue-green updates: a stock Docker Engine gives traffic to every task that runs. */
record BlueGreenFilter() implements Filter {

  static Optional<BlueGreenFilter> of(Task task) {
    return task.getServiceAnnotations().containsLabels(RolloutPolicy.UPDATE)
        ? Optional.of(new BlueGreenFilter()) : Optional.empty();
  }

  @Override
  public boolean passes(Host host) {
    return host.carrier() != NetworkCarrier.DOCKER_ENGINE;
  }

  @Override
  public String asksFor() {
    return "swarmd for blue-green updates";
  }

  @Override
  public String explain(int refusedNodes) {
    return Filter.onNodes("no swarmd", refusedNodes);
  }
}
