package io.swarmd.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Headless Chromium, controlled with the DevTools protocol. Opens only pages of this product on loopback. */
public final class Browser implements AutoCloseable {

  private static final int SECONDS = 30;
  private static final JsonMapper JSON = new JsonMapper();

  private final Path profile;
  private final Process process;
  private final WebSocket tools;
  private final Map<Integer, CompletableFuture<JsonNode>> asked = new ConcurrentHashMap<>();
  private int calls;

  private Browser(Path program) throws IOException, InterruptedException {
    profile = Files.createTempDirectory("browser");
    process = new ProcessBuilder(program.toString(), "--headless=new", "--no-sandbox", "--remote-debugging-port=0",
        "--user-data-dir=" + profile, "--disable-gpu", "--disable-dev-shm-usage", "--hide-scrollbars", "--no-first-run",
        "--disable-background-networking", "--disable-component-update", "--disable-sync", "--ignore-certificate-errors",
        "about:blank").redirectErrorStream(true).redirectOutput(profile.resolve("log").toFile()).start();
    HttpClient client = HttpClient.newHttpClient();
    String port = port();
    JsonNode pages = JSON.readTree(client.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/json/list"))
        .build(), BodyHandlers.ofString()).body());
    String page = "";
    for (JsonNode one : pages) {
      page = one.path("type").asText().equals("page") ? one.path("webSocketDebuggerUrl").asText() : page;
    }
    tools = client.newWebSocketBuilder().buildAsync(URI.create(page), new ResponseListener()).join();
    call("Page.enable", Map.of());
  }

  /** Returns the path of an installed Chromium, if there is one. */
  public static Optional<Path> program() {
    return Stream.of(System.getenv("PATH").split(":")).flatMap(directory -> Stream.of("chromium", "google-chrome")
        .map(name -> Path.of(directory, name))).filter(Files::isExecutable).findFirst();
  }

  public static Browser start() throws IOException, InterruptedException {
    return new Browser(program().orElseThrow());
  }

  /** Reads the port that the browser chose from the file where it writes it. */
  private String port() throws IOException, InterruptedException {
    Path portFile = profile.resolve("DevToolsActivePort");
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    while (!Files.exists(portFile) || Files.readAllLines(portFile).size() < 2) {
      if (System.nanoTime() > end || !process.isAlive()) {
        throw new IOException("the browser does not start: " + Files.readString(profile.resolve("log")));
      }
      TimeUnit.MILLISECONDS.sleep(50);
    }
    return Files.readAllLines(portFile).getFirst();
  }

  private final class ResponseListener implements WebSocket.Listener {
    private final StringBuilder text = new StringBuilder();

    @Override
    public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean isLast) {
      text.append(part);
      if (isLast) {
        try {
          JsonNode message = JSON.readTree(text.toString());
          Optional.ofNullable(asked.remove(message.path("id").asInt())).ifPresent(answer -> answer.complete(message));
        } catch (IOException impossible) {
          throw new IllegalStateException(impossible);
        }
        text.setLength(0);
      }
      socket.request(1);
      return null;
    }
  }

  private JsonNode call(String method, Map<String, ?> parameters) {
    int id = ++calls;
    CompletableFuture<JsonNode> answer = new CompletableFuture<>();
    asked.put(id, answer);
    ObjectNode message = JsonNodeFactory.instance.objectNode().put("id", id).put("method", method);
    message.set("params", JSON.valueToTree(parameters));
    tools.sendText(message.toString(), true).join();
    JsonNode result = answer.orTimeout(SECONDS, TimeUnit.SECONDS).join();
    if (result.has("error")) {
      throw new IllegalStateException(method + ": " + result.path("error"));
    }
    return result.path("result");
  }

  /** Sets the window's size; a phone has touch and two pixels per dot. */
  public void size(int width, int height, boolean isPhone) {
    call("Emulation.setDeviceMetricsOverride", Map.of("width", width, "height", height, "deviceScaleFactor", isPhone ? 2 : 1,
        "mobile", isPhone));
  }

  public void scheme(String darkOrLight) {
    call("Emulation.setEmulatedMedia", Map.of("features",
        List.of(Map.of("name", "prefers-color-scheme", "value", darkOrLight))));
  }

  public void open(String address) {
    call("Page.navigate", Map.of("url", address));
  }

  /** Evaluates an expression in the page, and awaits its promise. */
  public JsonNode evaluate(String expression) {
    JsonNode result = call("Runtime.evaluate", Map.of("expression", expression, "returnByValue", true, "awaitPromise", true));
    if (result.has("exceptionDetails")) {
      throw new IllegalStateException(expression + ": " + result.path("exceptionDetails"));
    }
    return result.path("result").path("value");
  }

  /** Returns the visible text of the page. */
  public String text() {
    return evaluate("document.body?.innerText ?? ''").asText();
  }

  /** Presses a key, such as {@code Tab}. */
  public void press(String key, int code) {
    String text = key.length() == 1 ? key : key.equals("Enter") ? "\r" : "";
    call("Input.dispatchKeyEvent", Map.of("type", "keyDown", "key", key, "windowsVirtualKeyCode", code, "text", text));
    call("Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", key, "windowsVirtualKeyCode", code));
  }

  public void type(String text) {
    call("Input.insertText", Map.of("text", text));
  }

  /** @param fullPage whether to include the parts of the page outside the window */
  public void screenshot(Path file, boolean fullPage) throws IOException {
    Files.write(file, Base64.getDecoder().decode(call("Page.captureScreenshot",
        Map.of("format", "png", "captureBeyondViewport", fullPage)).path("data").asText()));
  }

  @Override
  public void close() throws IOException {
    tools.abort();
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
    try (Stream<Path> files = Files.walk(profile)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    }
  }
}
