package io.swarmd.routes.certificate;

import com.google.common.io.ByteStreams;
import io.swarmd.http.HttpHead;
import io.swarmd.http.HttpMessages;
import io.swarmd.http.OutboundClient;
import io.swarmd.model.address.IpAddress;
import io.swarmd.routes.certificate.HostAuthorities.Failure;
import io.swarmd.routes.certificate.HostAuthorities.Probe;
import io.swarmd.routes.certificate.HostAuthorities.Reachability;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.shredzone.acme4j.toolbox.JSONBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The requests of an order that do not go to the CA. They block. */
final class HostRequests {

  private static final Logger log = LoggerFactory.getLogger(HostRequests.class);
  private static final String TOKEN = "swarmd-checks-this-name";
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
  private static final int HTTP_PORT = 80;
  private static final int MAX_ADDRESSES = 64;
  private static final int MAX_RESPONSE_BYTES = 8 << 10;
  private static final Duration HOOK_TIMEOUT = Duration.ofMinutes(2);

  private HostRequests() {}

  static Probe checkReachability(String host, String thumbprint) throws InterruptedException {
    try {
      return probe(host, Stream.of(InetAddress.getAllByName(host)).limit(MAX_ADDRESSES)
          .map(address -> new InetSocketAddress(address, HTTP_PORT)).toList(), thumbprint, PROBE_TIMEOUT);
    } catch (UnknownHostException none) {
      return new Probe(Reachability.NO_ADDRESS, List.of());
    }
  }

  /** Probes all addresses at once. At the timeout their threads are interrupted, which closes their sockets. */
  static Probe probe(String host, List<InetSocketAddress> addresses, String thumbprint, Duration timeout)
      throws InterruptedException {
    List<Future<Boolean>> results;
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      results = threads.invokeAll(
          addresses.stream().<Callable<Boolean>>map(address -> () -> isProxy(host, address, thumbprint)).toList(),
          timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
    List<String> failing = new ArrayList<>();
    for (int i = 0; i < addresses.size(); i++) {
      String address = addresses.get(i).getAddress().getHostAddress();
      problem(results.get(i)).ifPresent(reason ->
          failing.add(IpAddress.parse(address).map(IpAddress::toString).orElse(address) + " (" + reason + ")"));
    }
    return failing.size() == addresses.size() ? new Probe(Reachability.NO_PROXY, List.of())
        : new Probe(Reachability.PROXY, failing.stream().sorted().toList());
  }

  private static Optional<String> problem(Future<Boolean> result) {
    return switch (result.state()) {
      case SUCCESS -> result.resultNow() ? Optional.empty() : Optional.of("another server responds");
      case FAILED -> Optional.of(OutboundClient.rootCause(result.exceptionNow()));
      case CANCELLED, RUNNING -> Optional.of("timeout");
    };
  }

  /** Proxies respond to any token with the account's thumbprint. Java's HTTP client cannot choose among a host's addresses. */
  private static boolean isProxy(String host, InetSocketAddress address, String thumbprint) throws IOException {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(address);
      socket.getOutputStream().write(HttpHead.request("GET", "/.well-known/acme-challenge/" + TOKEN).with("Host", host)
          .with("User-Agent", "swarmd").with("Connection", "close").encode());
      return HttpMessages.responses(ByteStreams.limit(socket.getInputStream(), MAX_RESPONSE_BYTES)).next()
          .filter(response -> response.body().equals(StandardCharsets.UTF_8.encode(TOKEN + "." + thumbprint))).isPresent();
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
