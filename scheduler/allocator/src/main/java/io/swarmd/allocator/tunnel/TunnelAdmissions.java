package io.swarmd.allocator.tunnel;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.swarmd.api.Node;
import io.swarmd.api.v1.TunnelAdmission;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.node.NodeName;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Admits the WireGuard keys that nodes report, and allocates each node an address within the tunnels. Other nodes accept a node's
 * packets only with both. A key that another node already has is rejected, and the node then creates a new one.
 *
 * <p>The keys of this reconciler are node ids.
 */
public final class TunnelAdmissions extends Reconciler<String> {

  private static final int KEY_BYTES = 32;
  private static final ByteString ZEROS = ByteString.copyFrom(new byte[KEY_BYTES]);

  /** For each WireGuard key, the nodes that report it or are admitted with it, earliest first. */
  private final Map<ByteString, Set<String>> nodesByKey = new HashMap<>();
  private Addresses addresses = new Addresses();

  @Override
  public String name() {
    return "tunnels";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.NODE);
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    nodesByKey.clear();
    addresses = new Addresses();
    super.restart(view, now);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    Set<ByteString> before = change instanceof Change.Created<?> ? Set.of()
        : keys(change instanceof Change.Updated<?> updated ? updated.old() : change.object());
    Set<ByteString> current = change instanceof Change.Deleted<?> ? Set.of() : keys(change.object());
    before.stream().filter(key -> !current.contains(key)).forEach(key -> releaseKey(key, change.id()));
    current.forEach(key -> nodesByKey.computeIfAbsent(key, any -> new LinkedHashSet<>()).add(change.id()));
    if (change instanceof Change.Deleted<?>) {
      addresses.release(change.id());
    } else if (change.object() instanceof Node node) {
      addresses.keep(node);
      enqueue(change.id());
    }
  }

  private static Set<ByteString> keys(Message object) {
    return object instanceof Node node
        ? Stream.of(node.getTunnel().getPublicKey(), node.getDescription().getTunnel().getPublicKey())
            .filter(key -> !key.isEmpty()).collect(LinkedHashSet::new, Set::add, Set::addAll)
        : Set.of();
  }

  /** The key may now belong to one of the other nodes that report it. */
  private void releaseKey(ByteString key, String nodeId) {
    Set<String> others = nodesByKey.get(key);
    others.remove(nodeId);
    others.forEach(this::enqueue);
    if (others.isEmpty()) {
      nodesByKey.remove(key);
    }
  }

  @Override
  protected void reconcile(String nodeId, StoreView view, Instant now) {
    view.get(Table.NODE, nodeId).ifPresent(node -> {
      TunnelAdmission decision = decide(node, view);
      if (!decision.equals(node.getTunnel())) {
        write(nodeId, Unit.of(nodeId, new Unit.Update<>(Table.NODE, node.toBuilder().setTunnel(decision).build())));
      }
    });
  }

  /** A node keeps its address also while it has no accepted key. */
  private TunnelAdmission decide(Node node, StoreView view) {
    TunnelAdmission.Builder decision = TunnelAdmission.newBuilder();
    if (node.getDescription().hasTunnel()) {
      ByteString key = node.getDescription().getTunnel().getPublicKey();
      rejectionReason(key, node.getId(), view).ifPresentOrElse(decision::setRefusal, () -> decision.setPublicKey(key));
    }
    return decision.getPublicKey().isEmpty() && node.getTunnel().getAddress().isEmpty() ? decision.build()
        : decision.setAddress(addresses.of(node.getId())).build();
  }

  private Optional<String> rejectionReason(ByteString key, String nodeId, StoreView view) {
    if (key.size() != KEY_BYTES) {
      return Optional.of("its WireGuard key has " + key.size() + " bytes instead of " + KEY_BYTES);
    }
    if (key.equals(ZEROS)) {
      return Optional.of("its WireGuard key is all zeros");
    }
    return Optional.of(owner(key, view)).filter(owner -> !owner.getId().equals(nodeId))
        .map(owner -> "node " + NodeName.of(owner) + " has the same WireGuard key");
  }

  /** The node that is admitted with the key, or else the first that reported it. */
  private Node owner(ByteString key, StoreView view) {
    List<Node> nodes = nodesByKey.get(key).stream().flatMap(id -> view.get(Table.NODE, id).stream()).toList();
    return nodes.stream().filter(node -> node.getTunnel().getPublicKey().equals(key)).findFirst().orElse(nodes.getFirst());
  }

  /**
   * The addresses of the nodes, including those whose write is still in flight. They are derived from the nodes' ids. So a new
   * node does not get the address of one that was just removed, not even from another leader.
   */
  private static final class Addresses {

    /** The start of 100.64.0.0/10. Only the tunnels use these addresses, so they never conflict with the machines' networks. */
    private static final IpAddress BASE = IpAddress.parse("100.64.0.0").orElseThrow();
    /** All addresses of this network except the first and the last. */
    private static final int COUNT = (1 << 22) - 2;

    private final Map<String, String> byNode = new HashMap<>();
    private final Set<String> taken = new HashSet<>();

    /** Records the stored address. If another node has it, too, this node will get a new one. */
    void keep(Node node) {
      String stored = node.getTunnel().getAddress();
      if (!stored.isEmpty() && !byNode.containsKey(node.getId()) && taken.add(stored)) {
        byNode.put(node.getId(), stored);
      }
    }

    String of(String nodeId) {
      String known = byNode.get(nodeId);
      if (known != null) {
        return known;
      }
      long index = Integer.toUnsignedLong(nodeId.hashCode());
      String address = at(index);
      while (!taken.add(address)) {
        address = at(++index);
      }
      byNode.put(nodeId, address);
      return address;
    }

    private static String at(long index) {
      return BASE.plus(1 + index % COUNT).toString();
    }

    void release(String nodeId) {
      taken.remove(byNode.remove(nodeId));
    }
  }
}
