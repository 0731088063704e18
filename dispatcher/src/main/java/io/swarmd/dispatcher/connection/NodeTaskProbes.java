package io.swarmd.dispatcher.connection;

import io.swarmd.api.Task;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.RouteRequest;
import io.swarmd.api.v1.ServingProbe;
import io.swarmd.api.v1.ServingResult;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.release.Release;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.stack.TaskProbes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Asks nodes what their tasks serve (docs/reference/dispatch/connections.md, 12.10). Thread-safe. */
public record NodeTaskProbes(NodeRpc rpc, Supplier<StoreView> views) implements TaskProbes {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @Override
  public CompletableFuture<Optional<Served>> probe(Task task, List<RouteRequest> requests) {
    return send(task, addressed(requests, task));
  }

  @Override
  public CompletableFuture<Optional<Served>> measureWork(Task task) {
    return send(task, ServingProbe.newBuilder().setMeasuresWork(true).build());
  }

  private CompletableFuture<Optional<Served>> send(Task task, ServingProbe probe) {
    if (views.get().get(Table.NODE, task.getNodeId()).filter(node -> !Release.isSupported(node)).isPresent()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    OpenConnection request = OpenConnection.newBuilder().setTaskId(task.getId()).setServing(probe).build();
    return rpc.call(request, TIMEOUT).thenApply(response -> Optional.of(NodeRpc.parse(ServingResult.parser(), response))
        .filter(ServingResult::getKnown)
        .map(result -> new Served(Set.copyOf(result.getPortsList()), result.getStatusesMap(), result.getBodiesMap(),
            Set.copyOf(result.getClientsList()), result.getActivity(),
            result.hasWork() ? Optional.of(result.getWork()) : Optional.empty())));
  }

  static ServingProbe addressed(List<RouteRequest> requests, Task task) {
    List<String> addresses = task.getNetworksList().stream().filter(network -> !NetworkTraits.ingress(network.getNetwork()))
        .flatMap(network -> network.getAddressesList().stream()).flatMap(address -> Subnet.parseAddress(address).stream())
        .filter(IpAddress::isIpv4).map(IpAddress::toString).toList();
    ServingProbe.Builder probe = ServingProbe.newBuilder();
    requests.forEach(request -> probe.addRequests(request.toBuilder().addAllAddresses(addresses)));
    return probe.build();
  }
}
