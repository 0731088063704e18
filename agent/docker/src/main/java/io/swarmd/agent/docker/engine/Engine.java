package io.swarmd.agent.docker.engine;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientConfig;
import com.github.dockerjava.core.DockerClientConfigDelegate;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.httpclient5.ApacheDockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.http.Closeables;
import io.swarmd.loop.FailureCause;
import io.swarmd.model.engine.EngineApi;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client for a Docker Engine. Calls block and are thread-safe; virtual threads suit them best. An Engine that cannot be reached
 * causes a {@link TemporaryFailure}, because it may return with its containers still running. A refused call causes an
 * {@link EngineRefusal}.
 */
public final class Engine implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Engine.class);
  private static final Duration CONNECT = Duration.ofSeconds(5);
  private static final int MULTIPLE_CHOICES = 300;
  private static final int EMPTY_TAR_BYTES = 1024;
  private static final ObjectMapper JSON = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private final String address;
  private final DockerHttpClient http;
  private final DockerClient client;
  private final DockerClient withoutRawValues;

  /** @param address {@code unix:///path} or {@code tcp://host:port} */
  public Engine(String address) {
    this.address = address;
    URI uri = URI.create(address);
    // The Docker settings in the environment and home directory of the agent's user do not apply to this Engine.
    DockerClientConfig config = new DefaultDockerClientConfig.Builder()
        .withProperties(new Properties()).withDockerHost(address).withDockerTlsVerify(false)
        .withDockerConfig("/nonexistent").build();
    http = new ApacheDockerHttpClient.Builder().dockerHost(uri).connectionTimeout(CONNECT).build();
    client = DockerClientImpl.getInstance(config, http);
    withoutRawValues = DockerClientImpl.getInstance(new DockerClientConfigDelegate(config) {
      @Override
      public ObjectMapper getObjectMapper() {
        return JSON;
      }
    }, http);
  }

  public String address() {
    return address;
  }

  /** Whether this process sees the same files as the Engine. */
  public boolean isOnThisMachine() {
    return address.startsWith("unix:");
  }

  /** The socket of an Engine that {@link #isOnThisMachine}. */
  public Path socket() {
    return Path.of(URI.create(address).getPath());
  }

  /**
   * Makes a call.
   *
   * @throws TemporaryFailure if the Engine cannot be reached
   * @throws EngineRefusal if the Engine refuses the call
   */
  public <A> A ask(Function<DockerClient, A> call) {
    try {
      return call.apply(client);
    } catch (DockerException refused) {
      throw new EngineRefusal(refused.getHttpStatus(), extractMessage(refused.getMessage()), refused);
    } catch (RuntimeException failure) {
      throw translated(failure);
    }
  }

  /** Like {@link #ask}, for a removal. Does nothing if the object is gone, is being removed, or is in use. */
  public void tryRemove(Function<DockerClient, Void> removal) {
    try {
      ask(removal);
    } catch (EngineRefusal refused) {
      if (!refused.isNotFound() && !refused.isConflict()) {
        throw refused;
      }
    }
  }

  /**
   * Like {@link #ask}, for frequent calls without a body. Their answers have no raw values: to keep those, the library converts
   * each object again for every level that it is nested in.
   */
  public <A> A read(Function<DockerClient, A> call) {
    return ask(_ -> call.apply(withoutRawValues));
  }

  /**
   * The Engine's API version, if it reports one. Asked for each time, because the Engine may have been replaced by another
   * release.
   */
  public Optional<EngineApi> api() {
    try {
      String reported = ping().get("api-version");
      return EngineApi.parse(reported == null ? json("/version").path("ApiVersion").asText() : reported);
    } catch (EngineRefusal unknown) {
      return Optional.empty();
    }
  }

  /**
   * The headers with which the Engine answers a ping, by their names in lower case; empty if it refuses. All Engines answer it at
   * once.
   */
  Map<String, String> ping() {
    Map<String, String> headers = new TreeMap<>();
    try (DockerHttpClient.Response answer = open("/_ping")) {
      answer.getHeaders().forEach((name, values) -> headers.put(name.toLowerCase(Locale.ROOT), String.join(", ", values)));
    } catch (EngineRefusal unknown) {
      return Map.of();
    }
    return headers;
  }

  /** Opens an answer as a stream, for formats that the library does not parse well. The caller closes it. */
  public DockerHttpClient.Response open(String path) {
    return open(DockerHttpClient.Request.builder().method(DockerHttpClient.Request.Method.GET).path(path).build());
  }

  /** Makes a call without a body, and opens its answer. Closing that ends the call. */
  public InputStream post(String path, Map<String, String> headers) {
    DockerHttpClient.Response response = open(DockerHttpClient.Request.builder().method(DockerHttpClient.Request.Method.POST)
        .path(path).putAllHeaders(headers).build());
    return new FilterInputStream(response.getBody()) {
      @Override
      public void close() {
        response.close();
      }
    };
  }

  /** Creates a container from a request that the library cannot express. Logs the Engine's warnings. */
  public void create(String name, JsonNode request) {
    readJson(DockerHttpClient.Request.builder().method(DockerHttpClient.Request.Method.POST)
        .path("/containers/create?name=" + URLEncoder.encode(name, StandardCharsets.UTF_8))
        .putHeader("Content-Type", "application/json").bodyBytes(request.toString().getBytes(StandardCharsets.UTF_8))
        .build()).path("Warnings").forEach(warning -> log.info("container {}: {}", name, warning.asText()));
  }

  /** Makes an image without files. Engines need an image for every container, even for one that never starts. */
  public void importEmptyImage(String name) {
    upload("/images/create?fromSrc=-&repo=" + URLEncoder.encode(name, StandardCharsets.UTF_8),
        DockerHttpClient.Request.builder().bodyBytes(new byte[EMPTY_TAR_BYTES]));
  }

  /** Posts a tar archive, and waits until the Engine has processed it. */
  public void postArchive(String path, byte[] archive) {
    upload(path, DockerHttpClient.Request.builder().bodyBytes(archive));
  }

  /** Posts a value as JSON, and waits until the Engine has finished. */
  public void postJson(String path, Object body) {
    postAndWait(path, "application/json",
        DockerHttpClient.Request.builder().bodyBytes(JSON.valueToTree(body).toString().getBytes(StandardCharsets.UTF_8)));
  }

  public void delete(String path) {
    open(DockerHttpClient.Request.builder().method(DockerHttpClient.Request.Method.DELETE).path(path).build()).close();
  }

  private void upload(String path, DockerHttpClient.Request.Builder archive) {
    postAndWait(path, "application/x-tar", archive);
  }

  /** Once the Engine has begun to report its progress, a failure comes as one of those lines. */
  private void postAndWait(String path, String contentType, DockerHttpClient.Request.Builder body) {
    try (DockerHttpClient.Response response = open(
        body.method(DockerHttpClient.Request.Method.POST).path(path).putHeader("Content-Type", contentType).build())) {
      for (JsonNode line : JSON.readerFor(JsonNode.class).<JsonNode>readValues(response.getBody()).readAll()) {
        if (line.has("error")) {
          throw new IllegalStateException(line.path("error").asText());
        }
      }
    } catch (IOException broken) {
      throw gone(broken);
    }
  }

  private DockerHttpClient.Response open(DockerHttpClient.Request request) {
    try {
      DockerHttpClient.Response response = http.execute(request);
      if (response.getStatusCode() < MULTIPLE_CHOICES) {
        return response;
      }
      try (response) {
        String text = new String(response.getBody().readAllBytes(), StandardCharsets.UTF_8);
        throw new EngineRefusal(response.getStatusCode(), extractMessage(text), null);
      }
    } catch (EngineRefusal refused) {
      throw refused;
    } catch (IOException broken) {
      throw gone(broken);
    } catch (RuntimeException failure) {
      throw translated(failure);
    }
  }

  /** Makes a call and parses the JSON answer. */
  public JsonNode json(String path) {
    return readJson(DockerHttpClient.Request.builder().method(DockerHttpClient.Request.Method.GET).path(path).build());
  }

  public JsonNode json(String path, Map<String, String> headers) {
    return readJson(
        DockerHttpClient.Request.builder().method(DockerHttpClient.Request.Method.GET).path(path).putAllHeaders(headers).build());
  }

  private JsonNode readJson(DockerHttpClient.Request request) {
    try (DockerHttpClient.Response response = open(request)) {
      return JSON.readTree(response.getBody());
    } catch (JacksonException unreadable) {
      throw new IllegalStateException("the Engine's response to " + request.path() + " is not readable", unreadable);
    } catch (IOException broken) {
      throw gone(broken);
    }
  }

  /** Closes the connections; running calls fail. */
  @Override
  public void close() {
    Closeables.closeQuietly(client);
  }

  private RuntimeException translated(Throwable failure) {
    for (Throwable link = failure; link != null; link = link.getCause()) {
      if (link instanceof IOException || link instanceof UncheckedIOException) {
        return gone(link);
      }
    }
    return failure instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(failure);
  }

  TemporaryFailure gone(Throwable why) {
    Throwable root = FailureCause.chain(why).toList().getLast();
    String reason = root.getMessage() == null ? root.getClass().getSimpleName() : root.getMessage();
    return new TemporaryFailure("the Engine at " + address + " does not respond: " + reason, why);
  }

  /** Extracts the Engine's own message from the library's exception message. */
  private static String extractMessage(String message) {
    int brace = message.indexOf('{');
    if (brace >= 0) {
      try {
        JsonNode text = JSON.readTree(message.substring(brace)).get("message");
        if (text != null) {
          return text.asText().strip();
        }
      } catch (JacksonException plain) {
        return message.strip();
      }
    }
    return message.strip();
  }
}
