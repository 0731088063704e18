package io.swarmd.network;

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
  private boolean missing;
  private boolean unreachable;

  /**
   * @param address the configured or detected address of this node; a loopback address when there is none
   * @param changed called when the node has another address than before
   */
  UnderlayWatch(Supplier<IpAddress> address, NetworkNamespace own, Runnable changed) {
    this.address = address;
    this.own = own;
    this.changed = changed;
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
        log.info("task traffic now arrives at {} instead of {}", wanted, old.address());
        changed.run();
      });
    }
    if (found.isEmpty() && last.isPresent() && !missing) {
      log.warn("no interface of this node has the address {} any more: its tasks cannot reach tasks on other nodes",
          wanted);
    }
    missing = found.isEmpty();
    return last.orElseThrow(() -> new IllegalStateException(
        "no interface of this node has the address " + wanted + ", which is its data path address"));
  }

  /** Keeps an address that was in use, even if it is lost. Without a default route, only other nodes show which one works. */
  private Optional<IpAddress> insteadOfLoopback(MachineAddresses machine) {
    Optional<IpAddress> used = last.map(Underlay::address).filter(before -> !before.isLoopback());
    return used.filter(machine::has)
        .or(() -> others.stream().flatMap(other -> machine.towards(other).stream()).findFirst()).or(() -> used);
  }
}
