package io.swarmd.store.rules;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.DeployStep.Response;
import io.swarmd.api.v1.RouteRequest;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.route.Route;
import io.swarmd.model.service.Stack;
import io.swarmd.store.Table;
import io.swarmd.store.stack.StoredStacks;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The requests with which deploys and restore tests check tasks (docs/reference/orchestration/stack-revisions.md). Pure. */
public final class Requests {

  /** Those of mail, DNS, SSH, databases, caches, message brokers and debuggers. */
  private static final Set<Integer> OTHER_PROTOCOLS = Set.of(21, 22, 23, 25, 53, 110, 143, 389, 445, 465, 587, 636, 853, 993, 995,
      1025, 1433, 1521, 1883, 2181, 2222, 2379, 2380, 3306, 4222, 4369, 5005, 5222, 5432, 5671, 5672, 6379, 6432, 8883,
      9042, 9092, 9229, 11_211, 25_565, 25_672, 26_257, 26_379, 27_017);
  public static final Set<Integer> HTTPS_PORTS = Set.of(443, 8443);
  private static final int FAST_CGI = 9000;
  private static final Pattern HOSTS_VARIABLE =
      Pattern.compile("\\w*(?:ALLOWED_HOSTS|TRUSTED_HOSTS|TRUSTED_DOMAINS)=\\W*(\\w[\\w.-]{0,252}).*", Pattern.DOTALL);
  private static final int MAX_STACK_HOSTS = 2;

  private Requests() {}

  /** Under which name a node reports the result, and users read of it. */
  public static String key(Response request) {
    if (!request.getRoute().isEmpty()) {
      return request.getRoute();
    }
    return "port " + request.getPort() + (request.getTls() ? " (HTTPS, Host: " : " (Host: ") + request.getHost() + ")";
  }

  public static boolean maySpeakHttp(ServiceSpec spec, int port) {
    ContainerSpec container = spec.getTask().getContainer();
    boolean isPhpFpm = port == FAST_CGI
        && (container.getImage() + container.getCommandList() + container.getArgsList()).contains("fpm");
    return !OTHER_PROTOCOLS.contains(port) && !isPhpFpm && !VolumeWriter.isDatabase(spec);
  }

  /**
   * The requests for a port without a route. Programs may reject a host name before they do anything else, so there is one for
   * each name that clients may use, the likeliest first.
   */
  public static List<Response> candidates(ServiceTraits version, Task task, int port) {
    Stream<Response.Builder> routed = StoredStacks.services(version.view(), Stack.of(version.spec().getAnnotations())).stream()
        .flatMap(service -> new ServiceTraits(service, version.view()).routes().stream()).limit(MAX_STACK_HOSTS)
        .map(route -> Response.newBuilder().setHost(host(route)).setScheme(scheme(route)));
    Stream<String> allowed = version.spec().getTask().getContainer().getEnvList().stream().map(HOSTS_VARIABLE::matcher)
        .filter(Matcher::matches).map(variable -> variable.group(1)).limit(1);
    Stream<String> node = version.view().get(Table.NODE, task.getNodeId()).map(found -> found.getStatus().getAddr())
        .filter(address -> address.matches("[1-9][\\d.]+")).stream();
    Stream<Response.Builder> direct = Stream.of(allowed, node, Stream.of("localhost")).flatMap(hosts -> hosts)
        .map(host -> Response.newBuilder().setHost(host));
    Map<String, Response> byHost = new LinkedHashMap<>();
    Stream.concat(routed, direct).forEach(request -> byHost.putIfAbsent(request.getHost(), request.setPort(port).build()));
    return List.copyOf(byHost.values());
  }

  /** Leaves out the routes that this version does not have. */
  public static List<RouteRequest> of(Collection<Response> requests, ServiceTraits version) {
    Map<String, Route> routes = new HashMap<>();
    version.routes().forEach(route -> routes.put(route.name(), route));
    return requests.stream().filter(request -> request.getRoute().isEmpty() || routes.containsKey(request.getRoute()))
        .map(request -> {
          Route route = routes.get(request.getRoute());
          RouteRequest.Builder sent = route == null ? toPort(request) : toRoute(route, request).setPort(version.portOf(route));
          return (request.getPath().isEmpty() ? sent : sent.setPath(request.getPath())).setRoute(key(request)).build();
        }).toList();
  }

  private static RouteRequest.Builder toPort(Response request) {
    return RouteRequest.newBuilder().setPort(request.getPort()).setHost(request.getHost()).setPath("/").setTls(request.getTls())
        .putAllHeaders(headers(request.getHost(), request.getScheme()));
  }

  /** As a proxy sends it. */
  private static RouteRequest.Builder toRoute(Route route, Response request) {
    String host = request.getHost().isEmpty() ? host(route) : request.getHost();
    Map<String, String> headers = headers(host, scheme(route));
    headers.put("host", host);
    headers.put("x-forwarded-prefix", route.strip() ? route.path() : "");
    route.options().requestHeaders().forEach(header -> headers.put(header.name().toLowerCase(Locale.ROOT), header.value()));
    String authority = headers.remove("host");
    headers.values().removeIf(String::isEmpty);
    return RouteRequest.newBuilder().setHost(authority).putAllHeaders(headers).setH2C(route.h2c())
        .setPath(route.strip() || route.path().isEmpty() ? "/" : route.path());
  }

  /** @param scheme empty for a client that does not come through a proxy */
  private static Map<String, String> headers(String host, String scheme) {
    Map<String, String> headers = new TreeMap<>(Map.of("user-agent", DeployLabels.USER_AGENT, "accept", "*/*"));
    if (!scheme.isEmpty()) {
      headers.putAll(Map.of("x-forwarded-host", host, "x-forwarded-for", "127.0.0.1", "x-real-ip", "127.0.0.1",
          "x-forwarded-proto", scheme, "x-forwarded-port", scheme.equals("http") ? "80" : "443"));
    }
    return headers;
  }

  private static String host(Route route) {
    return route.host().replace("*", "www");
  }

  public static String scheme(Route route) {
    return route.plain() ? "http" : "https";
  }
}
