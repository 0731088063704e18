package io.swarmd.swarmctl.provision;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.MachineRoutes;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.connection.SshTarget;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses the address at which other nodes reach a machine. Pure.
 *
 * @param given the values of {@code --advertise-addr} by machine name; that of the empty name applies to all
 */
record AddressChoice(Map<String, String> given) {

  static final Flag FLAG = Flag.list("--advertise-addr",
      "interface, subnet or IP address at which nodes reach each other; for one machine, MACHINE=VALUE");
  private static final List<Subnet> PRIVATE = Stream.of("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10",
      "fc00::/7").map(text -> Subnet.parse(text).orElseThrow()).toList();

  private record Local(String interfaceName, IpAddress address, Subnet subnet) {

    /** The address of a point-to-point link has no prefix length. */
    static Optional<Local> parse(String line) {
      String[] words = line.split(" ", 2);
      String cidr = words[1].contains("/") ? words[1] : words[1] + (words[1].contains(":") ? "/128" : "/32");
      return Subnet.parseAddress(cidr).flatMap(address -> Subnet.parse(cidr).map(subnet -> new Local(words[0], address, subnet)));
    }
  }

  static AddressChoice parse(List<String> values, List<SshTarget> targets) {
    Map<String, String> given = new HashMap<>();
    for (String value : values) {
      int equals = value.indexOf('=');
      String machine = value.substring(0, Math.max(equals, 0));
      List<String> names = equals < 0 ? List.of("") : targets.stream()
          .filter(target -> List.of(target.host(), target.url(), MachineFacts.name(target)).contains(machine))
          .map(MachineFacts::name).toList();
      if (names.size() != 1) {
        throw FLAG.refusal(value, "\"" + machine + "\" must name exactly one of the machines");
      }
      if (given.put(names.getFirst(), value.substring(equals + 1).strip()) != null) {
        throw FLAG.refusal(value, "give one value for all machines, or MACHINE=VALUE once for each");
      }
    }
    return new AddressChoice(given);
  }

  static boolean isPrivate(IpAddress address) {
    return PRIVATE.stream().anyMatch(subnet -> subnet.contains(address));
  }

  /** Prefers a private network that all share, where traffic needs no tunnel, and then the address that ssh arrived at. */
  IpAddress of(MachineFacts machine, List<MachineFacts> all, SwarmFacts swarm) {
    String value = given.getOrDefault(machine.name(), given.get(""));
    if (value != null) {
      return resolve(value, machine);
    }
    List<List<IpAddress>> peers = Stream.concat(swarm.addresses().stream().map(List::of),
        all.stream().filter(other -> !other.equals(machine))
            .map(other -> candidates(other).stream().map(Local::address).toList())).toList();
    return candidates(machine).stream().min(Comparator
        .comparing((Local local) -> peers.stream().anyMatch(peer -> peer.contains(local.address())))
        .thenComparing(local -> !isSharedAndPrivate(machine, local, peers))
        .thenComparing(local -> !local.address().isIpv4())
        .thenComparing(local -> !isSshAddress(machine, local))).map(Local::address)
        .orElseThrow(() -> new CommandException("has no address that other nodes can reach: set " + FLAG.name()));
  }

  private static IpAddress resolve(String value, MachineFacts machine) {
    Optional<IpAddress> literal = IpAddress.parse(value);
    if (literal.filter(address -> address.isLoopback() || value.matches("[0.:]+")).isPresent()) {
      throw new CommandException(FLAG.name() + ": other nodes cannot reach " + value);
    }
    return literal.or(() -> locals(machine).filter(local -> local.interfaceName().equals(value)
            || Subnet.parse(value).filter(subnet -> subnet.contains(local.address())).isPresent())
            .map(Local::address).findFirst())
        .orElseThrow(() -> new CommandException(FLAG.name() + ": no interface or address matches \"" + value + "\"; it has "
            + String.join(", ", machine.found().all("address"))));
  }

  /** Providers that route their private networks assign /32 addresses. A first machine has no peers yet, but may get some. */
  private static boolean isSharedAndPrivate(MachineFacts machine, Local local, List<List<IpAddress>> peers) {
    List<Subnet> reached = Stream.concat(Stream.of(local.subnet()).filter(subnet -> subnet.size() > 1), routes(machine, local))
        .toList();
    Predicate<IpAddress> isReached = address -> reached.stream().anyMatch(subnet -> subnet.contains(address));
    if (peers.isEmpty()) {
      return isPrivate(local.address()) && local.address().isIpv4() && isReached.test(local.address());
    }
    return isPrivate(local.address()) && peers.stream().allMatch(peer -> peer.stream().anyMatch(isReached));
  }

  private static Stream<Subnet> routes(MachineFacts machine, Local local) {
    return machine.found().all("route").stream().flatMap(line -> Local.parse(line).stream())
        .filter(route -> route.interfaceName().equals(local.interfaceName())).map(Local::subnet)
        .filter(route -> route.family() == local.address().family() && !MachineRoutes.isDefault(route));
  }

  private static boolean isSshAddress(MachineFacts machine, Local local) {
    return IpAddress.parse(machine.found().text("ssh-address")).equals(Optional.of(local.address()));
  }

  private static Stream<Local> locals(MachineFacts machine) {
    return machine.found().all("address").stream().flatMap(line -> Local.parse(line).stream());
  }

  /** An interface's further addresses are often floating ones, or internal to the provider. */
  private static List<Local> candidates(MachineFacts machine) {
    Set<String> seen = new HashSet<>();
    return locals(machine).filter(local -> !MachineRoutes.isInternal(local.interfaceName()))
        .filter(local -> seen.add(local.interfaceName() + " " + local.address().family()) || isSshAddress(machine, local))
        .toList();
  }
}
