package io.swarmd.scheduler.filter;

import io.swarmd.api.Task;
import io.swarmd.model.sticky.Sticky;
import io.swarmd.scheduler.host.Host;
import java.util.Optional;

/** The node can copy volumes, for tasks whose data is to move with them (orchestration sheet, 24.3.4). */
record CopyFilter() implements Filter {

  static Optional<CopyFilter> of(Task task) {
    return Sticky.of(task.getServiceAnnotations()) == Sticky.MOVE ? Optional.of(new CopyFilter()) : Optional.empty();
  }

  @Override
  public boolean passes(Host host) {
    return Sticky.copies(host.node());
  }

  @Override
  public String asksFor() {
    return "swarmd for " + Sticky.LABEL + "=move";
  }

  @Override
  public String explain(int refusedNodes) {
    return Filter.onNodes("no swarmd that copies volumes", refusedNodes);
  }
}
