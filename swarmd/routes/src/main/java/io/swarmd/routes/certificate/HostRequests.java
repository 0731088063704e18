package io.swarmd.routes.certificate;

import io.swarmd.http.OutboundClient;
import io.swarmd.routes.certificate.HostAuthorities.Failure;
import io.swarmd.routes.certificate.HostAuthorities.Reach;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.shredzone.acme4j.toolbox.JSONBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The requests of an order that do not go to the CA. They block. */
final class HostRequests {

  private static final Logger log = LoggerFactory.getLogger(HostRequests.class);
  private static final String TOKEN = "swarmd-checks-this-name";
  private static final int REACH_SECONDS = 5;
  private static final int MOST_BYTES = 1024;
  private static final Duration HOOK_LIMIT = Duration.ofMinutes(2);

  private HostRequests() {}

  /** Doors answer any token with the account's thumbprint. */
  static Reach reach(String host, String thumbprint) throws InterruptedException {
    try {
      var _ = InetAddress.getByName(host);
    } catch (UnknownHostException none) {
      return Reach.NO_ADDRESS;
    }
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY).build();
    try {
      HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + host + "/.well-known/acme-challenge/" + TOKEN)).build();
      String answer = client.sendAsync(request, BodyHandlers.limiting(BodyHandlers.ofString(), MOST_BYTES))
          .get(REACH_SECONDS, TimeUnit.SECONDS).body();
      return answer.equals(TOKEN + "." + thumbprint) ? Reach.DOOR : Reach.NO_DOOR;
    } catch (ExecutionException | TimeoutException unanswered) {
      return Reach.NO_DOOR;
    } finally {
      client.shutdownNow();
    }
  }

  /**
   * Posts a TXT record to the DNS hook, as the provider {@code httpreq} of lego does. No message has the hook's address, which
   * may hold a password.
   */
  static void post(String hook, String action, String name, String value) {
    URI address = URI.create(hook);
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(hook.replaceFirst("/$", "") + "/" + action))
        .timeout(HOOK_LIMIT).header("Content-Type", "application/json")
        .POST(HttpRequest.BodyPublishers.ofString(new JSONBuilder().put("fqdn", name).put("value", value).toString()));
    if (address.getUserInfo() != null) {
      request.header("Authorization",
          "Basic " + Base64.getEncoder().encodeToString(address.getUserInfo().getBytes(StandardCharsets.UTF_8)));
    }
    try (OutboundClient client = new OutboundClient("")) {
      int status = client.http().send(request.build(), BodyHandlers.discarding()).statusCode();
      if (status / 100 != 2) {
        throw new Failure("the DNS hook answers " + status, true, Optional.empty());
      }
    } catch (IOException | InterruptedException unanswered) {
      throw new Failure("the DNS hook cannot be asked: " + reason(unanswered), true, Optional.empty());
    }
  }

  /** A record that stays does no harm. */
  static void postIfPossible(String hook, String action, String name, String value) {
    try {
      post(hook, action, name, value);
    } catch (Failure failure) {
      log.warn("the DNS record {} may be left: {}", name, failure.getMessage());
    }
  }

  /** Java's HTTP client gives its most common failures no message. */
  static String reason(Throwable failure) {
    return failure instanceof UnresolvedAddressException ? "its name has no address"
        : failure.getMessage() == null ? "no connection" : OutboundClient.shown(failure.getMessage());
  }
}
