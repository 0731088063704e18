package io.swarmd.scheduler.filter;

import io.swarmd.api.Task;
import io.swarmd.model.release.NewLabel;
import io.swarmd.scheduler.host.Host;
import java.util.Optional;

/** The node's swarmd knows the labels of the service that nodes have to follow. An older release would ignore them. */
record ReleaseFilter(NewLabel label) implements Filter {

  static Optional<ReleaseFilter> of(Task task) {
    return NewLabel.forNodes(task.getServiceAnnotations()).map(ReleaseFilter::new);
  }

  @Override
  public boolean passes(Host host) {
    return !label.since().isUnknownTo(host.node().getDescription());
  }

  @Override
  public String asksFor() {
    return "a newer swarmd for label " + label.name();
  }

  @Override
  public String explain(int refusedNodes) {
    return Filter.onNodes("swarmd too old", refusedNodes);
  }
}
