package io.swarmd.routes.certificate;

import io.swarmd.http.OutboundClient;
import io.swarmd.routes.certificate.HostAuthorities.Failure;
import io.swarmd.routes.certificate.HostAuthorities.Reachability;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.shredzone.acme4j.toolbox.JSONBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The requests of an order that do not go to the CA. They block. */
final class HostRequests {

  private static final Logger log = LoggerFactory.getLogger(HostRequests.class);
  private static final String TOKEN = "swarmd-checks-this-name";
  private static final int PROBE_TIMEOUT_SECONDS = 5;
  private static final int MAX_RESPONSE_BYTES = 1024;
  private static final Duration HOOK_TIMEOUT = Duration.ofMinutes(2);

  private HostRequests() {}

  /** Proxies respond to any token with the account's thumbprint. */
  static Reachability checkReachability(String host, String thumbprint) throws InterruptedException {
    try {
      var _ = InetAddress.getByName(host);
    } catch (UnknownHostException none) {
      return Reachability.NO_ADDRESS;
    }
    try (OutboundClient client = OutboundClient.direct(HttpClient.newBuilder(), Duration.ofSeconds(PROBE_TIMEOUT_SECONDS))) {
      URI url = URI.create("http://" + host + "/.well-known/acme-challenge/" + TOKEN);
      String answer = client.send(url, HttpRequest.newBuilder(), MAX_RESPONSE_BYTES).body();
      return answer.equals(TOKEN + "." + thumbprint) ? Reachability.PROXY : Reachability.NO_PROXY;
    } catch (IOException unanswered) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      return Reachability.NO_PROXY;
    }
  }

  /**
   * Posts a TXT record to the DNS hook, as the provider {@code httpreq} of lego does. No message has the hook's address, which
   * may hold a password.
   */
  static void post(String hook, String action, String name, String value) {
    URI url = URI.create(hook.replaceFirst("/$", "") + "/" + action);
    String json = new JSONBuilder().put("fqdn", name).put("value", value).toString();
    try (OutboundClient client = new OutboundClient("")) {
      OutboundClient.Response response = client.postToHook(url, Map.of(), json, HOOK_TIMEOUT);
      if (response.status() / 100 != 2) {
        throw new Failure("the DNS hook returned " + response.describeStatus(), true, response.retryAt());
      }
    } catch (IOException | InterruptedException unanswered) {
      throw new Failure("cannot reach the DNS hook: " + OutboundClient.rootCause(unanswered), true, Optional.empty());
    }
  }

  /** A leftover record is harmless. */
  static void postIfPossible(String hook, String action, String name, String value) {
    try {
      post(hook, action, name, value);
    } catch (Failure failure) {
      log.warn("the DNS record {} may not have been removed: {}", name, failure.getMessage());
    }
  }
}
