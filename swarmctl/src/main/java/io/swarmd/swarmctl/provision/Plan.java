package io.swarmd.swarmctl.provision;

import io.swarmd.swarmctl.text.Columns;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** What a command will do, in the order of its arguments. */
record Plan(SwarmFacts swarm, List<MachinePlan> machines, Founding founding) {

  Plan by(Founding chosen) {
    return new Plan(swarm, machines, chosen);
  }

  boolean changesMachines() {
    return machines.stream().anyMatch(machine -> !machine.changes(founding).isEmpty());
  }

  List<String> text(OptionalInt terminalWidth) {
    Columns table = Columns.table(2, "Machine", "Address", "Role", "Changes");
    machines.forEach(machine -> table.line(machine.facts().name(), machine.address().toString(),
        machine.role() == MachinePlan.Role.WORKER ? "worker" : "manager",
        machine.changes(founding).isEmpty() ? "none" : String.join("; ", machine.changes(founding))));
    return Stream.concat(table.text(terminalWidth).stream().flatMap(String::lines),
        machines.stream().flatMap(machine -> machine.swarmd().stream()).distinct().map(file -> "Package: " + file.path()))
        .toList();
  }

  List<String> warnings() {
    return Stream.of(unusedPrivateAddresses(), exposedPorts(), otherFirewalls()).flatMap(List::stream).toList();
  }

  private List<String> unusedPrivateAddresses() {
    return machines.stream().filter(machine -> machine.isNew() && !AddressChoice.isPrivate(machine.address()))
        .flatMap(machine -> AddressChoice.privateAddresses(machine.facts()).stream().limit(1)
            .map(unused -> machine.facts().name() + " will send unencrypted task traffic from its public address, not from "
                + unused + ": if all nodes can reach that one, set " + AddressChoice.FLAG.name()))
        .toList();
  }

  /** Nodes that are not named cannot be inspected, but are probably set up alike. */
  private List<String> otherFirewalls() {
    boolean namesAll = machines.stream().filter(machine -> !machine.isNew()).count() >= swarm.nodes().size();
    return namesAll || machines.stream().allMatch(machine -> machine.peers().isEmpty()) ? List.of()
        : List.of("if other nodes also run ufw or firewalld, name them too, so that they let the new ones in");
  }

  private List<String> exposedPorts() {
    List<String> exposed = machines.stream()
        .filter(machine -> machine.isNew() && machine.facts().firewall().isEmpty() && !AddressChoice.isPrivate(machine.address()))
        .map(machine -> machine.address().toString()).toList();
    return exposed.isEmpty() ? List.of() : List.of("no ufw or firewalld protects " + String.join(", ", exposed)
        + ": let only nodes reach port " + swarm.dataPathPort() + "/udp, whose traffic is neither authenticated nor encrypted");
  }
}
