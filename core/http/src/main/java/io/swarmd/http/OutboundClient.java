package io.swarmd.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * The client for outgoing HTTP: logins, webhooks, ACME and external CAs. It follows no redirects. Methods that take the URL as a
 * string require HTTPS, and limit time and size (docs/reference/teams/logins.md, 5.1). Its exceptions have messages for users.
 */
public final class OutboundClient implements AutoCloseable {

  /** How long the leader may take for a login. It calls the provider up to five times. */
  public static final Duration LEADER_TIMEOUT = Duration.ofSeconds(55);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_RESPONSE_BYTES = 1024 * 1024;
  private static final int MAX_SHOWN_LENGTH = 300;
  private static final int PROXY_LOGIN_REQUIRED = 407;

  /** @param retryAfter how long the server wants no further request */
  public record Response(int status, String body, Instant receivedAt, Optional<Duration> retryAfter) {

    public static Response of(HttpResponse<?> response, String body) {
      Instant now = Instant.now();
      return new Response(response.statusCode(), body, now, RetryAfter.of(response.headers(), now));
    }

    public Optional<Instant> retryAt() {
      return retryAfter.map(receivedAt::plus);
    }

    /** The status for a message, such as {@code 429 (retry after 120 s)}. */
    public String describeStatus() {
      return status + retryAfter.map(delay -> " (retry after " + delay.toSeconds() + " s)").orElse("");
    }
  }

  private final HttpClient client;
  private final Optional<HttpsProxy> proxy;
  private final Duration timeout;

  /**
   * For a provider, which may be behind the proxy of {@code HTTPS_PROXY}.
   *
   * @param caPem PEM of the server's CAs; empty for the system CAs
   */
  public OutboundClient(String caPem) throws IOException {
    this(caPem, System::getenv);
  }

  OutboundClient(String caPem, Function<String, String> environment) throws IOException {
    this(trustingClient(caPem), HttpsProxy.of(environment), TIMEOUT);
  }

  private OutboundClient(HttpClient.Builder builder, Optional<HttpsProxy> proxy, Duration timeout) {
    this.proxy = proxy;
    this.timeout = timeout;
    proxy.ifPresent(builder::proxy);
    client = builder.version(HttpClient.Version.HTTP_1_1).followRedirects(HttpClient.Redirect.NEVER).build();
  }

  /** Uses no proxy, so that only the server sees the request. */
  public static OutboundClient direct(HttpClient.Builder settings, Duration timeout) {
    return new OutboundClient(settings.proxy(HttpClient.Builder.NO_PROXY), Optional.empty(), timeout);
  }

  private static HttpClient.Builder trustingClient(String caPem) throws IOException {
    try {
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(null, TrustedAuthorities.of(caPem), null);
      return HttpClient.newBuilder().sslContext(tls);
    } catch (GeneralSecurityException unreadable) {
      throw new IOException("the CA certificates cannot be read: " + unreadable.getMessage(), unreadable);
    }
  }

  /** For a manager. It is reached directly, as by all other commands, and may itself have to wait for the provider. */
  public static OutboundClient forManager(String caPem) throws IOException {
    return new OutboundClient(trustingClient(caPem), Optional.empty(), LEADER_TIMEOUT.plus(TIMEOUT));
  }

  /** For a library that requires one. Its requests must still use {@link #open}, which logs in at the proxy. */
  public HttpClient http() {
    return client;
  }

  /** Parses a URL, which must have https unless its host is a loopback address. */
  public static URI address(String url) throws IOException {
    try {
      URI parsed = new URI(url);
      if (parsed.getHost() != null && parsed.getPort() <= 65_535
          && ("https".equals(parsed.getScheme()) || ("http".equals(parsed.getScheme()) && isLoopback(parsed.getHost())))) {
        return parsed;
      }
    } catch (URISyntaxException malformed) {
      throw new IOException(shown(url) + " is not a URL", malformed);
    }
    throw new IOException(shown(url) + " is not an https URL");
  }

  static boolean isLoopback(String host) {
    try {
      return host.equals("localhost") || InetAddress.ofLiteral(host).isLoopbackAddress();
    } catch (IllegalArgumentException name) {
      return false;
    }
  }

  /** Makes a server's text one short line that is safe on a terminal. */
  public static String shown(String text) {
    String line = text.strip().replaceAll("[\\p{Cc}\\p{Cf}\\s]+", " ");
    return line.length() <= MAX_SHOWN_LENGTH ? line : line.substring(0, MAX_SHOWN_LENGTH) + "...";
  }

  public Response get(String url) throws IOException {
    return send(url, HttpRequest.newBuilder());
  }

  /** Where a server redirects a request; empty if it responds otherwise. */
  public Optional<String> redirectOf(String url) throws IOException {
    try {
      HttpResponse<InputStream> response = open(address(url), HttpRequest.newBuilder().timeout(timeout));
      response.body().close();
      return response.headers().firstValue("Location");
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  /** A request on behalf of a user. */
  public Response get(String url, String accessToken) throws IOException {
    if (!accessToken.matches("[!-~]+")) {
      throw new IOException("the access token is malformed");
    }
    return send(url, HttpRequest.newBuilder().header("Authorization", "Bearer " + accessToken));
  }

  public Response post(String url, Map<String, String> form) throws IOException {
    return post(url, "application/x-www-form-urlencoded", form.entrySet().stream()
        .map(field -> field.getKey() + "=" + URLEncoder.encode(field.getValue(), StandardCharsets.UTF_8))
        .collect(Collectors.joining("&")));
  }

  public Response post(String url, String type, String body) throws IOException {
    return send(url, HttpRequest.newBuilder().header("Content-Type", type).POST(BodyPublishers.ofString(body)));
  }

  /** Posts JSON and discards the response body. The URL's user and password are sent as basic authentication. */
  public Response postToHook(URI url, Map<String, String> headers, String json, Duration limit)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url).timeout(limit).header("Content-Type", "application/json").POST(BodyPublishers.ofString(json));
    headers.forEach(request::header);
    basicAuthorization(url).ifPresent(login -> request.header("Authorization", login));
    HttpResponse<InputStream> response = open(url, request);
    response.body().close();
    return Response.of(response, "");
  }

  /** Returns when the headers have arrived. The caller sets the timeout and closes the body. No message has the URL. */
  public HttpResponse<InputStream> open(URI url, HttpRequest.Builder request) throws IOException, InterruptedException {
    HttpResponse<InputStream> response;
    try {
      response = client.send(withProxyLogin(url, request), BodyHandlers.ofInputStream());
    } catch (ConnectException failed) {
      // Without a cause, as callers show the innermost message.
      throw proxyFor(url).map(used -> new IOException("cannot reach the proxy " + used + ": " + rootCause(failed)))
          .orElse(failed);
    }
    checkProxyLogin(url, response);
    return response;
  }

  private Optional<HttpsProxy> proxyFor(URI url) {
    return proxy.filter(given -> given.isFor(url));
  }

  /** For HTTPS, Java sends the header with CONNECT and not to the server. The launchers enable that for basic logins. */
  private HttpRequest withProxyLogin(URI url, HttpRequest.Builder request) {
    proxyFor(url).flatMap(HttpsProxy::authorization).ifPresent(login -> request.setHeader("Proxy-Authorization", login));
    return request.uri(url).build();
  }

  /** Java reports a rejected CONNECT as a response whose body is null. */
  private void checkProxyLogin(URI url, HttpResponse<?> response) throws IOException {
    Optional<HttpsProxy> used = proxyFor(url);
    if (response.statusCode() != PROXY_LOGIN_REQUIRED || used.isEmpty()) {
      return;
    }
    if (response.body() instanceof InputStream body) {
      body.close();
    }
    throw new IOException("the proxy " + used.get() + (used.get().authorization().isPresent()
        ? " rejects the login (status 407): check the user and password in HTTPS_PROXY"
        : " needs a login (status 407): set HTTPS_PROXY to http://USER:PASSWORD@" + used.get()));
  }

  static Optional<String> basicAuthorization(URI url) {
    return Optional.ofNullable(url.getUserInfo())
        .map(login -> "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)));
  }

  private Response send(String url, HttpRequest.Builder request) throws IOException {
    return send(address(url), request.header("Accept", "application/json"), MAX_RESPONSE_BYTES);
  }

  /** Fails unless the whole response arrives within the client's timeout and the size limit. */
  public Response send(URI url, HttpRequest.Builder request, int maxBytes) throws IOException {
    String destination = url + proxyFor(url).map(given -> " (through the proxy " + given + ")").orElse("");
    var sent = client.sendAsync(withProxyLogin(url, request),
        BodyHandlers.limiting(BodyHandlers.ofString(StandardCharsets.UTF_8), maxBytes));
    try {
      HttpResponse<String> response = sent.get(timeout.toSeconds(), TimeUnit.SECONDS);
      checkProxyLogin(url, response);
      return Response.of(response, response.body());
    } catch (TimeoutException late) {
      throw new IOException(destination + " did not respond within " + timeout.toSeconds() + " s", late);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(url + ": interrupted");
    } catch (ExecutionException failed) {
      throw new IOException(destination + ": " + reason(failed), failed);
    } finally {
      sent.cancel(true);
    }
  }

  /** Whether the server's certificate was rejected. */
  public static boolean isUntrusted(Throwable failure) {
    return failure != null && (failure instanceof CertificateException || isUntrusted(failure.getCause()));
  }

  /** Like {@link #rootCause}, with advice if the server's certificate is not trusted. */
  public static String reason(Throwable failure) {
    String text = rootCause(failure);
    if (!isUntrusted(failure)) {
      return text;
    }
    return "its certificate is not trusted (" + (text.contains("certification path")
        ? "unknown authority): name its CA, or add it to the file in SSL_CERT_FILE" : text + ")");
  }

  /** Says why a server was not reached. Java's exceptions often have no useful message. */
  public static String rootCause(Throwable failure) {
    List<Throwable> causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause).toList();
    Throwable last = causes.getLast();
    if (last instanceof UnresolvedAddressException || last instanceof UnknownHostException) {
      return "the host is not known";
    }
    if (last.getMessage() != null) {
      return shown(last.getMessage()).replace("Connection refused", "connection refused")
          .replace("Tunnel failed, got:", "the proxy of HTTPS_PROXY responded with status");
    }
    return causes.stream().anyMatch(ConnectException.class::isInstance) ? "connection refused" : last.getClass().getSimpleName();
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
