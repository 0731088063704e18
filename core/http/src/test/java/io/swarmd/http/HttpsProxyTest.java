package io.swarmd.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpsProxyTest {

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "'' | id.example.org | true", "'' | localhost | false", "* | id.example.org | false",
      "a.test, Example.org | id.example.org | false", "example.org | example.org | false", "ample.org | example.org | true",
      ".example.org | example.org | true", "*.example.org | id.example.org | false", "example.org:443 | example.org | false",
      "example.org:8443 | example.org | true", "192.0.2.0/25 | 192.0.2.127 | false", "192.0.2.0/25 | 192.0.2.128 | true",
      "2001:db8::/32 | [2001:db8::1] | false", "2001:db8::1 | [2001:db8::1] | false"})
  void exceptionsAreReadAsDockerDoes(String exceptions, String host, boolean isUsed) throws IOException {
    HttpsProxy proxy = HttpsProxy.of(Map.of("https_proxy", "proxy:3128", "NO_PROXY", exceptions)::get).orElseThrow();
    assertThat(proxy.isFor(URI.create("https://" + host + "/keys"))).isEqualTo(isUsed);
  }

  @Test
  void errorDoesNotShowPassword() {
    assertThatThrownBy(() -> HttpsProxy.of(Map.of("HTTPS_PROXY", "socks5://ann:hush@proxy")::get))
        .hasMessageStartingWith("HTTPS_PROXY must be").hasMessageNotContaining("hush");
  }
}
