package io.swarmd.model.access;

import io.swarmd.api.v1.Team;
import io.swarmd.model.constraint.Constraint;
import io.swarmd.model.constraint.InvalidConstraintException;
import io.swarmd.model.node.NetworkCarrier;
import java.util.List;
import java.util.stream.Stream;

/** Decides which nodes a team's tasks may run on (docs/reference/teams/quotas.md, 7.2). Pure. */
public final class TeamNodes {

  /** A process has the whole machine, so a team's tasks need containers. */
  private static final Constraint CONTAINERS = new Constraint("engine.labels." + NetworkCarrier.EXECUTOR_LABEL, false, "process");
  private static final Constraint NOWHERE = new Constraint("node.id", true, "none");

  private TeamNodes() {}

  /** The constraints added to all the team's tasks. If they cannot be parsed, no node matches. */
  public static List<Constraint> constraints(Team team) {
    try {
      return Stream.concat(Stream.of(CONTAINERS), Constraint.parseAll(team.getNodesList()).stream()).toList();
    } catch (InvalidConstraintException unreadable) {
      return List.of(NOWHERE);
    }
  }
}
