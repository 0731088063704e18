package io.swarmd.network.proxy;

import io.swarmd.api.v1.DoorCertificate;
import io.swarmd.api.v1.DoorConfig;
import io.swarmd.api.v1.DoorRoute;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.network.proxy.ProxyPlan.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The state of a running HAProxy. It is read once, even if an earlier daemon configured it; then only differences are written. It
 * must be read again after an {@link IOException}. Methods block. Not thread-safe.
 */
final class Haproxy {

  /** The placeholder server of each backend, used while it has no tasks. */
  static final String WAITING_SERVER = "wait";

  /**
   * Marks a task down from a refused connection until its port opens. Otherwise HAProxy would try such tasks back to back and
   * exhaust a request's retries at once. A task that accepts connections is checked only once an hour.
   */
  private static final String HEALTH_CHECK_OPTIONS =
      " observe layer4 error-limit 1 on-error mark-down check inter 1h fastinter 200ms downinter 200ms rise 1 fall 1";

  /** Key suffix of the option that stores the digest of a host's certificate, which HAProxy cannot return. */
  private static final String DIGEST = ".pem";

  /** The option that stores the digest of the default certificate. */
  private static final String DEFAULT_DIGEST = "default";

  private final HaproxySocket socket;
  private final ProxyFeatures features;
  private final Path directory;
  private final Entries routes;
  private final Entries options;
  private final Entries proxies;
  private final Entries balancers;
  /** By backend and name: whether the server takes requests. Others are deleted once they have no connection. */
  private final Map<String, Map<String, Boolean>> servers = new HashMap<>();
  /** The certificate that HAProxy accepted or rejected, by host. Digests are computed only for others. */
  private final Map<String, DoorCertificate> offered = new HashMap<>();
  private final Map<String, String> rejected = new HashMap<>();
  private int lastBackend;

  /** One of HAProxy's maps. */
  private final class Entries {
    private final String file;
    private final Map<String, String> held = new HashMap<>();

    Entries(String name) throws IOException {
      this.file = directory.resolve(name).toString();
      for (String line : socket.query("show map " + file).lines().toList()) {
        String[] words = line.split(" ", -1);
        if (words.length != 3 || !words[0].startsWith("0x")) {
          throw new HaproxySocket.CommandException(line);
        }
        held.put(words[1], words[2]);
      }
    }

    void putAll(Map<String, String> wanted) throws IOException {
      for (Map.Entry<String, String> entry : wanted.entrySet()) {
        String before = held.put(entry.getKey(), entry.getValue());
        if (!entry.getValue().equals(before)) {
          socket.run((before == null ? "add" : "set") + " map " + file + " " + entry.getKey() + " " + entry.getValue());
        }
      }
    }

    void setKeys(List<String> keys) throws IOException {
      putAll(keys.stream().distinct().collect(Collectors.toMap(key -> key, _ -> ProxyOptions.ON)));
      retainAll(Set.copyOf(keys));
    }

    void retainAll(Set<String> keys) throws IOException {
      for (String key : held.keySet().stream().filter(old -> !keys.contains(old)).toList()) {
        socket.run("del map " + file + " " + key);
        held.remove(key);
      }
    }
  }

  Haproxy(HaproxySocket socket, Path directory) throws IOException {
    this.socket = socket;
    this.directory = directory;
    this.routes = new Entries("routes");
    this.options = new Entries("options");
    this.proxies = new Entries("proxies");
    this.features = ProxyFeatures.read(socket);
    this.balancers = new Entries("balancers");
    for (Map<String, String> row : socket.table("show servers state", " ")) {
      if (!row.get("srv_name").equals(WAITING_SERVER)) {
        servers.computeIfAbsent(row.get("be_name"), _ -> new HashMap<>())
            .put(row.get("srv_name"), row.get("srv_admin_state").equals("0"));
      }
    }
    lastBackend = routes.held.values().stream().mapToInt(backend -> Integer.parseInt(backend.substring(1))).max().orElse(0);
    if (features == ProxyFeatures.ALL) {
      forgetFailuresOfDeletedServers();
    }
  }

  private void forgetFailuresOfDeletedServers() throws IOException {
    Entries failures = new Entries("failures");
    failures.retainAll(failures.held.keySet().stream().filter(key -> {
      String[] parts = key.split("[/:]", -1);
      return parts[1].equals(BackendStats.BACKEND) || servers.getOrDefault(parts[0], Map.of()).containsKey(parts[1]);
    }).collect(Collectors.toSet()));
  }

  ProxyFeatures features() {
    return features;
  }

  /** The backend of each route that it has, by the route's name. */
  Map<String, String> backends() {
    return routes.held.entrySet().stream()
        .collect(Collectors.toMap(entry -> entry.getKey().substring(0, entry.getKey().length() - 1), Map.Entry::getValue));
  }

  /** HAProxy's reasons for rejecting certificates, by host. */
  Map<String, String> rejectedCertificates() {
    return Map.copyOf(rejected);
  }

  /**
   * Writes the plan. A route gets its password before its first task, and its tasks before its first request.
   *
   * @return false if something has to wait for open connections, so that this has to be called again soon
   */
  boolean write(ProxyPlan plan) throws IOException {
    Map<String, String> backends = chooseBackends(plan);
    Map<String, String> wanted = new LinkedHashMap<>(ProxyOptions.common(plan.table()));
    backends.forEach((name, backend) -> wanted.putAll(ProxyOptions.of(plan.table().routes().get(name), backend)));
    options.putAll(wanted);
    DoorConfig config = plan.table().config().orElseThrow();
    proxies.setKeys(config.getTrustedProxiesList());
    balancers.setKeys(config.getProxyProtocolFromList());
    Map<String, Set<String>> serving = new HashMap<>();
    Map<String, String> keys = new HashMap<>();
    for (Map.Entry<String, String> route : backends.entrySet()) {
      serving.put(route.getValue(), enable(route.getValue(), plan.servers().get(route.getKey())));
      keys.put(route.getKey() + "/", route.getValue());
    }
    routes.putAll(keys);
    routes.retainAll(keys.keySet());
    boolean drained = drain(serving, plan.lost());
    writeCertificates(plan.table().certificates());
    Set<String> kept = new HashSet<>(wanted.keySet());
    kept.add(DEFAULT_DIGEST);
    plan.table().certificates().keySet().forEach(host -> kept.add(host + DIGEST));
    options.retainAll(kept);
    writeDefaultCertificate(config.getDefaultCertificate());
    return drained && backends.size() == plan.table().routes().size();
  }

  /** A route keeps its backend, unless compression is switched. */
  private Map<String, String> chooseBackends(ProxyPlan plan) throws IOException {
    Map<String, String> chosen = backends();
    Set<String> used = new HashSet<>(chosen.values());
    used.addAll(servers.keySet());
    chosen.keySet().retainAll(plan.table().routes().keySet());
    List<DoorRoute> unplaced = plan.table().routes().values().stream()
        .filter(route -> !chosen.getOrDefault(route.getName(), "").startsWith(ProxyFiles.backendPrefix(route.getCompress())))
        .toList();
    if (!unplaced.isEmpty()) {
      // An interrupted write may have left the logins of a removed route, whose keys end with its backend.
      options.held.keySet().forEach(key -> used.add(key.substring(key.lastIndexOf('.') + 1)));
    }
    for (DoorRoute route : unplaced) {
      freeBackend(used, route.getCompress()).ifPresent(backend -> chosen.put(route.getName(), backend));
    }
    return chosen;
  }

  /** Requests that still wait in the backend of a removed route must not reach the tasks of another. */
  private Optional<String> freeBackend(Set<String> used, boolean compresses) throws IOException {
    for (int tries = 0; tries < RouteProxy.MAX_ROUTES; tries++) {
      lastBackend = lastBackend % RouteProxy.MAX_ROUTES + 1;
      String backend = ProxyFiles.backendPrefix(compresses) + lastBackend;
      if (used.add(backend)
          && socket.table("show stat " + backend + " 2 -1", ",").stream().allMatch(row -> row.get("scur").equals("0"))) {
        return Optional.of(backend);
      }
    }
    return Optional.empty();
  }

  /** Returns the names of the servers. */
  private Set<String> enable(String backend, Set<Server> wanted) throws IOException {
    Set<String> names = new HashSet<>();
    for (Server server : wanted) {
      String name = server.name();
      names.add(name);
      Boolean enabled = servers.computeIfAbsent(backend, _ -> new HashMap<>()).put(name, true);
      if (enabled == null) {
        // Without both settings of the pool, a server that is added here keeps no connections. Idle ones are closed before
        // the task does it (gunicorn: after 2 s), as a request that is sent at that moment fails.
        socket.run("add server " + backend + "/" + name + " " + server.address() + ":" + server.port()
            + " pool-max-conn -1 pool-purge-delay 250ms" + HEALTH_CHECK_OPTIONS + (server.h2c() ? " proto h2" : ""),
            "New server registered");
      }
      if (enabled == null || !enabled) {
        socket.run("enable health " + backend + "/" + name + "; set server " + backend + "/" + name + " state ready");
      }
    }
    return names;
  }

  /** Drains all other servers and deletes those without connections. Returns whether all are deleted. */
  private boolean drain(Map<String, Set<String>> serving, Set<String> lost) throws IOException {
    boolean allGone = true;
    for (Map.Entry<String, Map<String, Boolean>> backend : servers.entrySet()) {
      for (String name : List.copyOf(backend.getValue().keySet())) {
        if (!serving.getOrDefault(backend.getKey(), Set.of()).contains(name)) {
          String server = "server " + backend.getKey() + "/" + name;
          backend.getValue().put(name, false);
          // Only the change into maintenance closes idle connections, and more fall idle while requests end.
          socket.run("set " + server + " state drain; set " + server + " state maint"
              + (lost.contains(Server.taskOf(name)) ? "; shutdown sessions " + server : ""));
          if (socket.query("del " + server).contains("Server deleted")) {
            backend.getValue().remove(name);
          } else {
            allGone = false;
          }
        }
      }
    }
    servers.values().removeIf(Map::isEmpty);
    return allGone;
  }

  private void writeCertificates(Map<String, DoorCertificate> wanted) throws IOException {
    for (DoorCertificate certificate : new TreeMap<>(wanted).values()) {
      if (!certificate.equals(offered.put(certificate.getHost(), certificate))) {
        rejected.remove(certificate.getHost());
        try {
          put(certificate.getHost(), certificate.getPem());
        } catch (HaproxySocket.CommandException refusal) {
          rejected.put(certificate.getHost(), refusal.getMessage());
        }
      }
    }
    offered.keySet().retainAll(wanted.keySet());
    rejected.keySet().retainAll(wanted.keySet());
    for (String key : options.held.keySet()) {
      String host = key.substring(0, Math.max(0, key.length() - DIGEST.length()));
      if (key.endsWith(DIGEST) && !wanted.containsKey(host)) {
        socket.query("del ssl crt-list " + directory.resolve("certs") + " /" + host + "; del ssl cert /" + host);
      }
    }
  }

  /** It is used for its host alone, whatever other names it has: they may be another team's. */
  private void put(String host, String pem) throws IOException {
    String digest = Sha256.hex(pem);
    String before = options.held.get(host + DIGEST);
    if (digest.equals(before)) {
      return;
    }
    String list = directory.resolve("certs").toString();
    if (before == null) {
      // An earlier daemon may have ended halfway.
      socket.query("del ssl crt-list " + list + " /" + host + "; new ssl cert /" + host);
    }
    commit("/" + host, pem);
    if (before == null) {
      socket.run("add ssl crt-list " + list + " <<\n/" + host + " " + host + " " + host + ".\n", "Success!");
    }
    options.putAll(Map.of(host + DIGEST, digest));
  }

  private void writeDefaultCertificate(String pem) throws IOException {
    String digest = Sha256.hex(pem);
    if (!pem.isEmpty() && !digest.equals(options.held.get(DEFAULT_DIGEST))) {
      String name = new ProxyFiles(directory).defaultCertificate().toString();
      // Recorded first: if HAProxy rejects it, the placeholder stays and the next write succeeds.
      options.putAll(Map.of(DEFAULT_DIGEST, digest));
      commit(name, pem);
    }
  }

  private void commit(String name, String pem) throws IOException {
    try {
      socket.run("set ssl cert " + name + " <<\n" + pem.strip() + "\n", "Transaction ");
      socket.run("commit ssl cert " + name, "Success!");
    } catch (HaproxySocket.CommandException refusal) {
      socket.query("abort ssl cert " + name);
      throw refusal;
    }
  }
}
