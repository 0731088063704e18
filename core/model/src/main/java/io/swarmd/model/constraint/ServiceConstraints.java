package io.swarmd.model.constraint;

import io.swarmd.api.Node;
import io.swarmd.api.TaskSpec;
import java.util.List;
import java.util.stream.Stream;

/** The placement constraints of a task spec; invalid ones count as none. */
public record ServiceConstraints(List<Constraint> constraints) {

  public static ServiceConstraints of(TaskSpec spec) {
    return new ServiceConstraints(Constraint.parseOrNone(spec.getPlacement().getConstraintsList()));
  }

  /** With those of the service's team. */
  public ServiceConstraints and(List<Constraint> more) {
    return more.isEmpty() ? this : new ServiceConstraints(Stream.concat(constraints.stream(), more.stream()).toList());
  }

  public boolean met(Node node) {
    return Constraint.allMatch(constraints, node);
  }
}
