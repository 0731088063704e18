package io.swarmd.alerts;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.alerts.WebhookSender.DeliveryError;
import io.swarmd.api.v1.Notice;
import io.swarmd.api.v1.Problem;
import io.swarmd.api.v1.WebhookSettings;
import io.swarmd.http.OutboundClient;
import io.swarmd.model.time.WireTime;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Posts messages in one format that Slack, Discord, Mattermost and ntfy all accept. Each ignores the others' fields. */
public record HttpWebhook(Executor workers, Duration timeout) implements WebhookSender {

  public HttpWebhook(Executor workers) {
    this(workers, Duration.ofSeconds(10));
  }

  @Override
  public CompletableFuture<Optional<DeliveryError>> send(WebhookSettings to, String text, List<Notice> notices) {
    return CompletableFuture.supplyAsync(() -> post(to, body(to, text, notices)), workers);
  }

  private static String body(WebhookSettings to, String text, List<Notice> notices) {
    // A code block disables markup and mentions in names and errors. Slack parses angle brackets even there.
    String block = "```\n" + text.replace('`', '\'') + "\n```";
    // ntfy turns a backslash and an n into a line break, unless a word joiner separates them.
    String plain = text.replace("\\n", "\\\u2060n");
    ObjectNode body = JsonNodeFactory.instance.objectNode().put("message", plain).put("swarm", to.getName())
        .put("text", block.replace('<', '\u2039').replace('>', '\u203a')).put("unfurl_links", false).put("content", block);
    body.putObject("allowed_mentions").putArray("parse");
    ArrayNode problems = body.putArray("problems");
    for (Notice notice : notices) {
      Problem problem = notice.getProblem();
      problems.addObject().put("number", notice.getNumber()).put("state", notice.getEnded() ? "ended" : "began")
          .put("at", WireTime.instant(notice.getAt()).truncatedTo(ChronoUnit.SECONDS).toString()).put("kind", problem.getKind())
          .put("id", problem.getId()).put("name", problem.getName()).put("text", problem.getText())
          .put("grave", problem.getGrave());
    }
    return body.toString();
  }

  /** The response body is not read: it may echo the URL. */
  private Optional<DeliveryError> post(WebhookSettings to, String body) {
    URI url = URI.create(to.getUrl());
    Map<String, String> headers = Map.of(
        // Discord may block the default names of HTTP libraries.
        "User-Agent", "swarmd",
        // With these, ntfy shows the member "message" and not all of the JSON.
        "X-Template", "yes", "X-Message", "{{.message}}");
    try (OutboundClient client = new OutboundClient(to.getCa())) {
      OutboundClient.Response response = client.postToHook(url, headers, body, timeout);
      return response.status() / 100 == 2 ? Optional.empty() : Optional.of(new DeliveryError(
          url.getHost() + " responded with status " + response.describeStatus(), response.retryAfter().orElse(Duration.ZERO)));
    } catch (HttpTimeoutException late) {
      return Optional.of(new DeliveryError(url.getHost() + " did not respond within " + timeout.toSeconds() + " s"));
    } catch (IOException failed) {
      return Optional.of(new DeliveryError(url.getHost() + ": " + OutboundClient.reason(failed)));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return Optional.of(new DeliveryError("the manager is stopping"));
    }
  }
}
