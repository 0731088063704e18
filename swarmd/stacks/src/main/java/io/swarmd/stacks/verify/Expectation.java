package io.swarmd.stacks.verify;

import com.google.common.collect.Sets;
import io.swarmd.api.v1.DeployStep.Baseline;
import io.swarmd.api.v1.DeployStep.Response;
import io.swarmd.api.v1.StackRevisionOrBuilder;
import io.swarmd.model.route.Route;
import io.swarmd.model.stack.HttpStatuses;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.stacks.verify.Finding.Kind;
import io.swarmd.store.rules.Requests;
import io.swarmd.store.rules.ServiceTraits;
import io.swarmd.store.stack.TaskProbes.Served;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What the tasks of a new version must serve, because the old ones did. Pure.
 *
 * @param responses the requests, each with the status that it must not be worse than; 0 allows all below 500
 * @param needsAnyPort whether they must listen at all
 * @param fixedPorts all declared ports, if the old tasks lacked some; a version that listens on these needs no others
 * @param optionalPorts the old tasks listened on them, but nothing shows that clients use them
 */
public record Expectation(Set<Integer> ports, List<Response> responses, boolean needsAnyPort, Set<Integer> fixedPorts,
    Set<Integer> optionalPorts) {

  /** How much a version may differ from the one that it replaces. */
  public enum Tolerance {
    NONE,
    /** The baseline is of a version that may listen on wrong ports, and serve other pages. */
    ROLLBACK,
    ACCEPTED_CHANGES;

    public static Tolerance of(StackRevisionOrBuilder revision) {
      if (revision.getAcceptsChanges()) {
        return ACCEPTED_CHANGES;
      }
      return StackRecord.goesBack(revision) ? ROLLBACK : NONE;
    }
  }

  public static Expectation of(Baseline old, ServiceTraits next, Tolerance tolerance) {
    Set<Integer> declared = next.declaredPorts();
    List<Integer> dropped = old.getPortsList().stream()
        .filter(port -> old.getDeclaredPortsList().contains(port) && !declared.contains(port)).toList();
    List<Integer> added =
        declared.stream().filter(port -> !dropped.isEmpty() && !old.getDeclaredPortsList().contains(port)).toList();
    Set<Integer> all = new TreeSet<>(old.getPortsList());
    dropped.forEach(all::remove);
    all.addAll(added);
    Set<Integer> ports = new TreeSet<>(usedPorts(all, declared));
    if (tolerance != Tolerance.NONE) {
      ports.retainAll(declared);
    }
    Map<Integer, Integer> moved =
        dropped.size() == 1 && added.size() == 1 ? Map.of(dropped.getFirst(), added.getFirst()) : Map.of();
    List<Response> responses = responses(old, next, moved, tolerance).stream()
        .filter(response -> !response.getRoute().isEmpty() || ports.contains(response.getPort())).toList();
    boolean wasBroken = !old.getPortsList().containsAll(old.getDeclaredPortsList());
    Set<Integer> optional = tolerance == Tolerance.NONE ? Sets.difference(all, ports).immutableCopy() : Set.of();
    boolean needsAnyPort = tolerance != Tolerance.NONE && !all.isEmpty();
    return new Expectation(ports, responses, needsAnyPort, wasBroken ? declared : Set.of(), optional);
  }

  /** Next to a declared port, others are often those of debuggers or metrics. */
  static List<Integer> usedPorts(Collection<Integer> listening, Set<Integer> declared) {
    List<Integer> used = listening.stream().filter(declared::contains).toList();
    return used.isEmpty() ? List.copyOf(listening) : used;
  }

  private static List<Response> responses(Baseline old, ServiceTraits next, Map<Integer, Integer> moved, Tolerance tolerance) {
    if (tolerance == Tolerance.ACCEPTED_CHANGES) {
      return List.of();
    }
    Set<String> routes = next.routes().stream().map(Route::name).collect(Collectors.toSet());
    List<Response> known = old.getResponsesCount() > 0 ? old.getResponsesList()
        : old.getRoutesList().stream().map(route -> Response.newBuilder().setRoute(route).build()).toList();
    return known.stream().filter(response -> response.getRoute().isEmpty() || routes.contains(response.getRoute()))
        .map(response -> response.toBuilder().setPort(moved.getOrDefault(response.getPort(), response.getPort()))
            .setStatus(tolerance == Tolerance.NONE ? response.getStatus() : 0).build()).toList();
  }

  static boolean isSuccess(Response response) {
    return HttpStatuses.isSuccess(response.getStatus());
  }

  boolean isEmpty() {
    return ports.isEmpty() && responses.isEmpty() && !needsAnyPort;
  }

  Finding evaluate(Served served) {
    boolean isFixed = !fixedPorts.isEmpty() && served.ports().containsAll(fixedPorts);
    Optional<Integer> missing = ports.stream().filter(port -> !isFixed && !served.ports().contains(port)).findFirst();
    if (missing.isPresent()) {
      return new Finding(Kind.NOT_LISTENING, notListening(missing.get(), served.ports()), 0, "", missing.get());
    }
    if (needsAnyPort && served.ports().isEmpty()) {
      return new Finding(Kind.NOT_LISTENING, "listens on no port");
    }
    return responses.stream().filter(expected -> !expected.getRoute().isEmpty() || served.ports().contains(expected.getPort()))
        .map(expected -> evaluate(expected, served)).max(Comparator.comparing(Finding::kind)).orElse(Finding.WORKS);
  }

  private static Finding evaluate(Response expected, Served served) {
    String key = Requests.key(expected);
    Integer status = served.statuses().get(key);
    if (status == null) {
      return expected.getUnanswered() ? Finding.WORKS : new Finding(Kind.UNKNOWN, "does not respond " + where(expected));
    }
    if (HttpStatuses.isNoWorse(status, expected.getStatus())) {
      return Finding.WORKS;
    }
    return new Finding(HttpStatuses.isNotYet(status) ? Kind.UNAVAILABLE : Kind.WRONG,
        "responds " + where(expected) + " with status " + status, status, served.bodies().getOrDefault(key, ""), 0);
  }

  static String notListening(int port, Set<Integer> listening) {
    return "does not listen on port " + port + (listening.isEmpty() ? "" : ", only on " + list(listening));
  }

  private static String where(Response request) {
    String path = request.getPath().isEmpty() ? "" : " at " + request.getPath();
    return (request.getRoute().isEmpty() ? "on " : "to ") + Requests.key(request) + path;
  }

  /** What a working task lacks nevertheless. */
  Optional<String> remark(Served served) {
    Set<Integer> missing = Sets.difference(optionalPorts, served.ports());
    return missing.isEmpty() ? Optional.empty() : Optional.of("no longer listens on port " + list(missing));
  }

  /** For users, such as "listens on port 80". */
  public List<String> describe() {
    List<String> checks = new ArrayList<>();
    if (!ports.isEmpty() || needsAnyPort) {
      checks.add(ports.isEmpty() ? "listens on a port" : "listens on port " + list(ports));
    }
    responses.forEach(response -> checks.add(describe(response)));
    return checks;
  }

  private static String describe(Response response) {
    if (response.getUnanswered()) {
      return "sends no server error " + where(response) + ", where the old version did not respond";
    }
    return "responds " + where(response) + (isSuccess(response) ? " without an error" : " without a server error");
  }

  private static String list(Set<Integer> ports) {
    return ports.stream().sorted().map(Object::toString).collect(Collectors.joining(", "));
  }
}
