package io.swarmd.swarmctl.health;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.HealthCheckRequest;
import io.swarmd.api.HealthCheckResponse.ServingStatus;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import java.util.List;

/** Checks whether a manager serves and has a leader. Fails if it does not, for scripts and supervisors. */
public final class HealthCommand {

  /** The name of the managers' Control service in health checks. */
  private static final String CONTROL = "ControlAPI";
  private static final String QUORUM = "Quorum";

  private HealthCommand() {}

  public static Command command() {
    return Command.of("health", "Check the manager's health", "[service]",
        ArgumentRule.most(1, "health command takes at most 1 argument"), List.of(),
        HealthCommand::show);
  }

  private static void show(Invocation in) {
    String service = in.arguments().isEmpty() ? CONTROL : in.argument();
    ServingStatus status =
        in.health().check(HealthCheckRequest.newBuilder().setService(service).build()).getStatus();
    if (status == ServingStatus.SERVING && in.arguments().isEmpty()) {
      requireQuorum(in);
    }
    in.out().println(status);
    if (status != ServingStatus.SERVING) {
      throw new CommandException(service + " is not serving yet: see the manager's log");
    }
  }

  private static void requireQuorum(Invocation in) {
    try {
      var _ = in.health().check(HealthCheckRequest.newBuilder().setService(QUORUM).build());
    } catch (StatusRuntimeException failure) {
      // SwarmKit does not know the name.
      if (failure.getStatus().getCode() != Status.Code.NOT_FOUND) {
        throw failure;
      }
    }
  }
}
