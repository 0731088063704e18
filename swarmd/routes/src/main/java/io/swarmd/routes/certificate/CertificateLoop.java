package io.swarmd.routes.certificate;

import com.google.protobuf.Message;
import io.swarmd.api.Secret;
import io.swarmd.api.Task;
import io.swarmd.api.v1.DoorKeys;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.IssuedChain;
import io.swarmd.loop.Backoff;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.route.HostNames;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.model.time.WireTime;
import io.swarmd.routes.certificate.HostAuthorities.Account;
import io.swarmd.routes.certificate.HostAuthorities.Failure;
import io.swarmd.routes.certificate.HostAuthorities.Probe;
import io.swarmd.routes.certificate.HostAuthorities.Reachability;
import io.swarmd.routes.certificate.HostAuthorities.Window;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.backup.Drill;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.CallResult;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.route.RouteHost;
import io.swarmd.store.route.RouteTable;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Obtains and renews the certificate of each route host (docs/reference/route-certificates.md). The keys are hosts. A host has
 * at most one call in flight, which completes outside the loop and then wakes it. An order is stored with its key before the CA
 * may issue anything, so a new leader finishes the same order.
 */
public final class CertificateLoop extends Reconciler<String> {

  private static final Logger log = LoggerFactory.getLogger(CertificateLoop.class);
  /** The key for work not specific to a host. */
  private static final String TABLE = "";
  /** The name in the default certificate, which must not reveal a host. */
  private static final String DEFAULT_NAME = "default.invalid";
  private static final int MAX_CALLS = 4;
  private static final CallPolicy CA_CALL = CallPolicy.withTimeout(Duration.ofMinutes(5));
  /** A stack that is deployed again needs no new order. */
  private static final Duration RETENTION = Duration.ofDays(30);
  private static final Backoff POLL_BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));
  /** Some CAs ask for a day, which would outlast the order. */
  private static final Duration MAX_REQUESTED_POLL_INTERVAL = Duration.ofMinutes(10);
  private static final int MAX_QUERY_RETRIES = 4;
  private static final Duration DEFAULT_QUERY_INTERVAL = Duration.ofHours(6);
  private static final Duration MIN_QUERY_INTERVAL = Duration.ofHours(1);
  private static final Duration MAX_QUERY_INTERVAL = Duration.ofDays(1);

  private final HostAuthorities authorities;
  private final Map<String, AsyncCall<?>> calls = new HashMap<>();
  private final Map<String, Progress> hosts = new HashMap<>();
  private final SequencedSet<String> waitingForCall = new LinkedHashSet<>();
  /** The hosts with TLS. */
  private Map<String, RouteHost> wanted = Map.of();
  private boolean hasRoutes;
  private DoorSettings settings = DoorSettings.getDefaultInstance();
  private boolean hasProxy;
  private boolean hasTable;

  /** Leader-local state of a host. A new leader queries again. */
  private static final class Progress {
    /** Written until the secret's version changes. If another writer changed it, the step is repeated. */
    Optional<HostCertificate> result = Optional.empty();
    long resultVersion;
    Optional<Probe> reach = Optional.empty();
    Instant polledAt = Instant.EPOCH;
    Instant pollAt = Instant.EPOCH;
    Duration pollDelay = POLL_BACKOFF.initial();
    Instant nextQueryAt = Instant.EPOCH;
    int queryRetries;

    void pollLater(Instant now) {
      polledAt = now;
      pollAt = now.plus(pollDelay);
      pollDelay = POLL_BACKOFF.next(pollDelay);
    }

    void queryLater(Optional<Instant> requested, Instant now) {
      queryRetries = 0;
      nextQueryAt = clamp(requested.orElse(now.plus(DEFAULT_QUERY_INTERVAL)), now.plus(MIN_QUERY_INTERVAL),
          now.plus(MAX_QUERY_INTERVAL));
    }

    /** RFC 9773, 4.3.3. */
    void queryFailed(Failure failure, Instant now) {
      if (failure.endsOrder() || failure.retryAt().isPresent() || queryRetries == MAX_QUERY_RETRIES) {
        queryLater(failure.retryAt(), now);
      } else {
        nextQueryAt = now.plus(Duration.ofMinutes(1L << queryRetries++));
      }
    }
  }

  public CertificateLoop(HostAuthorities authorities) {
    this.authorities = authorities;
  }

  @Override
  public String name() {
    return "route-certificates";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.SERVICE, Table.SECRET, Table.NETWORK, Table.RESOURCE, Table.TASK).lookingUp(Table.EXTENSION);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return change.object() instanceof Task task ? RouteProxy.is(task)
        : ProxySecrets.is(change.object()) || RouteTable.isChangedBy(change, after);
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    hosts.clear();
    waitingForCall.clear();
    calls.values().forEach(AsyncCall::cancel);
    calls.clear();
    wanted = Map.of();
    enqueue(TABLE);
    view.byIdPrefix(Table.SECRET, ProxySecrets.HOST_PREFIX)
        .forEach(stored -> ProxySecrets.hostOf(stored.getId()).ifPresent(this::enqueue));
    hasTable = false;
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (isWokenBy(change, after)) {
      enqueue(ProxySecrets.hostOf(change.id()).orElse(TABLE));
      if (change.id().equals(ProxySecrets.KEYS)) {
        wanted.keySet().forEach(this::enqueue);
      }
      ProxySecrets.hostOf(change.id()).filter(HostNames::isWildcard).ifPresent(this::enqueueCoveredBy);
    }
  }

  private void enqueueCoveredBy(String wildcard) {
    wanted.values().stream().filter(host -> host.wildcard().equals(Optional.of(wildcard))).forEach(host -> enqueue(host.name()));
  }

  private static Instant clamp(Instant time, Instant earliest, Instant latest) {
    return Collections.max(List.of(earliest, Collections.min(List.of(time, latest))));
  }

  private void release(String host) {
    if (!calls.containsKey(host)) {
      return;
    }
    calls.remove(host).cancel();
    // One of them may no longer need its call, so all try again.
    waitingForCall.forEach(this::enqueue);
    waitingForCall.clear();
  }

  @Override
  protected void reconcile(String host, StoreView view, Instant now) {
    Optional<Secret> keys = view.get(Table.SECRET, ProxySecrets.KEYS);
    // While the settings are unreadable this throws, so no certificate is retired as unused.
    if (host.equals(TABLE) || !hasTable) {
      readTable(view);
    }
    if (host.equals(TABLE)) {
      if (hasRoutes) {
        renewDefaultCertificate(keys.isPresent() ? ProxySecrets.keys(keys) : authorities.newKeys(now), view, now);
      }
    } else if (!wanted.containsKey(host)) {
      retire(host, view, now);
    } else if (keys.isPresent()) {
      new Host(host, view, new Account(settings, ProxySecrets.keys(keys)), now).advance();
    }
  }

  private void renewDefaultCertificate(DoorKeys keys, StoreView view, Instant now) {
    Instant renewal = OrderRules.defaultRenewal(keys.getDefaultCertificate());
    if (now.isBefore(renewal)) {
      enqueueAt(TABLE, renewal);
    } else {
      IssuedChain renewed = authorities.signLocally(keys, DEFAULT_NAME, now);
      store(TABLE, ProxySecrets.KEYS, keys.toBuilder().setDefaultCertificate(renewed).build(), view);
    }
  }

  private void readTable(StoreView view) {
    RouteTable table = RouteTable.of(view);
    Map<String, RouteHost> before = wanted;
    boolean hadProxy = hasProxy;
    wanted = new TreeMap<>(table.hosts());
    hasRoutes = !wanted.isEmpty();
    wanted.values().removeIf(host -> !host.hasTls());
    hasTable = true;
    hasProxy = RouteTable.proxy(view).stream().flatMap(proxy -> view.find(Index.TASK_BY_SERVICE, proxy.getId()).stream())
        .anyMatch(RouteProxy::isOpen);
    boolean concernsAll = hasProxy != hadProxy || !table.settings().equals(settings);
    if (!table.settings().getAcmeEmail().equals(settings.getAcmeEmail())) {
      // Any call to the CA updates the account.
      hosts.values().forEach(progress -> progress.nextQueryAt = Instant.EPOCH);
    }
    settings = table.settings();
    before.keySet().stream().filter(host -> !wanted.containsKey(host)).forEach(this::enqueue);
    wanted.forEach((name, host) -> {
      RouteHost old = before.get(name);
      if (concernsAll || old == null || !old.certificate().equals(host.certificate())
          || !old.wildcard().equals(host.wildcard())) {
        enqueue(name);
      }
    });
  }

  private void retire(String host, StoreView view, Instant now) {
    String id = ProxySecrets.idOf(host);
    Optional<Secret> secret = view.get(Table.SECRET, id);
    HostCertificate stored = ProxySecrets.certificate(secret);
    hosts.remove(host);
    release(host);
    if (secret.isEmpty()) {
      return;
    }
    Instant end = WireTime.instant(stored.getUnusedSince()).plus(RETENTION);
    boolean isWorthKeeping = stored.hasOrderedAt() || stored.hasPreferred();
    if (!isWorthKeeping || (stored.hasUnusedSince() && !now.isBefore(end))) {
      write(host, new Unit(id, Records.deleting(view, Table.SECRET, id)));
    } else if (stored.hasUnusedSince()) {
      enqueueAt(host, end);
    } else {
      store(host, id, stored.toBuilder().setUnusedSince(WireTime.timestamp(now)).build(), view);
    }
  }

  private void store(String key, String id, Message content, StoreView view) {
    write(key, new Unit(id, Records.putting(view, Table.SECRET, InternalSecrets.with(id, content, view.get(Table.SECRET, id)))));
  }

  /** One reconciliation of a routed host. */
  private final class Host {
    private final String name;
    private final StoreView view;
    private final HostCertificate stored;
    private final long version;
    private final Account account;
    private final Progress progress;
    private final Instant now;

    Host(String name, StoreView view, Account account, Instant now) {
      this.name = name;
      this.view = view;
      Optional<Secret> secret = view.get(Table.SECRET, ProxySecrets.idOf(name));
      this.stored = ProxySecrets.certificate(secret);
      this.version = secret.map(Table.SECRET::version).orElse(0L);
      this.account = account;
      this.progress = hosts.computeIfAbsent(name, _ -> new Progress());
      this.now = now;
    }

    /** A change of the certificate's source does not wait for a call in flight, as the source may be gone by then. */
    void advance() {
      RouteHost host = wanted.get(name);
      CertificateChoice choice = new CertificateChoice(authorities::isSystemTrusted, now);
      progress.result = progress.result.filter(result -> progress.resultVersion == version && !result.equals(stored));
      HostCertificate current = progress.result.orElse(stored).toBuilder().setHost(name).clearUnusedSince().build();
      HostCertificate next = host.hasManagedCertificate() ? choice.apply(upToDate(current), wildcardCertificate())
          : withCopy(current, host);
      if (!next.equals(stored)) {
        store(name, ProxySecrets.idOf(name), next, view);
        return;
      }
      if (!host.hasManagedCertificate()) {
        return;
      }
      choice.nextReview(stored).ifPresent(at -> enqueueAt(name, at));
      if (RouteHost.isLocal(stored.getIssued())) {
        enqueueAt(name, OrderRules.defaultRenewal(stored.getIssued()));
      }
      if (OrderRules.isWaiting(stored, now)) {
        enqueueAt(name, WireTime.instant(stored.getNextTry()));
      }
      // A drill would change the original's DNS records, and use up its account's limits.
      if (!HostNames.isLocal(name) && !stored.getCovered() && !calls.containsKey(name) && !Drill.isDrill(view)) {
        nextCall();
      }
    }

    /** The copy is served once {@code cert=} is removed, even if its secret is deleted too. */
    private static HostCertificate withCopy(HostCertificate current, RouteHost host) {
      return host.ownCertificate().map(own -> OrderRules.withoutAttempt(current).clearCovered().setPreferred(own).build())
          .orElse(current);
    }

    private Optional<IssuedChain> wildcardCertificate() {
      return wanted.get(name).wildcard()
          .flatMap(wildcard -> UnreadableRecordException.skipping(() -> wanted.get(wildcard).served(view)))
          .flatMap(served -> served);
    }

    /** Hosts that are deployed with their wildcard wait for its first attempt, as CAs limit the certificates of a domain. */
    private boolean awaitsWildcard() {
      return wanted.get(name).wildcard().filter(wildcard -> wanted.get(wildcard).hasManagedCertificate())
          .filter(wildcard -> !HostNames.isLocal(wildcard)).map(wildcard -> view.get(Table.SECRET, ProxySecrets.idOf(wildcard)))
          .flatMap(secret -> UnreadableRecordException.skipping(() -> ProxySecrets.certificate(secret)))
          .filter(wildcard -> wildcard.getFailures() == 0 && OrderRules.isDue(wildcard, now)).isPresent();
    }

    /** Needs no server: a locally signed certificate is the fallback, and changing the CA resets the failures. */
    private HostCertificate upToDate(HostCertificate current) {
      String url = ProxySecrets.acmeUrl(settings);
      HostCertificate.Builder next =
          current.getAcmeUrl().equals(url) ? current.toBuilder() : OrderRules.withoutAttempt(current).setAcmeUrl(url);
      if (RouteHost.isLocal(current.getIssued()) && !now.isBefore(OrderRules.defaultRenewal(current.getIssued()))) {
        next.setIssued(authorities.signLocally(account.keys(), name, now));
      }
      return next.build();
    }

    private void nextCall() {
      if (!stored.getOrderUrl().isEmpty()) {
        if (!OrderRules.isWaiting(stored, now)) {
          poll(this::finish);
        }
      } else if (!OrderRules.isDue(stored, now)) {
        watchWindow();
      } else if (OrderRules.usesDns(stored, settings)) {
        if (!OrderRules.isWaiting(stored, now)) {
          order(stored);
        }
      } else if (hasProxy && !awaitsWildcard() && OrderRules.waitsOnlyForName(stored, now)) {
        progress.reach.ifPresentOrElse(this::orderIfReached, () -> poll(this::checkReachability));
      }
    }

    /** An attempt that is due, including by {@code route retry}, does not wait for the next poll. */
    private void poll(Runnable call) {
      boolean isTry = stored.hasNextTry() && !OrderRules.isWaiting(stored, now)
          && WireTime.instant(stored.getNextTry()).isAfter(progress.polledAt);
      if (isTry || !now.isBefore(progress.pollAt)) {
        call.run();
      } else {
        enqueueAt(name, progress.pollAt);
      }
    }

    private void checkReachability() {
      call(stored, () -> authorities.checkReachability(account, name), (reach, at) -> {
        progress.pollLater(at);
        progress.reach = Optional.of(reach);
        return stored;
      });
    }

    private void orderIfReached(Probe probe) {
      Reachability reach = probe.reach();
      if (!OrderRules.shouldOrder(stored, reach, now)) {
        progress.reach = Optional.empty();
        HostCertificate next = OrderRules.unreached(stored, reach, now);
        if (reach == Reachability.NO_ADDRESS && OrderRules.canFallBack(stored, settings)) {
          next = OrderRules.isWaiting(stored, now) ? stored : OrderRules.fallingBack(next, next.getError(), now);
        }
        if (!next.equals(stored)) {
          store(name, ProxySecrets.idOf(name), next, view);
        }
        enqueueAt(name, progress.pollAt);
      } else if (order(OrderRules.probed(stored, probe))) {
        progress.reach = Optional.empty();
      }
    }

    private boolean order(HostCertificate from) {
      return call(from, () -> authorities.order(account, from), (order, at) -> {
        progress.pollDelay = POLL_BACKOFF.initial();
        progress.pollAt = at;
        return OrderRules.ordered(from, order, at);
      });
    }

    private void finish() {
      call(stored, () -> authorities.finish(account, stored), (state, at) -> {
        progress.pollLater(at);
        progress.pollAt = clamp(state.pollAt().orElse(at), progress.pollAt, at.plus(MAX_REQUESTED_POLL_INTERVAL));
        state.issued().ifPresent(chain -> {
          log.info("{} has a new certificate, valid until {}", name, WireTime.instant(chain.getNotAfter()));
          // A CA that wants each new certificate renewed at once gets no more than one order an hour.
          progress.nextQueryAt = at.plus(MIN_QUERY_INTERVAL);
        });
        return OrderRules.finished(stored, state.issued(), at);
      });
    }

    /** Keeps the stored time if there is no response. */
    private void watchWindow() {
      if (now.isBefore(progress.nextQueryAt)) {
        enqueueAt(name, Collections.min(List.of(progress.nextQueryAt, WireTime.instant(stored.getRenewAt()))));
        return;
      }
      call(() -> authorities.window(account, stored.getIssued()), (window, at) -> {
        progress.queryLater(window.flatMap(Window::nextQueryAt), at);
        return window.map(given -> OrderRules.inWindow(stored, given)).orElse(stored);
      }, (failure, at) -> {
        progress.queryFailed(failure, at);
        return stored;
      });
    }

    private <T> boolean call(HostCertificate from, Supplier<CompletableFuture<T>> start,
        BiFunction<T, Instant, HostCertificate> result) {
      return call(start, result, (failure, at) -> failed(from, failure, at));
    }

    /**
     * Returns false if the host has to wait for other calls.
     *
     * @param result runs on the loop
     */
    private <T> boolean call(Supplier<CompletableFuture<T>> start, BiFunction<T, Instant, HostCertificate> result,
        BiFunction<Failure, Instant, HostCertificate> onFailure) {
      if (calls.size() >= MAX_CALLS) {
        waitingForCall.add(name);
        return false;
      }
      AsyncCall<T> call = newCall(name, CA_CALL);
      calls.put(name, call);
      call.start(now, start, (outcome, at) -> {
        release(name);
        progress.resultVersion = version;
        progress.result = Optional.of(switch (outcome) {
          case CallResult.Succeeded(T value) -> result.apply(value, at);
          case CallResult.Failed(Throwable cause) ->
              onFailure.apply(cause instanceof Failure own ? own : new Failure(cause.toString(), true, Optional.empty()), at);
          // The order is kept, because the CA may have issued the certificate.
          case CallResult.Unknown(_) -> onFailure.apply(new Failure("the CA does not respond", false, Optional.empty()), at);
        });
      });
      return true;
    }

    private HostCertificate failed(HostCertificate from, Failure known, Instant at) {
      if (known instanceof HostAuthorities.ChallengeFailure && OrderRules.canFallBack(from, settings)) {
        return OrderRules.fallingBack(from, known.getMessage(), at);
      }
      log.warn("cannot obtain a certificate for {}: {}", name, known.getMessage());
      return OrderRules.failed(from, known, at);
    }
  }
}
