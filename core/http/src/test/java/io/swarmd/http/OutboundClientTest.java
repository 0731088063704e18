package io.swarmd.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutboundClientTest {

  private static final URI HOOK = URI.create("http://hook.test/hush");

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      120                            | 120
      Thu, 01 Jan 2026 01:00:00 GMT  | 3600
      999999999999999999             | 31536000
      Wed, 31 Dec 2025 00:00:00 GMT  |
      Thu, 99 Jan 2026 01:00:00 GMT  |
      -5                             |
      soon                           |
      """)
  void retryAfterCountsFromTheServersClock(String value, Long seconds) {
    HttpHeaders headers =
        HttpHeaders.of(Map.of("Retry-After", List.of(value), "Date", List.of("Thu, 01 Jan 2026 00:00:00 GMT")), (_, _) -> true);

    assertThat(RetryAfter.of(headers, Instant.EPOCH).map(Duration::toSeconds)).isEqualTo(Optional.ofNullable(seconds));
  }

  @Test
  void hooksLogInAtTheProxyAndNameItsFailures() throws Exception {
    HttpServer proxy = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    proxy.createContext("/", call -> {
      call.getResponseHeaders().add("Retry-After", "120");
      call.sendResponseHeaders("Basic YW5uOmFAYg==".equals(call.getRequestHeaders().getFirst("Proxy-Authorization")) ? 429 : 407,
          -1);
    });
    proxy.start();
    String address = "127.0.0.1:" + proxy.getAddress().getPort();
    try {
      assertThat(post("ann:a%40b@" + address)).isEqualTo("429 (retry after 120 s)");
      assertThatThrownBy(() -> post("ann:hush@" + address)).hasMessageContaining("rejects the login")
          .hasMessageNotContaining("hush");
      assertThatThrownBy(() -> post(address)).hasMessageContaining("needs a login");
    } finally {
      proxy.stop(0);
    }
    assertThatThrownBy(() -> post(address)).hasMessage("cannot reach the proxy " + address + ": connection refused");
  }

  private static String post(String proxy) throws IOException, InterruptedException {
    try (OutboundClient client = new OutboundClient("", Map.of("HTTPS_PROXY", proxy)::get)) {
      return client.postToHook(HOOK, Map.of(), "{}", Duration.ofMinutes(1)).describeStatus();
    }
  }
}
