package io.swarmd.identity.external;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.http.OutboundClient;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.model.external.AuthorityUrl;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x500.style.IETFUtils;

/**
 * Calls CFSSL servers over mutual TLS with this node's current certificate. Each call has its own virtual thread and its own
 * connection, because a kept connection might use a certificate that has been renewed since.
 */
public final class CfsslAuthorities implements ExternalAuthorities, AutoCloseable {

  /** The timeout per URL, from the host's look-up to the last byte of the response. */
  static final Duration PATIENCE = Duration.ofSeconds(5);

  /** How long a server may take to refuse this node's certificate after the handshake. */
  private static final Duration SECOND_THOUGHTS = Duration.ofMillis(500);

  private final NodeIdentity identity;
  private final Duration patience;
  private final Duration secondThoughts;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  public CfsslAuthorities(NodeIdentity identity) {
    this(identity, PATIENCE, SECOND_THOUGHTS);
  }

  CfsslAuthorities(NodeIdentity identity, Duration patience, Duration secondThoughts) {
    this.identity = identity;
    this.patience = patience;
    this.secondThoughts = secondThoughts;
  }

  private interface Attempt<T> {

    T at(AuthorityUrl url) throws IOException, InterruptedException;
  }

  @Override
  public CompletableFuture<Void> reach(List<String> urls, RootCertificates root) {
    return inOrder(urls, "", url -> {
      new Handshake(url, identity.contextTrusting(root), secondThoughts).run();
      return null;
    });
  }

  @Override
  public CompletableFuture<byte[]> sign(List<String> urls, SigningOrder order, RootCertificates trusted) {
    byte[] body = CfsslRequest.body(order);
    return inOrder(urls, "unable to perform certificate signing request: ",
        url -> post(url, body, identity.contextTrusting(trusted)));
  }

  private <T> CompletableFuture<T> inOrder(List<String> urls, String what, Attempt<T> attempt) {
    try {
      return CompletableFuture.supplyAsync(() -> firstAnswer(urls, what, attempt), threads);
    } catch (RejectedExecutionException closed) {
      return CompletableFuture.failedFuture(ExternalAuthorityException.passing(what + "this manager is stopping"));
    }
  }

  private <T> T firstAnswer(List<String> urls, String what, Attempt<T> attempt) {
    ExternalAuthorityException last = ExternalAuthorityException.passing("no external CA URLs");
    for (String url : urls) {
      try {
        return within(url, what, attempt);
      } catch (ExternalAuthorityException refused) {
        last = refused;
      }
    }
    throw last;
  }

  /** Runs the work on another thread, so that the timeout holds wherever the work blocks. */
  private <T> T within(String url, String what, Attempt<T> attempt) {
    Future<T> running = threads.submit(() -> attempt.at(AuthorityUrl.parse(url)));
    try {
      return running.get(patience.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException late) {
      running.cancel(true);
      throw ExternalAuthorityException.passing(what + url + ": no response within " + patience.toSeconds() + " seconds");
    } catch (InterruptedException closed) {
      running.cancel(true);
      throw ExternalAuthorityException.passing(what + url + ": this manager is stopping");
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof ExternalAuthorityException refused) {
        throw refused;
      }
      throw ExternalAuthorityException.passing(what + url + ": " + OutboundClient.rootCause(failed));
    }
  }

  private byte[] post(AuthorityUrl url, byte[] body, SSLContext tls) throws IOException, InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(url.address()).header("Content-Type", "application/json")
        .POST(BodyPublishers.ofByteArray(body)).build();
    HttpClient.Builder settings = HttpClient.newBuilder().sslContext(tls).sslParameters(Handshake.parameters()).executor(threads);
    try (OutboundClient client = OutboundClient.direct(settings, patience)) {
      HttpResponse<InputStream> response = client.http().send(request, BodyHandlers.ofInputStream());
      return CfsslReply.certificate(response.statusCode(), read(response));
    }
  }

  private static byte[] read(HttpResponse<InputStream> response) {
    try (InputStream body = response.body()) {
      return body.readNBytes(CfsslReply.MAX_BYTES);
    } catch (IOException broken) {
      throw ExternalAuthorityException.passing("unable to read CSR response body: " + OutboundClient.rootCause(broken));
    }
  }

  /** Cancels running calls. */
  @Override
  public void close() {
    threads.shutdownNow();
  }

  /** Checks whether a server and this node trust each other, without sending a request. */
  private record Handshake(AuthorityUrl url, SSLContext tls, Duration secondThoughts) {

    static SSLParameters parameters() {
      SSLParameters parameters = new SSLParameters();
      parameters.setProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
      return parameters;
    }

    /** @throws IOException with the reason when they do not trust each other */
    void run() throws IOException {
      try (Socket plain = new HandshakeSocket(url.host(), url.port());
          SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket(plain, url.host(), url.port(), true)) {
        run(socket);
      }
    }

    private void run(SSLSocket socket) throws IOException {
      SSLParameters parameters = parameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
      socket.startHandshake();
      readRefusal(socket);
    }

    /** With TLS 1.3 a client completes the handshake before it learns that its certificate was refused. */
    private void readRefusal(SSLSocket socket) throws IOException {
      socket.setSoTimeout((int) secondThoughts.toMillis());
      try {
        if (socket.getInputStream().read() < 0) {
          throw new IOException("the server closed the connection");
        }
      } catch (SocketTimeoutException silent) {
        // Nothing was requested, so a server that accepts the certificate sends nothing.
      }
    }
  }

  /** The JSON body of a CFSSL server's {@code sign} call (identity sheet, section 10). */
  static final class CfsslRequest {

    /** The name of the CFSSL server's profile for signing authorities. */
    private static final String AUTHORITY_PROFILE = "CA";
    private static final String BASIC_CONSTRAINTS = "2.5.29.19";
    private static final String NO_TIME = "0001-01-01T00:00:00Z";
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The parts of a name other than the common name. */
    private enum NamePart {
      C(BCStyle.C), ST(BCStyle.ST), L(BCStyle.L), O(BCStyle.O), OU(BCStyle.OU);

      final ASN1ObjectIdentifier attribute;

      NamePart(ASN1ObjectIdentifier attribute) {
        this.attribute = attribute;
      }
    }

    private CfsslRequest() {}

    static byte[] body(SigningOrder order) {
      ObjectNode body = JSON.createObjectNode();
      ArrayNode hosts = body.putArray("hosts");
      body.put("certificate_request", new String(order.requestPem(), StandardCharsets.US_ASCII));
      ObjectNode subject = body.putObject("subject");
      switch (order) {
        case NodeOrder node -> {
          node.subject().serverNames().forEach(hosts::add);
          subject.put("CN", node.subject().nodeId()).putArray("names").addObject()
              .put("O", node.subject().clusterId()).put("OU", node.subject().role().unit());
          finish(body, subject, "");
        }
        case CrossSigningOrder crossSigning -> {
          names(crossSigning.root(), subject);
          finish(body, subject, AUTHORITY_PROFILE);
          extension(crossSigning.root(), body);
        }
      }
      try {
        return JSON.writeValueAsBytes(body);
      } catch (JsonProcessingException impossible) {
        throw new IllegalStateException(impossible);
      }
    }

    private static void finish(ObjectNode body, ObjectNode subject, String profile) {
      subject.put("SerialNumber", "");
      body.put("profile", profile).put("crl_override", "").put("label", "")
          .put("NotBefore", NO_TIME).put("NotAfter", NO_TIME).put("ReturnPrecert", false).putNull("metadata");
    }

    /** The root's own name: the server builds the copy's name from these parts. Values of the same type form one entry each. */
    private static void names(X509Certificate root, ObjectNode subject) {
      X500Name name = X500Name.getInstance(root.getSubjectX500Principal().getEncoded());
      subject.put("CN", values(name, BCStyle.CN).stream().findFirst().orElse(""));
      ArrayNode names = subject.putArray("names");
      for (NamePart part : NamePart.values()) {
        List<String> values = values(name, part.attribute);
        for (int index = 0; index < values.size(); index++) {
          ObjectNode entry = index < names.size() ? (ObjectNode) names.get(index) : names.addObject();
          entry.put(part.name(), values.get(index));
        }
      }
    }

    private static List<String> values(X500Name name, ASN1ObjectIdentifier attribute) {
      return Arrays.stream(name.getRDNs(attribute)).map(RDN::getFirst)
          .map(found -> IETFUtils.valueToString(found.getValue())).toList();
    }

    /** A CFSSL server creates a CA certificate only if this field says so; it ignores the request's own extensions. */
    private static void extension(X509Certificate root, ObjectNode body) {
      byte[] encoded = root.getExtensionValue(BASIC_CONSTRAINTS);
      if (encoded != null) {
        body.putArray("extensions").addObject().put("id", BASIC_CONSTRAINTS)
            .put("critical", root.getCriticalExtensionOIDs().contains(BASIC_CONSTRAINTS))
            .put("value", HexFormat.of().formatHex(ASN1OctetString.getInstance(encoded).getOctets()));
      }
    }
  }

  /** Parses a CFSSL server's response (identity sheet, section 10). */
  static final class CfsslReply {

    /** Longer responses are truncated here and then fail to parse as JSON. */
    static final int MAX_BYTES = 256 * 1024;

    private static final int SUCCESS = 200;
    /** The most characters shown of an invalid response. */
    private static final int SHOWN = 200;
    private static final ObjectMapper JSON = new ObjectMapper();

    private CfsslReply() {}

    /**
     * The certificate in a response.
     *
     * @throws ExternalAuthorityException when there is none
     */
    static byte[] certificate(int status, byte[] body) {
      if (status != SUCCESS) {
        throw ExternalAuthorityException.passing("unexpected status code in CSR response: " + status + " - " + shown(
            new String(body, StandardCharsets.UTF_8)));
      }
      JsonNode reply = parse(body);
      JsonNode result = reply.path("result");
      if (!reply.path("success").asBoolean() || result.isNull() || result.isMissingNode()) {
        throw ExternalAuthorityException.lasting(reply.path("errors").isEmpty()
            ? "certificate signing request failed" : "response errors: " + errors(reply.path("errors")));
      }
      if (!result.path("certificate").isTextual()) {
        throw ExternalAuthorityException.lasting("no certificate in the result of the CSR response");
      }
      return result.path("certificate").textValue().getBytes(StandardCharsets.US_ASCII);
    }

    private static JsonNode parse(byte[] body) {
      try {
        JsonNode reply = JSON.readTree(body);
        if (reply.isObject()) {
          return reply;
        }
        throw ExternalAuthorityException.passing("unable to parse JSON response: not an object");
      } catch (JsonProcessingException malformed) {
        throw ExternalAuthorityException.passing("unable to parse JSON response: " + shown(malformed.getOriginalMessage()));
      } catch (IOException impossible) {
        throw new IllegalStateException(impossible);
      }
    }

    private static String errors(JsonNode errors) {
      List<String> texts = new ArrayList<>();
      errors.forEach(error -> texts.add(
          "{" + error.path("code").asText() + " " + shown(error.path("message").asText()) + "}"));
      return "[" + String.join(" ", texts) + "]";
    }

    /** Shortens the text to one line of limited length. */
    private static String shown(String text) {
      String line = text.strip().replaceAll("[\\p{Cntrl}\\s]+", " ");
      return line.length() <= SHOWN ? line : line.substring(0, SHOWN) + "…";
    }
  }
}
