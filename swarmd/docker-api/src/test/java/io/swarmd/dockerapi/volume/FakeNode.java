package io.swarmd.dockerapi.volume;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.CreateVolumeResponse;
import io.swarmd.api.GetVolumeRequest;
import io.swarmd.api.GetVolumeResponse;
import io.swarmd.api.ListVolumesRequest;
import io.swarmd.api.ListVolumesResponse;
import io.swarmd.api.RemoveVolumeRequest;
import io.swarmd.api.RemoveVolumeResponse;
import io.swarmd.api.UpdateVolumeRequest;
import io.swarmd.api.UpdateVolumeResponse;
import io.swarmd.api.Volume;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.LocalVolumesGrpc;
import io.swarmd.api.v1.SetHomeRequest;
import io.swarmd.api.v1.SetHomeResponse;
import io.swarmd.api.v1.VolumeHomesGrpc;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.HttpEndpoint;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.http.UnixRequest;
import io.swarmd.dockerapi.local.LocalEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;

/** The volume routes, with fake managers and a fake Engine that each have a few volumes. */
final class FakeNode implements AutoCloseable {

  private static final JsonMapper MAPPER = new JsonMapper();

  final List<Volume> cluster = new CopyOnWriteArrayList<>();
  /** The names of the Engine's own volumes. */
  final Set<String> engine = new CopyOnWriteArraySet<>();
  /** The write requests that the managers received. */
  final List<Object> changes = new CopyOnWriteArrayList<>();
  /** By the volume's name. This node is m1. */
  final Map<String, LocalVolume> homes = new ConcurrentHashMap<>();
  volatile boolean isManager = true;
  volatile boolean hasLeader = true;

  private final Path directory = Files.createTempDirectory("api");
  private final UnixRequest requests = new UnixRequest(directory.resolve("s"));
  private final Server server;
  private final ManagedChannel channel;
  private final Optional<HttpEndpoint> played;
  private final HttpEndpoint endpoint;

  FakeNode(boolean hasEngine) throws IOException {
    String name = InProcessServerBuilder.generateName();
    server = InProcessServerBuilder.forName(name).addService(new Control()).addService(new HomeLists())
        .addService(new HomeChanges()).build().start();
    channel = InProcessChannelBuilder.forName(name).build();
    played = hasEngine ? Optional.of(HttpEndpoint.start(listeners("engine"), engineRoutes(), Map.of("Api-Version", "1.51")))
        : Optional.empty();
    Routes routes = new Routes();
    Managers managers = new Managers(() -> {
      if (!isManager) {
        throw new Failure(503, "This node is not a swarm manager.");
      }
      return channel;
    });
    LocalEngine local = hasEngine ? LocalEngine.at("unix://" + directory.resolve("engine")) : LocalEngine.none();
    new VolumeRemoval(managers, local, homes::containsKey).routes(routes);
    new Volumes(managers, local).routes(routes);
    endpoint = HttpEndpoint.start(listeners("s"), routes, Map.of());
  }

  private Routes engineRoutes() {
    return new Routes()
        .get("/_ping", call -> new Reply.Text(200, "OK", Map.of()))
        .get("/volumes", call -> {
          ObjectNode answer = MAPPER.createObjectNode().putNull("Warnings");
          new TreeSet<>(engine).forEach(name -> answer.withArray("/Volumes").add(local(name)));
          return Reply.ok(engine.isEmpty() ? answer.putNull("Volumes") : answer);
        })
        .get("/volumes/{name}", call -> Reply.ok(local(existing(call.variable("name")))))
        .post("/volumes/create", call -> {
          if (!call.body().path("Driver").asText().equals("local")) {
            throw Failure.invalid("plugin does not provide \"volumedriver\" capability");
          }
          engine.add(call.body().path("Name").asText());
          return new Reply.Json(201, local(call.body().path("Name").asText()));
        })
        .delete("/volumes/{name}", call -> {
          engine.remove(call.on("force") ? call.variable("name") : existing(call.variable("name")));
          return new Reply.Empty(204);
        });
  }

  private String existing(String name) {
    if (!engine.contains(name)) {
      throw Failure.notFound("get " + name + ": no such volume");
    }
    return name;
  }

  private static ObjectNode local(String name) {
    return MAPPER.createObjectNode().put("Name", name).put("Driver", "local");
  }

  private List<HttpEndpoint.Listener> listeners(String socket) {
    return List.of(new HttpEndpoint.Listener.Unix(directory.resolve(socket), Optional.empty()));
  }

  /** Returns status and body of the response, with single quotes instead of double ones. */
  String request(String line) throws IOException {
    return request(line, "");
  }

  /** @param body with single quotes */
  String request(String line, String body) throws IOException {
    String answer = requests.ask(line, body.isEmpty() ? "" : "application/json", body.replace('\'', '"'));
    return answer.substring(9, 12) + " " + answer.substring(answer.indexOf("\r\n\r\n") + 4).strip().replace('"', '\'');
  }

  @Override
  public void close() throws Exception {
    endpoint.close();
    played.ifPresent(HttpEndpoint::close);
    channel.shutdownNow();
    server.shutdownNow();
    for (String socket : List.of("s", "engine")) {
      Files.deleteIfExists(directory.resolve(socket));
    }
    Files.delete(directory);
  }

  private final class HomeLists extends LocalVolumesGrpc.LocalVolumesImplBase {

    @Override
    public void listLocalVolumes(ListLocalVolumesRequest request, StreamObserver<ListLocalVolumesResponse> observer) {
      respond(observer, ListLocalVolumesResponse.newBuilder().setNodeId("m1")
          .addVolumes(homes.getOrDefault(request.getNames(0), LocalVolume.getDefaultInstance())).build());
    }
  }

  private final class HomeChanges extends VolumeHomesGrpc.VolumeHomesImplBase {

    @Override
    public void setHome(SetHomeRequest request, StreamObserver<SetHomeResponse> observer) {
      homes.remove(request.getName());
      respond(observer, SetHomeResponse.getDefaultInstance());
    }
  }

  private final class Control extends ControlGrpc.ControlImplBase {

    @Override
    public void listVolumes(ListVolumesRequest request, StreamObserver<ListVolumesResponse> observer) {
      List<String> names = request.getFilters().getNamesList();
      respond(observer, ListVolumesResponse.newBuilder().addAllVolumes(cluster.stream()
          .filter(volume -> names.isEmpty() || names.contains(volume.getSpec().getAnnotations().getName())).toList()).build());
    }

    @Override
    public void getVolume(GetVolumeRequest request, StreamObserver<GetVolumeResponse> observer) {
      cluster.stream().filter(volume -> volume.getId().equals(request.getVolumeId())).findFirst().ifPresentOrElse(
          volume -> respond(observer, GetVolumeResponse.newBuilder().setVolume(volume).build()),
          () -> observer.onError(Status.NOT_FOUND.asRuntimeException()));
    }

    @Override
    public void createVolume(CreateVolumeRequest request, StreamObserver<CreateVolumeResponse> observer) {
      changes.add(request);
      respond(observer, CreateVolumeResponse.newBuilder().setVolume(
          Volume.newBuilder().setId("new-id").setSpec(request.getSpec())).build());
    }

    @Override
    public void updateVolume(UpdateVolumeRequest request, StreamObserver<UpdateVolumeResponse> observer) {
      changes.add(request);
      respond(observer, UpdateVolumeResponse.getDefaultInstance());
    }

    @Override
    public void removeVolume(RemoveVolumeRequest request, StreamObserver<RemoveVolumeResponse> observer) {
      changes.add(request);
      respond(observer, RemoveVolumeResponse.getDefaultInstance());
    }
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
