package io.swarmd.simulation.certificate;

import io.swarmd.api.v1.DoorKeys;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.IssuedChain;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.route.HostNames;
import io.swarmd.model.time.WireTime;
import io.swarmd.routes.certificate.HostAuthorities;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The public CA of a simulated cluster, which outlives its managers. Its certificates are texts without a signature. */
public final class SimulatedAcme implements HostAuthorities {

  private static final Duration LIFETIME = Duration.ofDays(45);
  private static final Duration LOCAL_LIFETIME = Duration.ofDays(90);

  private final Environment environment;
  private final Map<String, Probe> names = new HashMap<>();
  private final List<Instant> orders = new ArrayList<>();
  /** Keyed by order URL; empty while the CA is processing the order. */
  private final Map<String, Optional<IssuedChain>> issued = new HashMap<>();
  private final Map<String, Instant> earlyWindows = new HashMap<>();
  private Optional<EventLoop> loop = Optional.empty();
  private Optional<Failure> failure = Optional.empty();
  private Duration latency = Duration.ofMillis(300);
  private boolean passesHttp = true;
  private boolean passesDns = true;

  public SimulatedAcme(Environment environment) {
    this.environment = environment;
  }

  /** Sets the reachability of a host name. By default it leads to a proxy. */
  public void setReach(String host, Reachability reach, String... failingAddresses) {
    names.put(host, new Probe(reach, List.of(failingAddresses)));
  }

  public void setLatency(Duration ofEachCall) {
    latency = ofEachCall;
  }

  /** Sets which challenges the CA can validate. */
  public void passChallenges(boolean http, boolean dns) {
    passesHttp = http;
    passesDns = dns;
  }

  /** Makes all calls to the CA fail; empty to recover. */
  public void fail(Optional<Failure> cause) {
    failure = cause;
  }

  /** Moves the renewal windows of all current certificates to now, as a CA does before revoking them. */
  public void requestEarlyRenewal() {
    certificates().forEach(chain -> earlyWindows.put(chain.getPem(), environment.now()));
  }

  /** The times of all order requests, including failed ones. */
  public List<Instant> orders() {
    return List.copyOf(orders);
  }

  public List<IssuedChain> certificates() {
    return issued.values().stream().flatMap(Optional::stream).toList();
  }

  @Override
  public DoorKeys newKeys(Instant now) {
    return DoorKeys.newBuilder().setThumbprint("simulated").build();
  }

  @Override
  public IssuedChain signLocally(DoorKeys keys, String host, Instant now) {
    return chain(host, now, LOCAL_LIFETIME).build();
  }

  private static IssuedChain.Builder chain(String host, Instant now, Duration lifetime) {
    return IssuedChain.newBuilder().setPem(host + " " + now).setNotBefore(WireTime.timestamp(now))
        .setNotAfter(WireTime.timestamp(now.plus(lifetime)));
  }

  @Override
  public CompletableFuture<Probe> checkReachability(Account account, String host) {
    return CompletableFuture.completedFuture(names.getOrDefault(host, new Probe(Reachability.PROXY, List.of())));
  }

  @Override
  public CompletableFuture<Order> order(Account account, HostCertificate stored) {
    orders.add(environment.now());
    String url = "order-" + orders.size();
    return delayed(() -> new Order(url, "key", Duration.ZERO));
  }

  @Override
  public CompletableFuture<OrderState> finish(Account account, HostCertificate stored) {
    boolean usesDns = stored.getDnsFallback() || HostNames.isWildcard(stored.getHost());
    if (usesDns ? !passesDns : !passesHttp) {
      return CompletableFuture.failedFuture(new ChallengeFailure(usesDns ? "no TXT record" : "port 80 is closed"));
    }
    return delayed(() -> new OrderState(advance(stored), Optional.empty()));
  }

  private Optional<IssuedChain> advance(HostCertificate stored) {
    IssuedChain next = chain(stored.getHost(), environment.now(), LIFETIME).setAcmeUrl(stored.getAcmeUrl()).build();
    return issued.compute(stored.getOrderUrl(),
        (_, before) -> before == null ? Optional.empty() : before.or(() -> Optional.of(next)));
  }

  /** All CAs are trusted but staging ones. */
  @Override
  public boolean isSystemTrusted(IssuedChain chain) {
    return !chain.getAcmeUrl().contains("staging");
  }

  @Override
  public CompletableFuture<Optional<Window>> window(Account account, IssuedChain chain) {
    return delayed(() -> {
      Instant start = earlyWindows.getOrDefault(chain.getPem(), WireTime.instant(chain.getNotAfter())
          .minus(LIFETIME.dividedBy(3)));
      return Optional.of(new Window(start, start.plus(Duration.ofDays(1)), Optional.empty()));
    });
  }

  private <T> CompletableFuture<T> delayed(Supplier<T> response) {
    CompletableFuture<T> result = new CompletableFuture<>();
    loop = loop.or(() -> Optional.of(environment.newLoop("acme")));
    loop.orElseThrow().schedule(latency,
        () -> failure.ifPresentOrElse(result::completeExceptionally, () -> result.complete(response.get())));
    return result;
  }
}
