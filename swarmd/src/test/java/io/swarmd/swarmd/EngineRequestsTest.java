package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.swarmd.dockerapi.http.UnixRequest;
import io.swarmd.swarmd.executor.Networks;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests that the docker client does not send, or not by itself. */
@Timeout(300)
@Tag("longer")
class EngineRequestsTest {

  private static final String JSON = "application/json";
  /** Set the number and seed with {@code -Drequests=20000 -Drequests.seed=8}. */
  private static final int HOSTILE_REQUESTS = Integer.getInteger("requests", 150);
  /** Docker Engine also answers these with status 500 (engine sheet, 2.2 and 7.2). */
  private static final Pattern TOLD_WITH_500 = Pattern.compile("update out of sequence|Invalid [a-z-]+ filter|"
      + "unrecognized rollback option|tail value|invalid join token");

  private static DockerDrivenNode node;
  private static UnixRequest requests;
  private static String id;

  @BeforeAll
  static void start() throws IOException {
    node = new DockerDrivenNode(LocalSwarm.temporaryDirectory(), "alpha").createSwarm();
    requests = new UnixRequest(node.socket());
    id = node.output("node", "ls", "-q");
  }

  @AfterAll
  static void stop() {
    if (node != null) {
      node.close();
    }
  }

  @Test
  @Tag("engine-4")
  void aPingTellsHowTheNodeStands() throws IOException {
    assertThat(requests.ask("HEAD /_ping")).startsWith("HTTP/1.1 200").contains("Content-Length: 0", "Api-Version: 1.56",
        "Ostype: linux", "Swarm: active/manager");
    assertThat(requests.ask("GET /v1.30/_ping")).endsWith("\r\n\r\nOK");
  }

  @Test
  @Tag("engine-21")
  @Tag("engine-22")
  void changesNameTheVersionTheyWereDecidedOn() throws IOException {
    String spec = "{\"Role\":\"manager\",\"Availability\":\"active\"}";
    assertThat(requests.ask("POST /nodes/" + id + "/update?version=1", JSON, spec)).startsWith("HTTP/1.1 500")
        .contains("rpc error: code = Unknown desc = update out of sequence");
    assertThat(requests.ask("POST /nodes/" + id + "/update", JSON, spec)).startsWith("HTTP/1.1 400")
        .contains("invalid node version ''");
    assertThat(requests.ask("POST /nodes/" + id + "/update?version=1", JSON, "{\"Role\":\"king\"}"))
        .startsWith("HTTP/1.1 400");
  }

  @Test
  @Tag("engine-24")
  void anImageWithItsDigestStaysAsItIs() throws IOException {
    String image = "img:t@sha256:" + "a".repeat(64);
    assertThat(requests.ask("POST /services/create", JSON, "{\"Name\":\"pinned\",\"TaskTemplate\":{\"ContainerSpec\":"
        + "{\"Image\":\"" + image + "\"},\"Placement\":{\"Platforms\":[{\"Architecture\":\"amd64\",\"OS\":\"linux\"}]}}}"))
        .startsWith("HTTP/1.1 201");
    assertThat(node.output("service", "inspect", "--format", "{{.Spec.TaskTemplate.ContainerSpec.Image}} "
        + "{{(index .Spec.TaskTemplate.Placement.Platforms 0).OS}}", "pinned")).isEqualTo(image + " linux");
    node.output("service", "rm", "pinned");
  }

  @Test
  void oldClientsFindNetworksWhereTheyWere() throws IOException {
    node.output("network", "create", "-d", "overlay", "back");
    node.output("service", "create", "-d", "--no-resolve-image", "--name", "old", "--network", "back", "img");
    String target = "\"Target\":\"" + node.output("network", "inspect", "--format", "{{.Id}}", "back");
    for (String path : List.of("/services", "/services/old")) {
      assertThat(requests.ask("GET /v1.24" + path).split(target, -1)).as("in the tasks' template and beside it").hasSize(3);
      assertThat(requests.ask("GET /v1.25" + path)).containsOnlyOnce(target);
    }
    node.output("service", "rm", "old");
    assertThat(requests.ask("POST /v1.41/services/create", JSON, "{\"Name\":\"older\",\"Networks\":[{\"Target\":\"back\"}],"
        + "\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"img\"}}}")).startsWith("HTTP/1.1 201");
    assertThat(node.output("service", "inspect", "--format", "{{len .Spec.Networks}} {{len .Spec.TaskTemplate.Networks}}",
        "older")).isEqualTo("1 0");
    node.output("service", "rm", "older");
  }

  @Test
  @Tag("engine-42")
  @Tag("engine-43")
  void filters() throws IOException {
    node.output("service", "create", "-d", "--no-resolve-image", "--name", "web", "--label", "a=b", "img");
    node.output("service", "create", "-d", "--no-resolve-image", "--name", "other", "--label", "a=c", "img");
    String byList = requests.ask("GET /services?filters=%7B%22label%22%3A%5B%22a%3Db%22%5D%7D");
    String byMap = requests.ask("GET /services?filters=%7B%22label%22%3A%7B%22a%3Db%22%3Atrue%7D%7D");
    for (String answer : List.of(byList, byMap)) {
      assertThat(new JsonMapper().readTree(body(answer)).valueStream().map(service -> service.at("/Spec/Name").asText()))
          .containsExactly("web");
    }
    assertThat(requests.ask("GET /tasks?filters=%7B%22desired-state%22%3A%5B%22bogus%22%5D%7D"))
        .startsWith("HTTP/1.1 500").contains("Invalid desired-state filter: 'bogus'");
    assertThat(requests.ask("GET /tasks?filters=%7B%22desired-state%22%3A%5B%22RUNNING%22%2C%22complete%22%5D%7D"))
        .startsWith("HTTP/1.1 200");
    assertThat(requests.ask("GET /services?filters=%7B%22colour%22%3A%5B%22a%22%5D%7D")).startsWith("HTTP/1.1 400")
        .contains("invalid filter 'colour'");
    node.output("service", "rm", "web", "other");
  }

  private static String body(String answer) {
    return answer.substring(answer.indexOf("\r\n\r\n") + 4);
  }

  /** The requested state of the cluster, without what follows from it later. */
  private static String wishes() throws IOException {
    StringBuilder wishes = new StringBuilder();
    for (String kind : List.of("/swarm", "/nodes", "/services", "/secrets", "/configs", "/networks")) {
      JsonNode found = new JsonMapper().readTree(body(requests.ask("GET " + kind)));
      for (JsonNode object : found.isArray() ? found : List.of(found)) {
        wishes.append(object.path("ID").asText()).append(object.path("Id").asText()).append(object.path("Spec")).append('\n');
      }
    }
    return wishes.toString();
  }

  /** After any request the manager keeps running, refused requests change nothing, and answers reveal no internals. */
  @Test
  void hostileRequestsDoNoHarm() throws IOException {
    long seed = Long.getLong("requests.seed", 7);
    Random chance = new Random(seed);
    node.dockerWithInput("secret", "secret", "create", "kept", "-").orFail();
    node.output("network", "create", "-d", "overlay", "kept");
    node.output("service", "create", "-d", "--no-resolve-image", "--name", "kept", "--network", "kept", "img");
    String before = wishes();
    for (int number = 0; number < HOSTILE_REQUESTS; number++) {
      RandomRequest request = RandomRequest.next(chance);
      String answer = requests.ask(request.line(), request.body().isEmpty() ? "" : JSON, request.body());
      assertThat(answer).as("%s of seed %s: %s", number, seed, request).startsWith("HTTP/1.1 ")
          .doesNotContain("internal error", "Exception", "\tat ");
      boolean refused = answer.charAt(9) >= '4';
      if (answer.startsWith("HTTP/1.1 500")) {
        assertThat(answer).as("%s of seed %s: %s", number, seed, request).containsPattern(TOLD_WITH_500);
      }
      if (request.isChange()) {
        String now = wishes();
        assertThat(refused && !now.equals(before)).as("%s of seed %s changed something: %s", number, seed, request).isFalse();
        before = now;
      }
    }
    node.output("node", "ls");
  }

  @Test
  void noiseIsNoRequest() throws IOException {
    Random chance = new Random(7);
    byte[] noise = new byte[4096];
    for (int number = 0; number < 50; number++) {
      chance.nextBytes(noise);
      try (SocketChannel channel = requests.connect()) {
        UnixRequest.exchange(channel, new String(noise, StandardCharsets.ISO_8859_1) + "\r\n\r\n");
      } catch (IOException closed) {
        // Invalid HTTP need not be answered.
      }
    }
    node.output("node", "ls");
  }
}
