package io.swarmd.network.proxy;

import io.swarmd.api.v1.DoorCertificate;
import io.swarmd.api.v1.DoorConfig;
import io.swarmd.api.v1.DoorCounters;
import io.swarmd.api.v1.ProxyChecks;
import io.swarmd.api.v1.RouteCheck;
import io.swarmd.model.route.RouteChecks;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.time.WireTime;
import io.swarmd.network.proxy.ProxyPlan.Server;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks one proxy, its certificates and the ports of its tasks (docs/reference/route-status.md, 1). Not thread-safe. */
final class ProxyChecker {

  private static final int MAX_CONNECTIONS_PER_ROUND = 50;
  private static final int MAX_HANDSHAKES_PER_ROUND = 20;
  private static final String REPLACE = ": run \"docker service update --force " + RouteProxy.NAME + "\"";

  private final ProxyProbes probes;
  private final ProbeSchedule<DoorConfig> proxy = new ProbeSchedule<>(Duration.ofSeconds(5), 1);
  private final ProbeSchedule<DoorCertificate> certificates =
      new ProbeSchedule<>(Duration.ofMinutes(10), MAX_HANDSHAKES_PER_ROUND);
  private final ProbeSchedule<Server> ports = new ProbeSchedule<>(Duration.ofSeconds(10), MAX_CONNECTIONS_PER_ROUND);
  private final Map<String, ResponseStreak> streaks = new HashMap<>();
  /** Tried once, and only after failed requests, since a handshake leaves noise in the log of an HTTP server. */
  private final Map<Server, CompletableFuture<Boolean>> speaksTls = new HashMap<>();
  private ProxyPlan plan;
  private Map<String, String> problems = Map.of();
  private ProxyChecks checks = ProxyChecks.getDefaultInstance();
  private final AtomicBoolean outdated = new AtomicBoolean();

  ProxyChecker(ProxyProbes probes) {
    this.probes = probes;
  }

  /** @param routes the routes that HAProxy has, each with the reason why it cannot work, or an empty string */
  void configured(ProxyPlan written, Map<String, String> routes) {
    streaks.keySet().retainAll(routes.keySet());
    // The failures of earlier tasks say nothing about new ones.
    streaks.keySet().removeIf(name -> !written.servers().get(name).equals(plan.servers().get(name)));
    plan = written;
    problems = routes;
    Set<Server> servers = plan.servers().values().stream().flatMap(Set::stream).collect(Collectors.toSet());
    ports.setTargets(servers);
    speaksTls.keySet().retainAll(servers);
    proxy.setTargets(Set.of(plan.table().config().orElseThrow()));
    certificates.setTargets(Set.copyOf(plan.table().certificates().values()));
    outdated.set(true);
  }

  void counted(DoorCounters counters, long nowNanos) {
    counters.getRoutesList().stream().filter(route -> problems.containsKey(route.getName())).forEach(route -> {
      ResponseStreak before = streaks.getOrDefault(route.getName(), ResponseStreak.startingAt(route.getAnswersList()));
      ResponseStreak after = before.after(route.getAnswersList(), nowNanos);
      streaks.put(route.getName(), after);
      if (after.rejected()) {
        plan.servers().get(route.getName()).stream().filter(ports::hasEverPassed)
            .forEach(server -> speaksTls.computeIfAbsent(server, this::tryTls));
      }
      if (after.isFailing() != before.isFailing() || after.rejected() != before.rejected()
          || after.hasErrors() != before.hasErrors()) {
        outdated.set(true);
      }
    });
  }

  private CompletableFuture<Boolean> tryTls(Server server) {
    CompletableFuture<Boolean> result =
        CompletableFuture.supplyAsync(() -> probes.speaksTls(server), Thread::startVirtualThread).exceptionally(_ -> false);
    var _ = result.thenRun(() -> outdated.set(true));
    return result;
  }

  /** Runs one round of probes; blocks. */
  ProxyChecks check(long nowNanos) {
    boolean changed = proxy.run(probes::responds, nowNanos);
    changed |= certificates.run(expected -> probes.presents(expected, plan.table().config().orElseThrow()), nowNanos);
    changed |= ports.run(probes::accepts, nowNanos);
    if (outdated.getAndSet(false) || changed) {
      checks = summarize();
    }
    return checks;
  }

  /** Whether the next round has work left from this one. */
  boolean hasDueProbes(long nowNanos) {
    return proxy.hasDue(nowNanos) || certificates.hasDue(nowNanos) || ports.hasDue(nowNanos) || outdated.get()
        || !speaksTls.values().stream().allMatch(CompletableFuture::isDone);
  }

  private ProxyChecks summarize() {
    ProxyChecks.Builder all = ProxyChecks.newBuilder();
    for (String name : new TreeSet<>(problems.keySet())) {
      routeCheck(name).ifPresent(check -> all.putRoutes(name, check));
      ResponseStreak streak = streaks.getOrDefault(name, ResponseStreak.startingAt(List.of()));
      if (streak.isFailing()) {
        all.addFailing(name);
      }
      if (streak.hasErrors() || hasFailedProbe(name)) {
        all.putFailingSince(name, checks.getFailingSinceOrDefault(name, WireTime.timestamp(Instant.now())));
      }
      for (Server server : plan.servers().get(name)) {
        String key = RouteProxy.portKey(server.taskId(), server.port());
        if (streak.rejected() && speaksTls.containsKey(server) && speaksTls.get(server).getNow(false)) {
          all.putPorts(key, ProxyChecks.Port.EXPECTS_TLS);
        } else if (!all.containsPorts(key)) {
          portCheck(server).ifPresent(port -> all.putPorts(key, port));
        }
      }
    }
    return all.build();
  }

  private boolean hasFailedProbe(String route) {
    return !plan.servers().get(route).stream().flatMap(task -> ports.result(task).stream()).allMatch(ProbeResult.PASSED::equals);
  }

  private Optional<ProxyChecks.Port> portCheck(Server server) {
    return ports.result(server).map(result -> switch (result) {
      case PASSED, UNEXPECTED -> ProxyChecks.Port.OPEN;
      case REFUSED -> ports.hasEverPassed(server) ? ProxyChecks.Port.CLOSED : ProxyChecks.Port.REFUSED;
      case UNKNOWN -> ProxyChecks.Port.NO_RESPONSE;
    });
  }

  private Optional<RouteCheck> routeCheck(String name) {
    if (!problems.get(name).isEmpty()) {
      return Optional.of(RouteChecks.failed(problems.get(name)));
    }
    if (plan.servers().get(name).stream().flatMap(task -> ports.result(task).stream()).anyMatch(ProbeResult.UNEXPECTED::equals)) {
      return Optional.of(RouteChecks.failed("a task does not speak HTTP/2 without TLS: remove h2c from the route"));
    }
    Optional<ProbeResult> http = proxy.result(plan.table().config().orElseThrow());
    if (!http.equals(Optional.of(ProbeResult.PASSED)) || plan.table().routes().get(name).getPlain()) {
      return http.map(result -> verdict(result, "the proxy does not answer HTTP requests"));
    }
    String host = name.split("/", 2)[0];
    return Stream.of(host, host.replaceFirst("^[^.]+", "*")).map(plan.table().certificates()::get).filter(Objects::nonNull)
        .findFirst().flatMap(certificates::result)
        .map(result -> verdict(result, "the proxy does not present the expected certificate"));
  }

  private static RouteCheck verdict(ProbeResult result, String unexpected) {
    return switch (result) {
      case PASSED -> RouteChecks.ok("");
      case REFUSED -> RouteChecks.failed("the proxy refuses connections" + REPLACE);
      case UNEXPECTED -> RouteChecks.failed(unexpected + REPLACE);
      case UNKNOWN -> RouteChecks.unknown("the proxy did not respond in time");
    };
  }
}
