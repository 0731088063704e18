package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The manager m1 runs the proxy. Tasks are containers on m2, and processes on m1 and m3. The client runs Pebble as the CA, and a
 * DNS server that resolves every name to m2.
 */
final class RoutedServices implements AutoCloseable {

  static final String CONTAINER = "--constraint node.hostname==m2";
  static final String PROCESS = "--constraint node.hostname==m3";

  final MachineSwarm machines;
  final Machine client;
  private final String site;
  private int logs;

  RoutedServices(int count) throws IOException {
    try (InputStream source = RoutedServices.class.getResourceAsStream("site.py")) {
      site = new String(source.readAllBytes(), StandardCharsets.UTF_8);
    }
    machines = MachineSwarm.builder().managers(1).workers(count - 1).flags("--live-restore")
        .executorOn("m2", TaskExecutor.containers()).flagsOn("m2", List.of()).start();
    client = machines.client();
  }

  void startCa() throws IOException {
    String own = machines.ipv4(client);
    certificate("pebble", "IP:" + own);
    Files.writeString(file("pebble.json"), """
        {"pebble": {"listenAddress": ":14000", "managementListenAddress": ":15000", "certificate": "FILE", "privateKey": "FILE",
          "httpPort": 80, "tlsPort": 443}}""".replace("FILE", file("pebble").toString()));
    client.daemon(file("names.log"), List.of("pebble-challtestsrv", "-dns01", ":53", "-http01", "", "-https01", "", "-tlsalpn01",
        "",
        "-defaultIPv6", "", "-defaultIPv4", machines.ipv4(node(2).machine())));
    client.daemon(file("pebble.log"), List.of("env", "PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=0", "pebble", "-config",
        file("pebble.json").toString(), "-dnsserver", "127.0.0.1:53"));
    node(1).machine().run("sh", "-c", "echo nameserver " + own + " > /etc/resolv.conf").orFail();
    client.run("openssl", "x509", "-in", file("pebble").toString(), "-out", file("pebble.crt").toString()).orFail();
    ctl("cluster update default --acme-url https://" + own + ":14000/dir --acme-ca " + file("pebble.crt"));
    docker("network create -d overlay front");
    Files.writeString(file("root"), await().atMost(Swarm.PATIENCE).ignoreExceptions()
        .until(() -> client.run("curl", "-sfk", "https://127.0.0.1:15000/roots/0").orFail(), root -> !root.isEmpty()));
  }

  /** Writes a file with a new key and its self-signed certificate. */
  Path certificate(String name, String subject) {
    client.run("sh", "-c", "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=" + name
        + " -addext subjectAltName=" + subject + " -keyout - > " + file(name)).orFail();
    return file(name);
  }

  Path file(String name) {
    return machines.directory().resolve(name);
  }

  Swarmd node(int number) {
    return machines.nodes().get(number - 1);
  }

  Swarm swarm() {
    return node(1).swarm();
  }

  String ctl(String line) {
    return swarm().swarmctl().shows(line.split(" ", -1));
  }

  String docker(String line, String... more) {
    return node(1).docker(Stream.concat(Stream.of(line.split(" ", -1)), Stream.of(more)).toArray(String[]::new)).orFail();
  }

  /** Creates a service of the application in the network front, with version 1. */
  void create(String name, String routes, String flags) {
    docker("service create -d --no-resolve-image -e V=1 --name " + name
        + (flags.contains("--network") ? " " : " --network front ")
        + flags, "--label", "swarmd.route=" + routes, flags.contains(CONTAINER) ? PythonImage.NAME : "host",
        "python3", "-c", site, "serve");
  }

  void update(String name, String flags) {
    List<String> before = swarm().running(name).stream().map(Task::getId).toList();
    docker("service update -d --no-resolve-image --update-monitor 1s " + flags + " " + name);
    await(name + " is updated").atMost(Swarm.PATIENCE).until(() ->
        swarm().running(name).stream().map(Task::getId).noneMatch(before::contains)
            && swarm().service(name).orElseThrow().getUpdateStatus().getState() == UpdateState.COMPLETED);
  }

  Output curl(String... words) {
    return client.run(Stream.concat(Stream.of("curl", "-sS", "-m", "60"), Stream.of(words)).toArray(String[]::new));
  }

  /** Does not check the certificate. */
  String get(String url, String... flags) {
    return curl(Stream.concat(Stream.of("-k", "-w", " status=%{http_code}", url), Stream.of(flags)).toArray(String[]::new))
        .text();
  }

  void awaitResponse(String url, String part) {
    await(url).atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(get(url)).contains(part));
  }

  /** Returns the status of a route, followed by its problem. */
  String status(String route) {
    return swarm().swarmctl().shows("route", "ls", "--format", "{{.Route}} {{.Status}} {{.Problem}}").lines()
        .filter(line -> line.startsWith(route + " ")).map(line -> line.substring(route.length()).strip()).findFirst().orElse("");
  }

  void awaitStatus(String route, String start) {
    await(route).atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(status(route)).startsWith(start));
  }

  /** Writes a stack of processes, from the routes by service. A service's version is its name. */
  Path stackFile(Map<String, String> routes) throws IOException {
    Path program = Files.writeString(file("site.py"), site);
    StringBuilder text = new StringBuilder("version: '3.8'\nservices:\n");
    new TreeMap<>(routes).forEach((name, route) -> text.append("""
          "%s":
            image: host
            command: [python3, %s, serve]
            environment: [V=%s]
            deploy: {labels: {swarmd.route: "%s"}, placement: {constraints: [node.hostname==m3]}}
        """.formatted(name, program, name, route)));
    return Files.writeString(file("stack.yaml"), text);
  }

  /** Starts one of the application's clients. */
  Client start(Machine machine, String mode, String target) {
    Path log = file("client-" + ++logs);
    return new Client(machine.daemon(log, List.of("python3", "-u", "-c", site, mode, target)), log);
  }

  /** Starts requests, and waits until each kind has an answer. */
  Client load(String host) {
    awaitResponse("https://" + host, "version=1");
    Client load = start(client, "load", host);
    load.awaitVersion("1");
    return load;
  }

  /** A client that runs. */
  record Client(Daemon daemon, Path log) implements AutoCloseable {

    List<String> lines() throws IOException {
      return new ArrayList<>(Files.readAllLines(log));
    }

    List<String> lost() throws IOException {
      return lines().stream().filter(line -> line.contains("lost") || line.contains("Error")).toList();
    }

    void awaitVersion(String version) {
      await().atMost(Swarm.PATIENCE).untilAsserted(() -> {
        List<String> latestFirst = lines().reversed();
        assertThat(List.of("GET / ", "POST / ", "GET /slow ", "POST /slow ")).allSatisfy(kind -> assertThat(
            latestFirst.stream().filter(line -> line.startsWith(kind)).findFirst()).contains(kind + "version=" + version));
      });
    }

    void awaitEcho() throws IOException {
      int before = lines().size();
      await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(lines()).hasSizeGreaterThan(before + 1));
      assertThat(lines()).containsOnly("echo");
    }

    @Override
    public void close() {
      daemon.kill();
    }
  }

  @Override
  public void close() throws IOException {
    machines.close();
  }
}
