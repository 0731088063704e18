package io.swarmd.simulation.network;

import io.swarmd.agent.dispatch.DispatcherConnections;
import io.swarmd.api.EncryptionKey;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.loop.Environment;
import io.swarmd.simulation.certificate.AuthorityClient;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Selects a manager for a node. The node stays with a manager that has served it; the agent of a manager uses that manager. */
public final class SimulatedConnections implements DispatcherConnections, AuthorityClient.Source {

  private final Network network;
  private final Managers managers;
  private final String nodeId;
  private final Consumer<List<EncryptionKey>> keysReceived;
  private final KnownManagers known;
  private List<String> places = List.of();

  public SimulatedConnections(Environment environment, Network network, Managers managers, String nodeId,
      Consumer<List<EncryptionKey>> keysReceived) {
    this.keysReceived = keysReceived;
    this.network = network;
    this.managers = managers;
    this.nodeId = nodeId;
    this.known = new KnownManagers(environment.random(), List.of(), changed -> { });
  }

  @Override
  public SimulatedConnection connect(Executor callbacks) {
    if (!managers.places().equals(places)) {
      places = List.copyOf(managers.places());
      known.learn(places.stream().map(place -> new KnownManager(place, place)).toList());
    }
    if (places.contains(nodeId)) {
      return new SimulatedConnection(network, managers, nodeId, nodeId, callbacks, keysReceived, succeeded -> { });
    }
    KnownManager chosen = known.select(Set.of());
    return new SimulatedConnection(network, managers, nodeId, chosen.address(), callbacks, keysReceived,
        succeeded -> known.ended(chosen, succeeded));
  }
}
