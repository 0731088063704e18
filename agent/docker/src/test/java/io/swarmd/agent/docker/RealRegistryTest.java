package io.swarmd.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.AskRegistry;
import io.swarmd.api.v1.FindImageRequest;
import io.swarmd.api.v1.FindImageResponse;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.api.v1.RegistryAnswer;
import io.swarmd.api.v1.RegistryQuery;
import io.swarmd.model.image.PullFailureKind;
import io.swarmd.model.image.RegistryLogin;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Waits;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A node pulls from Debian's docker-registry, with the classic image store and, under {@code OTHER_ENGINE}, with containerd's.
 * HAProxy stands in for Docker Hub's rate limit and for ECR's expired token.
 */
@Tag("soak")
@Needs({"docker-registry", "haproxy", "curl", "ctr"})
@Timeout(600)
class RealRegistryTest {

  private static final String APP = "127.0.0.1:5000/app:1";
  private static final String HOSTED = "127.0.0.1:5001";
  private static final String PROXY = """
      listen hosted
        mode http
        bind 127.0.0.1:5001
        http-request return status 429 content-type application/json string '{"errors": [{"code": "TOOMANYREQUESTS", \
          "message": "You have reached your unauthenticated pull rate limit. https://www.docker.com/increase-rate-limit"}]}' \
          if { path_beg /v2/limited/ }
        http-request return status 403 content-type application/json string '{"errors": [{"code": "DENIED", \
          "message": "Your authorization token has expired. Reauthenticate and try again."}]}' \
          if { http_auth_pass -m str expired }
        http-request return status 503 if { path_beg /v2/forbidden/ }
        server registry 127.0.0.1:5000
      """;

  private final ImageNodes nodes = new ImageNodes();
  private Folder directory;
  private Path imageDisk;
  private Machine machine;
  private Engine engine;
  private DockerNode node;
  private int tasks;

  static Stream<Boolean> imageStores() {
    return System.getenv("OTHER_ENGINE") == null ? Stream.of(false) : Stream.of(false, true);
  }

  @BeforeEach
  void startRegistry() throws IOException {
    Machine.needPrograms();
    directory = Folder.create();
    imageDisk = Files.createDirectory(file("containerd"));
    Output.of(new ProcessBuilder("mount", "-t", "tmpfs", "-o", "size=300m", "tmpfs", imageDisk.toString())).orFail();
    machine = Machine.start("node", directory.path());
    String users = write("users", "ci:" + machine.run("perl", "-e", "print crypt('hush', '$2b$04$' . 'e' x 22)").orFail());
    String config = """
        version: 0.1
        storage: {inmemory: {}}
        http: {addr: "127.0.0.1:5000"}
        auth: {htpasswd: {realm: test, path: %s}}
        """.formatted(users);
    machine.daemon(file("registry.log"), List.of("docker-registry", "serve", write("registry.yml", config)));
    machine.daemon(file("proxy.log"), List.of("haproxy", "-f", write("proxy.cfg", PROXY)));
    Waits.await().until(() -> machine.run("curl", "-sf", "-u", "ci:hush", HOSTED + "/v2/").succeeded());
  }

  /** As in Docker's packages, containerd runs apart from the Engine. */
  private void startNode(boolean usesContainerd) throws IOException {
    String bin = Objects.requireNonNullElse(System.getenv("OTHER_ENGINE"), "") + "/usr/bin";
    Path socket = file("c.sock");
    machine.daemon(file("containerd.log"), List.of("env", "PATH=" + bin + ":" + System.getenv("PATH"), "containerd",
        "--config=" + write("c.toml", "version=2\ndisabled_plugins = ['io.containerd.grpc.v1.cri', 'io.containerd.nri.v1.nri']"),
        "--root=" + imageDisk, "--state=" + file("state"), "--address=" + socket));
    Waits.await().until(() -> Files.exists(socket));
    engine = new Engine(machine, file("engine"), Engine.program("--containerd=" + socket,
        usesContainerd ? "--feature=containerd-snapshotter=true" : "--storage-driver=overlay2"));
    engine.docker(EngineImage.archive(), "import", "-", APP).orFail();
    engine.docker("--config=" + file("client"), "login", "-u", "ci", "-p", "hush", "127.0.0.1:5000").orFail();
    engine.docker("--config=" + file("client"), "push", APP).orFail();
    engine.docker("rmi", APP).orFail();
    node = nodes.add("node", engine, file("images"));
    nodes.answer = Optional.of(FindImageResponse.newBuilder().setAskRegistry(AskRegistry.getDefaultInstance()).build());
  }

  @AfterEach
  void stop() throws IOException {
    nodes.close();
    Optional.ofNullable(engine).ifPresent(Engine::close);
    Optional.ofNullable(machine).ifPresent(Machine::close);
    if (directory != null) {
      Output.of(new ProcessBuilder("umount", imageDisk.toString()));
      directory.close();
    }
  }

  @ParameterizedTest
  @MethodSource("imageStores")
  void nodeReportsPullErrorsAndTheDiskOfItsImages(boolean usesContainerd) throws IOException {
    startNode(usesContainerd);

    assertFails("127.0.0.1:5000/app:nope", login("hush"), PullFailureKind.DENIED, "not found|manifest unknown");
    assertFails(APP, "", PullFailureKind.DENIED, "no basic auth credentials");
    assertFails(APP, login("wrong"), PullFailureKind.DENIED, "(?i)unauthorized");
    assertFails("127.0.0.1:5002/denied:1", "", PullFailureKind.OTHER, "^127.0.0.1:5002: connection refused$");
    assertFails(HOSTED + "/forbidden:1", login("hush"), PullFailureKind.OTHER, "503");
    assertFails(HOSTED + "/limited:1", login("hush"), PullFailureKind.LIMIT, "pull rate limit|Too Many Requests");
    assertFails(HOSTED + "/app:1", login("expired"), PullFailureKind.DENIED, "token has expired|403 Forbidden");

    String renewed = RegistryLogin.withFallback(login("expired"), login("hush"));
    assertThat(lookUp(HOSTED + "/app:1", renewed).getDigest()).startsWith("sha256:");
    node.await(run(HOSTED + "/app:1", renewed), TaskState.COMPLETE);

    machine.run("sh", "-c", "head -c 300M /dev/zero > " + imageDisk.resolve("filler"));
    Map<String, String> labels = node.describe().getEngine().getLabelsMap();
    Files.delete(imageDisk.resolve("filler"));
    if (usesContainerd) {
      assertThat(labels).containsEntry(DiskLabels.USED, "95%");
      assertThat(labels.get(DiskLabels.FULL)).contains(imageDisk.toString());
    } else {
      assertThat(labels).containsKey(DiskLabels.FREE).doesNotContainKey(DiskLabels.FULL);
    }
  }

  private void assertFails(String image, String login, PullFailureKind kind, String cause) throws IOException {
    assertThat(node.await(run(image, login), TaskState.REJECTED).getErr()).startsWith("No such image: " + image);
    FindImageRequest pull = nodes.asked.getLast();
    RegistryAnswer lookup = lookUp(image, login);
    assertThat(List.of(pull.getRegistryReason(), lookup.getReason())).as("%s%s", pull, lookup).containsOnly(kind.name());
    assertThat(List.of(pull.getRegistryError(), lookup.getError()))
        .allSatisfy(text -> assertThat(text).containsPattern(cause));
  }

  private Task.Builder run(String image, String login) {
    Task.Builder task = TestTasks.task("pull" + ++tasks,
        container -> container.setImage(image).addCommand("date").getPullOptionsBuilder().setRegistryAuth(login));
    node.assign(task.setNodeId(ImageNodes.nodeId("node")));
    return task;
  }

  private RegistryAnswer lookUp(String image, String login) throws IOException {
    return RegistryAnswer.parseFrom(nodes.query("node",
        ImageCall.newBuilder().setRegistry(RegistryQuery.newBuilder().setReference(image).setRegistryAuth(login)).build()));
  }

  private static String login(String password) {
    String json = "{\"username\": \"ci\", \"password\": \"" + password + "\"}";
    return Base64.getUrlEncoder().encodeToString(json.getBytes(StandardCharsets.UTF_8));
  }

  private Path file(String name) {
    return directory.path().resolve(name);
  }

  private String write(String name, String content) throws IOException {
    return Files.writeString(file(name), content).toString();
  }
}
