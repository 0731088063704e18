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

  /** Nodes that are not named cannot be inspected, but are probably set up alike. */
  List<String> warnings() {
    boolean namesAll = machines.stream().filter(machine -> !machine.isNew()).count() >= swarm.nodes().size();
    return namesAll || machines.stream().allMatch(machine -> machine.peers().isEmpty()) ? List.of()
        : List.of("if other nodes also run ufw or firewalld, name them too, so that they let the new ones in");
  }
}
