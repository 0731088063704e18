package io.swarmd.routes.certificate;

import io.swarmd.http.OutboundClient;
import io.swarmd.routes.certificate.HostAuthorities.Failure;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.connector.Connection;
import org.shredzone.acme4j.connector.DefaultConnection;
import org.shredzone.acme4j.connector.HttpConnector;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeProtocolException;
import org.shredzone.acme4j.provider.GenericAcmeProvider;

/** Sends acme4j's requests with the common client, for its proxy login and its reading of {@code Retry-After}. */
final class AcmeConnection extends DefaultConnection {

  private static final int TOO_MANY_REQUESTS = 429;
  private static final int SERVER_ERROR = 500;

  private final OutboundClient client;

  private AcmeConnection(OutboundClient client, NetworkSettings settings) {
    super(new HttpConnector(settings, client.http()));
    this.client = client;
  }

  static Session session(String directoryUrl, OutboundClient client) {
    return new Session(URI.create(directoryUrl), new GenericAcmeProvider() {
      @Override
      public HttpClient createHttpClient(NetworkSettings unused) {
        return client.http();
      }

      @Override
      public Connection connect(URI server, NetworkSettings settings, HttpClient unused) {
        return new AcmeConnection(client, settings);
      }
    });
  }

  /** The library reads Retry-After only for the error type rateLimited. */
  @Override
  protected void sendRequest(Session session, URL url, Consumer<HttpRequest.Builder> body) throws IOException {
    HttpRequest.Builder request = httpConnector.createRequestBuilder(url).header("Accept-Language", session.getLanguageHeader())
        .setHeader("User-Agent", "swarmd " + HttpConnector.defaultUserAgent());
    body.accept(request);
    try {
      lastResponse = client.open(OutboundClient.address(url.toString()), request);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", stopped);
    }
    if (lastResponse.statusCode() == TOO_MANY_REQUESTS || lastResponse.statusCode() >= SERVER_ERROR) {
      throw new Failure(describeError(url), false, getRetryAfter());
    }
  }

  private String describeError(URL url) throws IOException {
    try {
      return describe(new Problem(readJsonResponse(), url));
    } catch (AcmeException | AcmeProtocolException noProblemDocument) {
      lastResponse.body().close();
      return "the CA at " + url.getHost() + " responded with status " + lastResponse.statusCode();
    }
  }

  /** With the page that a user has to visit, such as for new terms of service (RFC 8555, 7.3.3). */
  static String describe(Problem problem) {
    return "the CA says: " + OutboundClient.shown(problem.toString())
        + problem.getInstance().map(page -> "; see " + OutboundClient.shown(page.toString())).orElse("");
  }

  @Override
  public Optional<Instant> getRetryAfter() {
    return OutboundClient.Response.of(lastResponse, "").retryAt();
  }

  /** An invalid nonce has to be ignored (RFC 8555, 6.5.1). */
  @Override
  public Optional<String> getNonce() {
    return lastResponse.headers().firstValue("Replay-Nonce").filter(nonce -> nonce.matches("[\\w-]+"));
  }
}
