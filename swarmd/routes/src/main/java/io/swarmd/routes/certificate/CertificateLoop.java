package io.swarmd.routes.certificate;

import com.google.protobuf.Message;
import io.swarmd.api.Secret;
import io.swarmd.api.Task;
import io.swarmd.api.v1.DoorKeys;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.model.route.HostNames;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.model.time.WireTime;
import io.swarmd.routes.certificate.HostAuthorities.Account;
import io.swarmd.routes.certificate.HostAuthorities.Failure;
import io.swarmd.routes.certificate.HostAuthorities.Reachability;
import io.swarmd.routes.certificate.HostAuthorities.Window;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.CallResult;
import io.swarmd.store.control.Reconciler;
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
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Obtains and renews the certificate of each route host (docs/reference/routes.md, 4). The keys are hosts. A host has at most one
 * call in flight, which completes outside the loop and then wakes it. An order is stored with its key before the CA may issue
 * anything, so a new leader finishes the same order.
 */
public final class CertificateLoop extends Reconciler<String> {

  private static final Logger log = LoggerFactory.getLogger(CertificateLoop.class);
  /** The key for work not specific to a host. */
  private static final String TABLE = "";
  private static final int MAX_CALLS = 4;
  private static final CallPolicy CA_CALL = CallPolicy.withTimeout(Duration.ofMinutes(5));
  /** A stack that is deployed again needs no new order. */
  private static final Duration RETENTION = Duration.ofDays(30);
  private static final Duration MIN_POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MAX_POLL_INTERVAL = Duration.ofMinutes(1);
  private static final Duration DEFAULT_QUERY_INTERVAL = Duration.ofHours(6);
  private static final Duration MIN_QUERY_INTERVAL = Duration.ofHours(1);
  private static final Duration MAX_QUERY_INTERVAL = Duration.ofDays(1);

  private final HostAuthorities authorities;
  private final Map<String, AsyncCall<?>> calls = new HashMap<>();
  private final Map<String, Progress> hosts = new HashMap<>();
  private final SequencedSet<String> waitingForCall = new LinkedHashSet<>();
  private Set<String> wanted = Set.of();
  private DoorSettings settings = DoorSettings.getDefaultInstance();
  private boolean hasProxy;
  private boolean hasTable;

  /** Leader-local state of a host. A new leader queries again. */
  private static final class Progress {
    /** Written until the secret's version changes. If another writer changed it, the step is repeated. */
    Optional<HostCertificate> result = Optional.empty();
    long resultVersion;
    Optional<Reachability> reach = Optional.empty();
    Instant polledAt = Instant.EPOCH;
    Instant pollAt = Instant.EPOCH;
    Duration pollDelay = MIN_POLL_INTERVAL;
    Instant nextQueryAt = Instant.EPOCH;

    void pollLater(Instant now) {
      polledAt = now;
      pollAt = now.plus(pollDelay);
      pollDelay = Collections.min(List.of(pollDelay.multipliedBy(2), MAX_POLL_INTERVAL));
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
    return Interest.in(Table.SERVICE, Table.SECRET, Table.NETWORK, Table.RESOURCE, Table.TASK);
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
    wanted = Set.of();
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
        wanted.forEach(this::enqueue);
      }
    }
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
      if (keys.isEmpty() && !wanted.isEmpty()) {
        store(TABLE, ProxySecrets.KEYS, authorities.newKeys(now), view);
      }
    } else if (!wanted.contains(host)) {
      retire(host, view, now);
    } else if (keys.isPresent()) {
      new Host(host, view, new Account(settings, ProxySecrets.keys(keys)), now).advance();
    }
  }

  private void readTable(StoreView view) {
    RouteTable table = RouteTable.of(view);
    Set<String> before = wanted;
    boolean hadProxy = hasProxy;
    Set<String> ordered = new TreeSet<>();
    table.certificates().forEach((host, secret) -> {
      if (secret.isEmpty()) {
        ordered.add(host);
      }
    });
    wanted = ordered;
    hasTable = true;
    hasProxy = RouteTable.proxy(view).stream().flatMap(proxy -> view.find(Index.TASK_BY_SERVICE, proxy.getId()).stream())
        .anyMatch(RouteProxy::isOpen);
    boolean concernsAll = hasProxy != hadProxy || !table.settings().equals(settings);
    settings = table.settings();
    before.stream().filter(host -> !ordered.contains(host)).forEach(this::enqueue);
    ordered.stream().filter(host -> concernsAll || !before.contains(host)).forEach(this::enqueue);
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
    if (!stored.hasOrderedAt() || (stored.hasUnusedSince() && !now.isBefore(end))) {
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

    void advance() {
      if (calls.containsKey(name)) {
        return;
      }
      progress.result = progress.result.filter(result -> progress.resultVersion == version && !result.equals(stored));
      HostCertificate next = progress.result.orElseGet(() -> upToDate(account.keys()));
      if (!next.equals(stored)) {
        store(name, ProxySecrets.idOf(name), next, view);
        return;
      }
      if (stored.getIssued().getAcmeUrl().isEmpty()) {
        enqueueAt(name, OrderRules.defaultRenewal(stored.getIssued()));
      }
      if (OrderRules.isWaiting(stored, now)) {
        enqueueAt(name, WireTime.instant(stored.getNextTry()));
      }
      if (!HostNames.isLocal(name)) {
        nextCall();
      }
    }

    /** Needs no server: a locally signed certificate is the fallback, and changing the CA resets the failures. */
    private HostCertificate upToDate(DoorKeys keys) {
      String url = ProxySecrets.acmeUrl(settings);
      HostCertificate.Builder next = stored.toBuilder().setHost(name).clearUnusedSince();
      if (!stored.getAcmeUrl().equals(url)) {
        next.setAcmeUrl(url).clearOrderUrl().clearOrderKey().clearFailures().clearError().clearNextTry().clearRateLimited();
      }
      if (!stored.hasIssued()
          || (stored.getIssued().getAcmeUrl().isEmpty() && !now.isBefore(OrderRules.defaultRenewal(stored.getIssued())))) {
        next.setIssued(authorities.signLocally(keys, name, now));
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
      } else if (HostNames.isWildcard(name)) {
        if (!OrderRules.isWaiting(stored, now)) {
          order(stored);
        }
      } else if (hasProxy && OrderRules.waitsOnlyForName(stored, now)) {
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

    private void orderIfReached(Reachability reach) {
      if (!OrderRules.shouldOrder(stored, reach, now)) {
        progress.reach = Optional.empty();
        HostCertificate next = OrderRules.unreached(stored, reach, now);
        if (!next.equals(stored)) {
          store(name, ProxySecrets.idOf(name), next, view);
        }
        enqueueAt(name, progress.pollAt);
      } else if (order(stored.toBuilder().setUnreached(reach != Reachability.PROXY).build())) {
        progress.reach = Optional.empty();
      }
    }

    private boolean order(HostCertificate from) {
      return call(from, () -> authorities.order(account, from), (order, at) -> {
        progress.pollDelay = MIN_POLL_INTERVAL;
        progress.pollAt = at;
        return OrderRules.ordered(from, order, at);
      });
    }

    private void finish() {
      call(stored, () -> authorities.finish(account, stored), (issued, at) -> {
        progress.pollLater(at);
        issued.ifPresent(chain -> {
          log.info("{} has a new certificate, valid until {}", name, WireTime.instant(chain.getNotAfter()));
          // A CA that wants each new certificate renewed at once gets no more than one order an hour.
          progress.nextQueryAt = at.plus(MIN_QUERY_INTERVAL);
        });
        return OrderRules.finished(stored, issued, at);
      });
    }

    /** Keeps the stored time if there is no response. */
    private void watchWindow() {
      if (now.isBefore(progress.nextQueryAt)) {
        enqueueAt(name, Collections.min(List.of(progress.nextQueryAt, WireTime.instant(stored.getRenewAt()))));
        return;
      }
      call(stored, () -> authorities.window(account, stored.getIssued()).exceptionally(_ -> Optional.empty()), (window, at) -> {
        Instant asked = window.flatMap(Window::nextQueryAt).orElse(at.plus(DEFAULT_QUERY_INTERVAL));
        progress.nextQueryAt =
            Collections.max(List.of(at.plus(MIN_QUERY_INTERVAL), Collections.min(List.of(asked, at.plus(MAX_QUERY_INTERVAL)))));
        return window.map(given -> OrderRules.inWindow(stored, given)).orElse(stored);
      });
    }

    /**
     * Returns false if the host has to wait for other calls.
     *
     * @param result runs on the loop
     */
    private <T> boolean call(HostCertificate from, Supplier<CompletableFuture<T>> start,
        BiFunction<T, Instant, HostCertificate> result) {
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
          case CallResult.Failed(Throwable cause) -> failed(from, cause, at);
          // The order is kept, because the CA may have issued the certificate.
          case CallResult.Unknown(_) -> failed(from, new Failure("the CA does not respond", false, Optional.empty()), at);
        });
      });
      return true;
    }

    private HostCertificate failed(HostCertificate from, Throwable cause, Instant at) {
      Failure known = cause instanceof Failure own ? own : new Failure(cause.toString(), true, Optional.empty());
      log.warn("cannot obtain a certificate for {}: {}", name, known.getMessage());
      return OrderRules.failed(from, known, at);
    }
  }
}
