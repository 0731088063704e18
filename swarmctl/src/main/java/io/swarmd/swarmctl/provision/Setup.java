package io.swarmd.swarmctl.provision;

import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.RemoveNodeRequest;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.release.Release;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.InterruptNotice;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.connection.KnownSwarm;
import io.swarmd.swarmctl.connection.SshTarget;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Applies a plan. Machines join as workers, and are promoted one at a time once all are ready. So an interrupted join never costs
 * the quorum, and no machine is sent the managers' token.
 */
final class Setup {

  private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final int OVERLAY_ATTEMPTS = 3;
  private static final String NETWORK_ADVICE = "Nodes must reach each other at the plan's addresses (--advertise-addr). To open "
      + "ufw or firewalld on existing nodes, name them too.";

  /** Starts the swarm on its first machine. */
  interface Founder {

    /** @param addressFields the members of Docker's request that give the node's addresses */
    Replies init(MachinePlan machine, String addressFields);

    /** Runs once the swarm exists, before other machines join. */
    default void prepareSwarm(Invocation manager) {}
  }

  private final Machines machines;
  private final Plan plan;
  private final Founder founder;
  private final Invocation manager;
  private final Map<SshTarget, String> nodeIds = new ConcurrentHashMap<>();

  /** @param manager connects on first use, when the swarm exists */
  Setup(Machines machines, Plan plan, Founder founder, Invocation manager) {
    this.machines = machines;
    this.plan = plan;
    this.founder = founder;
    this.manager = manager;
    plan.machines().forEach(machine -> nodeIds.put(machine.facts().target(), machine.facts().nodeId()));
  }

  /** Returns the node of each machine. */
  List<KnownSwarm.Member> apply() {
    try (InterruptNotice _ = new InterruptNotice(manager, Problems.INTERRUPTED)) {
      runSteps();
    }
    return plan.machines().stream().map(machine -> machine.facts().target())
        .map(target -> new KnownSwarm.Member(nodeIds.get(target), target.url())).toList();
  }

  private void runSteps() {
    inParallel(_ -> true, this::prepare);
    inParallel(machine -> machine.entry() == MachinePlan.Entry.INIT, this::init);
    founder.prepareSwarm(manager);
    SwarmFacts swarm = SwarmFacts.read(manager);
    inParallel(machine -> machine.isNew() && machine.entry() != MachinePlan.Entry.INIT, machine -> join(machine, swarm));
    inParallel(_ -> true, this::awaitReady);
    inParallel(machine -> machine.isNew() || ServerPackage.isRecent(machine.facts().version()), this::verify);
    plan.machines().stream().filter(machine -> machine.role() == MachinePlan.Role.TO_PROMOTE)
        .forEach(machine -> inParallel(machine::equals, this::promote));
    inParallel(_ -> true, this::awaitReady);
    plan.machines().forEach(machine -> report(machine, "ready"));
  }

  private void inParallel(Predicate<MachinePlan> selection, Consumer<MachinePlan> step) {
    Problems problems = new Problems();
    plan.machines().stream().filter(selection).map(machine -> CompletableFuture.runAsync(
            () -> problems.attempt(machine.facts().name(), () -> step.accept(machine)), Thread.ofPlatform().daemon()::start))
        .toList().forEach(CompletableFuture::join);
    problems.failIfAny(Problems.REPEAT);
  }

  private void prepare(MachinePlan machine) {
    RemoteShell shell = shell(machine);
    machine.swarmd().ifPresent(shell::copy);
    if (!machine.installs().isEmpty()) {
      report(machine, "installing " + String.join(", ", machine.installs()));
      shell.call("install_packages", machine.packages());
    }
    if (!machine.peers().isEmpty()) {
      report(machine, "allowing the nodes in " + machine.facts().firewall());
      shell.call("open_ports", Stream.concat(Stream.of(machine.facts().firewall(), plan.swarm().dataPathPort()),
          machine.peers().stream().map(IpAddress::toString)).toList());
    }
    if (machine.isNew()) {
      shell.call("start_services");
      shell.call("grant_access", machine.facts().user());
    } else if (machine.facts().hasUnfinishedJoin(plan.swarm().id())) {
      shell.call("finish");
    } else if (machine.facts().hasUnfinishedInit(plan.founding()) && plan.swarm().nodes().size() == 1) {
      shell.call("mark_founder", plan.founding().word(), machine.facts().nodeId());
    }
  }

  private void init(MachinePlan machine) {
    requirePassed(machine, List.of(""));
    shell(machine).call("mark_founder", plan.founding().word(), entered(machine, founder.init(machine, addressFields(machine))));
  }

  private void join(MachinePlan machine, SwarmFacts swarm) {
    if (machine.entry() == MachinePlan.Entry.REJOIN) {
      shell(machine).call("reset_node");
      node(machine).ifPresent(left ->
          manager.control().removeNode(RemoveNodeRequest.newBuilder().setNodeId(left.getId()).setForce(true).build()));
    }
    requirePassed(machine, swarm.reachableManagers());
    report(machine, "joining");
    String request = "{%s, \"RemoteAddrs\": [\"%s\"], \"JoinToken\": \"%s\"}"
        .formatted(addressFields(machine), swarm.joinAddress(), swarm.workerToken());
    entered(machine, shell(machine).call("join_swarm", swarm.id(), request));
    if (machine.role() == MachinePlan.Role.WORKER) {
      shell(machine).call("restart_as_worker");
    }
  }

  /** Returns the id of the new node. */
  private String entered(MachinePlan machine, Replies replies) {
    if (replies.has("refusal")) {
      throw new CommandException(replies.field("refusal", "message").orElse(replies.text("refusal")));
    }
    String id = replies.field("info", "Swarm", "NodeID")
        .orElseThrow(() -> new CommandException("the node has not started: see 'journalctl -u swarmd'"));
    nodeIds.put(machine.facts().target(), id);
    return id;
  }

  private static String addressFields(MachinePlan machine) {
    return "\"ListenAddr\": \"0.0.0.0:2377\", \"AdvertiseAddr\": \"" + machine.address() + "\"";
  }

  private CheckResult check(MachinePlan machine, String joinAddress) {
    List<String> flags = List.of("--data-path-port", plan.swarm().dataPathPort(), "--join-addr", joinAddress, "--format", "json");
    return CheckResult.of(shell(machine).call("check", flags));
  }

  /** @param managers all of them, as each has its own firewall; an empty address for none */
  private void requirePassed(MachinePlan machine, List<String> managers) {
    report(machine, "running swarmd check");
    for (String address : managers) {
      CheckResult result = check(machine, address);
      if (result.hasFailed() || result.lacksEngine()) {
        throw failure(result);
      }
    }
  }

  private static CommandException failure(CheckResult result) {
    return new CommandException("swarmd check found:\n" + String.join("\n", result.lines())
        + (result.concernsNetwork() ? "\n" + NETWORK_ADVICE : ""));
  }

  /** A node is ready even if a firewall drops its tasks' traffic. That shows once the swarm publishes a port. */
  private void verify(MachinePlan machine) {
    report(machine, "checking the node");
    SwarmFacts swarm = SwarmFacts.read(manager);
    List<IpAddress> peers = swarm.nodes().stream()
        .filter(node -> SwarmFacts.isReady(node) && Release.of(node.getDescription()).isPresent())
        .flatMap(node -> SwarmFacts.address(node).stream()).toList();
    for (int attempt = 1; true; attempt++) {
      CheckResult result = check(machine, swarm.joinAddress());
      if (!result.hasFailed() && peers.stream().noneMatch(result::cannotReach)) {
        synchronized (machines) {
          result.lines().forEach(line -> report(machine, line));
        }
        return;
      }
      if (attempt == OVERLAY_ATTEMPTS) {
        throw failure(result);
      }
    }
  }

  private void promote(MachinePlan machine) {
    report(machine, "promoting to manager");
    await(machine, node -> {
      if (SwarmFacts.isManager(node)) {
        return SwarmFacts.isReady(node);
      }
      manager.control().updateNode(UpdateNodeRequest.newBuilder().setNodeId(node.getId())
          .setNodeVersion(node.getMeta().getVersion()).setSpec(node.getSpec().toBuilder().setDesiredRole(NodeRole.MANAGER))
          .build());
      return false;
    });
  }

  private void awaitReady(MachinePlan machine) {
    await(machine, SwarmFacts::isReady);
  }

  /** Repeats failed calls too: the node's version or the leader may change. */
  private void await(MachinePlan machine, Predicate<Node> condition) {
    Polling.untilNone(manager, READY_TIMEOUT, POLL_INTERVAL, () -> node(machine).filter(condition).isPresent() ? Optional.empty()
        : Optional.of("see 'journalctl -u swarmd' there; managers must reach each other at port 2377")).ifPresent(advice -> {
          throw new CommandException("is not ready after " + READY_TIMEOUT.toMinutes() + " minutes: " + advice);
        });
  }

  private Optional<Node> node(MachinePlan machine) {
    return manager.listNodes().stream().filter(node -> node.getId().equals(nodeIds.get(machine.facts().target()))).findFirst();
  }

  private RemoteShell shell(MachinePlan machine) {
    return machines.shell(machine.facts());
  }

  private void report(MachinePlan machine, String text) {
    machines.report(machine.facts().target(), text);
  }
}
