package io.swarmd.swarmctl.health;

import io.swarmd.api.HealthCheckRequest;
import io.swarmd.api.HealthCheckResponse.ServingStatus;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import java.util.List;

/** Checks whether a manager serves. Fails if it does not, for scripts and supervisors. */
public final class HealthCommand {

  /** The name of the managers' Control service in health checks. */
  private static final String CONTROL = "ControlAPI";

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
    in.out().println(status);
    if (status != ServingStatus.SERVING) {
      throw new CommandException(service + " is not serving yet: see the manager's log");
    }
  }
}
