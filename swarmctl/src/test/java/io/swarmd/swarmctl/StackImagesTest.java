package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpContext;
import com.sun.net.httpserver.HttpServer;
import io.swarmd.api.Node;
import io.swarmd.api.ServiceSpec;
import io.swarmd.swarmctl.connection.DockerContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which images the services of a stack get: those of registries, or those that are built for them. */
class StackImagesTest {

  /** The id of the built image is derived from the file {@code source}, or for one tag from {@code moved-TAG}. */
  private static final String DOCKER = """
      #!/bin/sh
      cd "$(dirname "$0")"
      echo "$@" >> calls
      echo "$DOCKER_CONTEXT $DOCKER_HOST $DOCKER_TLS_VERIFY" >> engines
      case "$1 $2" in
        'version --format') [ ! -e engine-is-off ] && echo amd64 ;;
        'build --tag')
          cat > typed
          echo 'building it'
          [ ! -e broken ] ;;
        'image inspect')
          [ "$5" != absent ] || exit 1
          [ -e "moved-$5" ] && source="moved-$5" || source=source
          [ "$4" = '{{.Id}}' ] && printf 'sha256:%s' "$(sha256sum < "$source")" || echo linux amd64 ;;
        tag*) ;;
      esac
      """;

  private final CommandLineFixture line = new CommandLineFixture();
  private HttpServer engine;
  private String digest = "sha256:1";
  private final List<String> questions = new CopyOnWriteArrayList<>();
  @TempDir private Path directory;

  @BeforeEach
  void start() throws IOException {
    engine = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    engine.createContext("/", exchange -> {
      questions.add(exchange.getRequestURI().getPath());
      boolean isKnown = !exchange.getRequestURI().getPath().contains("own");
      byte[] answer = (isKnown ? "{\"Descriptor\": {\"digest\": \"" + digest + "\", \"size\": 7},"
          + " \"Platforms\": [{\"architecture\": \"amd64\", \"os\": \"linux\"}, {\"architecture\": \"arm\", \"os\": \"linux\"}]}"
          : "{\"message\": \"no such manifest\"}").getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(isKnown ? 200 : 404, answer.length);
      exchange.getResponseBody().write(answer);
      exchange.close();
    });
    engine.start();
  }

  @AfterEach
  void close() {
    engine.stop(0);
    line.close();
  }

  private String file(String service) throws IOException {
    return Files.writeString(directory.resolve("compose.yaml"), "services:\n  web:\n" + service.indent(4)).toString();
  }

  /** Returns the spec that the manager got. */
  private ServiceSpec deploy(String file, String... flags) {
    List<String> typed = new ArrayList<>(List.of("stack", "deploy", "-d", "-c", file, "shop"));
    typed.addAll(List.of(flags));
    line.shows(typed.toArray(String[]::new));
    return line.deploys.specs().get("shop_web");
  }

  private static String image(ServiceSpec spec) {
    return spec.getTask().getContainer().getImage();
  }

  private void useEngine() {
    line.environment.put("DOCKER_HOST", "tcp://127.0.0.1:" + engine.getAddress().getPort());
  }

  @Test
  @Tag("compose-files-2")
  @Tag("compose-files-3")
  void imagesGetTheirDigestAsByDocker() throws IOException {
    useEngine();
    ServiceSpec first = deploy(file("image: nginx"));
    assertThat(image(first)).isEqualTo("nginx:latest@sha256:1");
    assertThat(first.getTask().getPlacement().getPlatformsList()).extracting(platform -> platform.getArchitecture())
        .containsExactly("amd64", "");
    assertThat(first.getAnnotations().getLabelsMap()).containsEntry("com.docker.stack.image", "nginx");
    assertThat(questions).containsExactly("/distribution/nginx:latest/json");

    digest = "sha256:2";
    assertThat(deploy(file("image: nginx"), "--resolve-image", "changed")).isEqualTo(first);
    assertThat(deploy(file("image: nginx"), "--resolve-image", "never")).isEqualTo(first);
    assertThat(image(deploy(file("image: nginx")))).isEqualTo("nginx:latest@sha256:2");
    assertThat(image(deploy(file("image: httpd:2"), "--resolve-image", "changed"))).isEqualTo("httpd:2@sha256:2");
    assertThat(image(deploy(file("image: nginx:1"), "--resolve-image", "never"))).isEqualTo("nginx:1");
    line.fails("invalid argument \"often\" for \"--resolve-image\" flag: must be always, changed or never",
        "stack", "deploy", "-d", "-c", file("image: nginx"), "--resolve-image", "often", "shop");
  }

  @Test
  @Tag("compose-files-2")
  void failsIfItWouldKeepADigestThatMayBeOutdated() throws IOException {
    useEngine();
    ServiceSpec first = deploy(file("image: nginx"));
    line.environment.put("DOCKER_HOST", "unix://" + directory.resolve("none"));
    String file = file("image: nginx");
    String error = file + ":3: services.web.image may have a newer version, but its digest is not known: %s. To deploy with the "
        + "running image, use --resolve-image changed";
    line.fails(error.formatted("the Docker API is unreachable at unix://" + directory.resolve("none") + " (set DOCKER_HOST)"),
        "stack", "deploy", "-d", "-c", file, "shop");
    useEngine();
    HttpContext limit = engine.createContext("/distribution/nginx", exchange -> {
      exchange.sendResponseHeaders(429, 0);
      exchange.getResponseBody().write("{\"message\": \"too many requests\"}".getBytes(StandardCharsets.UTF_8));
      exchange.close();
    });
    line.fails(error.formatted("too many requests"), "stack", "deploy", "-d", "-c", file, "shop");
    engine.removeContext(limit);

    line.environment.put("DOCKER_HOST", "unix://" + directory.resolve("none"));
    assertThat(deploy(file, "--resolve-image", "changed")).isEqualTo(first);
    assertThat(line.err).isEmpty();
    deploy(file("image: httpd"));
    assertThat(line.err).as("nodes get a new name by themselves").isEmpty();

    useEngine();
    assertThat(image(deploy(file("image: own/image")))).isEqualTo("own/image:latest");
    assertThat(line.err).isEqualTo("Warning: nodes may run different versions of own/image:latest, as its digest is not known: "
        + "no such manifest\n");
  }

  @Test
  void warnsIfANodesImageReplacesTheRegistrys() throws IOException {
    useEngine();
    engine.createContext("/distribution/acme/", exchange -> {
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(
          "{\"Descriptor\": {\"digest\": \"sha256:1\"}, \"RegistryError\": \"denied\"}".getBytes(StandardCharsets.UTF_8));
      exchange.close();
    });

    deploy(file("image: acme/app:1"));

    assertThat(line.err)
        .isEqualTo("Warning: service shop_web uses a node's own image acme/app:1, as the registry lookup failed: denied\n");
  }

  private void installDocker() throws IOException {
    Files.writeString(directory.resolve("docker"), DOCKER).toFile().setExecutable(true);
    Files.writeString(directory.resolve("source"), "one");
    Files.writeString(directory.resolve("Dockerfile"), "FROM scratch\n");
    line.environment.put("PATH", directory + ":" + System.getenv("PATH"));
  }

  @Test
  @Tag("compose-files-28")
  void changedSourceChangesTheService() throws IOException {
    installDocker();
    ServiceSpec first = deploy(file("build: ."));
    assertThat(image(first)).matches("shop-web:[0-9a-f]{12}");
    assertThat(first.getTask().getPlacement().getPlatforms(0).getOs()).isEqualTo("linux");
    assertThat(first.getAnnotations().getLabelsMap()).as("keeps it off stock Engines")
        .containsEntry("swarmd.built-image", image(first));
    assertThat(line.err).isEqualTo("building it\n");

    assertThat(deploy(file("build: ."))).isEqualTo(first);
    Files.writeString(directory.resolve("source"), "two");
    assertThat(image(deploy(file("build: .")))).matches("shop-web:[0-9a-f]{12}").isNotEqualTo(image(first));
    assertThat(questions).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      image: app, build: .                         | image: app
      image: app, build: .                         | image: docker.io/library/app:latest
      image: app, build: .                         | image: app, pull_policy: never
      build: .                                     | image: shop-web
      image: app, build: {context: ., tags: [v:2]} | image: v:2
      """)
  void servicesThatNameABuiltImageGetThatBuild(String builder, String user) throws IOException {
    installDocker();
    useEngine();
    Path file = Files.writeString(directory.resolve("compose.yaml"), "services: {job: {%s}, web: {%s}}".formatted(user, builder));

    line.shows("stack", "deploy", "-d", "-c", file.toString(), "shop");

    List<String> images = line.control.services.stream().map(service -> image(service.getSpec())).toList();
    assertThat(images).hasSize(2).containsOnly(images.getFirst()).allMatch(image -> image.matches("shop-web:[0-9a-f]{12}"));
    assertThat(Files.readAllLines(directory.resolve("calls"))).filteredOn(call -> call.startsWith("build")).hasSize(1);
    assertThat(questions).isEmpty();
  }

  @Test
  void missingSourcesGiveThePublishedImageUnlessTheServiceRunsABuild() throws IOException {
    installDocker();
    useEngine();
    assertThat(image(deploy(file("image: nginx\nbuild: ./missing")))).isEqualTo("nginx:latest@sha256:1");
    assertThat(line.err).startsWith("Warning: service web gets the published image nginx, as there is nothing to build in ");
    assertThat(image(deploy(file("image: nginx\nbuild: {context: ., dockerfile: Dockerfile.prd}"))))
        .as("docker is asked, and names the misspelled file").startsWith("shop-web:");

    assertThat(line.run("stack", "deploy", "-d", "-c", file("image: nginx\nbuild: ./missing"), "shop")).isEqualTo(255);
    assertThat(line.err).contains("services.web.build has nothing to build in ", "although the service runs a build");
  }

  @Test
  void quietBuildShowsOnlyErrors() throws IOException {
    installDocker();
    Files.writeString(directory.resolve("docker"), DOCKER.replace("echo 'building it'", "echo sha256:1; echo a warning >&2"));

    deploy(file("build: ."), "--quiet");

    assertThat(line.err).isEqualTo("a warning\n");
  }

  @Test
  void deploysItsOwnBuildIfAnotherMovesTheTag() throws IOException {
    installDocker();
    String own = image(deploy(file("build: .")));
    Files.writeString(directory.resolve("moved-shop-web"), "another deploy's source");
    Files.delete(directory.resolve("calls"));

    assertThat(image(deploy(file("build: .")))).isEqualTo(own);
    assertThat(directory.resolve("calls")).content().as("the temporary tag is removed")
        .containsPattern("(?s)--tag (shop-web:building-\\w+) .*\nimage rm \\1\n");
  }

  @Test
  void buildsImageOnDeployTarget() throws IOException {
    installDocker();
    line.environment.put("DOCKER_CONFIG", directory.toString());
    DockerContext.named("prod", line.environment::get).save("tcp://manager.test:2376", "ann", Map.of());

    deploy(file("build: ."), "--context", "prod");
    assertThat(Files.readAllLines(directory.resolve("engines"))).containsOnly("prod  ");
    Files.delete(directory.resolve("engines"));
    deploy(file("build: ."), "-H", "manager.test");
    assertThat(Files.readAllLines(directory.resolve("engines"))).containsOnly(" tcp://manager.test:2376 1");
  }

  @Test
  void buildsForTheArchitectureOfTheNodes() throws IOException {
    installDocker();
    Node.Builder node = Node.newBuilder().setId("n");
    node.getDescriptionBuilder().getPlatformBuilder().setOs("linux").setArchitecture("aarch64");
    line.control.nodes.add(node.build());

    line.run("stack", "deploy", "-d", "-c", file("build: ."), "shop");

    assertThat(directory.resolve("calls")).content().contains(" --platform linux/arm64 ");
    assertThat(line.err).as("this docker ignores the flag").contains("gives an image for amd64, which no node has");
    assertThat(line.control.changes).isEmpty();
  }

  @Test
  void aDryRunBuildsNothing() throws IOException {
    installDocker();
    deploy(file("build: ."));
    Files.delete(directory.resolve("calls"));

    assertThat(line.shows("stack", "deploy", "-d", "-c", file("build: ."), "--dry-run", "shop"))
        .contains("Would build the image of service shop_web, and replace its tasks if the image changes\n");
    assertThat(Files.readAllLines(directory.resolve("calls"))).allMatch(call -> call.startsWith("version"));
  }

  @Test
  void passesBuildOptionsToDocker() throws IOException {
    installDocker();
    Files.writeString(directory.resolve("token"), "t");
    String file = file("""
        image: shop/web
        build:
          context: .
          dockerfile_inline: FROM scratch
          args: {A: 1}
          target: prod
          labels: {l: x}
          cache_from: [shop/web:cache]
          secrets: [token]
          ssh: [default]
          extra_hosts: ['a=10.0.0.1']
          ulimits: {nofile: 5}
          platforms: [linux/arm64]
        """);
    Files.writeString(Path.of(file), "secrets: {token: {file: token}}\n", java.nio.file.StandardOpenOption.APPEND);

    deploy(file);
    assertThat(Files.readString(directory.resolve("typed"))).isEqualTo("FROM scratch");
    assertThat(Files.readAllLines(directory.resolve("calls")).get(1).replaceFirst("--tag shop-web:building-\\w+ ", ""))
        .isEqualTo("build --tag shop-web --file - --build-arg A=1 --target "
        + "prod --label l=x --tag shop/web --cache-from shop/web:cache --add-host a:10.0.0.1 --secret id=token,src="
        + directory.resolve("token")
        + " --ssh default --ulimit nofile=5 --platform linux/arm64 " + directory);
  }

  @Test
  void pullPolicyDecidesWhereTheImageComesFrom() throws IOException {
    installDocker();
    useEngine();
    assertThat(image(deploy(file("image: nginx\nbuild: .\npull_policy: missing")))).isEqualTo("nginx:latest@sha256:1");
    assertThat(image(deploy(file("image: own/web\nbuild: .\npull_policy: always")))).startsWith("shop-web:");
    assertThat(image(deploy(file("image: nginx\nbuild: .")))).startsWith("shop-web:");
    assertThat(image(deploy(file("image: absent\nbuild: .\npull_policy: never")))).startsWith("shop-web:");
    Files.writeString(directory.resolve("broken"), "");
    assertThat(image(deploy(file("image: nginx\npull_policy: never")))).startsWith("shop-web:");
    assertThat(image(deploy(file("image: nginx\nbuild: .\npull_policy: never")))).as("not built").startsWith("shop-web:");
    String file = file("image: nginx\npull_policy: build");
    line.fails(file + ":4: services.web.pull_policy is build, but the service has no build context: add build: DIRECTORY",
        "stack", "deploy", "-d", "-c", file, "shop");
  }

  @Test
  void reportsMissingBuildPrerequisitesUpFront() throws IOException {
    String file = file("build: .");
    line.environment.put("PATH", directory.toString());
    line.fails(file + ":3: services.web.build needs the docker CLI, which is not installed: install it, or use an image from a "
        + "registry", "stack", "deploy", "-d", "-c", file, "shop");

    installDocker();
    Path off = Files.writeString(directory.resolve("engine-is-off"), "");
    line.fails(file + ":3: services.web.build needs a Docker Engine, but none is reachable: start one, set DOCKER_HOST, or use "
        + "an image from a registry", "stack", "deploy", "-d", "-c", file, "shop");

    Files.delete(off);
    Files.writeString(directory.resolve("broken"), "");
    assertThat(line.run("stack", "deploy", "-d", "-c", file, "shop")).isEqualTo(255);
    assertThat(line.err).isEqualTo(
        "building it\nError: " + file + ":3: services.web.build cannot be built: see docker's output above\n");
    line.run("stack", "deploy", "-d", "-c", file("image: own/web\nbuild: ."), "shop");
    assertThat(line.err).endsWith("output above; write pull_policy: missing to take own/web from its registry\n");
    assertThat(line.control.changes).isEmpty();
  }
}
