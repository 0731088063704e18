package io.swarmd.network.proxy;

import static io.swarmd.network.proxy.RunningProxy.route;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.DoorCertificate;
import io.swarmd.api.v1.DoorConfig;
import io.swarmd.api.v1.DoorRoute;
import io.swarmd.api.v1.RouteAccess;
import io.swarmd.model.route.Passwords;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Proxies that cannot do everything serve what they can, admit nobody by mistake, and say what is missing. */
@Needs({Tools.ROOT, "haproxy", "node", "curl"})
class ProxyFeaturesTest {

  private static final List<String> ANN = Passwords.read("ann:pw".getBytes(StandardCharsets.UTF_8)).logins();
  private static final List<String> POST = List.of("-d", "order");

  @TempDir
  Path directory;

  private static Optional<String> problem(RunningProxy proxy, DoorRoute.Builder route) throws IOException {
    return proxy.haproxy().features().problem(route.build(), DoorConfig.getDefaultInstance());
  }

  @Test
  void configurationOfAnEarlierRelease() throws IOException {
    String released = Files.readString(RunningProxy.resource("haproxy-0.4.cfg")).replace("@IPV6@", "0")
        .replace("@DIR@", directory.resolve("proxy").toString()) + "backend r1\n  server wait 127.0.0.1:1 backup\n";
    try (RunningProxy proxy = new RunningProxy(directory, _ -> released)) {
      String pem = ProxyFiles.placeholder();
      proxy.certificates.put("a.test", DoorCertificate.newBuilder().setHost("a.test").setPem(pem).build());
      proxy.serve(DoorConfig.newBuilder().setDefaultCertificate(pem).addProxyProtocolFrom("192.0.2.0/24"),
          route("a.test").setCompress(true));
      assertThat(proxy.outcome(RunningProxy.HTTPS, "--http2", "a.test", "/close", POST))
          .as("the tests can see a repeated request").matches(".* x[2-9]");

      DoorRoute.Builder route = route("a.test").addAllLogins(ANN);
      proxy.serve(route);
      assertThat(proxy.get("https://a.test", "-u", "ann:pw")).endsWith("=200");
      assertThat(problem(proxy, route)).isEmpty();

      proxy.serve(route.setAccess(RouteAccess.newBuilder().addAllLogins(ANN).addAllowed("192.0.2.0/24")));
      assertThat(proxy.get("https://a.test", "-u", "ann:pw")).endsWith("=401");
      assertThat(problem(proxy, route).orElseThrow()).endsWith("it is replaced once all managers run 0.7");
      assertThat(proxy.files.areFromAnotherRelease()).isTrue();
    }
  }

  @Test
  void withoutLua() throws IOException {
    try (RunningProxy proxy = new RunningProxy(directory, text -> text.replace("feature(LUA)", "0"))) {
      DoorRoute.Builder hashed = route("pw.test").setAccess(RouteAccess.newBuilder().addHashedUsers("ann:{SHA}x"));
      DoorRoute.Builder limited =
          route("in.test").setAccess(RouteAccess.newBuilder().addAllowed("127.0.0.0/8").addAllLogins(ANN));
      proxy.serve(route("a.test"), route("h2c.test"), hashed, limited);

      assertThat(proxy.outcome(RunningProxy.HTTPS, "--http2", "a.test", "/close", POST)).isEqualTo("502 x1");
      assertThat(proxy.counters("a.test").getTasksOrThrow("t1").getBad()).isPositive();
      assertThat(proxy.client("grpc", "h2c.test", RunningProxy.HTTPS)).endsWith("status 0");
      assertThat(proxy.client("websocket", "a.test", RunningProxy.HTTPS)).endsWith("two");
      assertThat(proxy.get("https://in.test", "-u", "ann:pw")).endsWith("=200");
      assertThat(problem(proxy, limited)).isEmpty();
      assertThat(proxy.get("https://pw.test", "-u", "ann:pw")).endsWith("=401");
      assertThat(problem(proxy, hashed).orElseThrow()).contains("lacks Lua");
    }
  }
}
