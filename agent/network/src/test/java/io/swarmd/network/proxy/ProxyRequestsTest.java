package io.swarmd.network.proxy;

import static io.swarmd.network.proxy.RunningProxy.route;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.DoorCertificate;
import io.swarmd.api.v1.DoorConfig;
import io.swarmd.api.v1.DoorCounters;
import io.swarmd.api.v1.DoorRoute;
import io.swarmd.api.v1.FailedPage;
import io.swarmd.api.v1.RouteAccess;
import io.swarmd.api.v1.RouteHeader;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The options of routes, and what is counted and logged, with a real HAProxy. */
@Needs({Tools.ROOT, "haproxy", "node", "curl"})
class ProxyRequestsTest {

  /** By htpasswd, for {@code pass:word}. */
  private static final String ANN = "ann:$apr1$zmdieB7H$t/JeM6Xn74UOKKj7DMyb0.";
  private static final String BOB = "bob:$2y$05$1AcYTTlpNvbFIOfemi.gleoFYbr9/UqpoYP/13cwXrld.Jr18omGi";

  @TempDir
  static Path directory;
  private static RunningProxy proxy;

  @BeforeAll
  static void start() throws IOException {
    proxy = new RunningProxy(directory, UnaryOperator.identity());
  }

  @AfterAll
  static void stop() {
    proxy.close();
  }

  private static RouteHeader header(String name, String value) {
    return RouteHeader.newBuilder().setName(name).setValue(value).build();
  }

  private static List<String> logOf(String route) throws IOException {
    return proxy.log().stream().filter(line -> line.contains(" route=" + route + " ")).toList();
  }

  @ParameterizedTest
  @CsvSource({"POST,close,1", "GET,close,1", "POST,reset,2", "POST,garbage,2", "GET,error,1", "GET,half-close,1",
      "POST,chunk-close,1"})
  void eachFailureIsCountedAndLogged(String method, String behavior, int maxCount) throws IOException {
    for (String protocol : List.of("h1", "h2c")) {
      String host = String.join(".", protocol, method.toLowerCase(Locale.ROOT), behavior, "test");
      proxy.serve(route(host));
      int before = proxy.taskLog().size();
      for (String version : List.of("--http1.1", "--http2")) {
        proxy.outcome(RunningProxy.HTTPS, version, host, "/" + behavior, List.of("-X", method));
      }
      long failed = proxy.taskLog().stream().skip(before).filter(line -> line.startsWith("/" + behavior)).count();

      await().pollDelay(Duration.ZERO).untilAsserted(() -> assertThat(logOf(host)).hasSizeGreaterThanOrEqualTo((int) failed));
      assertThat(logOf(host)).hasSize((int) failed).allSatisfy(line -> assertThat(line).contains(" task=t1 ")
          .endsWith("method=" + method + " client=127.0.0.1 url=" + host + "/" + behavior));
      DoorCounters counters = proxy.counters(host);
      assertThat(counters.getRoutes(0).getAnswersList().stream().mapToLong(Long::longValue).sum()).as(host).isEqualTo(2 + failed);
      // HAProxy before 2.9 counts a reset twice.
      assertThat(List.of(counters.getRoutes(0).getAnswers(4), Math.round(counters.getTasksOrThrow("t1").getBad()))).as(host)
          .allSatisfy(count -> assertThat(count).isBetween(failed, maxCount * failed));
    }
  }

  @Test
  void pagesThatFailAreCountedWithoutTheirQuery() throws IOException {
    proxy.serve(route("pages.test"));
    for (String path : List.of("/error?token=1", "/error?token=2", "/")) {
      proxy.get("https://pages.test" + path);
    }
    proxy.get("https://pages.test/error", "-X", "POST");

    assertThat(proxy.counters("pages.test").getTasksOrThrow("t1").getFailedPagesList())
        .filteredOn(page -> page.getRoute().equals("pages.test"))
        .containsExactly(
            FailedPage.newBuilder().setRoute("pages.test").setHost("pages.test").setPath("/error").setCount(2).build());
  }

  @Test
  void redirectUsesTheSchemeOfItsTarget() throws IOException {
    proxy.serve(DoorConfig.newBuilder().setHttpPort(8080), route("www.tls.test").setPlain(true).setRedirect("tls.test"),
        route("www.plain.test").setPlain(true).setRedirect("plain.test").setRedirectsToPlain(true));

    assertThat(proxy.get("http://www.tls.test/a?b")).contains("location: https://tls.test/a?b");
    assertThat(proxy.get("http://www.plain.test/a?b")).contains("location: http://plain.test/a?b");
    assertThat(proxy.get("http://www.plain.test/", "-H", "Host: www.plain.test:8080"))
        .contains("location: http://plain.test:8080/");
  }

  @ParameterizedTest
  @CsvSource({"h1.left.test,websocket", "h2c.left.test,grpc"})
  void clientThatLeavesIsNoFailure(String host, String stream) throws IOException {
    proxy.serve(route(host).setLog(true).setCompress(true));
    proxy.client("cancel", host, RunningProxy.HTTPS);
    assertThat(proxy.client("events", host, RunningProxy.HTTPS)).containsExactly("data: first");
    assertThat(proxy.client(stream, host, RunningProxy.HTTPS)).startsWith("one", "two");

    await().untilAsserted(() -> assertThat(logOf(host)).hasSize(6));
    assertThat(proxy.counters(host).getRoutes(0).getAnswers(4)).as("%s", logOf(host)).isZero();
    assertThat(proxy.counters(host).getTasksOrThrow("t1").getBad()).as("%s", logOf(host)).isZero();
  }

  @Test
  void clientThatGivesUpOnAHungTaskIsAFailure() throws IOException {
    proxy.serve(route("h1.hung.test").setPlain(true), route("h2c.hung.test").setPlain(true));
    proxy.machine.run("bash", "-c", """
        for request in {'--http1.1 http','--http1.1 https','--http2 https'}://{h1,h2c}.hung.test/stall; do
          curl -sk -m 4 --connect-to ::127.0.0.1: $request &
        done
        wait""");
    for (String host : List.of("h1.hung.test", "h2c.hung.test")) {
      await().untilAsserted(() ->
          assertThat(proxy.counters(host).getRoutes(0).getAnswersList()).as("%s", logOf(host))
              .containsExactly(0L, 0L, 0L, 0L, 3L));
    }
  }

  @Test
  void headersStayText() throws IOException {
    String odd = "a; show info %[src] \"b\" \\1 $HOME #c, d << " + "x".repeat(3900);
    proxy.serve(route("headers.test").addAllRequestHeaders(List.of(header("X-Odd", odd), header("User-Agent", ""),
            header("Host", "inner.test"), header("X-Forwarded-Proto", "wss")))
        .addAllResponseHeaders(List.of(header("X-Task", odd), header("X-Powered-By", ""))));

    assertThat(proxy.get("https://headers.test/headers", "-H", "x-odd: forged", "-H", "X-Odd: forged, too"))
        .contains("> x-odd: " + odd + "\n", "\nx-task: " + odd + "\n", "> host: inner.test\n", "> x-forwarded-proto: wss\n")
        .doesNotContain("forged", "user-agent", "x-powered-by", "x-task: own", "proto: https");
  }

  @Test
  void hstsIsForHttpsAndYieldsToAnExplicitHeader() throws IOException {
    String name = "strict-transport-security";
    proxy.serve(route("a.test").setHsts(true).setPlain(true), route("www.test").setHsts(true).setRedirect("a.test"),
        route("own.test").setHsts(true).addResponseHeaders(header(name, "max-age=5")));

    assertThat(proxy.get("https://a.test")).contains(name + ": max-age=31536000\n");
    assertThat(proxy.get("https://www.test")).contains(name).endsWith("=308");
    assertThat(proxy.get("http://a.test")).doesNotContain(name).endsWith("=200");
    assertThat(proxy.get("https://own.test")).containsOnlyOnce(name).contains("max-age=5\n");
  }

  @Test
  void accessLogHasNoCredentials() throws IOException {
    proxy.serve(route("logged.test").setLog(true), route("quiet.test"));
    proxy.get("https://quiet.test");
    proxy.get("https://logged.test/a?token=secret", "-u", "ann:secret");

    await().untilAsserted(() -> assertThat(logOf("logged.test")).singleElement().asString()
        .startsWith("peer=127.0.0.1 route=logged.test task=t1 status=200 ").endsWith(" url=logged.test/a"));
    assertThat(logOf("quiet.test")).isEmpty();
  }

  @Test
  void compressionCanBeSwitched() throws IOException {
    proxy.serve(route("zip.test").setCompress(true));
    assertThat(proxy.get("https://zip.test/html", "--compressed")).contains("content-encoding: gzip", "vary: ", "compressible");
    assertThat(proxy.get("https://zip.test/png", "--compressed")).doesNotContain("gzip");
    assertThat(proxy.outcome(RunningProxy.HTTPS, "--http2", "zip.test", "/close", List.of("-d", "a"))).isEqualTo("502 x1");

    proxy.serve(route("zip.test"));
    assertThat(proxy.get("https://zip.test/html", "--compressed")).doesNotContain("gzip").endsWith("=200");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      192.0.2.32                       | 200
      192.0.2.63:4711                  | 200
      192.0.2.31                       | 403
      192.0.2.64                       | 403
      2001:db8:7fff::1                 | 200
      2001:db8:8000::1                 | 403
      c000:220::1                      | 403
      192.0.2.40, 198.51.100.1         | 403
      192.0.2.40, unknown              | 403
      203.0.113.1, 192.0.2.40, 10.0.0.1 | 200
      """)
  void allowListJudgesTheClientBehindTrustedProxies(String forwardedFor, int status) throws IOException {
    proxy.serve(DoorConfig.newBuilder().addTrustedProxies("127.0.0.1/32").addTrustedProxies("10.0.0.0/8"), route("in.test")
        .setPlain(true).setAccess(RouteAccess.newBuilder().addAllowed("192.0.2.32/27").addAllowed("2001:db8::/33")));

    assertThat(proxy.get("http://in.test", "-H", "X-Forwarded-For: " + forwardedFor)).endsWith("=" + status);
    assertThat(proxy.get("http://in.test", "-H", "X-Forwarded-For: " + forwardedFor, "--interface", "127.0.0.2"))
        .endsWith("=403");
  }

  @Test
  void trustedHeadersArriveAsOneLine() throws IOException {
    proxy.serve(DoorConfig.newBuilder().addTrustedProxies("127.0.0.1/32"), route("a.test"));

    assertThat(proxy.get("http://a.test/headers", "-H", "X-Forwarded-For: 192.0.2.1", "-H", "X-Forwarded-For: 192.0.2.2",
        "-H", "X-Forwarded-Proto: https").lines().filter(line -> line.startsWith("> x-"))).containsExactlyInAnyOrder(
            "> x-forwarded-for: 192.0.2.1, 192.0.2.2, 127.0.0.1", "> x-forwarded-proto: https", "> x-forwarded-host: a.test",
            "> x-forwarded-port: 443", "> x-real-ip: 192.0.2.2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PROXY TCP4 192.0.2.7 192.0.2.1 257 80\\r\\n",
      "\\r\\n\\r\\n\\x00\\r\\nQUIT\\n\\x21\\x11\\x00\\x0c\\xc0\\x00\\x02\\x07\\xc0\\x00\\x02\\x01\\x01\\x01\\x00\\x50"})
  void onlyListedBalancersUseTheProxyProtocol(String preamble) throws IOException {
    DoorRoute.Builder route = route("in.test").setPlain(true).setAccess(RouteAccess.newBuilder().addAllowed("192.0.2.7/32"));
    // cat sends it in one packet.
    String[] send = {"bash", "-c", "printf \"$0\" > $1; exec 3<>/dev/tcp/127.0.0.1/80; cat $1 >&3; cat <&3",
        preamble + "GET /headers HTTP/1.0\\r\\nHost: in.test\\r\\n\\r\\n", directory.resolve("request").toString()};
    proxy.serve(DoorConfig.newBuilder().addProxyProtocolFrom("127.0.0.1/32"), route);
    assertThat(proxy.machine.run(send).text()).contains("> x-forwarded-for: 192.0.2.7");
    assertThat(proxy.get("https://in.test", "--haproxy-protocol")).endsWith("=403");

    proxy.serve(route);
    assertThat(proxy.machine.run(send).text()).contains(" 400 ");
  }

  @Test
  void hashedPasswordIsRememberedUntilTheUsersChange() throws IOException {
    proxy.serve(route("pw.test").setAccess(RouteAccess.newBuilder().addHashedUsers(ANN).addHashedUsers(BOB)));
    assertThat(proxy.get("https://pw.test")).endsWith("=401");
    for (String wrong : List.of("ann:pass", "ann:pass", "eve:pass:word", ":", "ann:" + "x".repeat(2000))) {
      assertThat(proxy.get("https://pw.test", "-u", wrong)).endsWith("=401");
    }
    assertThat(proxy.get("https://pw.test", "-H", "Authorization: Basic !")).endsWith("=401");
    assertThat(proxy.get("https://pw.test", "-u", "ann:pass:word")).endsWith("=200");

    Path socket = proxy.files.root().resolve("verify.sock");
    Path away = Files.move(socket, directory.resolve("away"));
    assertThat(proxy.get("https://pw.test", "-u", "ann:pass:word")).endsWith("=200");
    assertThat(proxy.get("https://pw.test", "-u", "bob:pass:word")).endsWith("=503");
    Files.move(away, socket);

    proxy.serve(route("pw.test").setAccess(RouteAccess.newBuilder().addHashedUsers(BOB)));
    assertThat(proxy.get("https://pw.test", "-u", "ann:pass:word")).endsWith("=401");
    assertThat(proxy.get("https://pw.test", "-u", "bob:pass:word")).endsWith("=200");
  }

  /** The client has the address for one set of rules and the password for another. */
  @Test
  void changingRulesNeverOpenARoute() throws IOException {
    List<DoorRoute.Builder> versions = List.of(route("shut.test").addLogins("00"),
        route("shut.test").setAccess(RouteAccess.newBuilder().addAllowed("192.0.2.0/24")),
        route("shut.test").setAccess(RouteAccess.newBuilder().addAllowed("127.0.0.0/8").addLogins("00")),
        route("shut.test").setAccess(RouteAccess.newBuilder().addAllowed("192.0.2.0/24").addHashedUsers(ANN)),
        route("shut.test").setCompress(true).addLogins("00"));
    proxy.serve(versions.getFirst());
    CompletableFuture<String> responses =
        CompletableFuture.supplyAsync(() -> proxy.get("https://shut.test/[1-2000]", "-u", "ann:pass:word"));
    for (int turn = 0; !responses.isDone(); turn++) {
      proxy.serve(versions.get(turn % versions.size()));
    }
    assertThat(Pattern.compile("=\\d{3}").matcher(responses.join()).results().map(match -> match.group()).distinct())
        .isNotEmpty().isSubsetOf("=401", "=403");
  }

  /** The daemon stopped after it had removed a route, and before it removed the route's options. */
  @Test
  void newRouteGetsNoBackendWithLeftoverLogins() throws IOException {
    proxy.serve();
    proxy.socket.run("add map " + proxy.files.directory().resolve("options") + " 00.r1 on");
    proxy.serve(route("new.test").addLogins("11"));

    assertThat(proxy.haproxy().backends().get("new.test")).isNotNull().isNotEqualTo("r1");
  }

  @Test
  void routeWithoutOptionsCanBeLocked() throws IOException {
    proxy.serve(route("open.test"));
    assertThat(proxy.get("https://open.test")).endsWith("=200");
    assertThat(proxy.get("http://open.test")).endsWith("=308");

    proxy.serve(route("open.test").addLogins("00"));
    assertThat(proxy.get("https://open.test")).endsWith("=401");
  }

  @ParameterizedTest
  @CsvSource({"a.test,443,false", "a.test,443,true", "a.test:8443,8443,false"})
  void forwardedHeadersDoNotDependOnOptions(String host, int port, boolean hsts) throws IOException {
    proxy.serve(route("a.test").setHsts(hsts));

    assertThat(proxy.get("https://a.test/headers", "-H", "Host: " + host, "-H", "X-Forwarded-Port: 1", "-H", "X_Real_IP: ::2")
        .lines().filter(line -> line.startsWith("> x"))).containsExactlyInAnyOrder("> x-forwarded-for: 127.0.0.1",
            "> x-forwarded-proto: https", "> x-forwarded-host: " + host, "> x-forwarded-port: " + port, "> x-real-ip: 127.0.0.1");
  }

  /** HAProxy writes the first line, and proxy.lua the second. */
  @Test
  void loggedUrlIsPrintable() throws IOException {
    proxy.serve(route("*.odd.test"));
    Path header = Files.writeString(directory.resolve("header"), "Host: aéb.odd.test");
    for (String path : List.of("/error", "/close")) {
      proxy.outcome(RunningProxy.HTTPS, "--http1.1", "a.odd.test", path, List.of("-d", "a", "-H", "@" + header));
    }
    await().untilAsserted(() -> assertThat(logOf("*.odd.test")).map(line -> line.substring(line.indexOf("url=")))
        .containsExactlyInAnyOrder("url=a??b.odd.test/error", "url=a??b.odd.test/close"));
  }

  @Test
  void healthPathHidesNoPathOfARoute() throws IOException {
    proxy.serve(DoorConfig.newBuilder().setHealthPath("/up"), route("a.test"));

    assertThat(proxy.get("http://127.0.0.1/up", "--http1.0", "-H", "Host:")).endsWith("OK\n=200");
    assertThat(proxy.get("https://127.0.0.1/up")).endsWith("OK\n=200");
    assertThat(proxy.get("http://127.0.0.1/down")).endsWith("=404");
    assertThat(proxy.get("https://a.test/up")).endsWith("GET /up 0=200");
  }

  @Test
  @Needs("openssl")
  void serverNameSelectsCertificateAndChallengesStayOpen() throws IOException {
    String own = ProxyFiles.placeholder();
    String fallback = ProxyFiles.placeholder();
    proxy.certificates.put("tls.test", DoorCertificate.newBuilder().setHost("tls.test").setPem(own).setOrdered(true).build());
    proxy.serve(DoorConfig.newBuilder().setDefaultCertificate(fallback).setThumbprint("print"),
        route("tls.test").setAccess(RouteAccess.newBuilder().addAllowed("192.0.2.0/24").addHashedUsers(ANN)));

    Map.of("-servername=tls.test", own, "-servername=tls.test.", own, "-servername=other.test", fallback,
        "-noservername", fallback).forEach((option, pem) ->
            assertThat(proxy.machine.run("openssl", "s_client", "-connect", "127.0.0.1:443", option).text()).as(option)
                .contains(pem.substring(0, pem.indexOf("-----END"))));
    assertThat(proxy.get("http://tls.test/.well-known/acme-challenge/token")).endsWith("token.print=200");
  }

  /** Before HAProxy 2.9, only the client's timeout of an hour closes it. */
  @Test
  void silentConnectionIsClosedWhileARequestMayWait(@TempDir Path other) throws IOException {
    try (RunningProxy hasty = new RunningProxy(other, text -> text.replaceAll("(timeout client\\S*) \\d+[sh]", "$1 2s"))) {
      hasty.serve(route("localhost").setPlain(true));
      var waiting = hasty.machine.daemon(other.resolve("curl.log"), List.of("curl", "http://localhost/stall"));
      await().until(() -> hasty.taskLog().contains("/stall"));

      hasty.machine.run("timeout", "20", "bash", "-c", "cat < /dev/tcp/127.0.0.1/443").orFail();
      assertThat(waiting.isAlive()).isTrue();
    }
  }
}
