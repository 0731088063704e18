package io.swarmd.swarmctl.provision;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.GetBackupKeysRequest;
import io.swarmd.swarmctl.backup.RestoreKeyCopy;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Retry;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.connection.Destination;
import io.swarmd.swarmctl.connection.DockerContext;
import io.swarmd.swarmctl.connection.KnownSwarm;
import io.swarmd.swarmctl.connection.SshTarget;
import io.swarmd.swarmctl.status.LossReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** {@code cluster create} and {@code node add}. */
public final class ProvisionCommands {

  static final String MACHINES = "<[user@]host[:port]>...";
  private static final ArgumentRule SOME_MACHINES = ArgumentRule.some("name the machines, such as root@server1");
  private static final String MANAGERS = "--managers";
  static final Flag PACKAGE =
      Flag.text("--package", "swarmd's .deb file, or a directory that has it; by default it is next to the client");
  static final Flag FIRST_MANAGERS =
      Flag.unsigned(MANAGERS, "", "number of managers, taken from the first machines; by default 3 if possible, else 1");
  static final Flag DRY_RUN = Flag.toggle("--dry-run", "only show the plan");
  static final Flag YES = Flag.toggle("--yes", "-y", "apply the plan without confirmation");

  private final Invocation in;
  private final List<SshTarget> targets;
  private final AddressChoice addresses;
  private final OptionalInt managers;
  private final List<ServerPackage> packages;

  /** Rejects bad input before anything connects. */
  ProvisionCommands(Invocation in, List<String> machines) {
    this.in = in;
    targets = targets(machines);
    addresses = AddressChoice.parse(in.list(AddressChoice.FLAG.name()), targets);
    managers = in.given(MANAGERS) ? OptionalInt.of(Math.clamp(in.number(MANAGERS), 0, Integer.MAX_VALUE)) : OptionalInt.empty();
    if (managers.orElse(1) % 2 == 0) {
      throw new UsageException(MANAGERS + " must be an odd number, such as 1, 3 or 5");
    }
    packages = packages(in);
  }

  static List<ServerPackage> packages(Invocation in) {
    return in.given(PACKAGE.name()) ? ServerPackage.at(Path.of(in.text(PACKAGE.name()))) : ServerPackage.besideClient();
  }

  public static Command clusterCreate() {
    return Command.of("create", "Set up machines over ssh as a new swarm", MACHINES, SOME_MACHINES,
        List.of(AddressChoice.FLAG, AddressPools.FLAG, DRY_RUN, FIRST_MANAGERS, SwarmContext.NAME, PACKAGE, YES),
        in -> new ProvisionCommands(in, in.arguments()).create());
  }

  public static Command nodeAdd() {
    Flag managers = Flag.unsigned(MANAGERS, "", "promote the first machines until the swarm has this many managers");
    return Command.of("add", "Set up machines over ssh and add them to the swarm", MACHINES, SOME_MACHINES,
        List.of(AddressChoice.FLAG, DRY_RUN, managers, PACKAGE, YES), in -> new ProvisionCommands(in, in.arguments()).add());
  }

  static List<SshTarget> targets(List<String> arguments) {
    List<SshTarget> targets = new ArrayList<>();
    for (String argument : arguments) {
      try {
        SshTarget target = SshTarget.parse(argument.strip());
        if (targets.contains(target)) {
          throw new UsageException(argument + " is named twice");
        }
        targets.add(target);
      } catch (IllegalArgumentException malformed) {
        throw new UsageException(malformed.getMessage());
      }
    }
    return targets;
  }

  List<MachineFacts> inspect(Machines machines) {
    return machines.inspect(targets);
  }

  Plan planFounding(List<MachineFacts> facts, SwarmFacts swarm, Founding founding) {
    return new Planner(facts, swarm, packages, addresses).found(managers, founding);
  }

  private void create() {
    AddressPools pools = AddressPools.parse(in.list(AddressPools.FLAG.name()));
    SwarmContext context = SwarmContext.of(in);
    try (Machines machines = new Machines(in)) {
      List<MachineFacts> facts = machines.inspect(targets);
      Optional<MachineFacts> existing = Planner.existingManager(facts);
      MachineFacts first = existing.orElse(facts.getFirst());
      Problems problems = new Problems();
      existing.ifPresent(member -> problems.attempt(member.name(), () -> Planner.requireRunning(member)));
      problems.failIfAny(Problems.UNCHANGED);

      Invocation manager = in.at(Destination.HOST + first.target().url());
      SwarmFacts swarm = existing.isPresent() ? SwarmFacts.read(manager) : SwarmFacts.NONE;
      pools.requireSameAs(swarm);
      Plan plan = new Planner(facts, swarm, packages, addresses).create(managers);
      SwarmContext.Choice choice = context.choose(plan, first.target());
      String destination = "Context: " + context.name() + ", for " + choice.host()
          + choice.replaced().map(old -> " (replaces " + old + ", where no manager answers)").orElse("");
      if (isApproved(plan, destination, choice.replaced().isPresent(), machines)) {
        List<KnownSwarm.Member> members = new Setup(machines, plan, creator(machines, pools), manager).apply();
        SwarmFacts created = SwarmFacts.read(manager);
        context.saveAndUse(plan, first.target(), choice);
        context.remember(created, members);
        machines.shell(first).call("finish");
        saveRestoreKey(manager, created.id());
        in.out().println("The swarm is ready. The current context is now " + context.name() + ".");
      }
    }
  }

  private void saveRestoreKey(Invocation manager, String swarmId) {
    try {
      Path file = RestoreKeyCopy.save(DockerContext.home(name -> in.variable(name).orElse(null)), swarmId, () -> Retry.call(
          manager, () -> manager.swarmBackups().getBackupKeys(GetBackupKeysRequest.getDefaultInstance())).getRestoreKey());
      in.out().println("The key of the swarm's backups is saved in " + file + ".");
    } catch (IOException | StatusRuntimeException unsaved) {
      throw new CommandException("the swarm is ready, but the key of its backups cannot be saved: " + unsaved.getMessage()
          + "\n" + Problems.REPEAT);
    }
  }

  private static Setup.Founder creator(Machines machines, AddressPools pools) {
    return (machine, addressFields) -> {
      machines.report(machine.facts().target(), "creating the swarm");
      return machines.shell(machine.facts()).call("init", "{" + addressFields + pools.requestFields() + "}");
    };
  }

  private void add() {
    if (SwarmFacts.read(in).workerToken().isEmpty()) {
      throw new CommandException("only admins may add nodes");
    }
    try (Machines machines = new Machines(in)) {
      List<MachineFacts> facts = machines.inspect(targets);
      // The inspection may have waited for an earlier join.
      SwarmFacts swarm = SwarmFacts.read(in);
      Plan plan = new Planner(facts, swarm, packages, addresses).add(managers);
      if (isApproved(plan, "Swarm: " + swarm.id() + ", at " + swarm.joinAddress(), false, machines)) {
        List<KnownSwarm.Member> members = new Setup(machines, plan, creator(machines, AddressPools.DEFAULT), in).apply();
        SwarmContext.inUse(in).ifPresent(context -> context.remember(SwarmFacts.read(in), members));
        in.out().println(targets.size() == 1 ? "The node is ready." : "The nodes are ready.");
        LossReport.printForSwarm(in);
      }
    }
  }

  /** Shows the plan, and returns false for a dry run. */
  boolean isApproved(Plan plan, String destination, boolean replacesContext, Machines machines) {
    plan.text(in.terminalWidth()).forEach(in.out()::println);
    in.out().println(destination);
    in.out().flush();
    in.warn(plan.warnings());
    if (in.on(DRY_RUN.name())) {
      return false;
    }
    if ((plan.changesMachines() || replacesContext) && !in.on(YES.name())) {
      confirm(in, "This changes the " + (plan.changesMachines() ? "machines" : "context") + " as shown.");
      machines.requireSameSwarms(plan);
    }
    return true;
  }

  static void confirm(Invocation in, String warning) {
    if (!in.on(YES.name()) && !in.typesOnTerminal()) {
      throw new CommandException("there is no terminal to confirm this plan: add --yes");
    }
    in.confirm(YES, warning, "nothing was changed");
  }
}
