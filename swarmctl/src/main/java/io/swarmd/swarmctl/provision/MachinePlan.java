package io.swarmd.swarmctl.provision;

import io.swarmd.model.address.IpAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What to do on one machine.
 *
 * @param packages of the distribution, to install
 * @param peers the addresses to allow in its firewall, including its own: {@code swarmd check} requires a rule
 */
record MachinePlan(MachineFacts facts, IpAddress address, Entry entry, Role role, List<String> packages,
    Optional<ServerPackage> swarmd, List<IpAddress> peers) {

  enum Entry { INIT, JOIN, REJOIN, MEMBER }

  enum Role { WORKER, MANAGER, TO_PROMOTE }

  boolean isNew() {
    return entry != Entry.MEMBER;
  }

  /** The version of swarmd once it is prepared. */
  String version() {
    return swarmd.map(ServerPackage::version).orElse(facts.version());
  }

  List<String> installs() {
    return Stream.concat(packages.stream(), swarmd().map(_ -> "swarmd").stream()).toList();
  }

  /** For the user. */
  List<String> changes(Founding founding) {
    List<String> changes = new ArrayList<>();
    if (!installs().isEmpty()) {
      boolean upgrades = swarmd.isPresent() && !facts.version().isEmpty();
      changes.add("install " + String.join(", ", installs()) + (upgrades ? " (replaces " + facts.version() + ")" : ""));
    }
    if (isNew() && !facts.mayUseDocker()) {
      changes.add("add " + facts.user() + " to the group docker");
    }
    if (!peers.isEmpty()) {
      changes.add("allow the nodes in " + facts.firewall());
    }
    changes.addAll(switch (entry) {
      case INIT -> List.of(founding.change());
      case JOIN -> List.of("join");
      case REJOIN -> List.of("repeat the unfinished join");
      case MEMBER -> role == Role.TO_PROMOTE ? List.of("promote") : List.<String>of();
    });
    return changes;
  }
}
