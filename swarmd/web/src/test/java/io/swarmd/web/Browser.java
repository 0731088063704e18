package io.swarmd.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Headless Chromium, controlled with the DevTools protocol. Opens only pages of this product. */
public final class Browser implements AutoCloseable {

  private static final int SECONDS = 90;
  private static final JsonMapper JSON = new JsonMapper();

  private final Path profile;
  private final Process process;
  private final Map<Integer, CompletableFuture<JsonNode>> asked = new ConcurrentHashMap<>();
  private int calls;
  private Optional<String> tab = Optional.empty();

  /** Chromium reads commands from descriptor 3 and answers on 4. Unlike a port, these reach into a network namespace. */
  private Browser(List<String> prefix) throws IOException {
    profile = Files.createTempDirectory("browser");
    List<String> command = new ArrayList<>(prefix);
    command.addAll(List.of("sh", "-c", "exec \"$@\" 3<&0 4>&1 >&2", "sh", program().orElseThrow().toString(), "--headless=new",
        "--no-sandbox", "--remote-debugging-pipe", "--user-data-dir=" + profile, "--disable-gpu", "--disable-dev-shm-usage",
        "--hide-scrollbars", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync",
        "--ignore-certificate-errors", "--no-proxy-server", "--no-startup-window"));
    process = new ProcessBuilder(command).redirectError(profile.resolve("log").toFile()).start();
    Thread.ofPlatform().daemon().start(this::readResponses);
    newWindow();
  }

  /** Returns the path of an installed Chromium, if there is one. */
  public static Optional<Path> program() {
    return Stream.of(System.getenv("PATH").split(":")).flatMap(directory -> Stream.of("chromium", "google-chrome")
        .map(name -> Path.of(directory, name))).filter(Files::isExecutable).findFirst();
  }

  /** @param prefix the words before the command, such as those that enter a network namespace */
  public static Browser start(List<String> prefix) throws IOException {
    return new Browser(prefix);
  }

  /** Further calls go to the new window. The others stay visible. */
  public void newWindow() {
    tab = Optional.empty();
    JsonNode target = call("Target.createTarget", Map.of("url", "about:blank", "newWindow", true)).path("targetId");
    tab = Optional.of(call("Target.attachToTarget", Map.of("targetId", target, "flatten", true)).path("sessionId").asText());
  }

  private void readResponses() {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    try (InputStream responses = process.getInputStream()) {
      for (int next = responses.read(); next >= 0; next = responses.read()) {
        if (next == 0) {
          JsonNode message = JSON.readTree(text.toByteArray());
          Optional.ofNullable(asked.remove(message.path("id").asInt())).ifPresent(answer -> answer.complete(message));
          text.reset();
        } else {
          text.write(next);
        }
      }
      throw new IOException("the browser has exited: " + Files.readString(profile.resolve("log")));
    } catch (IOException closed) {
      asked.values().forEach(answer -> answer.completeExceptionally(closed));
    }
  }

  private JsonNode call(String method, Map<String, ?> parameters) {
    int id = ++calls;
    CompletableFuture<JsonNode> answer = new CompletableFuture<>();
    asked.put(id, answer);
    ObjectNode message = JsonNodeFactory.instance.objectNode().put("id", id).put("method", method);
    message.set("params", JSON.valueToTree(parameters));
    tab.ifPresent(session -> message.put("sessionId", session));
    try {
      process.outputWriter(StandardCharsets.UTF_8).append(message + "\0").flush();
    } catch (IOException closed) {
      throw new UncheckedIOException(closed);
    }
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

  /** Drags the mouse along a horizontal line. */
  public void drag(int fromX, int toX, int y) {
    mouse("mouseMoved", fromX, y);
    mouse("mousePressed", fromX, y);
    mouse("mouseMoved", toX, y);
    mouse("mouseReleased", toX, y);
  }

  private void mouse(String type, int x, int y) {
    call("Input.dispatchMouseEvent", Map.of("type", type, "x", x, "y", y, "button", "left", "clickCount", 1));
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
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
    try (Stream<Path> files = Files.walk(profile)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    }
  }
}
