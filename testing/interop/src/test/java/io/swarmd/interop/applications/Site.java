package io.swarmd.interop.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One stack of an application. The Compose file stays as it is: variables and override files change it. */
public final class Site implements AutoCloseable {

  private static final Path LOGS = Path.of("target/deploy-logs");
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  private final ApplicationServer server;
  private final Application application;
  private final String stack;
  private final Path directory;
  private final Map<String, String> defaults;
  private final List<Path> overrides = new ArrayList<>();
  private final List<String> origins = new ArrayList<>();

  Site(ApplicationServer server, Application application, String stack, int port, Path directory) {
    this.server = server;
    this.application = application;
    this.stack = stack;
    this.directory = directory;
    this.defaults = Map.of("HTTP_PORT", Integer.toString(port), "ALLOWED_HOSTS", host());
    origins.add("http://" + server.address() + ":" + port);
  }

  public String stack() {
    return stack;
  }

  /** The name that clients send, also to the published port. */
  public String host() {
    return stack + ".test";
  }

  /** The full name of one of its services. */
  public String service(String name) {
    return stack + "_" + name;
  }

  /** Adds a Compose file to all later deploys. */
  public void override(String yaml) throws IOException {
    overrides.add(Files.writeString(directory.resolve("override-" + overrides.size() + ".yaml"), yaml));
  }

  /** Gives the front service a route, next to its published port. */
  public void addRoute() throws IOException {
    override("services: {%s: {x-route: '%s:%d plain'}}".formatted(application.frontService(), host(), application.frontPort()));
    origins.add("http://" + server.address());
  }

  /** Gives the front service a route instead of its published port. */
  public void replacePortWithRoute() throws IOException {
    override("services: {%s: {ports: !reset []}}".formatted(application.frontService()));
    origins.clear();
    addRoute();
  }

  /** Lets two versions of a service share its volumes. */
  public void startFirst(String name) throws IOException {
    override("services: {%s: {deploy: {update_config: {order: start-first}}}}".formatted(name));
  }

  /** Deploys release 1, sets the application up as its owner would, and waits for its home page. */
  public void install() throws IOException {
    deploy(Map.of()).orFail();
    if (application == Application.WORDPRESS) {
      installWordPress();
    }
    awaitRelease("1");
  }

  private void installWordPress() {
    await("the installer").atMost(Swarm.PATIENCE).pollInterval(POLL_INTERVAL)
        .untilAsserted(() -> assertThat(get("/wp-admin/install.php").status()).isEqualTo(200));
    Page result = get("/wp-admin/install.php?step=2", "--data", "weblog_title=Blog&user_name=admin&admin_email=admin@blog.test",
        "--data", "admin_password=example&admin_password2=example&pw_weak=on");
    assertThat(result.body()).contains("WordPress has been installed");
  }

  /** Runs {@code stack deploy --wait}. Variables that are not given have their defaults, whatever earlier deploys had. */
  public Output deploy(Map<String, String> variables) throws IOException {
    return deploy(variables, "--wait");
  }

  public Output deploy(Map<String, String> variables, String waitFlag) throws IOException {
    Map<String, String> all = new TreeMap<>(defaults);
    all.putAll(variables);
    Path environment = Files.write(directory.resolve("variables"),
        all.entrySet().stream().map(variable -> variable.getKey() + "=" + variable.getValue()).toList());
    List<String> line = new ArrayList<>(List.of("stack", "deploy", waitFlag, "--resolve-image=never",
        "--env-file", environment.toString(), "-c", application.composeFile().toString()));
    overrides.forEach(file -> line.addAll(List.of("-c", file.toString())));
    line.add(stack);
    Instant began = Instant.now();
    Output output = server.swarm().swarmctl().run(line.toArray(String[]::new));
    log("== %s to %s: %s, exit code %d%n%s".formatted(began, Instant.now(), variables, output.exitCode(), output.text()));
    return output;
  }

  /** A failed test often has its cause in an earlier deploy. */
  private void log(String text) throws IOException {
    Files.writeString(Files.createDirectories(LOGS).resolve(stack + ".log"), text, StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  /** The states of its revisions, the oldest first. */
  public List<String> history() {
    return server.swarm().swarmctl().shows("stack", "history", "--format", "{{.State}}", stack).lines().toList();
  }

  /** The URLs of a page: on the published port, on the route, or both. */
  public List<String> urls(String path) {
    return origins.stream().map(origin -> origin + path).toList();
  }

  /** Requests a page with curl, which keeps the site's cookies. */
  public Page get(String path, String... curlOptions) {
    return request(urls(path).getFirst(), curlOptions);
  }

  private Page request(String url, String... curlOptions) {
    String cookies = directory.resolve("cookies").toString();
    List<String> command = new ArrayList<>(List.of("curl", "--silent", "--show-error", "--max-time", "80", "--header",
        "Host: " + host(), "--cookie", cookies, "--cookie-jar", cookies, "--write-out", Page.CURL_FORMAT, url));
    command.addAll(List.of(curlOptions));
    return Page.parse(server.client().run(command.toArray(String[]::new)).text());
  }

  /** Waits until this release serves the home page, at all of its URLs. */
  public void awaitRelease(String release) {
    await(stack + " serves release " + release).atMost(Swarm.PATIENCE).pollInterval(POLL_INTERVAL).untilAsserted(() -> {
      for (String url : urls("/")) {
        Page page = request(url);
        assertThat(page).as(url).isEqualTo(new Page(200, release, page.body()));
      }
    });
  }

  public SteadyClient steadyClient(String path) throws IOException {
    return new SteadyClient(server.client(), newFile("client"), host(), urls(path));
  }

  /** Creates an empty file, which is deleted with the swarm. */
  public Path newFile(String prefix) throws IOException {
    return Files.createTempFile(directory, prefix, "");
  }

  /** The same for a directory, which any user of a container can write to. */
  public Path newDirectory(String prefix) throws IOException {
    Path created = Files.createTempDirectory(directory, prefix);
    return Files.setPosixFilePermissions(created, PosixFilePermissions.fromString("rwxrwxrwx"));
  }

  /** Removes the stack, so that it takes no CPU time from other tests. */
  @Override
  public void close() {
    server.swarm().swarmctl().run("stack", "rm", stack);
  }
}
