package io.swarmd.swarmctl.connection;

import io.grpc.MethodDescriptor;
import io.swarmd.http.HttpHead;
import io.swarmd.http.OutboundClient;
import io.swarmd.http.TrustedAuthorities;
import io.swarmd.model.certificate.CertificateText;
import io.swarmd.proto.CallFrame;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Opens connections to a Docker API. Its exceptions have messages for users. Thread-safe. */
public final class ApiEndpoint {

  public static final String CA_FILE = "ca.pem";
  public static final String CERTIFICATE = "cert.pem";
  public static final String KEY = "key.pem";

  private static final int MAX_RESPONSE_BYTES = 1 << 20;
  private static final int CONNECT_MILLIS = 10_000;

  /**
   * @param socket closing it interrupts all reads and writes
   * @param remarks what ssh has printed
   */
  record Connection(InputStream in, OutputStream out, Closeable socket, Supplier<String> remarks) {

    Connection(InputStream in, OutputStream out, Closeable socket) {
      this(in, out, socket, () -> "");
    }

    /** Ignores failures: the next read gets the server's reason, or the same failure. */
    void send(byte[] bytes) {
      try {
        out.write(bytes);
        out.flush();
      } catch (IOException closed) {
        // See above.
      }
    }

    void close() {
      try {
        socket.close();
      } catch (IOException gone) {
        // It is closed either way.
      }
    }
  }

  private final DockerHost host;
  private final Path certificates;
  private final Function<String, String> environment;
  private final Map<String, String> headers;
  private final boolean hasAlternatives;
  private SSLContext tls;

  public ApiEndpoint(DockerHost host, Function<String, String> environment) throws IOException {
    this(host, environment, false);
  }

  /** @param hasAlternatives whether other managers are tried if this one fails */
  ApiEndpoint(DockerHost host, Function<String, String> environment, boolean hasAlternatives) throws IOException {
    this.host = host;
    this.hasAlternatives = hasAlternatives;
    this.certificates = host.certificates();
    this.environment = environment;
    // They may hold a token, which only a verified server gets.
    this.headers = usesTls() ? DockerContext.headers(environment) : Map.of();
  }

  private boolean usesTls() {
    return host.isTcp() && host.hasTls();
  }

  /** Adds the headers that every request has. */
  HttpHead complete(HttpHead request) {
    headers.forEach(request::with);
    return request.with("Host", host.isTcp() ? hostAndPort() : "localhost");
  }

  HttpHead post(MethodDescriptor<?, ?> method) {
    return complete(HttpHead.request("POST", CallFrame.PATH + method.getFullMethodName()));
  }

  /** Sends a unary call, and reads the response up to its frame. */
  void call(Connection connection, MethodDescriptor<?, ?> method, byte[] frame) throws IOException {
    connection.send(post(method).with("Content-Type", CallFrame.MEDIA_TYPE).encode(frame));
    GatewayResponse response = GatewayResponse.read(connection.in());
    if (!response.hasFrame()) {
      throw response.rejection(connection, this);
    }
  }

  /** Docker's text goes on to advise {@code docker swarm init}, which is wrong for a machine that has left the user's swarm. */
  String explainUnavailable(String message) {
    String reason = message.replaceFirst("\\. Use \"docker swarm init.*", "");
    if (hasAlternatives) {
      return reason;
    }
    return host.isSsh() && host.context().isPresent() && !reason.equals(message) ? reason + ". To repair the context, run "
        + "'swarmctl cluster create --name " + host.context().get() + "' with the swarm's machines" : message;
  }

  private String hostAndPort() {
    return host.address().substring(DockerHost.TCP.length());
  }

  /**
   * Returns the body of the answer to a {@link HttpHead#simpleGet}, whatever its status.
   *
   * @throws SocketTimeoutException if the answer takes longer than the limit
   */
  public String get(HttpHead request, Duration limit) throws IOException {
    return get(open(), request, limit);
  }

  /** The same on a given connection, which it closes. */
  String get(Connection connection, HttpHead request, Duration limit) throws IOException {
    CompletableFuture<Void> done = new CompletableFuture<Void>().orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS);
    var _ = done.whenComplete((_, _) -> connection.close());
    try {
      connection.send(complete(request).encode());
      String answer = new String(connection.in().readNBytes(MAX_RESPONSE_BYTES), StandardCharsets.UTF_8);
      return answer.contains("\r\n\r\n") ? answer.substring(answer.indexOf("\r\n\r\n")) : "";
    } catch (IOException failed) {
      throw done.isDone() ? new SocketTimeoutException() : failed;
    } finally {
      done.complete(null);
    }
  }

  /** Reads the certificates of a file as plain PEM. */
  public static String readCertificates(Path file) throws IOException {
    try {
      byte[] pem = CertificateText.extract(Files.readAllBytes(file));
      if (pem.length > 0) {
        return new String(pem, StandardCharsets.US_ASCII);
      }
    } catch (IOException unreadable) {
      throw new IOException(Files.notExists(file) ? "there is no file " + file : file + " cannot be read", unreadable);
    }
    throw new IOException(file + " holds no certificate in PEM form");
  }

  DockerHost host() {
    return host;
  }

  /** Explains why a connection has ended before its response. */
  IOException explain(IOException broken) {
    if (broken instanceof SshProcess.LoginException) {
      return unreachable(broken.getMessage(), broken);
    }
    boolean refused = broken instanceof SSLException && String.valueOf(broken.getMessage()).contains("cert");
    return new IOException(host.describe() + " closed the connection: " + (refused ? loginAdvice()
        : broken instanceof EOFException ? "it may be stopping or unreachable, or your rights have changed"
        : OutboundClient.reason(broken)), broken);
  }

  private String loginAdvice() {
    if (Files.exists(certificates.resolve(CERTIFICATE))) {
      return "it rejects the certificate in " + certificates;
    }
    return headers.containsKey("Authorization") ? "it needs a client certificate, as its access policy has no tokens"
        : "you are not logged in: run 'swarmctl login " + hostAndPort() + "'";
  }

  private IOException unreachable(String reason, IOException cause) {
    return new IOException("cannot connect to " + host.describe() + (reason.contains("\n") ? ":\n" : ": ") + reason, cause);
  }

  Connection open() throws IOException {
    SSLContext context = usesTls() ? tls() : null;
    try {
      return host.isSsh() ? SshProcess.open(host.address(), environment, hasAlternatives)
          : host.isUnix() ? openUnix() : openTcp(context);
    } catch (IOException failed) {
      throw unreachable(OutboundClient.reason(failed) + (OutboundClient.isUntrusted(failed)
          ? ": see " + certificates.resolve(CA_FILE) + ", or --tlscacert of 'swarmctl login'" : ""), failed);
    }
  }

  private Connection openUnix() throws IOException {
    SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(host.address().substring(DockerHost.UNIX.length())));
    return new Connection(new BufferedInputStream(Channels.newInputStream(socket)), Channels.newOutputStream(socket), socket);
  }

  /** @param context null without TLS */
  private Connection openTcp(SSLContext context) throws IOException {
    URI address = URI.create(host.address());
    Socket plain = new Socket();
    try {
      plain.connect(new InetSocketAddress(address.getHost(), address.getPort()), CONNECT_MILLIS);
      plain.setTcpNoDelay(true);
      plain.setKeepAlive(true);
      if (context == null) {
        return new Connection(new BufferedInputStream(plain.getInputStream()), plain.getOutputStream(), plain);
      }
      plain.setSoTimeout(CONNECT_MILLIS);
      SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, address.getHost(), address.getPort(), true);
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
      socket.startHandshake();
      plain.setSoTimeout(0);
      return new Connection(new BufferedInputStream(socket.getInputStream()), socket.getOutputStream(), plain);
    } catch (IOException failed) {
      plain.close();
      throw failed;
    }
  }

  private synchronized SSLContext tls() throws IOException {
    if (tls == null) {
      Path authorities = certificates.resolve(CA_FILE);
      try {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(identity(), TrustedAuthorities.of(Files.exists(authorities) ? readCertificates(authorities) : ""), null);
        tls = context;
      } catch (GeneralSecurityException unusable) {
        throw new IOException("the certificates in " + certificates + " cannot be used: " + unusable.getMessage(), unusable);
      }
    }
    return tls;
  }

  private KeyManager[] identity() throws IOException, GeneralSecurityException {
    if (!Files.exists(certificates.resolve(CERTIFICATE))) {
      return new KeyManager[0];
    }
    if (!Files.isReadable(certificates.resolve(KEY))) {
      throw new IOException(certificates.resolve(KEY) + " cannot be read");
    }
    Certificate[] chain = CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(
        readCertificates(certificates.resolve(CERTIFICATE)).getBytes(StandardCharsets.US_ASCII))).toArray(Certificate[]::new);
    // A store of the type PKCS12 would spend a noticeable time on encrypting the key.
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry("user", ClientKeys.parse(Files.readAllBytes(certificates.resolve(KEY)), chain[0].getPublicKey()),
        new char[0], chain);
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    return keys.getKeyManagers();
  }
}
