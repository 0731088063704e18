package io.swarmd.network.proxy;

import static io.swarmd.network.proxy.RunningProxy.route;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends the same requests through Traefik and through a route. The differences are those of docs/reference/route-requests.md. */
@Needs({Tools.ROOT, "haproxy", "traefik", "node", "curl"})
class TraefikDifferentialTest {

  private static final int TRAEFIK = 8443;
  private static final List<String> VERSIONS = List.of("--http1.1", "--http2");
  private static final List<String> HOSTS = List.of("h1.test", "h2c.test");

  @TempDir
  static Path directory;
  private static RunningProxy proxy;

  @BeforeAll
  static void start() throws IOException {
    proxy = new RunningProxy(directory, UnaryOperator.identity());
    Path routers = Files.writeString(directory.resolve("routers.yml"),
        Files.readString(RunningProxy.resource("traefik.yml")).replace("@PEM@", proxy.files.defaultCertificate().toString()));
    proxy.machine.daemon(directory.resolve("traefik.log"), List.of("traefik", "--entrypoints.s.address=:" + TRAEFIK,
        "--providers.file.filename=" + routers, "--global.checknewversion=false"));
    proxy.serve(route("h1.test"), route("h2c.test"), route("h1.test/api").setStrip(true));
    await().until(() -> proxy.get("https://h1.test:" + TRAEFIK).endsWith("=200"));
  }

  @AfterAll
  static void stop() {
    proxy.close();
  }

  /** Where a pattern has alternatives, timing decides. */
  @ParameterizedTest
  @CsvSource(textBlock = """
      # method, task's behavior, through a route, through Traefik if it differs
      POST,   answer,      200 x1,
      GET,    many,        200 x1,
      POST,   error,       500 x1,
      POST,   close,       502 x1,        50[02] x1
      PATCH,  reset,       502 x1,        50[02] x1
      POST,   garbage,     502 x1,        50[02] x1
      POST,   hint-close,  502 x1,        50[02] x1
      GET,    close,       502 x[12],     50[02] x\\d
      POST,   half-close,  cut x1,        cut x[12]
      POST,   half-reset,  (cut|502) x1,  (cut|50[02]) x[12]
      """)
  void clientAndTaskSeeTheSame(String method, String behavior, String expected, String traefik) throws IOException {
    List<String> options = method.equals("GET") ? List.of() : List.of("-X", method, "-d", "order");
    compare(behavior, options, expected, traefik == null ? expected : traefik);
  }

  /** The task closes an idle connection just when it is used again. */
  @Test
  void safeRequestGetsASecondAttempt() throws IOException {
    for (String version : VERSIONS) {
      assertThat(proxy.outcome(RunningProxy.HTTPS, version, "h1.test", "/close-once", List.of())).isEqualTo("200 x2");
      assertThat(proxy.outcome(TRAEFIK, version, "h1.test", "/close-once", List.of())).isEqualTo("200 x2");
    }
  }

  /** A client that still sends may see the reset before the response. */
  @Test
  void interruptedUploadIsNotRepeated() throws IOException {
    Path upload = Files.write(directory.resolve("upload"), new byte[3 << 20]);
    compare("reset-early", List.of("-H", "Expect:", "--data-binary", "@" + upload), "(502|cut) x1", "(50[02]|cut) x1");
  }

  private static void compare(String behavior, List<String> options, String expected, String traefik) throws IOException {
    for (String host : HOSTS) {
      for (String version : VERSIONS) {
        assertThat(proxy.outcome(RunningProxy.HTTPS, version, host, "/" + behavior, options))
            .as("route: %s %s %s", behavior, version, host).matches(expected);
        assertThat(proxy.outcome(TRAEFIK, version, host, "/" + behavior, options))
            .as("Traefik: %s %s %s", behavior, version, host).matches(traefik);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {RunningProxy.HTTPS, TRAEFIK})
  void stalledTaskLearnsThatItsClientLeft(int port) throws IOException {
    for (String version : VERSIONS) {
      String target = "/stall?" + port + version;
      var client = proxy.machine.daemon(directory.resolve("curl.log"),
          List.of("curl", "-sk", version, "-d", "order", "--connect-to", "::127.0.0.1:" + port, "https://h1.test" + target));
      await().until(() -> proxy.taskLog().contains(target));
      client.kill();
      await().untilAsserted(() -> assertThat(proxy.taskLog()).containsOnlyOnce(target, "left " + target));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {RunningProxy.HTTPS, TRAEFIK})
  void streamsAreNotBuffered(int port) {
    assertThat(proxy.client("websocket", "h1.test", port)).containsExactly("one", "two");
    assertThat(proxy.client("grpc", "h2c.test", port)).containsExactly("one", "two", "status 0");
    assertThat(proxy.client("events", "h1.test", port)).containsExactly("data: first");
  }

  @ParameterizedTest
  @ValueSource(strings = {"h1.test/headers", "h1.test:444/api/headers", "h2c.test/headers"})
  void taskGetsTheSameHeaders(String url) {
    for (String version : VERSIONS) {
      assertThat(headers(RunningProxy.HTTPS, version, url)).contains("> x-real-ip: 127.0.0.1")
          .isEqualTo(headers(TRAEFIK, version, url));
    }
  }

  private static List<String> headers(int port, String version, String url) {
    return proxy.get("https://" + url, version, "--connect-to", "::127.0.0.1:" + port, "-H", "Accept-Encoding: gzip",
            "-H", "X-Forwarded-For: 192.0.2.9", "-H", "X-Real-IP: 192.0.2.9", "-H", "X-Forwarded-Host: other.test")
        .replace("> :authority:", "> host:").lines()
        .filter(line -> line.startsWith("> ") && !line.matches("> (x-forwarded-server|:scheme):.*")).sorted().toList();
  }
}
