package io.swarmd.network;

import io.swarmd.api.v1.MachineNetwork;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.overlay.MachineAddresses;
import io.swarmd.network.overlay.Underlay;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the address and interface to which other nodes send traffic for this node's tasks. When the machine's address changes,
 * the old one stays in use until an interface has the new one. A node that never had an address uses the loopback address until
 * it gets one (docs/reference/data-plane.md, 2.1).
 */
final class UnderlayWatch {

  private static final Logger log = LoggerFactory.getLogger(UnderlayWatch.class);

  /** Ethernet's MTU rather than the loopback's, so that tasks need no change when the machine gets an address. */
  private static final int LOOPBACK_MTU = 1500;

  private final Supplier<IpAddress> address;
  private final NetworkNamespace own;
  private final Runnable changed;
  private volatile Optional<Underlay> last = Optional.empty();
  private List<IpAddress> others = List.of();
  private volatile MachineNetwork report = MachineNetwork.getDefaultInstance();
  private boolean missing;
  private boolean unreachable;

  /**
   * @param address the configured or detected address of this node; a loopback address when there is none
   * @param changed called when the address or the {@link #report} has changed
   */
  UnderlayWatch(Supplier<IpAddress> address, NetworkNamespace own, Runnable changed) {
    this.address = address;
    this.own = own;
    this.changed = changed;
  }

  /** Continues with the value of an earlier daemon, whose interface may be missing. */
  void resume(Underlay previous) {
    last = Optional.of(previous);
  }

  /** Returns the machine's network as of the last {@link #refresh}. */
  MachineNetwork report() {
    return report;
  }

  /** Returns whether the address was missing, and the machine has one again. */
  boolean hasReturned() {
    if (!missing) {
      return false;
    }
    refresh();
    return !missing;
  }

  /** Returns the latest known value. The kernel silently drops packets whose source address the machine does not have. */
  Underlay current() {
    return last.orElseGet(this::refresh);
  }

  /** Returns whether this node has no address but its loopback address. */
  boolean isLoopback() {
    return current().address().isLoopback();
  }

  /**
   * Looks for the first address of a node that has only its loopback address. Returns whether there is one now.
   *
   * @param nodes those that this node's tasks need
   */
  boolean findFirstAddress(Collection<NetworkNode> nodes) {
    others = nodes.stream().flatMap(node -> IpAddress.parse(node.getDataAddress()).stream())
        .filter(other -> !other.isLoopback()).sorted().toList();
    boolean found = !refresh().address().isLoopback();
    boolean isNeeded = !found && !others.isEmpty();
    if (isNeeded && !unreachable) {
      log.warn("this node has no data path address: its tasks cannot reach tasks on other nodes");
    }
    unreachable = isNeeded;
    return found;
  }

  /** @throws IllegalStateException when no interface has ever had the address */
  Underlay refresh() {
    IpAddress given = address.get();
    Set<KernelObject> state = own.read();
    IpAddress wanted = given.isLoopback() ? insteadOfLoopback(new MachineAddresses(state)).orElse(given) : given;
    Optional<Underlay> found =
        wanted.isLoopback() ? Optional.of(new Underlay(wanted, LOOPBACK_MTU)) : Underlay.of(wanted, state);
    if (found.isPresent() && !found.equals(last)) {
      Optional<Underlay> before = last;
      last = found;
      before.ifPresent(old -> {
        log.warn("task traffic now arrives at {} (MTU {}) instead of {} (MTU {})", wanted, found.get().mtu(), old.address(),
            old.mtu());
        changed.run();
      });
    }
    if (found.isEmpty() && last.isPresent() && !missing) {
      log.warn("no interface of this node has the address {} any more: its tasks cannot reach tasks on other nodes",
          wanted);
    }
    missing = found.isEmpty();
    updateReport(new MachineAddresses(state), wanted);
    return last.orElseThrow(() -> new IllegalStateException(
        "no interface of this node has the address " + wanted + ", which is its data path address"));
  }

  private void updateReport(MachineAddresses machine, IpAddress wanted) {
    MachineNetwork before = report;
    report = machine.report().toBuilder().addAllFaults(missing ? List.of(DataPathPin.missing(wanted)) : List.of()).build();
    if (!report.equals(before)) {
      changed.run();
    }
  }

  /** Keeps an address that was in use, even if it is lost. Without a default route, only other nodes show which one works. */
  private Optional<IpAddress> insteadOfLoopback(MachineAddresses machine) {
    Optional<IpAddress> used = last.map(Underlay::address).filter(before -> !before.isLoopback());
    return used.filter(machine::has)
        .or(() -> others.stream().flatMap(other -> machine.towards(other).stream()).findFirst()).or(() -> used);
  }
}
