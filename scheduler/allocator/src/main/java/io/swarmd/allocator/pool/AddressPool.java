package io.swarmd.allocator.pool;

import io.swarmd.model.address.AddressFamily;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The addresses of a subnet. If there is more than one host bit, the first address is never used; nor is the last one of an IPv4
 * subnet. If a range is set, automatic addresses come from the range. An address that is asked for may be anywhere in the subnet.
 */
public final class AddressPool {

  /** The maximum number of addresses to choose from. An IPv6 subnet has too many to track all of them. */
  private static final int MAX_AUTOMATIC = 1 << 24;

  private final Subnet subnet;
  private final Subnet range;
  private final NumberPool chosen;
  /** Allocated addresses outside the range. */
  private final Set<IpAddress> others = new HashSet<>();

  public AddressPool(Subnet subnet, Optional<Subnet> range) {
    this.subnet = subnet;
    this.range = range.orElse(subnet);
    int last = (int) Math.min(MAX_AUTOMATIC, this.range.size()) - 1;
    int first = isKeptBack(this.range.base()) ? 1 : 0;
    this.chosen = new NumberPool(last, first, isKeptBack(this.range.base().plus(last)) ? last - 1 : last);
  }

  private boolean isKeptBack(IpAddress address) {
    return subnet.size() > 2
        && (address.equals(subnet.base()) || family() == AddressFamily.IPV4 && address.equals(subnet.last()));
  }

  public Subnet subnet() {
    return subnet;
  }

  public AddressFamily family() {
    return subnet.family();
  }

  public boolean contains(IpAddress address) {
    return subnet.contains(address);
  }

  /** Takes this address. Returns false if it is taken, reserved or outside the subnet. */
  public boolean take(IpAddress address) {
    if (!contains(address) || isKeptBack(address)) {
      return false;
    }
    OptionalInt number = number(address);
    return number.isPresent() ? chosen.take(number.getAsInt()) : others.add(address);
  }

  public Optional<IpAddress> takeNext() {
    return takeNext(_ -> true);
  }

  public Optional<IpAddress> takeNext(Predicate<IpAddress> allowed) {
    OptionalInt number = chosen.takeNext(next -> allowed.test(range.base().plus(next)));
    return number.isEmpty() ? Optional.empty() : Optional.of(range.base().plus(number.getAsInt()));
  }

  /** Looks for the next address after this one, if it is in the range. */
  public void continueAfter(IpAddress address) {
    number(address).ifPresent(chosen::continueAfter);
  }

  public void release(IpAddress address) {
    number(address).ifPresentOrElse(chosen::release, () -> others.remove(address));
  }

  public int taken() {
    return chosen.taken() + others.size();
  }

  /** How many addresses can still be chosen. */
  public int free() {
    return chosen.free();
  }

  /** The position of an address in the range; empty for other addresses. */
  private OptionalInt number(IpAddress address) {
    long distance = address.low() - range.base().low();
    return range.contains(address) && address.high() == range.base().high() && distance >= 0 && distance < MAX_AUTOMATIC
        ? OptionalInt.of((int) distance) : OptionalInt.empty();
  }
}
