package io.swarmd.interop.differential;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.swarmd.interop.differential.ApiCall.Role;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Calls the Docker API of a manager and a worker of one swarm, and masks the values that no two swarms share. */
public final class SwarmClient {

  private static final Pattern PLACEHOLDER = Pattern.compile("<([\\w-]+)>");
  private static final Pattern QUERY_VALUE = Pattern.compile("(?<==)[^&]+");

  /** Regular expressions over a response's JSON, with their replacements. */
  private static final List<Map.Entry<String, String>> MASKS = List.of(
      Map.entry("-----BEGIN[^\"]+|SWMTKN-1-[\\w-]+", "<key>"),
      Map.entry("(\"CertIssuer\\w+\":\")[^\"]+", "$1<key>"),
      Map.entry("\\b([0-9a-f]{64}|[0-9a-z]{25})\\b|(?<=\")[0-9a-f]{12}(?=\")", "<id>"),
      Map.entry("2\\d{3}-\\d\\d-\\d\\dT[\\d:.]+(Z|[+-][\\d:]+)", "<time>"),
      Map.entry("(\"(Index|PID|HeartbeatPeriod)\":)[1-9]\\d*", "$11"),
      Map.entry("(\"PublishedPort\":)3\\d{4}", "$130000"),
      Map.entry("(vxlanid_list\":\")\\d+", "$1<number>"),
      Map.entry("\\b(10\\.\\d+\\.\\d+)\\.(?![01]\\b)\\d+", "$1.x"),
      Map.entry("(\\p{XDigit}{2}:){5}\\p{XDigit}{2}", "<mac>"),
      // These follow the order of ids.
      Map.entry("services-1, services-0", "services-0, services-1"),
      Map.entry("(is in use by service) <services-\\d>", "$1 <id>"),
      Map.entry(":(2377|4242)\"", ":<port>\""));

  private final String apiVersion;
  private final Map<Role, String> hosts;
  private final Map<String, String> valuesByName = new HashMap<>();
  private final Map<String, String> namesByValue = new HashMap<>();

  /** Takes the unix sockets of the nodes in the form of {@code DOCKER_HOST}. */
  public SwarmClient(String apiVersion, String manager, String worker) {
    this.apiVersion = apiVersion;
    this.hosts = Map.of(Role.MANAGER, manager, Role.WORKER, worker);
    Map.of(Role.MANAGER, "manager", Role.WORKER, "worker").forEach((role, name) -> {
      JsonNode info = send(role.get("/info")).path("body");
      define(name, info.at("/Swarm/NodeID").asText());
      define(name + "-address", info.at("/Swarm/NodeAddr").asText());
      define(name + "-host", info.path("Name").asText());
    });
  }

  /** Lets {@code <name>} stand for a value, in calls and in masked responses. */
  void define(String name, String value) {
    assertThat(value).as(name).isNotEmpty();
    valuesByName.put(name, value);
    namesByValue.put(value, name);
  }

  /** Returns an object with the response's {@code status} and {@code body}. */
  JsonNode send(ApiCall call) {
    if (call.target().contains("<version>")) {
      // The swarm itself may write the object between the two calls.
      return await().pollDelay(Duration.ZERO).until(() -> update(call), reply -> !reply.toString().contains("out of sequence"));
    }
    JsonNode response = exchange(call);
    if (response.path("status").asInt() == 201 && Json.parse(call.body()).get("Name") instanceof TextNode name) {
      define(name.asText(), response.at("/body/ID").asText(response.at("/body/Id").asText()));
    }
    return response;
  }

  private JsonNode update(ApiCall call) {
    JsonNode current = exchange(call.role().get(call.path().replace("/update", "")));
    valuesByName.put("version", current.at("/body/Version/Index").asText("1"));
    return exchange(call);
  }

  private String resolve(String text) {
    return PLACEHOLDER.matcher(text).replaceAll(name -> valuesByName.getOrDefault(name.group(1), "unknown"));
  }

  /** Uses HTTP/1.0, whose responses are never chunked. */
  private JsonNode exchange(ApiCall call) {
    String target = QUERY_VALUE.matcher(resolve(call.target()))
        .replaceAll(value -> URLEncoder.encode(value.group(), StandardCharsets.UTF_8));
    String body = resolve(call.body());
    String request = call.method() + " /v" + apiVersion + target + " HTTP/1.0\r\nHost: docker\r\n"
        + "Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(hosts.get(call.role()).replace("unix://", "")))) {
      Channels.newOutputStream(socket).write(request.getBytes(StandardCharsets.US_ASCII));
      String[] parts = new String(Channels.newInputStream(socket).readAllBytes(), StandardCharsets.UTF_8).split("\r\n\r\n", 2);
      boolean isJson = parts[0].contains("application/json") && !parts[1].isEmpty();
      return Json.MAPPER.createObjectNode().put("status", Integer.parseInt(parts[0].split(" ", 3)[1]))
          .set("body", isJson ? Json.parse(parts[1]) : new TextNode(parts[1]));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  JsonNode masked(JsonNode response) {
    String text = response.toString();
    for (Map.Entry<String, String> known : namesByValue.entrySet()) {
      if (text.contains(known.getKey())) {
        text = text.replaceAll("\\b" + Pattern.quote(known.getKey()) + "\\b", "<" + known.getValue() + ">");
      }
    }
    for (Map.Entry<String, String> mask : MASKS) {
      text = text.replaceAll(mask.getKey(), mask.getValue());
    }
    return Json.parse(text);
  }
}
