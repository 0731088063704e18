package io.swarmd.dockerapi.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.CreateNetworkResponse;
import io.swarmd.api.GetNetworkRequest;
import io.swarmd.api.GetNetworkResponse;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.ListNetworksResponse;
import io.swarmd.api.Network;
import io.swarmd.api.RemoveNetworkRequest;
import io.swarmd.api.RemoveNetworkResponse;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.HttpEndpoint;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.http.UnixRequest;
import io.swarmd.dockerapi.local.LocalEngine;
import io.swarmd.dockerapi.swarm.SwarmRefusal;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** The Engine API with fake managers and a fake Engine, which have a few networks each. */
final class FakeNode implements AutoCloseable {

  private static final JsonMapper MAPPER = new JsonMapper();

  final List<Network> cluster = new CopyOnWriteArrayList<>();
  final List<JsonNode> engine = new CopyOnWriteArrayList<>();
  /** The ids of the cluster's networks that services use. */
  final List<String> used = new CopyOnWriteArrayList<>();
  volatile boolean hasLeader = true;
  volatile boolean isWorker;

  private final Path directory = Files.createTempDirectory("api");
  private final UnixRequest requests = new UnixRequest(directory.resolve("s"));
  private final Server server;
  private final ManagedChannel channel;
  private final HttpEndpoint played;
  private final HttpEndpoint endpoint;

  FakeNode() throws IOException {
    String name = InProcessServerBuilder.generateName();
    server = InProcessServerBuilder.forName(name).addService(new Control()).build().start();
    channel = InProcessChannelBuilder.forName(name).build();
    Routes own = new Routes()
        .get("/networks", call -> Reply.ok(MAPPER.createArrayNode().addAll(engine)))
        .get("/networks/{id}", call -> Reply.ok(localNetwork(call.variable("id"))))
        .delete("/networks/{id}", call -> {
          engine.remove(localNetwork(call.variable("id")));
          return new Reply.Empty(204);
        });
    own.get("/_ping", call -> new Reply.Text(200, "OK", Map.of()));
    played = HttpEndpoint.start(listeners("engine"), own, Map.of("Api-Version", "1.41"));
    Routes routes = new Routes();
    new Networks(new Managers(this::manager), LocalEngine.at("unix://" + directory.resolve("engine"))).routes(routes);
    endpoint = HttpEndpoint.start(listeners("s"), routes, Map.of());
  }

  private ManagedChannel manager() {
    if (isWorker) {
      throw SwarmRefusal.IS_WORKER.failure();
    }
    return channel;
  }

  /** Returns head and body of the response. */
  String createOverlay(String name) throws IOException {
    return requests.ask("POST /networks/create", "application/json", "{\"Driver\":\"overlay\",\"Name\":\"" + name + "\"}");
  }

  private List<HttpEndpoint.Listener> listeners(String socket) {
    return List.of(new HttpEndpoint.Listener.Unix(directory.resolve(socket), Optional.empty()));
  }

  private JsonNode localNetwork(String reference) {
    return engine.stream().filter(network -> List.of(network.path("Id").asText(), network.path("Name").asText())
        .contains(reference)).findFirst().orElseThrow(() -> Failure.notFound("network " + reference + " not found"));
  }

  /** Returns status and body of the response, with single quotes instead of double ones. */
  String request(String line) throws IOException {
    String answer = requests.ask(line);
    return answer.substring(9, 12) + " " + answer.substring(answer.indexOf("\r\n\r\n") + 4).strip().replace('"', '\'');
  }

  /** Returns the names of the networks that match filters, which are written with single quotes. */
  List<String> names(String filters) throws IOException {
    String answer = requests.ask("GET /networks?filters="
        + URLEncoder.encode(filters.replace('\'', '"'), StandardCharsets.UTF_8));
    return MAPPER.readTree(answer.substring(answer.indexOf("\r\n\r\n") + 4)).findValuesAsText("Name");
  }

  @Override
  public void close() throws Exception {
    endpoint.close();
    played.close();
    channel.shutdownNow();
    server.shutdownNow();
    for (String socket : List.of("s", "engine")) {
      Files.deleteIfExists(directory.resolve(socket));
    }
    Files.delete(directory);
  }

  private final class Control extends ControlGrpc.ControlImplBase {

    @Override
    public void listNetworks(ListNetworksRequest request, StreamObserver<ListNetworksResponse> observer) {
      respond(observer, ListNetworksResponse.newBuilder().addAllNetworks(cluster).build());
    }

    @Override
    public void getNetwork(GetNetworkRequest request, StreamObserver<GetNetworkResponse> observer) {
      respond(observer, GetNetworkResponse.newBuilder().setNetwork(cluster.stream()
          .filter(network -> network.getId().equals(request.getNetworkId())).findFirst().orElseThrow()).build());
    }

    @Override
    public void createNetwork(CreateNetworkRequest request, StreamObserver<CreateNetworkResponse> observer) {
      respond(observer, CreateNetworkResponse.getDefaultInstance());
    }

    @Override
    public void removeNetwork(RemoveNetworkRequest request, StreamObserver<RemoveNetworkResponse> observer) {
      if (used.contains(request.getNetworkId())) {
        observer.onError(Status.FAILED_PRECONDITION.withDescription("network " + request.getNetworkId()
            + " is in use by service web").asRuntimeException());
        return;
      }
      cluster.removeIf(network -> network.getId().equals(request.getNetworkId()));
      respond(observer, RemoveNetworkResponse.getDefaultInstance());
    }

    private <T> void respond(StreamObserver<T> observer, T response) {
      if (hasLeader) {
        observer.onNext(response);
        observer.onCompleted();
      } else {
        observer.onError(Status.UNAVAILABLE.withDescription("the managers have no leader").asRuntimeException());
      }
    }
  }
}
