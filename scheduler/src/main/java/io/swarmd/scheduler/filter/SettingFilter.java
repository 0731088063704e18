package io.swarmd.scheduler.filter;

import io.swarmd.api.Task;
import io.swarmd.model.container.NodeRequirement;
import io.swarmd.scheduler.host.GpuChoice;
import io.swarmd.scheduler.host.Host;
import java.util.Optional;

/** The node can give containers what labels of the service ask for, such as a GPU. Stock Docker Engines ignore such labels. */
record SettingFilter(NodeRequirement need, GpuChoice gpus) implements Filter {

  static Optional<SettingFilter> of(Task task) {
    return NodeRequirement.of(task.getServiceAnnotations()).map(need -> new SettingFilter(need, GpuChoice.of(task)));
  }

  @Override
  public boolean passes(Host host) {
    return cause(host).isEmpty();
  }

  @Override
  public String asksFor() {
    return need.text();
  }

  @Override
  public String cause(Host host) {
    return need.missingOn(host.node().getDescription()).or(() -> gpus.refusal(host)).orElse("");
  }

  @Override
  public String explain(int refusedNodes) {
    return Filter.onNodes("labels of the service not satisfied", refusedNodes);
  }
}
