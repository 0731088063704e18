package io.swarmd.swarmctl.provision;

import io.grpc.StatusRuntimeException;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Program;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.connection.Destination;
import io.swarmd.swarmctl.connection.DockerContext;
import io.swarmd.swarmctl.connection.SshTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The docker context that {@code cluster create} leaves current. */
record SwarmContext(Invocation in, String name) {

  static final Flag NAME = Flag.text("--name", "swarm", "name of the docker context to create");

  static SwarmContext of(Invocation in) {
    if (Stream.of(Program.CONTEXT.name(), Program.SOCKET, "-H").anyMatch(in::given)) {
      throw new UsageException("--context, --host and --socket select an existing swarm: name the new context with --name");
    }
    String name = in.given(NAME.name()) ? in.text(NAME.name()) : NAME.shownDefault();
    if (name.equals("default") || !name.matches("[a-zA-Z0-9][\\w.+-]+")) {
      throw NAME.refusal(name, "must be two or more letters, digits or _.+-, and not \"default\"");
    }
    return new SwarmContext(in, name);
  }

  private DockerContext stored() {
    try {
      return DockerContext.named(name, variable -> in.variable(variable).orElse(null));
    } catch (IOException unreadable) {
      throw new CommandException(unreadable.getMessage());
    }
  }

  /**
   * The address that the context will have. It keeps one that leads to a manager of this swarm.
   *
   * @throws CommandException if it may belong to another swarm
   */
  String host(Plan plan, SshTarget manager) {
    String host = stored().host();
    Optional<MachinePlan> named =
        plan.machines().stream().filter(machine -> machine.facts().target().url().equals(host)).findFirst();
    if (host.isEmpty() || named.filter(machine -> machine.role() == MachinePlan.Role.WORKER).isPresent()) {
      return manager.url();
    }
    if (named.isPresent() || leadsTo(plan.swarm())) {
      return host;
    }
    throw new CommandException("the docker context " + name + " exists, for " + host + ": choose another with --name\n"
        + Problems.UNCHANGED);
  }

  private boolean leadsTo(SwarmFacts swarm) {
    try {
      return swarm.exists() && SwarmFacts.read(in.at(Destination.CONTEXT + name)).id().equals(swarm.id());
    } catch (StatusRuntimeException unreachable) {
      return false;
    }
  }

  /** Decides again, as another command may have taken the name since the plan was shown. */
  void saveAndUse(Plan plan, SshTarget manager) {
    DockerContext context = stored();
    try {
      if (!host(plan, manager).equals(context.host())) {
        context.save(manager, "swarmctl cluster create");
      }
      context.use();
    } catch (CommandException taken) {
      throw new CommandException("the swarm is ready, but the context " + name + " is taken: repeat with another --name");
    } catch (IOException unwritten) {
      throw new CommandException("the swarm is ready, but its context cannot be saved: " + unwritten.getMessage());
    }
    in.warn(Stream.of("DOCKER_HOST", "DOCKER_CONTEXT", "SWARM_SOCKET")
        .filter(variable -> !in.variable(variable).orElse("").isEmpty())
        .map(variable -> variable + " is set, and overrides the current context").toList());
    if (Files.exists(Path.of(Destination.DEFAULT_SOCKET))) {
      in.warn(List.of("swarmctl prefers this machine's own manager: add --context " + name));
    }
  }
}
