package io.swarmd.network.proxy;

import static io.swarmd.network.proxy.RunningProxy.route;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every timeout of 10 to 99 seconds is cut to one second here. */
@Needs({Tools.ROOT, "haproxy", "node", "nft"})
class ProxyTimeoutsTest {

  private RunningProxy proxy;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    proxy = new RunningProxy(directory, settings -> settings.replaceAll("(?m) \\d\\ds$", " 1s"));
  }

  @AfterEach
  void stop() {
    proxy.close();
  }

  /** HAProxy 2.8 applies the client's timeout to such a stream; 2.6.12 does not. */
  @Test
  void quietStreamOutlastsTheShortTimeouts() throws IOException {
    proxy.serve(route("h2c.test"));
    assertThat(proxy.client("quiet-grpc", "h2c.test", RunningProxy.HTTPS)).containsExactly("one", "two", "status 0");
  }

  @Test
  void clientThatVanishesInItsHandshakeIsDisconnected(@TempDir Path directory) {
    String connections = "ss -Htn state established sport = :443";
    Path log = directory.resolve("client");
    proxy.machine.daemon(log, List.of("bash", "-c", "exec 3<> /dev/tcp/127.0.0.1/443; " + connections + """
        ; nft 'table ip lost { chain input { type filter hook input priority 0; tcp dport 443 drop; }; }'
        echo vanished; exec sleep infinity"""));
    await().untilAsserted(() -> assertThat(log).content().contains("127.0.0.1:443", "vanished"));

    await().untilAsserted(() -> assertThat(proxy.machine.run("sh", "-c", connections).orFail()).isEmpty());
  }
}
