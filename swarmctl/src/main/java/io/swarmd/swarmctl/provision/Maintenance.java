package io.swarmd.swarmctl.provision;

import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.release.Release;
import io.swarmd.model.time.Durations;
import io.swarmd.swarmctl.cluster.UnlockKey;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.InterruptNotice;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Retry;
import io.swarmd.swarmctl.connection.DockerHost;
import io.swarmd.swarmctl.connection.KnownSwarm;
import io.swarmd.swarmctl.connection.SshTarget;
import io.swarmd.swarmctl.lookup.Objects;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What {@code cluster upgrade} and {@code node reboot} share: they restart one node at a time (docs/operate/maintenance.md). */
final class Maintenance implements AutoCloseable {

  static final Flag TIMEOUT = Flag.span("--timeout", "10m", "how long to wait for each step of a node");
  static final Flag IGNORE_SERVICE = Flag.list("--ignore-service", "continue even if this service does not run again");
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  /** "ufw limit" blocks a client at its sixth login in 30 s. */
  private static final Duration LOGIN_INTERVAL = Duration.ofSeconds(7);

  private final Invocation in;
  private final Machines machines;
  private final Duration timeout;
  private final SwarmFacts swarm;
  private final String unlockKey;
  private final Map<String, MachineFacts> byNode = new HashMap<>();
  private final RestartNote.Kind kind;
  private final List<String> ignoredServices;
  /** The task counts that earlier nodes waited for. A service that fails between two nodes must stop the command too. */
  private final Map<String, Long> awaited = new HashMap<>();

  Maintenance(Invocation in, RestartNote.Kind kind) {
    this.in = in;
    this.kind = kind;
    machines = new Machines(in);
    timeout = in.given(TIMEOUT.name()) ? in.span(TIMEOUT.name()) : Durations.parse(TIMEOUT.shownDefault()).orElseThrow();
    if (!timeout.isPositive()) {
      throw TIMEOUT.refusal(in.text(TIMEOUT.name()), "must be positive");
    }
    // An interrupted command is repeated while a manager restarts.
    swarm = Retry.duringElection(in, () -> SwarmFacts.read(in));
    if (swarm.workerToken().isEmpty()) {
      throw new CommandException("only admins may upgrade or reboot nodes");
    }
    unlockKey = Retry.call(in, () -> UnlockKey.key(in));
    ignoredServices = in.list(IGNORE_SERVICE.name());
    for (String name : ignoredServices) {
      if (!runningServices().byName().containsKey(name)) {
        throw IGNORE_SERVICE.refusal(name, "is not the name of a replicated or global service");
      }
    }
  }

  Duration timeout() {
    return timeout;
  }

  /** As of the command's start. */
  RestartRules rules() {
    return new RestartRules(swarm);
  }

  /** Those that the command names, or else all that run swarmd, in their order. */
  List<Node> nodes() {
    return rules().order((in.arguments().isEmpty()
        ? swarm.nodes().stream().filter(node -> Release.of(node.getDescription()).isPresent())
        : in.arguments().stream().map(typed -> Retry.call(in, () -> Objects.node(in.control(), typed))))
        .map(Node::getId).toList());
  }

  /**
   * Logs in to the machines of the nodes. A machine's certificate tells which node it is.
   *
   * @param isRebooting whether to wait for the machine
   */
  void inspect(List<Node> nodes, Predicate<Node> isRebooting) {
    KnownSwarm known = knownSwarm();
    Set<SshTarget> targets = new LinkedHashSet<>();
    for (Node node : nodes) {
      known.address(node.getId()).map(DockerHost::sshTarget).ifPresent(target -> {
        targets.add(target);
        if (isRebooting.test(node)) {
          machines.report(target, "may still be rebooting");
          awaitMachine(target, _ -> Optional.empty());
        }
      });
    }
    if (targets.size() < nodes.size() && known.members().isEmpty()) {
      in.gateway().stream().flatMap(gateway -> gateway.hosts().stream()).filter(DockerHost::isSsh)
          .forEach(host -> targets.add(DockerHost.sshTarget(host.address())));
    }
    machines.inspect(List.copyOf(targets)).forEach(facts -> byNode.put(facts.nodeId(), facts));
    List<String> unknown = nodes.stream().filter(node -> !byNode.containsKey(node.getId())).map(NodeName::of).toList();
    if (!unknown.isEmpty()) {
      throw new CommandException(unknownAddress(String.join(", ", unknown)) + "\n" + Problems.UNCHANGED);
    }
  }

  /** Logs in to one more node, which the command can do without. Returns why that has failed. */
  Optional<String> tryToInspect(Node node) {
    Optional<SshTarget> target = knownSwarm().address(node.getId()).map(DockerHost::sshTarget);
    if (target.isEmpty()) {
      return byNode.containsKey(node.getId()) ? Optional.empty() : Optional.of(unknownAddress("it"));
    }
    try {
      machines.report(target.get(), "inspecting");
      MachineFacts machine = machines.logIn(target.get());
      if (!machine.nodeId().equals(node.getId())) {
        return Optional.of(machine.name() + " is no longer this node");
      }
      byNode.put(node.getId(), machine);
      return Optional.empty();
    } catch (CommandException unreachable) {
      return Optional.of(unreachable.getMessage());
    }
  }

  private KnownSwarm knownSwarm() {
    return SwarmContext.inUse(in).map(SwarmContext::known).orElse(KnownSwarm.NONE);
  }

  private String unknownAddress(String nodes) {
    return "no ssh address is known for " + nodes + ": first run 'swarmctl cluster create"
        + SwarmContext.inUse(in).map(context -> " --name " + context.name()).orElse("")
        + " USER@HOST...' with the swarm's machines, which only saves them in the context";
  }

  MachineFacts facts(Node node) {
    return byNode.get(node.getId());
  }

  RemoteShell shell(Node node) {
    return machines.shell(facts(node));
  }

  void report(Node node, String text) {
    machines.report(facts(node).target(), text);
  }

  /** Ends the plan, and returns false for a dry run. */
  boolean isApproved(List<String> warnings, String question) {
    in.out().flush();
    in.warn(warnings);
    if (!unlockKey.isEmpty()) {
      in.warn(List.of("managers are unlocked after their restart; keep the unlock key at hand in case this is interrupted"));
    }
    in.warn(runningServices().incomplete().stream().map(name -> "service " + name + " lacks tasks already").toList());
    if (in.on(ProvisionCommands.DRY_RUN.name())) {
      return false;
    }
    ProvisionCommands.confirm(in, question);
    return true;
  }

  /** Stops at the first problem. Chooses each node anew, as the leader may change. */
  void oneAtATime(List<Node> nodes, Consumer<Node> step) {
    List<String> remaining = new ArrayList<>(nodes.stream().map(Node::getId).toList());
    try (InterruptNotice _ = new InterruptNotice(in, Problems.INTERRUPTED)) {
      while (!remaining.isEmpty()) {
        Node next = new RestartRules(ask(() -> SwarmFacts.read(in))).order(remaining).stream().findFirst()
            .orElseThrow(() -> new CommandException("a node was removed meanwhile: repeat the command"));
        Problems problems = new Problems();
        problems.attempt(facts(next).name(), () -> step.accept(next));
        problems.failIfAny(Problems.REPEAT);
        remaining.remove(next.getId());
      }
    }
  }

  /** Moves this command and the context to another manager. */
  void avoid(Node node) {
    if (swarm.reachableManagers().size() > 1) {
      in.gateway().ifPresent(gateway -> gateway.avoid(facts(node).target()));
    }
  }

  void awaitPackageManager(Node node) {
    shell(node).call("await_package_manager");
  }

  /** The last step before a node stops. The quorum is checked last, as a package manager may take minutes. */
  void requireSafeToStop(Node node) {
    awaitPackageManager(node);
    new RestartRules(ask(() -> SwarmFacts.read(in))).quorumRisk(node.getId()).ifPresent(risk -> {
      throw new CommandException(risk);
    });
  }

  /** Logs in again and again, until that works and the machine has no obstacle. */
  void awaitMachine(SshTarget target, Function<MachineFacts, Optional<String>> obstacle) {
    await(LOGIN_INTERVAL, () -> {
      try {
        return obstacle.apply(machines.logIn(target));
      } catch (CommandException unreachable) {
        return Optional.of(unreachable.getMessage());
      }
    });
  }

  /** @param isCurrent whether the managers' description of the node is from after its restart */
  void awaitReady(Node node, Predicate<NodeDescription> isCurrent) {
    await(POLL_INTERVAL, () -> {
      String state = shell(node).call("resume", node.hasManagerStatus() ? unlockKey : "").text("state");
      boolean isReady = state.equals("active") && SwarmFacts.read(in).node(node.getId())
          .filter(now -> SwarmFacts.isReady(now) && isCurrent.test(now.getDescription())).isPresent();
      return isReady ? Optional.empty() : Optional.of("the node is not ready: see 'journalctl -u swarmd' there");
    });
  }

  /** What has to run again after a restart, including what an unfinished command has noted. */
  Map<String, Long> services(Map<String, Long> noted) {
    Map<String, Long> services = new HashMap<>(awaited);
    services.putAll(runningServices().complete());
    services.putAll(noted);
    return services;
  }

  /** Lets a repeated command wait for the same services. */
  void note(Node node, RestartNote note) {
    shell(node).call("write_note", Stream.concat(Stream.of(kind.word()), note.lines().stream()).toList());
  }

  /** As of the command's start. */
  Map<String, Long> notedServices(Node node) {
    return facts(node).notedServices(kind);
  }

  /** The last step of a command. */
  void removeNotes(List<Node> nodes) {
    nodes.forEach(node -> shell(node).call("remove_note", kind.word()));
  }

  void awaitServices(Node node, Map<String, Long> before) {
    Map<String, Long> expected = new HashMap<>(before);
    ignoredServices.forEach(expected::remove);
    awaited.putAll(expected);
    ServiceRecovery recovery = new ServiceRecovery(expected, rules().absentWorkers(node.getId()), in.nanos());
    Set<String> reported = new HashSet<>();
    await(timeout.plus(ServiceRecovery.STABLE_PERIOD), POLL_INTERVAL, () -> {
      recovery.observe(RunningServices.read(in), in.nanos()).stream().filter(reported::add)
          .forEach(name -> report(node, "waiting for service " + name));
      String pending = String.join(",", recovery.pending(in.nanos()));
      return pending.isEmpty() ? Optional.empty() : Optional.of("tasks of " + pending.replace(",", ", ")
          + " do not run again: see 'swarmctl status'\nTo accept that, add " + IGNORE_SERVICE.name() + " " + pending);
    });
  }

  private RunningServices runningServices() {
    return ask(() -> RunningServices.read(in));
  }

  /** Only for calls that change nothing. */
  private <T> T ask(Supplier<T> read) {
    List<T> answer = new ArrayList<>();
    await(POLL_INTERVAL, () -> {
      answer.add(read.get());
      return Optional.empty();
    });
    return answer.getFirst();
  }

  private void await(Duration interval, Supplier<Optional<String>> obstacle) {
    await(timeout, interval, obstacle);
  }

  private void await(Duration limit, Duration interval, Supplier<Optional<String>> obstacle) {
    Polling.untilNone(in, limit, interval, obstacle).ifPresent(last -> {
      throw new CommandException("timed out: " + last);
    });
  }

  @Override
  public void close() {
    machines.close();
  }
}
