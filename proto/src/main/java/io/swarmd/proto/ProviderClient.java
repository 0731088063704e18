package io.swarmd.proto;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * The HTTP of a login, for managers, the live page and {@code swarmctl}: by https only, without redirects, and with limits on
 * time and size (teams sheet, 5.1). Its exceptions have messages for users.
 */
public final class ProviderClient implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MOST_BYTES = 1024 * 1024;
  private static final int MOST_SHOWN = 300;

  public record Answer(int status, String body) {}

  private final HttpClient client;

  /** @param authorities PEM of those that signed the server's certificate; empty for those of Java */
  public ProviderClient(String authorities) throws IOException {
    try {
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(null, trusting(authorities), null);
      client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls).build();
    } catch (GeneralSecurityException unreadable) {
      throw new IOException("the CA certificates cannot be read: " + unreadable.getMessage(), unreadable);
    }
  }

  /** @param authorities PEM; empty for those of Java */
  public static TrustManager[] trusting(String authorities) throws GeneralSecurityException, IOException {
    KeyStore trusted = null;
    if (!authorities.isEmpty()) {
      trusted = KeyStore.getInstance("PKCS12");
      trusted.load(null, null);
      for (Certificate authority : CertificateFactory.getInstance("X.509")
          .generateCertificates(new ByteArrayInputStream(authorities.getBytes(StandardCharsets.UTF_8)))) {
        trusted.setCertificateEntry("authority " + trusted.size(), authority);
      }
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(trusted);
    return factory.getTrustManagers();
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

  private static boolean isLoopback(String host) {
    try {
      return host.equals("localhost") || InetAddress.ofLiteral(host).isLoopbackAddress();
    } catch (IllegalArgumentException name) {
      return false;
    }
  }

  /** Makes a server's text one short line that is safe on a terminal. */
  public static String shown(String text) {
    String line = text.strip().replaceAll("[\\p{Cc}\\p{Cf}\\s]+", " ");
    return line.length() <= MOST_SHOWN ? line : line.substring(0, MOST_SHOWN) + "...";
  }

  public Answer get(String url) throws IOException {
    return send(url, HttpRequest.newBuilder(address(url)));
  }

  public Answer post(String url, Map<String, String> form) throws IOException {
    return post(url, "application/x-www-form-urlencoded", form.entrySet().stream()
        .map(field -> field.getKey() + "=" + URLEncoder.encode(field.getValue(), StandardCharsets.UTF_8))
        .collect(Collectors.joining("&")));
  }

  public Answer post(String url, String type, String body) throws IOException {
    return send(url, HttpRequest.newBuilder(address(url)).header("Content-Type", type).POST(BodyPublishers.ofString(body)));
  }

  private Answer send(String url, HttpRequest.Builder request) throws IOException {
    var sent = client.sendAsync(request.header("Accept", "application/json").build(),
        BodyHandlers.limiting(BodyHandlers.ofString(StandardCharsets.UTF_8), MOST_BYTES));
    try {
      HttpResponse<String> response = sent.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      return new Answer(response.statusCode(), response.body());
    } catch (TimeoutException late) {
      throw new IOException(url + " does not answer within " + TIMEOUT.toSeconds() + " s", late);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(url + ": interrupted");
    } catch (ExecutionException failed) {
      throw new IOException(url + ": " + reason(failed), failed);
    } finally {
      sent.cancel(true);
    }
  }

  /** Whether the server's certificate was refused. */
  public static boolean isDistrust(Throwable failure) {
    return failure != null && (failure instanceof CertificateException || isDistrust(failure.getCause()));
  }

  /** Says why a server was not reached. Java's exceptions often have no useful message. */
  public static String reason(Throwable failure) {
    Throwable last = failure;
    boolean connecting = failure instanceof ConnectException;
    while (last.getCause() != null) {
      last = last.getCause();
      connecting |= last instanceof ConnectException;
    }
    String text = last.getMessage() == null ? last.getClass().getSimpleName() : shown(last.getMessage());
    if (isDistrust(failure)) {
      return "its certificate is not trusted (" + (text.contains("certification path") ? "unknown authority" : text) + ")";
    }
    return last instanceof UnresolvedAddressException ? "the host is not known"
        : connecting && last.getMessage() == null ? "connection refused" : text;
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
