package io.swarmd.allocator.book;

import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Node;
import io.swarmd.api.v1.ReleasedAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Addresses that a node has released recently. The node may still use them until it receives the change, so they remain reserved
 * for some time (scheduling sheet, 3.9). They are stored in the node object, so that a new leader reserves them, too. The node
 * itself can get its address back at once. A node has at most one in each network.
 */
public final class ReleasedAddresses {

  /** Long enough for a node with a broken session to reconnect and receive the change. */
  public static final Duration HOLD = Duration.ofSeconds(30);

  private ReleasedAddresses() {}

  /** The released addresses that are still reserved for the node. */
  static Set<Claim> held(Node node, Instant now) {
    Set<Claim> claims = new HashSet<>();
    heldEntries(node, now)
        .forEach(entry -> StoredClaims.address(entry.getNetworkId(), entry.getAddress()).ifPresent(claims::add));
    return claims;
  }

  /** When the first of them becomes free. */
  public static Optional<Instant> firstEnd(Node node, Instant now) {
    return heldEntries(node, now).map(entry -> WireTime.instant(entry.getReleasedAt()).plus(HOLD))
        .min(Instant::compareTo);
  }

  /**
   * The released addresses of a node after its attachments were replaced by these, including those in removed networks.
   *
   * @param node as stored
   */
  public static List<ReleasedAddress> after(Node node, List<NetworkAttachment> attachments, Instant now) {
    Set<String> kept = new HashSet<>();
    attachments.forEach(attachment -> kept.add(attachment.getNetwork().getId()));
    Stream<ReleasedAddress> dropped = node.getAttachmentsList().stream()
        .filter(attachment -> attachment.getAddressesCount() > 0)
        .map(attachment -> ReleasedAddress.newBuilder().setNetworkId(attachment.getNetwork().getId())
            .setAddress(attachment.getAddresses(0)).setReleasedAt(WireTime.timestamp(now)).build());
    List<ReleasedAddress> released = new ArrayList<>();
    Stream.concat(heldEntries(node, now), dropped)
        .filter(entry -> !kept.contains(entry.getNetworkId())).forEach(released::add);
    return released;
  }

  /** The IPv4 subnets of removed networks in which the node recently had an address. */
  public static List<Subnet> subnetsOfGone(Node node, Book book, Instant now) {
    Stream<ReleasedAddress> attached = after(node, List.of(), now).stream();
    return attached.filter(entry -> book.network(entry.getNetworkId()).isEmpty())
        .flatMap(entry -> Subnet.parse(entry.getAddress()).stream()).filter(Subnet::isIpv4).toList();
  }

  /** The entries that are still in force. An entry from the future, written by a wrong clock, counts as one from now. */
  private static Stream<ReleasedAddress> heldEntries(Node node, Instant now) {
    return node.getReleasedAddressesList().stream().filter(entry ->
        Duration.between(WireTime.instant(entry.getReleasedAt()), now).abs().compareTo(HOLD) < 0);
  }
}
