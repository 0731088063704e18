package io.swarmd.simulation.machine;

import com.google.protobuf.ByteString;
import io.swarmd.api.NodeDescription;
import io.swarmd.simulation.cluster.Cluster;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** Random machines with different hardware and software. */
public final class RandomMachines implements Cluster.Machines {

  /** The address of a machine behind NAT. */
  private static final String BEHIND_NAT = "10.0.0.2";

  private final RandomGenerator random;
  private final Map<String, MachineKind> kinds = new TreeMap<>();
  /**
   * The hosts of Docker Engines that share a machine with another node. This is never a manager, because the Engine would take
   * over its tasks.
   */
  private final Map<String, String> hosts = new TreeMap<>();
  /** The tunnels of machines that have one. */
  private final Map<String, Tunnel> tunnels = new TreeMap<>();

  private record Tunnel(ByteString key, String address) {}

  public RandomMachines(RandomGenerator random) {
    this.random = random;
  }

  @Override
  public NodeDescription describe(String nodeId) {
    Hardware hardware = Hardware.any(random);
    MachineKind kind = MachineKind.any(random);
    List<String> others = hosts.values().stream().filter(host -> !host.contains("manager")).toList();
    boolean beside = kind == MachineKind.DOCKER_ENGINE && !others.isEmpty() && random.nextBoolean();
    hosts.put(nodeId, beside ? others.get(random.nextInt(others.size())) : "host-" + nodeId);
    kinds.put(nodeId, kind);
    if (kind != MachineKind.DOCKER_ENGINE && random.nextInt(6) != 0) {
      tunnels.put(nodeId, new Tunnel(newKey(), random.nextInt(6) == 0 ? BEHIND_NAT : SimulatedMachine.ADDRESS));
    }
    return described(nodeId, hardware);
  }

  /** Sometimes it is the key of another machine, as on a copy of a virtual machine. */
  private ByteString newKey() {
    if (!tunnels.isEmpty() && random.nextInt(8) == 0) {
      return List.copyOf(tunnels.values()).get(random.nextInt(tunnels.size())).key();
    }
    byte[] key = new byte[random.nextInt(40) == 0 ? 31 : 32];
    random.nextBytes(key);
    return ByteString.copyFrom(key);
  }

  /** The same machine after a restart, with a new key for its tunnel. */
  public NodeDescription restarted(String nodeId, NodeDescription before) {
    ByteString key = newKey();
    tunnels.computeIfPresent(nodeId, (id, tunnel) -> new Tunnel(key, tunnel.address()));
    NodeDescription.Builder description = before.toBuilder();
    if (description.hasTunnel()) {
      description.getTunnelBuilder().setPublicKey(key);
    }
    return description.build();
  }

  /** Some nodes forward packets between sites. */
  @Override
  public Map<String, String> labels(String nodeId) {
    return random.nextInt(4) == 0 ? Map.of("swarmd.relay", "true") : Map.of();
  }

  /** The same machine with other hardware and the newest release. */
  public NodeDescription upgraded(String nodeId, Hardware hardware) {
    kinds.compute(nodeId, (id, kind) -> kind.updated());
    return described(nodeId, hardware);
  }

  private NodeDescription described(String nodeId, Hardware hardware) {
    NodeDescription.Builder description = hardware.describe().toBuilder().setHostname(hosts.get(nodeId));
    if (tunnels.containsKey(nodeId) && kinds.get(nodeId) == MachineKind.SWARMD) {
      SimulatedTunnel.describe(description, tunnels.get(nodeId).key(), tunnels.get(nodeId).address());
    }
    kinds.get(nodeId).mark(description.getEngineBuilder());
    return description.build();
  }
}
