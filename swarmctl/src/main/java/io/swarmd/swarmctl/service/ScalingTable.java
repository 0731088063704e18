package io.swarmd.swarmctl.service;

import io.swarmd.api.Service;
import io.swarmd.api.v1.CountChange;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.scaling.ScalingText;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.text.Columns;
import io.swarmd.swarmctl.text.Times;
import java.util.List;

/** Prints why each autoscaled service has its replica count (docs/reference/orchestration/scaling.md, 22.4). */
final class ScalingTable {

  private ScalingTable() {}

  /** Prints nothing if none of the services has labels for scaling. */
  static void print(Invocation in, List<Service> services) {
    List<Service> scaled = services.stream().filter(service -> Scaling.isSet(service.getSpec().getAnnotations())).toList();
    if (scaled.isEmpty()) {
      return;
    }
    Columns table = Columns.table(2, "Service", "Scaling", "Reason", "Last change");
    scaled.forEach(service -> table.line(service.getSpec().getAnnotations().getName(),
        Scaling.of(service.getSpec()).map(ScalingText::rule).orElse(""), ScalingText.reason(service).orElseThrow(),
        lastChange(in, service)));
    in.out().println();
    table.print(in.out(), in.terminalWidth());
  }

  /** Empty if the count has never changed. */
  static String lastChange(Invocation in, Service service) {
    CountChange change = service.getScaling().getLastChange();
    return service.getScaling().hasLastChange()
        ? Times.relative(change.getAt(), in.now()) + ": " + ScalingText.change(change) : "";
  }
}
