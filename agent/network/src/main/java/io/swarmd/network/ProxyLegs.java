package io.swarmd.network;

import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.PolicyRule;
import io.swarmd.network.kernel.Route;
import io.swarmd.network.mesh.GatewayBridge;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A proxy's interfaces in the networks of routes, added and removed while it runs (docs/reference/routes.md, 2.3). Methods block.
 */
final class ProxyLegs {

  private static final String PREFIX = "net";
  private static final int ID_LENGTH = 12;
  private static final int MARK = 1;
  private static final int TABLE = 100;
  /** A task must not reach another network through the proxy. A client may have an address that is also in a network. */
  private static final Map<String, String> SETTINGS = Map.of("ipv4/ip_forward", "0", "ipv6/conf/all/forwarding", "0",
      "ipv4/conf/all/rp_filter", "0", "ipv4/conf/" + GatewayBridge.INSIDE + "/rp_filter", "0");
  /**
   * Replies to clients leave by the incoming interface, whatever the networks' subnets. Connections to tasks never use it:
   * outside its network, a task's address may belong to some host.
   */
  private static final String RULES = """
      add table ip swarmd-door
      delete table ip swarmd-door
      table ip swarmd-door {
        chain input {
          type filter hook input priority 0; policy accept;
          iifname "PREFIX*" tcp dport { PORTS } drop
        }
        chain output {
          type route hook output priority -150; policy accept;
          tcp sport { PORTS } oifname "PREFIX*" meta mark set MARK
          oifname "OUTSIDE" tcp flags & (syn | ack) == syn drop
        }
      }
      """.replace("PREFIX", PREFIX).replace("PORTS", RouteProxy.HTTP + ", " + RouteProxy.HTTPS)
      .replace("MARK", Integer.toString(MARK))
      .replace("OUTSIDE", GatewayBridge.INSIDE);

  private ProxyLegs() {}

  /**
   * Reconciles the proxy's interfaces with its task.
   *
   * @return the join error for each network; empty on success
   */
  static Map<String, String> update(Task task, OpenTask proxy, OpenTasks tasks) {
    NetworkNamespace namespace = proxy.namespace();
    namespace.setIfSupported(SETTINGS);
    namespace.filter(RULES);
    namespace.change(List.of(), List.<KernelObject>of(
        new Route(TABLE, Subnet.parse("0.0.0.0/0").orElseThrow(), proxy.outside().nodeAddress(), GatewayBridge.INSIDE),
        new PolicyRule(false, TABLE, "lo", MARK, MARK, TABLE)));
    List<NetworkAttachment> wanted = RequiredNetworks.overlays(task);
    Set<String> links = wanted.stream().map(ProxyLegs::link).collect(Collectors.toSet());
    namespace.change(namespace.links().stream().filter(old -> old.name().startsWith(PREFIX) && !links.contains(old.name()))
        .toList(), List.of());
    Map<String, String> problems = new HashMap<>();
    for (NetworkAttachment attachment : wanted) {
      try {
        tasks.join(task.getId(), namespace, attachment, link(attachment));
        problems.put(attachment.getNetwork().getId(), "");
      } catch (RuntimeException refusal) {
        problems.put(attachment.getNetwork().getId(), Optional.ofNullable(refusal.getMessage()).orElse(refusal.toString()));
      }
    }
    return problems;
  }

  /** A proxy that leaves a network and comes back has another address there, and so gets another interface. */
  private static String link(NetworkAttachment attachment) {
    return PREFIX + Sha256.hex(attachment.getNetwork().getId() + attachment.getAddressesList()).substring(0, ID_LENGTH);
  }
}
