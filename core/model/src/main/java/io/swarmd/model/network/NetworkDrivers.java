package io.swarmd.model.network;

import io.swarmd.api.Network;
import io.swarmd.api.Node;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Decides which third-party network drivers a swarm can use (docs/reference/control/api.md, 8.2). Each node asks its Engine for
 * the scopes of its network plugins, and reports them in a label. Pure.
 */
public final class NetworkDrivers {

  /** An engine label, such as {@code acme/net:latest=local,acme/mesh:1=global}. */
  public static final String LABEL = "swarmd.engine.network-drivers";

  private static final Set<String> BUILT_IN = Set.of("", "overlay", "bridge", "host", "ipvlan", "macvlan");
  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;

  /** Who assigns the addresses in a driver's networks. */
  public enum Scope {
    /** Each node. */
    LOCAL,
    /** The managers, together with the driver. */
    GLOBAL;

    private String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private NetworkDrivers() {}

  public static boolean isThirdParty(String driver) {
    return !BUILT_IN.contains(driver);
  }

  /** Whether Docker's managers have allocated addresses for a third-party driver. Such networks come only with a takeover. */
  public static boolean hasGlobalDriver(Network network) {
    return isThirdParty(network.getSpec().getDriverConfig().getName()) && network.getIpam().getConfigsCount() > 0;
  }

  /**
   * The body of a {@code POST /networks/create} that reveals a driver's scope, which no call shows. It never creates a network:
   * an Engine first forbids the local scope for a global driver, and then misses the network with the settings.
   */
  public static Map<String, Object> scopeProbe(String driver) {
    return Map.of("Name", "swarmd-scope-probe", "Driver", driver, "Scope", "local",
        "ConfigFrom", Map.of("Network", "swarmd has no such network"));
  }

  /** Reads the HTTP status of {@link #scopeProbe}. A missing driver looks like a local one. */
  public static Optional<Scope> scopeByProbe(int status) {
    return switch (status) {
      case FORBIDDEN -> Optional.of(Scope.GLOBAL);
      case NOT_FOUND -> Optional.of(Scope.LOCAL);
      default -> Optional.empty();
    };
  }

  public static String label(SortedMap<String, Scope> drivers) {
    return drivers.entrySet().stream().map(driver -> driver.getKey() + "=" + driver.getValue().word())
        .collect(Collectors.joining(","));
  }

  /** The drivers that the nodes report. If they disagree about a scope, it is global. */
  public static SortedMap<String, Scope> reportedBy(Collection<Node> nodes) {
    SortedMap<String, Scope> drivers = new TreeMap<>();
    for (Node node : nodes) {
      for (String entry : node.getDescription().getEngine().getLabelsOrDefault(LABEL, "").split(",", -1)) {
        String[] parts = entry.split("=", 2);
        if (parts.length == 2 && drivers.get(parts[0]) != Scope.GLOBAL) {
          drivers.put(parts[0], parts[1].equals(Scope.LOCAL.word()) ? Scope.LOCAL : Scope.GLOBAL);
        }
      }
    }
    return drivers;
  }

  /** Why a new network cannot have this third-party driver; empty if it can. */
  public static Optional<String> rejection(String driver, Collection<Node> nodes) {
    SortedMap<String, Scope> reported = reportedBy(nodes);
    if (reported.containsKey(driver)) {
      return reported.get(driver) == Scope.LOCAL ? Optional.empty() : Optional.of(globalScopeError(driver));
    }
    return Optional.of("plugin " + driver + " not supported" + alternatives(reported.keySet()));
  }

  /** Continues the error about an unknown driver, whose name often only lacks the tag. */
  public static String alternatives(Set<String> reported) {
    return reported.isEmpty() ? "" : ": swarmd's nodes have " + String.join(", ", reported);
  }

  public static String globalScopeError(String driver) {
    return "network driver " + driver + " has global scope, which is not supported in swarm mode by swarmd: only Docker's own "
        + "managers can give an Engine such a network. Use the overlay driver, or a driver with local scope";
  }
}
