package io.swarmd.network.mesh;

import io.swarmd.model.network.MachineRoutes;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.NetworkNamespace;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps a machine on which swarmd turns forwarding on from routing between the interfaces that it had then
 * (docs/reference/data-plane.md, 4.2). Interfaces that appear later belong to programs with rules of their own, such as a VPN.
 * The rules are never erased: forwarding stays on until a reboot, as other programs may rely on it by then.
 */
final class TransitFilter {

  private static final String TABLE = "swarmd_transit";

  private final NetworkNamespace node;
  /** Empty lists for the families that another program has turned on. */
  private final Map<Family, List<String>> separated = new EnumMap<>(Family.class);

  TransitFilter(NetworkNamespace node) {
    this.node = node;
  }

  /** Call this before forwarding is turned on. */
  void separate(Family family, Collection<KernelObject> present, Set<String> gateways) {
    separated.put(family, machineLinks(present).stream().filter(link -> !gateways.contains(link)).toList());
    write(family);
  }

  /** Writes the tables that were deleted, and returns whether there were any. The first call adopts an earlier daemon's. */
  boolean restore(Collection<KernelObject> present) {
    boolean restored = false;
    for (Family family : Family.values()) {
      if (!separated.containsKey(family)) {
        String listed = node.listTable(family.table(), TABLE);
        separated.put(family, machineLinks(present).stream().filter(link -> listed.contains(quoted(link))).toList());
      } else if (isNeeded(family) && node.listTable(family.table(), TABLE).isEmpty()) {
        write(family);
        restored = true;
      }
    }
    return restored;
  }

  private boolean isNeeded(Family family) {
    return separated.get(family).size() > 1;
  }

  /** Packets that leave where they came in pass, because the frames of a bridge look like that. */
  private void write(Family family) {
    if (!isNeeded(family)) {
      return;
    }
    List<String> links = separated.get(family).stream().map(TransitFilter::quoted).toList();
    String rules = links.stream()
        .map(link -> "iifname %1$s oifname != %1$s oifname { %2$s } drop".formatted(link, String.join(", ", links)))
        .collect(Collectors.joining("\n"));
    node.filter(deletion(family) + "table %s %s {\nchain forwarding {\ntype filter hook forward priority 0;\n%s\n}\n}\n"
        .formatted(family.table(), TABLE, rules));
  }

  private static String deletion(Family family) {
    String table = "table " + family.table() + " " + TABLE + "\n";
    return table + "delete " + table;
  }

  /** Without names that nft cannot quote, and the ports of bridges, which do not route. */
  private static List<String> machineLinks(Collection<KernelObject> present) {
    return present.stream().filter(Link.class::isInstance).map(Link.class::cast).filter(link -> link.bridge().isEmpty())
        .map(Link::name).filter(name -> !MachineRoutes.isInternal(name) && name.matches("[\\w.@-]+")).sorted().toList();
  }

  private static String quoted(String link) {
    return '"' + link + '"';
  }
}
