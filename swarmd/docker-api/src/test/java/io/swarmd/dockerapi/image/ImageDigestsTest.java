package io.swarmd.dockerapi.image;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Annotations;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.DescribeImageRequest;
import io.swarmd.api.v1.DescribeImageResponse;
import io.swarmd.api.v1.GetPolicyRequest;
import io.swarmd.api.v1.GetPolicyResponse;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.ImagesGrpc;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.EngineApi;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.HttpEndpoint;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.http.UnixRequest;
import io.swarmd.dockerapi.local.LocalEngine;
import io.swarmd.dockerapi.swarm.NodeLife;
import io.swarmd.dockerapi.system.Program;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.testtools.Waits;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The manager m1 with an Engine, a registry that the Engine queries, and images on other nodes. */
@Timeout(TEST_SECONDS)
class ImageDigestsTest {

  private static final String MANIFEST = "{\"schemaVersion\":2}";

  /** The Engine's images by name; true if pulled from a registry. */
  private final Map<String, Boolean> local = new ConcurrentHashMap<>();
  private final Map<String, String> registry = new ConcurrentHashMap<>();
  /** Keyed by node and name; an empty node means any node. */
  private final Map<String, ImageDescription> onNodes = new ConcurrentHashMap<>();
  private final List<String> asked = new CopyOnWriteArrayList<>();
  private final Queue<Failure> failures = new ConcurrentLinkedQueue<>();
  private final CountDownLatch answers = new CountDownLatch(1);
  private final BuiltImages built = new BuiltImages();
  private volatile boolean isSilent;
  private Path directory;
  private Server server;
  private ManagedChannel channel;
  private HttpEndpoint engine;
  private HttpEndpoint api;

  private final class Images extends ImagesGrpc.ImagesImplBase {
    @Override
    public void describe(DescribeImageRequest request, StreamObserver<DescribeImageResponse> answer) {
      DescribeImageResponse.Builder response = DescribeImageResponse.newBuilder();
      Optional.ofNullable(onNodes.get(request.getNodeId() + "/" + request.getReference())).ifPresent(response::addImages);
      answer.onNext(response.build());
      answer.onCompleted();
    }
  }

  private static final class OneTeam extends AccessGrpc.AccessImplBase {
    @Override
    public void getPolicy(GetPolicyRequest request, StreamObserver<GetPolicyResponse> answer) {
      answer.onNext(GetPolicyResponse.newBuilder()
          .setPolicy(AccessPolicy.newBuilder().addTeams(Team.newBuilder().setName("shop"))).build());
      answer.onCompleted();
    }
  }

  private record Manager(Channel channel) implements NodeLife {
    @Override
    public Standing standing() {
      return new Standing(State.ACTIVE, "m1", "192.0.2.1", Optional.of(channel), "", List.of());
    }

    @Override
    public Optional<String> registryLogin(String image) {
      return Optional.of("login").filter(own -> image.startsWith("private/"));
    }

    @Override
    public String found(Founding founding) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void join(Joining joining) {}

    @Override
    public void leave(boolean force) {}

    @Override
    public void unlock(String key) {}
  }

  @BeforeEach
  void start() throws IOException {
    directory = Files.createTempDirectory("api");
    String name = InProcessServerBuilder.generateName();
    server = InProcessServerBuilder.forName(name).addService(new Images()).addService(new OneTeam()).build().start();
    channel = InProcessChannelBuilder.forName(name).build();
    engine = HttpEndpoint.start(at("engine"), new Routes()
        .get("/_ping", call -> new Reply.Text(200, "OK", Map.of()))
        .get("/images/{name*}/json", call -> {
          Boolean isPulled = Optional.ofNullable(local.get(call.variable("name")))
              .orElseThrow(() -> Failure.notFound("No such image"));
          ObjectNode image = JsonNodeFactory.instance.objectNode();
          if (isPulled) {
            image.putArray("RepoDigests").add("x@sha256:old");
          }
          return Reply.ok(image);
        })
        .get("/distribution/{name*}/json", call -> {
          asked.add(call.variable("name") + call.header("X-Registry-Auth").map(login -> " with " + login).orElse(""));
          if (isSilent) {
            await(answers);
          }
          Optional.ofNullable(failures.poll()).ifPresent(failure -> {
            throw failure;
          });
          String digest = Optional.ofNullable(registry.get(call.variable("name")))
              .orElseThrow(() -> new Failure(401, "no access"));
          ObjectNode json = JsonNodeFactory.instance.objectNode();
          json.putObject("Descriptor").put("digest", digest);
          return Reply.ok(json);
        }), Map.of("Api-Version", "1.51"));
    serve(WAIT_TIMEOUT);
  }

  /** @param registryTimeout how long to wait for the registry */
  private void serve(Duration registryTimeout) throws IOException {
    Routes routes = new Routes();
    new ImageDigests(new Manager(channel), new Managers(() -> channel), LocalEngine.at("unix://" + directory.resolve("engine")),
        built, registryTimeout).routes(routes);
    api = HttpEndpoint.start(at("s"), routes, Map.of());
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private List<HttpEndpoint.Listener> at(String socket) {
    return List.of(new HttpEndpoint.Listener.Unix(directory.resolve(socket), Optional.empty()));
  }

  @AfterEach
  void stop() throws IOException {
    answers.countDown();
    api.close();
    engine.close();
    channel.shutdownNow();
    server.shutdownNow();
    Files.deleteIfExists(directory.resolve("s"));
    Files.deleteIfExists(directory.resolve("engine"));
    Files.delete(directory);
  }

  private void onNode(String place, String digest, boolean fromRegistry) {
    onNodes.put(place, ImageDescription.newBuilder().setDigest(digest).setMediaType("type").setFromRegistry(fromRegistry)
        .setManifest(ByteString.copyFromUtf8(MANIFEST)).setArchitecture("amd64").setOs("linux").build());
  }

  private String find(String name) throws IOException {
    try (SocketChannel client = new UnixRequest(directory.resolve("s")).connect()) {
      return UnixRequest.exchange(client, "GET /v1.41/distribution/" + name
          + "/json HTTP/1.1\r\nHost: any\r\nConnection: close\r\nX-Registry-Auth: e30=\r\n\r\n");
    }
  }

  @Test
  @Tag("images-between-nodes-4")
  void locallyBuiltImageUsesItsManifestDigest() throws IOException {
    local.put("myapp:1", false);
    onNode("m1/myapp:1", "sha256:built", false);
    registry.put("myapp:1", "sha256:foreign");
    assertThat(find("myapp:1")).contains("{\"Descriptor\":{\"mediaType\":\"type\",\"digest\":\"sha256:built\",\"size\":19},"
        + "\"Platforms\":[{\"architecture\":\"amd64\",\"os\":\"linux\"}]}");
    assertThat(asked).isEmpty();
    onNode("m1/myapp:1", "sha256:anew", false);
    assertThat(find("myapp:1")).contains("sha256:anew");
  }

  @Test
  @Tag("images-between-nodes-15")
  void registryResolvesMovedTag() throws IOException {
    local.put("team/nginx:1", true);
    onNode("m1/team/nginx:1", "sha256:old", true);
    onNode("/team/nginx:1", "sha256:old", true);
    registry.put("team/nginx:1", "sha256:new");
    assertThat(find("team/nginx:1")).contains("sha256:new");
    assertThat(asked).containsExactly("team/nginx:1 with e30=");
  }

  @Test
  @Tag("images-between-nodes-23")
  void usesClusterCredentials() throws IOException {
    registry.put("private/web:1", "sha256:new");
    assertThat(find("private/web:1")).contains("sha256:new");
    assertThat(asked).containsExactly("private/web:1 with login");
  }

  @Test
  void aMemberGetsNeitherTheClustersLoginNorImagesOfNodes() throws IOException {
    local.put("myapp:1", false);
    onNode("m1/myapp:1", "sha256:built", false);
    onNode("/myapp:1", "sha256:built", false);
    registry.put("private/web:1", "sha256:new");
    api.close();
    HttpEndpoint.Listener ofTeam = new HttpEndpoint.Listener.Limited((HttpEndpoint.Listener.Unix) at("s").getFirst(),
        User.newBuilder().setWay(User.Way.TEAM_TASK).setName("shop").build());
    EngineApi whole = EngineApi.start(List.of(ofTeam), new Program("1", "m1", "x86_64", "6", "Linux", 1, 1, directory.toString()),
        new Manager(channel), LocalEngine.at("unix://" + directory.resolve("engine")));
    try (whole) {
      // The first request for the policy may take longer than the server waits.
      assertThat(Waits.await().until(() -> find("private/web:1"), answer -> !answer.startsWith("HTTP/1.1 403")))
          .contains("sha256:new");
      assertThat(find("myapp:1")).startsWith("HTTP/1.1 401");
      assertThat(asked).containsExactly("private/web:1 with e30=", "myapp:1 with e30=");
      assertThat(new UnixRequest(directory.resolve("s")).ask("GET /images/myapp:1/json")).startsWith("HTTP/1.1 404");
    }
  }

  @Test
  void searchesNodesForImageMissingFromRegistry() throws IOException {
    assertThat(find("myapp:1")).startsWith("HTTP/1.1 401").contains("no access");
    onNode("/myapp:1", "sha256:elsewhere", false);
    assertThat(find("myapp:1")).contains("sha256:elsewhere");
  }

  @Test
  @Tag("images-between-nodes-12")
  void aBuildWithAPlainNameDoesNotWaitForTheRegistry() throws IOException {
    api.close();
    serve(Duration.ofMillis(200));
    isSilent = true;
    onNode("/myapp:1", "sha256:built", false);
    assertThat(find("myapp:1")).contains("sha256:built");
  }

  @Test
  void aSlowRegistryWinsOverCopiesOnNodes() throws IOException {
    api.close();
    serve(Duration.ZERO);
    onNode("/nginx:1", "sha256:pulled", true);
    onNode("/team/app:1", "sha256:unpushed", false);
    for (String name : List.of("nginx:1", "team/app:1")) {
      registry.put(name, "sha256:new");
      assertThat(find(name)).contains("sha256:new");
    }
  }

  private static ServiceSpec service(String image) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getTaskBuilder().getContainerBuilder().setImage(image);
    return spec.build();
  }

  /** Until its image changes. */
  @Test
  void aServiceWithAnImageThatOnlyNodesHaveIsMarked() throws IOException {
    onNode("/myapp:1", "sha256:built", false);
    onNode("/nginx:1", "sha256:pulled", true);
    find("myapp:1");
    find("nginx:1");
    ServiceSpec nothing = ServiceSpec.getDefaultInstance();
    ServiceSpec marked = built.withBuiltLabel(service("myapp:1@sha256:built"), nothing);
    assertThat(ServiceOption.BUILT_IMAGE.value(marked.getAnnotations())).contains("myapp:1@sha256:built");
    assertThat(built.withBuiltLabel(service("nginx:1@sha256:pulled"), nothing)).isEqualTo(service("nginx:1@sha256:pulled"));
    assertThat(new BuiltImages().withBuiltLabel(service("myapp:1@sha256:built"), marked)).isEqualTo(marked);
    ServiceSpec.Builder changed = marked.toBuilder();
    changed.getTaskBuilder().getContainerBuilder().setImage("nginx:1");
    assertThat(built.withBuiltLabel(changed.build(), marked)).isEqualTo(service("nginx:1").toBuilder()
        .setAnnotations(Annotations.getDefaultInstance()).build());
  }

  @Test
  void aFailedLookupNeverReturnsAPulledImage() throws IOException {
    onNode("/app:latest", "sha256:old", true);
    for (int status : List.of(401, 403, 429, 500)) {
      failures.add(new Failure(status, "not now"));
      assertThat(find("app:latest")).startsWith("HTTP/1.1 " + status);
    }
    failures.add(new Failure(404, "Path /v1.41/distribution/app:latest/json is not supported"));
    assertThat(find("app:latest")).as("with Podman").contains("cannot query a registry");
    failures.add(new Failure(404, "manifest unknown"));
    assertThat(find("app:latest")).startsWith("HTTP/1.1 404");
  }

  @Test
  void anUnreachableRegistryIsAnError() throws IOException {
    onNode("/app:latest", "sha256:old", true);
    failures.add(new Failure(500, "Get \"https://registry.example/v2/\": dial tcp: lookup registry.example: no such host"));

    assertThat(find("app:latest")).startsWith("HTTP/1.1 500").contains("no such host");
  }

  @Test
  void anImageOfUnknownOriginCountsAsBuiltIfDockerHubDeniesItsPlainName() throws IOException {
    for (String name : List.of("app:1", "shop/app:1")) {
      onNode("/" + name, "sha256:here", true);
      onNodes.put("/" + name, onNodes.get("/" + name).toBuilder().setOriginUnknown(true)
          .addAllArchitectures(List.of("amd64", "arm64")).build());
      failures.add(new Failure(403, "denied: requested access to the resource is denied"));
    }

    assertThat(find("app:1")).contains("sha256:here", "amd64", "arm64");
    assertThat(find("shop/app:1")).as("a login may be missing").startsWith("HTTP/1.1 403");
  }

  @Test
  void anImageOfUnknownOriginIsABuildIfTheRegistryLacksItsDigest() throws IOException {
    registry.put("redis:7", "sha256:new");
    onNodes.put("m1/redis:7", ImageDescription.newBuilder().setId("sha256:here").setDigest("sha256:here").setFromRegistry(true)
        .setOriginUnknown(true).build());
    assertThat(find("redis:7")).contains("sha256:here");

    registry.put("redis:7@sha256:here", "sha256:here");
    assertThat(find("redis:7")).as("an outdated pull").contains("sha256:new");
  }

  @Test
  void theClientsLoginIsTriedWhenTheClustersHasExpired() throws IOException {
    registry.put("private/web:1", "sha256:new");
    failures.add(new Failure(403, "denied: your authorization token has expired"));
    assertThat(find("private/web:1")).contains("sha256:new");
    assertThat(asked).containsExactly("private/web:1 with login", "private/web:1 with e30=");
  }

  @Test
  void aBuildThatReplacesTheRegistrysImageHasAWarning() throws IOException {
    onNode("/team/app:1", "sha256:unpushed", false);
    onNode("/app:1", "sha256:plain", false);
    failures.add(new Failure(404, "manifest unknown"));
    assertThat(find("team/app:1")).contains("\"RegistryError\":\"manifest unknown\"");
    find("app:1");

    assertThat(built.fallbackWarning(service("team/app:1@sha256:unpushed")).orElseThrow())
        .endsWith("own image team/app:1, as the registry lookup failed: manifest unknown");
    assertThat(built.fallbackWarning(service("app:1@sha256:plain"))).isEmpty();
  }
}
