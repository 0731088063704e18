package io.swarmd.dockerapi.member;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.dockerapi.http.UnixRequest;
import io.swarmd.testtools.DocumentedEndpoints;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that browsers send for pages of other sites. */
@Timeout(TEST_SECONDS)
class OtherSitesTest {

  private static final String REJECTED = "HTTP/1.1 403";
  private static PopulatedCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster = new PopulatedCluster(0);
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  /** Returns the response to a request with additional headers. */
  private static String request(String call, String... headers) throws IOException {
    try (SocketChannel client = cluster.connect()) {
      return UnixRequest.exchange(client, call + " HTTP/1.1\r\nHost: m1:2376\r\nConnection: close\r\n"
          + String.join("\r\n", headers) + "\r\n\r\n");
    }
  }

  @Test
  @Tag("engine-61")
  void crossSiteRequestsAreRejected() throws IOException {
    List<String> calls = DocumentedEndpoints.requests();
    assertThat(calls).contains("POST /swarm/leave");
    for (String call : calls) {
      assertThat(request(call, "Sec-Fetch-Site: cross-site")).as(call).startsWith(REJECTED);
    }
    assertThat(request("GET /v1.44/info", "Sec-Fetch-Site: cross-site"))
        .contains("{\"message\":\"a browser sent this request for a page");
    for (String call : List.of("POST /v1.44/swarm/leave?force=1", "POST /v1.44/containers/x/start", "POST /session",
        "GET /containers/x/attach/ws", "GET /events", "GET /containers/x/logs?follow=1", "OPTIONS /info", "GET /nothing")) {
      assertThat(request(call, "Origin: https://evil.example", "Sec-Fetch-Site: cross-site")).as(call).startsWith(REJECTED);
      assertThat(request(call, "Origin: https://evil.example", "Connection: Upgrade", "Upgrade: websocket")).as(call)
          .startsWith(REJECTED);
    }
    assertThat(cluster.life.asked).isEqualTo("");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Sec-Fetch-Site: same-site", "Origin: null", "Origin: https://m1",
      "Origin: https://m1:2376.evil.example", "Origin: https://m1:2376\r\nSec-Fetch-Site: cross-site"})
  void sameHostWithOtherPortIsAnotherSite(String headers) throws IOException {
    assertThat(request("GET /info", headers)).startsWith(REJECTED);
  }

  /** Web interfaces forward the headers of their own page, and web socket clients send the server's own address as origin. */
  @ParameterizedTest
  @ValueSource(strings = {"Accept: */*", "Origin: https://M1:2376", "Sec-Fetch-Site: none",
      "Origin: https://portal.example\r\nSec-Fetch-Site: same-origin"})
  void programsAndOwnPagesAreAccepted(String headers) throws IOException {
    assertThat(request("GET /info", headers)).startsWith("HTTP/1.1 200");
  }
}
