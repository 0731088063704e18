package io.swarmd.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.swarmd.api.v1.Notice;
import io.swarmd.api.v1.WebhookSettings;
import io.swarmd.http.OutboundClient;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.model.problem.Webhook;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Ports;
import io.swarmd.testtools.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** The webhook's payload and delivery errors. */
class HttpWebhookTest {

  private static final List<Notice> NOTICES = List.of(Notice.newBuilder().setNumber(7).setProblem(
      ProblemRules.of("service", "s1", "web", "``` @everyone <!channel> {{.text}} \"f\u00fcr\"\nC:\\new")).build());
  private static final String TEXT = Webhook.text(WebhookSettings.newBuilder().setName("prod").build(), NOTICES);

  private final ObjectMapper json = new ObjectMapper();

  private static Optional<String> send(String url, Duration timeout) {
    return new HttpWebhook(Runnable::run, timeout).send(WebhookSettings.newBuilder().setUrl(url).build(), TEXT, NOTICES).join()
        .map(WebhookSender.DeliveryError::message);
  }

  private static Optional<String> send(String url) {
    return send(url, Duration.ofMinutes(1));
  }

  @Test
  void errorsOfProgramsStayTextAndTheUrlStaysSecret() throws IOException {
    List<String> got = new CopyOnWriteArrayList<>();
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/hooks/hush", call -> {
      got.add(call.getRequestHeaders().getFirst("Authorization"));
      got.add(json.readTree(call.getRequestBody()).toString());
      call.sendResponseHeaders(204, -1);
    });
    server.start();
    String address = "127.0.0.1:" + server.getAddress().getPort();
    try {
      assertThat(send("http://ann:a%40b@" + address + "/hooks/hush")).isEmpty();
      assertThat(send("http://" + address + "/wrong")).contains("127.0.0.1 responded with status 404");
    } finally {
      server.stop(0);
    }
    assertThat(got.getFirst()).isEqualTo("Basic YW5uOmFAYg==");
    JsonNode body = json.readTree(got.getLast());
    assertThat(body.get("message").asText()).startsWith("[prod] Problem: service web: ```").hasLineCount(1);
    assertThat(body.get("text").asText()).matches("```\n[^`<>\n]+\n```");
    assertThat(body.get("content").asText()).matches("```\n[^`\n]+\n```");
    assertThat(body.at("/allowed_mentions/parse").toString()).isEqualTo("[]");
    assertThat(body.at("/problems/0").toString()).contains("\"number\":7", "\"state\":\"began\"", "\"id\":\"s1\"");
  }

  @Test
  void manyLongNoticesAreSplitIntoMessages() {
    Notice ended = Notice.newBuilder().setEnded(true).setProblem(ProblemRules.of("node", "n", "w", "\u20ac".repeat(300))).build();
    assertThat(Webhook.nextMessage(WebhookSettings.getDefaultInstance(), Collections.nCopies(100, ended))).hasSize(8);
  }

  @Test
  void reportsUnresponsiveOrUnreachableReceiver() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      assertThat(send("http://127.0.0.1:" + silent.getLocalPort() + "/hush", Duration.ofMillis(100)).orElseThrow())
          .startsWith("127.0.0.1 did not respond within");
    }
    assertThat(send("http://127.0.0.1:" + Ports.free() + "/hush")).contains("127.0.0.1: connection refused");
  }

  @Test
  @Needs("ntfy")
  void ntfyShowsTheTextAlone() throws IOException {
    String address = "127.0.0.1:" + Ports.free();
    Process ntfy = new ProcessBuilder("ntfy", "serve", "--listen-http", address).redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
    try (OutboundClient client = new OutboundClient("")) {
      Waits.await().untilAsserted(() -> assertThat(send("http://" + address + "/alerts")).isEmpty());
      assertThat(json.readTree(client.get("http://" + address + "/alerts/json?poll=1").body()).get("message").asText()
          .replace("\u2060", "")).isEqualTo(TEXT);
    } finally {
      ntfy.destroyForcibly();
    }
  }
}
