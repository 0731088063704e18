package io.swarmd.network.proxy;

import static io.swarmd.network.proxy.RunningProxy.route;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.DoorRoute;
import io.swarmd.api.v1.RouteAccess;
import io.swarmd.model.route.Passwords;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
    return proxy.haproxy().features().problem(route.build());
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
