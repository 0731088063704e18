package io.swarmd.dockerapi.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.swarmd.api.Cluster;
import io.swarmd.api.Config;
import io.swarmd.api.ListNetworksResponse;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.Node;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.Volume;
import io.swarmd.dockerapi.EngineApi;
import io.swarmd.dockerapi.http.HttpEndpoint;
import io.swarmd.dockerapi.http.UnixRequest;
import io.swarmd.dockerapi.local.LocalEngine;
import io.swarmd.dockerapi.object.StoredSpecs;
import io.swarmd.dockerapi.system.Program;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The Engine API of a cluster with one object of each kind. Its fake managers store whatever they get. */
final class PopulatedCluster implements AutoCloseable {

  static final String ID = "one";
  private static final JsonMapper MAPPER = new JsonMapper();
  private static final Program PROGRAM = new Program("1.0", "host", "x86_64", "6.1", "Debian", 2, 1, "/state");

  private volatile long seed;
  private final Map<Descriptor, Message> objects = new ConcurrentHashMap<>();
  private final Path directory = Files.createTempDirectory("api");
  private final UnixRequest requests = new UnixRequest(directory.resolve("s"));
  private final FakeManager manager = FakeManager.start(this::respond);
  final FakeNodeLife life = new FakeNodeLife(manager.channel());
  private final EngineApi api;

  PopulatedCluster(long seed) throws IOException {
    fill(seed);
    api = EngineApi.start(List.of(new HttpEndpoint.Listener.Unix(directory.resolve("s"), Optional.empty())), PROGRAM, life,
        LocalEngine.none());
  }

  /** Sets all fields that can be set together. */
  void fill(long seed) {
    this.seed = seed;
    Random chance = new Random(seed);
    Stream.of(Service.getDefaultInstance(), Task.getDefaultInstance(), Node.getDefaultInstance(),
        Cluster.getDefaultInstance(), Secret.getDefaultInstance(), Config.getDefaultInstance(), Network.getDefaultInstance(),
        Volume.getDefaultInstance())
        .forEach(empty -> store(StoredSpecs.any(empty, chance, true)));
  }

  void store(Message object) {
    Message.Builder stored = object.toBuilder().setField(object.getDescriptorForType().findFieldByName("id"), ID);
    if (stored instanceof Cluster.Builder cluster && cluster.getSpec().hasCaConfig()) {
      // Managers never return the signing certificate and key.
      cluster.getSpecBuilder().getCaConfigBuilder().clearSigningCaCert().clearSigningCaKey();
    }
    objects.put(object.getDescriptorForType(), stored.build());
  }

  @SuppressWarnings("unchecked")
  <M extends Message> M stored(M empty) {
    return (M) objects.get(empty.getDescriptorForType());
  }

  /** Returns the requested or updated object, and sets some fields in all other responses. */
  private Message respond(String method, Message request, Message empty) {
    FieldDescriptor spec = request.getDescriptorForType().findFieldByName("spec");
    // The number of calls varies between runs, so a response must not depend on earlier ones.
    Message.Builder response = StoredSpecs.any(empty, new Random(seed + method.hashCode()), true).toBuilder();
    for (FieldDescriptor field : response.getDescriptorForType().getFields()) {
      if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && objects.containsKey(field.getMessageType())) {
        if (spec != null) {
          store(Changes.apply(method, objects.get(field.getMessageType()), (Message) request.getField(spec)));
        }
        Message object = objects.get(field.getMessageType());
        response.setField(field, field.isRepeated() ? List.of(object) : object);
      } else if (field.isRepeated() && response.getRepeatedFieldCount(field) > 0) {
        response.setField(field, List.of(response.getRepeatedField(field, 0)));
      }
    }
    return response instanceof ListNetworksResponse.Builder networks ? withReferencedNetworks(networks) : response.build();
  }

  /** Adds all networks that the service refers to. */
  private Message withReferencedNetworks(ListNetworksResponse.Builder networks) {
    ServiceSpec service = stored(Service.getDefaultInstance()).getSpec();
    Stream.concat(Stream.concat(service.getNetworksList().stream(), service.getTask().getNetworksList().stream())
        .map(NetworkAttachmentConfig::getTarget), IntStream.range(0, 2).mapToObj(number -> "text " + number)).distinct()
        .filter(id -> !id.equals(ID)).forEach(id -> networks.addNetworksBuilder().setId(id));
    return networks.build();
  }

  /** Returns the response to a request that must succeed. */
  JsonNode get(String path, int minor) throws IOException {
    return accepted(requests.ask("GET /v1." + minor + path));
  }

  SocketChannel connect() throws IOException {
    return requests.connect();
  }

  /** Returns head and body of the response to a request without a body, such as {@code GET /info}. */
  String request(String line) throws IOException {
    return requests.ask(line);
  }

  /** Returns head and body of the response. */
  String post(String path, int minor, JsonNode body) throws IOException {
    return requests.ask("POST /v1." + minor + path, "application/json", body.toString());
  }

  static JsonNode accepted(String answer) throws IOException {
    assertThat(answer).startsWith("HTTP/1.1 20");
    return MAPPER.readTree(answer.substring(answer.indexOf("\r\n\r\n") + 4));
  }

  @Override
  public void close() throws IOException {
    api.close();
    manager.close();
    Files.deleteIfExists(directory.resolve("s"));
    Files.delete(directory);
  }
}
