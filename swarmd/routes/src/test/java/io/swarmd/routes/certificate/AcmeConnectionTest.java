package io.swarmd.routes.certificate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.http.OutboundClient;
import io.swarmd.model.time.WireTime;
import io.swarmd.routes.certificate.HostAuthorities.Failure;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AcmeConnectionTest {

  @ParameterizedTest
  @CsvSource({"503, application/problem+json, the CA says: maintenance", "429, text/html, responded with status 429"})
  void busyCaKeepsTheOrderAndSetsTheNextTry(int status, String type, String message) throws IOException {
    HttpServer ca = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    ca.createContext("/", call -> {
      call.getResponseHeaders().add("Retry-After", "3600");
      call.getResponseHeaders().add("Content-Type", type);
      call.sendResponseHeaders(status, 0);
      call.getResponseBody().write("{\"detail\": \"maintenance\"}".getBytes(StandardCharsets.UTF_8));
      call.close();
    });
    ca.start();
    Instant now = Instant.now();
    try (OutboundClient client = new OutboundClient("")) {
      assertThatThrownBy(AcmeConnection.session("http://127.0.0.1:" + ca.getAddress().getPort(), client)::getMetadata)
          .hasMessageContaining(message).isInstanceOfSatisfying(Failure.class, failure -> {
            HostCertificate failed = OrderRules.failed(HostCertificate.newBuilder().setOrderUrl("1").build(), failure, now);
            assertThat(failed.getOrderUrl()).isEqualTo("1");
            assertThat(WireTime.instant(failed.getNextTry())).isBetween(now.plusSeconds(3600), Instant.now().plusSeconds(3600));
          });
    } finally {
      ca.stop(0);
    }
  }
}
