package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * A provider that {@code .ci/login-providers} has installed. Its client {@code swarm} has both flows, and {@code device-only}
 * one. ID tokens last a few seconds, and refresh tokens work once.
 */
abstract class RealProvider implements AutoCloseable {

  private static final Path INSTALLED = Path.of(System.getProperty("login-providers.dir", ""));
  private static final Path FILES = Checkout.file("swarmd/src/test/resources/login");

  final String address = "http://127.0.0.1:" + Ports.free();
  private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private Process process;

  abstract String issuer();

  /** The key {@code oidc} of a policy. */
  abstract String settings() throws IOException;

  /** She is in the group {@code /shop/admins}. */
  abstract void addAlice() throws IOException, InterruptedException;

  abstract void removeAlice() throws IOException, InterruptedException;

  final void start(ProcessBuilder command, String readyPath) throws IOException {
    assumeTrue(Files.exists(INSTALLED.resolve("installed")), "needs -Dlogin-providers.dir, from .ci/login-providers");
    Path log = Checkout.file("swarmd/target").resolve(getClass().getSimpleName() + ".log");
    process = command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      await().atMost(Duration.ofMinutes(6)).failFast("see " + log, () -> !process.isAlive()).ignoreExceptions()
          .until(() -> send("GET", readyPath + "/.well-known/openid-configuration", "").contains("issuer"));
    } catch (RuntimeException notStarted) {
      close();
      throw notStarted;
    }
  }

  final String endpoint(String name) throws IOException, InterruptedException {
    return new JsonMapper().readTree(send("GET", issuer().substring(address.length()) + "/.well-known/openid-configuration", ""))
        .path(name).asText();
  }

  final String send(String method, String path, String body, String... headers) throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(address + path)).method(method, BodyPublishers.ofString(body));
    HttpResponse<String> response =
        client.send((headers.length == 0 ? request : request.headers(headers)).build(), BodyHandlers.ofString());
    if (response.statusCode() >= 300) {
      throw new IOException(path + ": " + response.statusCode() + " " + response.body());
    }
    return response.body();
  }

  @Override
  public final void close() {
    client.shutdownNow();
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }

  static final class Keycloak extends RealProvider {

    Keycloak() throws IOException, InterruptedException {
      ProcessBuilder command = new ProcessBuilder(INSTALLED.resolve("keycloak/bin/kc.sh").toString(), "start-dev", "--db",
          "dev-mem", "--http-host", "127.0.0.1", "--http-port", Integer.toString(URI.create(address).getPort()));
      command.environment().putAll(Map.of("KC_BOOTSTRAP_ADMIN_USERNAME", "admin", "KC_BOOTSTRAP_ADMIN_PASSWORD", "admin",
          "JAVA_HOME", System.getProperty("java.home"), "JAVA_OPTS_APPEND", "-XX:TieredStopAtLevel=1"));
      start(command, "/realms/master");
    }

    /** The realm has a scope {@code groups} for another application. */
    void createRealm() throws IOException, InterruptedException {
      // Keycloak may create its admin after it has begun to serve.
      await().ignoreExceptions().until(() -> admin("GET", "", "").contains("master"));
      admin("POST", "", Files.readString(FILES.resolve("realm.json")));
      admin("POST", "/company/client-scopes", "{\"name\": \"groups\", \"protocol\": \"openid-connect\"}");
    }

    private String admin(String method, String path, String json) throws IOException, InterruptedException {
      String tokens = send("POST", "/realms/master/protocol/openid-connect/token",
          "grant_type=password&client_id=admin-cli&username=admin&password=admin",
          "Content-Type", "application/x-www-form-urlencoded");
      return send(method, "/admin/realms" + path, json, "Content-Type", "application/json",
          "Authorization", "Bearer " + new JsonMapper().readTree(tokens).path("access_token").asText());
    }

    @Override
    String issuer() {
      return address + "/realms/company";
    }

    @Override
    String settings() throws IOException {
      String section = Files.readString(Checkout.file("docs/operate/login.md")).split("### Keycloak\n", 2)[1];
      return section.split("```(yaml)?\n", 3)[1].replaceFirst("issuer: .*", "issuer: " + issuer());
    }

    void add(String name, String group) throws IOException, InterruptedException {
      admin("POST", "/company/users", """
          {"username": "NAME", "email": "NAME@example.org", "emailVerified": true, "firstName": "NAME", "lastName": "NAME",
           "enabled": true, "groups": ["GROUP"], "credentials": [{"type": "password", "value": "NAME"}]}
          """.replace("NAME", name).replace("GROUP", group));
    }

    @Override
    void addAlice() throws IOException, InterruptedException {
      removeAlice();
      add("alice", "/shop/admins");
    }

    @Override
    void removeAlice() throws IOException, InterruptedException {
      for (JsonNode user : new JsonMapper().readTree(admin("GET", "/company/users?username=alice", ""))) {
        admin("DELETE", "/company/users/" + user.path("id").asText(), "");
      }
    }
  }

  static final class NodeLibrary extends RealProvider {

    NodeLibrary() throws IOException {
      Path node = INSTALLED.resolve("node/bin/node");
      start(new ProcessBuilder(Files.exists(node) ? node.toString() : "node", FILES.resolve("provider.cjs").toString(),
          INSTALLED.resolve("library").toString(), Integer.toString(URI.create(address).getPort())), "");
    }

    @Override
    String issuer() {
      return address;
    }

    @Override
    String settings() {
      return "oidc:\n  issuer: " + issuer() + "\n  client_id: swarm\n";
    }

    @Override
    void addAlice() throws IOException, InterruptedException {
      send("PUT", "/accounts/alice", "");
    }

    @Override
    void removeAlice() throws IOException, InterruptedException {
      send("DELETE", "/accounts/alice", "");
    }
  }
}
