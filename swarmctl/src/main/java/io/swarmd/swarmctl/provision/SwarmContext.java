package io.swarmd.swarmctl.provision;

import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.IdentifyRequest;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Program;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.connection.Destination;
import io.swarmd.swarmctl.connection.DockerContext;
import io.swarmd.swarmctl.connection.DockerHost;
import io.swarmd.swarmctl.connection.KnownSwarm;
import io.swarmd.swarmctl.connection.SshTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The docker context that {@code cluster create} leaves current, and in which commands record how they reached the nodes. */
record SwarmContext(Invocation in, String name) {

  static final Flag NAME = Flag.text("--name", "swarm", "name of the docker context to create");

  static SwarmContext of(Invocation in) {
    return of(in, NAME.shownDefault());
  }

  static SwarmContext of(Invocation in, String defaultName) {
    if (Stream.of(Program.CONTEXT.name(), Program.SOCKET, "-H").anyMatch(in::given)) {
      throw new UsageException("--context, --host and --socket select an existing swarm: name the new context with --name");
    }
    String name = in.given(NAME.name()) ? in.text(NAME.name()) : defaultName;
    if (name.equals("default") || !name.matches("[a-zA-Z0-9][\\w.+-]+")) {
      throw NAME.refusal(name, "must be two or more letters, digits or _.+-, and not \"default\"");
    }
    return new SwarmContext(in, name);
  }

  /** The one that the command is connected through. */
  static Optional<SwarmContext> inUse(Invocation in) {
    return in.dockerHost().flatMap(DockerHost::context).map(name -> new SwarmContext(in, name));
  }

  /** @param replaced an address that no longer answers, and whose swarm is unknown: the user has to confirm */
  record Choice(String host, Optional<String> replaced) {}

  KnownSwarm known() {
    return stored().swarm();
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
  Choice choose(Plan plan, SshTarget manager) {
    DockerContext context = stored();
    Choice moved = new Choice(manager.url(), Optional.empty());
    Choice kept = new Choice(context.host(), Optional.empty());
    boolean isSameSwarm = plan.swarm().exists() && context.swarm().id().equals(plan.swarm().id());
    // Machines that are not named may still run the context's swarm.
    if (!isSameSwarm && context.swarm().members().stream().anyMatch(member -> named(plan, member.address()).isEmpty())) {
      throw taken(context);
    }
    Optional<MachinePlan> named = named(plan, context.host());
    if (context.host().isEmpty() || named.isPresent()) {
      return named.filter(machine -> machine.role() != MachinePlan.Role.WORKER).isPresent() ? kept : moved;
    }
    if (!plan.swarm().exists()) {
      throw taken(context);
    }
    boolean isSsh = context.host().startsWith(SshTarget.SCHEME);
    Optional<String> reached = swarmAt(isSsh ? Destination.HOST + context.host() : Destination.CONTEXT + name);
    if (reached.filter(plan.swarm().id()::equals).isPresent()) {
      return kept;
    }
    if (!isSsh || (reached.isPresent() && !isSameSwarm)) {
      throw taken(context);
    }
    return isSameSwarm ? moved : new Choice(manager.url(), Optional.of(context.host()));
  }

  private static Optional<MachinePlan> named(Plan plan, String address) {
    return plan.machines().stream().filter(machine -> machine.facts().target().url().equals(address)).findFirst();
  }

  private CommandException taken(DockerContext context) {
    return new CommandException("the docker context " + name + " exists, for " + context.host()
        + ": choose another with --name\n" + Problems.UNCHANGED);
  }

  private Optional<String> swarmAt(String address) {
    try {
      return Optional.of(SwarmFacts.read(in.at(address)).id());
    } catch (StatusRuntimeException unreachable) {
      return Optional.empty();
    }
  }

  /** Adds the machines to those that the context knows, and forgets removed nodes. */
  void remember(SwarmFacts swarm, List<KnownSwarm.Member> machines) {
    DockerContext context = stored();
    List<KnownSwarm.Member> all = new ArrayList<>(machines);
    all.addAll(context.swarm().members());
    if (context.host().startsWith(SshTarget.SCHEME) && all.stream().noneMatch(known -> known.address().equals(context.host()))) {
      nodeAt(context.host()).ifPresent(all::add);
    }
    try {
      context.update(context.host(), swarm.known(all));
    } catch (IOException unwritten) {
      in.warn(List.of("the machines cannot be saved in the context " + name + ": " + unwritten.getMessage()));
    }
  }

  private Optional<KnownSwarm.Member> nodeAt(String host) {
    try {
      return Optional.of(new KnownSwarm.Member(
          in.at(Destination.HOST + host).managerNode().identify(IdentifyRequest.getDefaultInstance()).getNodeId(), host));
    } catch (StatusException unreachable) {
      return Optional.empty();
    }
  }

  /**
   * Points the context at a restored swarm, unless it may belong to another one. Returns whether it did.
   *
   * @param isDrill the original swarm may still run, so it keeps its context
   */
  boolean moveTo(Plan plan, SwarmFacts restored, SshTarget manager, boolean isDrill) {
    DockerContext context = stored();
    boolean isOwn = named(plan, context.host()).isPresent() || (!isDrill && context.swarm().id().equals(restored.id()));
    try {
      if (context.host().isEmpty()) {
        context.save(manager, "swarmctl cluster restore");
      } else if (isOwn) {
        context.update(manager.url(), context.swarm());
      } else {
        return false;
      }
      if (!isDrill) {
        context.use();
      }
      return true;
    } catch (IOException unwritten) {
      in.warn(List.of("the context " + name + " cannot be saved: " + unwritten.getMessage()));
      return false;
    }
  }

  /** Decides again, as another command may have taken the name since the plan was shown. */
  void saveAndUse(Plan plan, SshTarget manager, Choice approved) {
    DockerContext context = stored();
    try {
      Choice choice = choose(plan, manager);
      if (choice.replaced().isPresent() && !choice.equals(approved)) {
        throw taken(context);
      }
      if (context.host().isEmpty()) {
        context.save(manager, "swarmctl cluster create");
      } else if (!choice.host().equals(context.host())) {
        context.update(choice.host(), context.swarm());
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
