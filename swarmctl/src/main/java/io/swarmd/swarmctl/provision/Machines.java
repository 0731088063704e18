package io.swarmd.swarmctl.provision;

import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.connection.SshTarget;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The named machines, each with an open shell. */
final class Machines implements AutoCloseable {

  private final Invocation in;
  private final Map<SshTarget, RemoteShell> shells = new HashMap<>();

  Machines(Invocation in) {
    this.in = in;
  }

  /** One at a time, as ssh may ask about a host key or for a password. */
  List<MachineFacts> inspect(List<SshTarget> targets) {
    Problems problems = new Problems();
    List<MachineFacts> found = new ArrayList<>();
    for (SshTarget target : targets) {
      report(target, "inspecting");
      problems.attempt(MachineFacts.name(target), () -> found.add(logIn(target)));
    }
    problems.failIfAny(Problems.UNCHANGED);
    return found;
  }

  /** Replaces an earlier shell. */
  MachineFacts logIn(SshTarget target) {
    RemoteShell shell = RemoteShell.open(target, in.variable("PATH").orElse(""), text -> report(target, text));
    Optional.ofNullable(shells.put(target, shell)).ifPresent(RemoteShell::close);
    return MachineFacts.of(target, shell.logInAndInspect());
  }

  /** The user may have confirmed the plan long after the inspection. */
  void requireSameSwarms(Plan plan) {
    Problems problems = new Problems();
    plan.machines().stream().map(MachinePlan::facts).forEach(before -> problems.attempt(before.name(), () -> {
      MachineFacts now = MachineFacts.of(before.target(), shell(before).call("inspect"));
      if (now.isInDockerSwarm() || now.isInSwarm() != before.isInSwarm() || !now.nodeId().equals(before.nodeId())) {
        throw new CommandException("has entered or left a swarm since it was inspected");
      }
    }));
    problems.failIfAny(Problems.UNCHANGED);
  }

  RemoteShell shell(MachineFacts machine) {
    return shells.get(machine.target());
  }

  synchronized void report(SshTarget target, String text) {
    in.err().println(MachineFacts.name(target) + ": " + text);
  }

  @Override
  public void close() {
    shells.values().forEach(RemoteShell::close);
  }
}
