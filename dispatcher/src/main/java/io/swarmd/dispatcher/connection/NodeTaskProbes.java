package io.swarmd.dispatcher.connection;

import io.swarmd.api.Annotations;
import io.swarmd.api.EndpointSpec;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.RouteRequest;
import io.swarmd.api.v1.ServingProbe;
import io.swarmd.api.v1.ServingResult;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.release.Release;
import io.swarmd.model.route.Route;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.route.RouteTable;
import io.swarmd.store.stack.TaskProbes;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Asks nodes what their tasks serve (docs/reference/dispatch/connections.md, 12.10). Thread-safe. */
public record NodeTaskProbes(NodeRpc rpc, Supplier<StoreView> views) implements TaskProbes {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @Override
  public CompletableFuture<Optional<Served>> probe(Task task, Annotations service) {
    StoreView view = views.get();
    if (view.get(Table.NODE, task.getNodeId()).filter(node -> !Release.SIXTH.isKnownTo(node.getDescription())).isPresent()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    ServiceSpec.Builder spec = ServiceSpec.newBuilder().setAnnotations(service).setTask(task.getSpec())
        .setEndpoint(task.getEndpoint().getSpec());
    Service version = Service.newBuilder().setId(task.getServiceId()).setSpec(spec).build();
    List<Route> routes = UnreadableRecordException.skipping(() -> RouteTable.requestedBy(version, view)).orElse(List.of());
    OpenConnection request =
        OpenConnection.newBuilder().setTaskId(task.getId()).setServing(requests(routes, spec.getEndpoint())).build();
    return rpc.call(request, TIMEOUT).thenApply(response -> Optional.of(NodeRpc.parse(ServingResult.parser(), response))
        .filter(ServingResult::getKnown).map(result -> new Served(Set.copyOf(result.getPortsList()), result.getStatusesMap())));
  }

  static ServingProbe requests(List<Route> routes, EndpointSpec endpoint) {
    return ServingProbe.newBuilder().addAllRequests(routes.stream().filter(route -> route.redirect().isEmpty())
        .map(route -> request(route).setPort(route.portIn(endpoint)).build()).toList()).build();
  }

  private static RouteRequest.Builder request(Route route) {
    String host = route.host().replace("*", "www");
    Map<String, String> headers = new TreeMap<>(Map.of("host", host, "user-agent", "swarmd-deploy", "accept", "*/*",
        "x-forwarded-host", host, "x-forwarded-for", "127.0.0.1", "x-real-ip", "127.0.0.1",
        "x-forwarded-proto", route.plain() ? "http" : "https", "x-forwarded-port", route.plain() ? "80" : "443",
        "x-forwarded-prefix", route.strip() ? route.path() : ""));
    route.options().requestHeaders().forEach(header -> headers.put(header.name().toLowerCase(Locale.ROOT), header.value()));
    String authority = headers.remove("host");
    headers.values().removeIf(String::isEmpty);
    return RouteRequest.newBuilder().setRoute(route.name()).setHost(authority).putAllHeaders(headers).setH2C(route.h2c())
        .setPath(route.strip() || route.path().isEmpty() ? "/" : route.path());
  }
}
