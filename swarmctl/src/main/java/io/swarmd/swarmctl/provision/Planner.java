package io.swarmd.swarmctl.provision;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.model.address.IpAddress;
import io.swarmd.swarmctl.command.CommandException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Derives the plan from the facts, or fails with the problem of each machine. Pure. */
record Planner(List<MachineFacts> machines, SwarmFacts swarm, List<ServerPackage> packages, AddressChoice addresses) {

  private static final int DEFAULT_MANAGERS = 3;
  /** The disk space needed to download and install swarmd. */
  static final long INSTALL_MIB = 650;
  private static final long DOCKER_MIB = 500;
  private static final String RENAME = "run 'hostnamectl set-hostname NAME' there";

  /**
   * A manager of the swarm that {@code cluster create} continues with: one that it left unfinished, or one that all the machines
   * are in. Any other swarm is somebody else's.
   */
  static Optional<MachineFacts> existingManager(List<MachineFacts> machines) {
    return unfinishedFounder(machines, Founding.CREATE).or(() -> machines.stream()
        .filter(machine -> machine.isActiveManager() && machines.stream().allMatch(machine::sharesSwarmWith)).findFirst());
  }

  static Optional<MachineFacts> unfinishedFounder(List<MachineFacts> machines, Founding founding) {
    return machines.stream().filter(machine -> machine.isUnfinishedFounder(founding)).findFirst();
  }

  Plan create(OptionalInt managers) {
    if (swarm.exists() && unfinishedFounder(machines, Founding.CREATE).isEmpty()) {
      require(managers.orElse(0) <= currentManagers(), "--managers: the swarm exists already; use 'swarmctl node promote'");
      return plan(0, false);
    }
    return found(managers, Founding.CREATE);
  }

  /** Plans a swarm that is new or unfinished. */
  Plan found(OptionalInt managers, Founding founding) {
    machines.stream().filter(machine -> machine.hasUnfinishedInit(founding)).forEach(machine -> require(swarm.nodes().size() <= 1,
        machine.name() + ": is in another swarm: extend that one with 'swarmctl node add'"));
    // Two managers tolerate no more failures than one.
    return plan(managers.orElse(machines.size() < DEFAULT_MANAGERS ? 1 : DEFAULT_MANAGERS), true).by(founding);
  }

  Plan add(OptionalInt managers) {
    require(managers.orElse(currentManagers()) >= currentManagers(),
        "--managers is the total for the swarm, which has " + currentManagers() + " already");
    return plan(managers.orElse(0), true);
  }

  private Plan plan(int managers, boolean opensPorts) {
    Problems problems = new Problems();
    Map<MachineFacts, IpAddress> chosen = new LinkedHashMap<>();
    for (MachineFacts machine : machines) {
      problems.attempt(machine.name(), () -> {
        requireNamedOnce(machine);
        if (entry(machine) == MachinePlan.Entry.MEMBER) {
          chosen.put(machine, node(machine).flatMap(SwarmFacts::address).orElseGet(() -> addresses.of(machine, machines, swarm)));
        } else {
          requireInstallable(machine);
          requireUniqueHostname(machine);
          chosen.put(machine, unusedAddress(machine, chosen.values()));
        }
      });
    }
    problems.failIfAny(Problems.UNCHANGED);
    List<MachineFacts> newManagers = newManagers(managers);
    List<IpAddress> peers =
        opensPorts ? Stream.concat(swarm.addresses().stream(), chosen.values().stream()).distinct().toList() : List.of();
    return new Plan(swarm,
        machines.stream().map(machine -> machinePlan(machine, chosen.get(machine), role(machine, newManagers), peers)).toList(),
        Founding.CREATE);
  }

  /** Nothing is installed on a member: an upgrade has its own order. */
  private MachinePlan machinePlan(MachineFacts machine, IpAddress address, MachinePlan.Role role, List<IpAddress> peers) {
    boolean installs = entry(machine) != MachinePlan.Entry.MEMBER && machine.canInstallPackages();
    return new MachinePlan(machine, address, entry(machine), role, installs ? machine.missingPackages() : List.of(),
        installs ? newerPackage(machine) : Optional.empty(),
        machine.firewall().isEmpty() ? List.of() : peers);
  }

  private Optional<Node> node(MachineFacts machine) {
    return swarm.node(machine.nodeId());
  }

  private MachinePlan.Entry entry(MachineFacts machine) {
    require(!machine.isInDockerSwarm(), "its Docker Engine is in a swarm: see docs/docker/move-from-docker.md");
    if (!machine.isInSwarm()) {
      return !swarm.exists() && machine.equals(machines.getFirst()) ? MachinePlan.Entry.INIT : MachinePlan.Entry.JOIN;
    }
    // A node that has never connected has no tasks or data to lose.
    if (machine.hasUnfinishedJoin(swarm.id()) && !machine.state().equals("active")
        && node(machine).filter(node -> !node.getDescription().getHostname().isEmpty()).isEmpty()) {
      return MachinePlan.Entry.REJOIN;
    }
    require(machine.isIn(swarm.id()), "is in another swarm"
        + machine.membership().map(member -> " (" + member.swarmId() + ")").orElse("") + ": " + otherSwarmAdvice(machine));
    require(node(machine).isPresent(), "was removed from this swarm: first run 'swarmd leave --force' there");
    requireRunning(machine);
    return MachinePlan.Entry.MEMBER;
  }

  /** If {@code cluster create} is repeated after one machine was reinstalled, the others must not be told to leave. */
  private String otherSwarmAdvice(MachineFacts member) {
    List<String> outside = machines.stream().filter(machine -> !machine.isInSwarm()).map(MachineFacts::name).toList();
    Optional<MachineFacts> manager =
        machines.stream().filter(machine -> machine.isActiveManager() && machine.sharesSwarmWith(member)).findFirst();
    if (swarm.exists() || outside.isEmpty() || manager.isEmpty()) {
      return "extend that one with 'swarmctl node add', or first run 'swarmd leave' there";
    }
    return "extend that one with 'swarmctl -H " + manager.get().target().url() + " node add " + String.join(" ", outside) + "'";
  }

  static void requireRunning(MachineFacts member) {
    require(!member.state().isEmpty(), "swarmd is stopped: first run 'systemctl start swarmd' there");
    require(!member.state().equals("locked"), "swarmd is locked: first run 'docker swarm unlock' there");
  }

  private Stream<MachineFacts> before(MachineFacts machine) {
    return machines.stream().takeWhile(other -> !other.equals(machine));
  }

  private void requireNamedOnce(MachineFacts machine) {
    before(machine).forEach(other ->
        require(!other.identity().equals(machine.identity()), "is the same machine as " + other.name()));
  }

  private void requireUniqueHostname(MachineFacts machine) {
    String taken = "has the host name " + machine.hostname() + ", as does ";
    before(machine).forEach(other ->
        require(!other.hostname().equalsIgnoreCase(machine.hostname()), taken + other.name() + ": " + RENAME));
    swarm.nodes().forEach(node -> require(!node.getDescription().getHostname().equalsIgnoreCase(machine.hostname()),
        taken + "node " + node.getId() + takenHostnameAdvice(node)));
  }

  private String takenHostnameAdvice(Node node) {
    String steps = "'swarmctl node rm " + node.getId() + "'";
    if (SwarmFacts.isManager(node)) {
      steps = "'swarmctl node demote " + node.getId() + "' and " + steps + ", then add it with --managers " + currentManagers();
    }
    String advice = node.getStatus().getState() == NodeStatus.State.DOWN
        ? ", which is down. If this machine replaces it, first run "
        : ". If this machine replaces it, wait until 'swarmctl node ls' shows it as down, and run ";
    return advice + steps + ". Otherwise, " + RENAME;
  }

  private void requireInstallable(MachineFacts machine) {
    require(machine.hasSystemd(), "does not run systemd");
    require(!machine.hasSnapDocker(), "has Docker as a snap, which may not use swarmd's socket: save its volumes, and run "
        + "'snap remove docker' there");
    require(!machine.hasCustomStart(), "its swarmd runs outside systemd, or /etc/swarmd/swarmd.conf makes it enter a swarm: "
        + "stop it, and keep '--listen-engine-api fd://' without '--join-addr'");
    boolean hasSwarmd = ServerPackage.isRecent(machine.version());
    boolean isPrepared = hasSwarmd && Stream.of("docker.io", "curl").noneMatch(machine.missingPackages()::contains);
    require(machine.canInstallPackages() || isPrepared, "runs " + machine.distribution() + ", but packages are installed only on "
        + "Debian 12, Ubuntu 22.04 or later: first install Docker, curl and swarmd there (docs/start/install.md)");
    require(hasSwarmd || newerPackage(machine).isPresent(),
        "needs swarmd_VERSION_" + machine.architecture() + ".deb: name it or its directory with --package");
    if (machine.canInstallPackages()) {
      requireDiskSpace(machine);
    }
  }

  private void requireDiskSpace(MachineFacts machine) {
    long needed = (newerPackage(machine).isPresent() ? INSTALL_MIB : 0)
        + (machine.missingPackages().contains("docker.io") ? DOCKER_MIB : 0);
    requireFreeMib(machine, needed);
  }

  static void requireFreeMib(MachineFacts machine, long needed) {
    machine.freeMib().ifPresent(free ->
        require(free >= needed, "has " + free + " MiB free in /usr or /var, but the installation needs " + needed));
  }

  private Optional<ServerPackage> newerPackage(MachineFacts machine) {
    return packages.stream().filter(file -> file.architecture().equals(machine.architecture())
        && ServerPackage.VERSIONS.compare(file.version(), machine.version()) > 0).findFirst();
  }

  private IpAddress unusedAddress(MachineFacts machine, Collection<IpAddress> chosen) {
    IpAddress address = addresses.of(machine, machines, swarm);
    boolean isUsedByNode = swarm.nodes().stream().filter(SwarmFacts::isReady).flatMap(node -> SwarmFacts.address(node).stream())
        .anyMatch(address::equals);
    require(!isUsedByNode && !chosen.contains(address),
        "another machine also has the address " + address + ": set --advertise-addr " + machine.name() + "=ADDRESS");
    return address;
  }

  private int currentManagers() {
    return (int) swarm.nodes().stream().filter(SwarmFacts::isManager).count();
  }

  private boolean isManager(MachineFacts machine) {
    return node(machine).filter(SwarmFacts::isManager).isPresent();
  }

  private List<MachineFacts> newManagers(int wanted) {
    List<MachineFacts> workers = machines.stream().filter(machine -> !isManager(machine)).toList();
    int possible = currentManagers() + workers.size();
    require(wanted <= possible, "--managers: with these machines, the swarm can have at most " + possible);
    return workers.subList(0, Math.max(0, wanted - currentManagers()));
  }

  private MachinePlan.Role role(MachineFacts machine, List<MachineFacts> newManagers) {
    if (isManager(machine) || entry(machine) == MachinePlan.Entry.INIT) {
      return MachinePlan.Role.MANAGER;
    }
    return newManagers.contains(machine) ? MachinePlan.Role.TO_PROMOTE : MachinePlan.Role.WORKER;
  }

  static void require(boolean holds, String problem) {
    if (!holds) {
      throw new CommandException(problem);
    }
  }
}
