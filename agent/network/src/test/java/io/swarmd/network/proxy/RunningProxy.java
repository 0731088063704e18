package io.swarmd.network.proxy;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.DoorCertificate;
import io.swarmd.api.v1.DoorConfig;
import io.swarmd.api.v1.DoorCounters;
import io.swarmd.api.v1.DoorRoute;
import io.swarmd.api.v1.RouteCounters;
import io.swarmd.network.state.ProxyTable;
import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** HAProxy and task.js in a network namespace. {@code -Dhaproxy.program=FILE} selects another HAProxy. */
final class RunningProxy implements AutoCloseable {

  static final int HTTPS = 443;

  final Machine machine;
  final ProxyFiles files;
  final HaproxySocket socket;
  final PasswordVerifier passwords;
  final Map<String, DoorCertificate> certificates = new HashMap<>();
  private final Path directory;
  private final AtomicInteger requests = new AtomicInteger();

  /** @param edit changes the configuration */
  RunningProxy(Path directory, UnaryOperator<String> edit) throws IOException {
    this.directory = directory;
    files = new ProxyFiles(directory.resolve("proxy"));
    files.write();
    Files.writeString(files.settings(), edit.apply(Files.readString(files.settings())));
    socket = new HaproxySocket(files.directory().resolve("api.sock"));
    passwords = new PasswordVerifier(files);
    machine = Machine.start("proxy", directory);
    machine.daemon(directory.resolve("task.log"), List.of("node", resource("task.js").toString()));
    var haproxy = machine.daemon(directory.resolve("proxy.log"), List.of("sh", "-c", "exec \"$0\" -q -db -f \"$1\" 3>&1",
        System.getProperty("haproxy.program", "haproxy"), files.settings().toString()));
    await().ignoreExceptions().until(() -> !haproxy.isAlive() || socket.query("show info").contains("Version"));
    assertThat(haproxy.isAlive()).as("%s", log()).isTrue();
    await().until(() -> taskLog().contains("ready"));
  }

  static Path resource(String name) {
    return Checkout.ROOT.resolve("agent/network/src/test/resources/io/swarmd/network/proxy").resolve(name);
  }

  static DoorRoute.Builder route(String name) {
    return DoorRoute.newBuilder().setName(name).setH2C(name.startsWith("h2c"));
  }

  void serve(DoorRoute.Builder... routes) throws IOException {
    serve(DoorConfig.newBuilder(), routes);
  }

  /** Replaces all routes, as a restarted daemon would. Each has the task {@code t1}. */
  void serve(DoorConfig.Builder config, DoorRoute.Builder... routes) throws IOException {
    ProxyTable table = new ProxyTable(Optional.of(config.setHttpsPort(HTTPS).build()),
        Stream.of(routes).collect(Collectors.toMap(DoorRoute.Builder::getName, DoorRoute.Builder::build)), certificates);
    Map<String, Set<ProxyPlan.Server>> servers = Stream.of(routes).collect(Collectors.toMap(DoorRoute.Builder::getName,
        route -> Set.of(new ProxyPlan.Server("t1", "127.0.0.1", route.getH2C() ? 8002 : 8001, route.getH2C()))));
    passwords.update(table);
    haproxy().write(new ProxyPlan(table, servers, Set.of()));
  }

  Haproxy haproxy() throws IOException {
    return new Haproxy(socket, files.directory());
  }

  DoorCounters counters(String route) throws IOException {
    DoorCounters.Builder counters = DoorCounters.newBuilder();
    BackendStats.read(socket, haproxy().backends().get(route)).addTo(counters, RouteCounters.getDefaultInstance());
    FailedPages.addTo(counters, socket);
    return counters.build();
  }

  private static List<String> curlOptions(String port) {
    return List.of("-sk", "-m", "30", "--connect-to", "::127.0.0.1:" + port);
  }

  /** The response with its headers, then {@code =STATUS}. */
  String get(String url, String... options) {
    return curl(List.of(options), curlOptions(""), List.of("-i", "-w", "=%{http_code}", url)).text().replace("\r", "").strip();
  }

  /**
   * Sends a request on connections that have been used before, as only those invite a client to repeat it.
   *
   * @return the status, {@code cut} or {@code timeout}, and how often the task got the request
   */
  String outcome(int port, String version, String host, String path, List<String> options) throws IOException {
    String target = path + "?" + requests.incrementAndGet();
    List<String> common = new ArrayList<>(curlOptions("" + port));
    common.addAll(List.of(version, "-o", "/dev/null"));
    Output output = curl(common, List.of("https://" + host, "--next"), common, options,
        List.of("-w", "%{http_code}", "https://" + host + target));
    String result = output.succeeded() ? output.text().strip() : output.exitCode() == 28 ? "timeout" : "cut";
    return result + " x" + taskLog().stream().filter(target::equals).count();
  }

  @SafeVarargs
  private Output curl(List<String>... parts) {
    List<String> command = new ArrayList<>(List.of("curl"));
    for (List<String> part : parts) {
      command.addAll(part);
    }
    return Output.of(machine.command(command));
  }

  /** Runs client.js. */
  List<String> client(String kind, String host, int port) {
    return machine.run("node", resource("client.js").toString(), kind, host, "" + port).orFail().lines().toList();
  }

  List<String> log() throws IOException {
    return Files.readAllLines(directory.resolve("proxy.log"));
  }

  List<String> taskLog() throws IOException {
    return Files.readAllLines(directory.resolve("task.log"));
  }

  @Override
  public void close() {
    passwords.close();
    machine.close();
  }
}
