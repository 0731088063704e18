package io.swarmd.swarmctl.provision;

import io.swarmd.api.v1.LostNodesRequest;
import io.swarmd.model.release.Release;
import io.swarmd.model.time.WireTime;
import io.swarmd.swarmctl.backup.RecoveryKeys;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.InterruptNotice;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.connection.Destination;
import io.swarmd.swarmctl.connection.KnownSwarm;
import io.swarmd.swarmctl.volume.BackupTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** {@code cluster restore}: turns bare machines into a lost swarm (docs/operate/all-machines-lost.md). */
public final class ClusterRestore {

  private static final Flag DRILL =
      Flag.toggle("--drill", "the swarm may still run: leave its backups, disks, certificates, alerts and context alone");
  private static final Flag OPEN = Flag.toggle("--open", "let the drill's tasks reach other systems, and run its schedules");
  private static final String DRILL_CONTEXT = "drill";

  private final Invocation in;
  private final RecoveryKeys keys;
  private final ProvisionCommands provision;
  private final Founding founding;
  private final Optional<Instant> at;
  private final SwarmContext context;

  /** Rejects bad input before anything connects. */
  private ClusterRestore(Invocation in) {
    if (in.on(OPEN.name()) && !in.on(DRILL.name())) {
      throw new UsageException("--open needs --drill: only a drill is isolated");
    }
    this.in = in;
    keys = RecoveryKeys.read(in, in.arguments().getFirst());
    provision = new ProvisionCommands(in, in.arguments().subList(1, in.arguments().size()));
    founding = in.on(DRILL.name()) ? Founding.DRILL : Founding.RESTORE;
    at = BackupTime.of(in);
    context = founding == Founding.DRILL ? SwarmContext.of(in, DRILL_CONTEXT) : SwarmContext.of(in);
  }

  public static Command command() {
    return Command.of("restore", "Set up machines over ssh, and restore a lost swarm with its images and data on them",
        "<key file> " + ProvisionCommands.MACHINES, words -> {
          if (words.size() < 2) {
            throw new UsageException("name the file from 'cluster backup-keys' and the machines, such as swarm.keys root@new1");
          }
        }, List.of(AddressChoice.FLAG, BackupTime.FLAG, DRILL, ProvisionCommands.DRY_RUN, ProvisionCommands.FIRST_MANAGERS,
            SwarmContext.NAME, OPEN, ProvisionCommands.PACKAGE, RecoveryKeys.TARGET, ProvisionCommands.YES),
        in -> new ClusterRestore(in).run());
  }

  private void run() {
    try (Machines machines = new Machines(in)) {
      List<MachineFacts> facts = provision.inspect(machines);
      Optional<MachineFacts> begun = Planner.unfinishedFounder(facts, founding);
      requireUsable(facts, begun);
      MachineFacts first = begun.orElse(facts.getFirst());
      Invocation manager = in.at(Destination.HOST + first.target().url());
      Plan plan = provision.planFounding(facts,
          begun.isPresent() ? SwarmFacts.read(manager).withoutLostNodes(facts) : SwarmFacts.NONE, founding);
      requireRelease(plan, founding == Founding.DRILL ? Release.CURRENT : Release.PREVIOUS);
      String source = "Source: " + keys.repository() + ", the last backups" + at.map(time -> " up to " + time).orElse("")
          + (founding == Founding.DRILL ? "" : ". The old machines must stay off.");
      if (!provision.isApproved(plan, source, false, machines)) {
        return;
      }
      List<KnownSwarm.Member> members =
          new Setup(machines, plan, new SwarmRestorer(machines, keys, founding, in.on(OPEN.name()), at), manager).apply();
      String access = saveContext(plan, first, members, manager);
      recover(manager, members, () -> machines.shell(first).call("finish"), access);
    }
  }

  private void requireUsable(List<MachineFacts> facts, Optional<MachineFacts> begun) {
    Problems problems = new Problems();
    begun.ifPresent(founder -> problems.attempt(founder.name(), () -> Planner.requireRunning(founder)));
    if (begun.isEmpty()) {
      facts.forEach(machine -> problems.attempt(machine.name(), () -> Planner.require(!machine.isInSwarm(), inSwarm(machine))));
    }
    problems.failIfAny(Problems.UNCHANGED);
  }

  private static String inSwarm(MachineFacts machine) {
    if (machine.isUnfinishedFounder(Founding.DRILL) || machine.isUnfinishedFounder(Founding.RESTORE)) {
      return "has an unfinished restore: repeat it " + (machine.isUnfinishedFounder(Founding.DRILL) ? "with " : "without ")
          + DRILL.name();
    }
    return "is in a swarm, and has no unfinished restore: use a new machine. If it is the restored one, see 'swarmctl status'";
  }

  /** An older daemon would ignore the backup, and create an empty swarm. In a drill, it would detach the original's disks. */
  private static void requireRelease(Plan plan, Release release) {
    Problems problems = new Problems();
    plan.machines().forEach(machine -> problems.attempt(machine.facts().name(), () ->
        Planner.require(ServerPackage.VERSIONS.compare(machine.version(), release.toString()) >= 0,
            "needs swarmd " + release + " or later: name its package with " + ProvisionCommands.PACKAGE.name())));
    problems.failIfAny(Problems.UNCHANGED);
  }

  /** Returns how to reach the swarm. Comes before the data, as the user may have to fix something. */
  private String saveContext(Plan plan, MachineFacts first, List<KnownSwarm.Member> members, Invocation manager) {
    SwarmFacts restored = SwarmFacts.read(manager);
    if (!context.moveTo(plan, restored, first.target(), founding == Founding.DRILL)) {
      return "The context " + context.name() + " is taken: use 'swarmctl -H " + first.target().url() + "'.";
    }
    context.remember(new SwarmFacts(restored.cluster(), restored.nodes().stream().filter(SwarmFacts::isReady).toList()), members);
    return founding == Founding.DRILL ? "Use it with 'swarmctl --context " + context.name() + "'."
        : "The current context is now " + context.name() + ".";
  }

  private void recover(Invocation manager, List<KnownSwarm.Member> members, Runnable finish, String access) {
    LostNodesRequest.Builder request = LostNodesRequest.newBuilder().setTarget(keys.target())
        .addAllNodeIds(members.stream().map(KnownSwarm.Member::nodeId).toList());
    at.map(WireTime::timestamp).ifPresent(request::setAt);
    DataRecovery recovery = new DataRecovery(manager, request.build());
    List<String> withoutBackup;
    Optional<String> down = Optional.empty();
    try (InterruptNotice _ = new InterruptNotice(in, Problems.INTERRUPTED)) {
      withoutBackup = recovery.run();
      if (withoutBackup.isEmpty()) {
        down = recovery.awaitServices(founding == Founding.DRILL ? recovery.heldInDrill(in.on(OPEN.name())) : List.of());
      }
    }
    finish.run();
    if (!withoutBackup.isEmpty()) {
      throw new CommandException("the swarm is restored, but services wait for " + String.join(", ", withoutBackup)
          + ". To start one empty: swarmctl volume home NAME NODE\n" + access);
    }
    if (down.isPresent()) {
      throw new CommandException("the swarm is restored, but these services do not run: " + down.get()
          + ". See 'swarmctl status'.\n" + access);
    }
    in.out().println("The swarm is restored, and its services run. " + access);
  }
}
