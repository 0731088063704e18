package io.swarmd.swarmctl.connection;

import io.swarmd.http.HttpHead;
import io.swarmd.http.OutboundClient;
import io.swarmd.http.TrustedAuthorities;
import io.swarmd.model.certificate.CertificateText;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URISyntaxException;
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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** The Docker API of a manager, on a unix socket or by TLS. Its exceptions have messages for users. Thread-safe. */
public final class ApiEndpoint {

  public static final String TCP = "tcp://";
  public static final String CA_FILE = "ca.pem";
  public static final String CERTIFICATE = "cert.pem";
  public static final String KEY = "key.pem";

  private static final String UNIX = "unix://";
  private static final int DEFAULT_PORT = 2376;
  private static final int MAX_RESPONSE_BYTES = 1 << 20;
  private static final int CONNECT_MILLIS = 10_000;

  /** @param socket closing it interrupts all reads and writes */
  record Connection(InputStream in, OutputStream out, Closeable socket) {

    void close() {
      try {
        socket.close();
      } catch (IOException gone) {
        // It is closed either way.
      }
    }
  }

  private final String host;
  private final Path certificates;
  private final boolean isPlain;
  private SSLContext tls;

  /**
   * @param host as {@link #normalize} returns it
   * @param certificates a directory with the files that docker has for TLS
   */
  ApiEndpoint(String host, Path certificates) {
    this(host, certificates, false);
  }

  private ApiEndpoint(String host, Path certificates, boolean isPlain) {
    this.host = host;
    this.certificates = certificates;
    this.isPlain = isPlain;
  }

  /** The Engine that {@code docker} reaches at this address. Any sign of TLS counts, as requests may carry a password. */
  public static ApiEndpoint ofDocker(String typed, Function<String, String> environment) throws IOException {
    String host = normalize(typed);
    Optional<Path> certificates = DockerContext.variable(environment, "DOCKER_CERT_PATH").map(Path::of);
    if (certificates.isEmpty() && host.startsWith(TCP)) {
      certificates = DockerContext.at(host, environment).map(DockerContext::certificates).filter(Files::isDirectory);
    }
    boolean hasTls = certificates.isPresent() || typed.startsWith("https://") || host.endsWith(":" + DEFAULT_PORT)
        || Stream.of("DOCKER_TLS", "DOCKER_TLS_VERIFY").anyMatch(name -> DockerContext.variable(environment, name).isPresent());
    return new ApiEndpoint(host, certificates.orElse(DockerContext.home(environment)), !hasTls);
  }

  /**
   * Returns the body of the answer to a {@link HttpHead#simpleGet}, whatever its status.
   *
   * @throws SocketTimeoutException if the answer takes longer than the limit
   */
  public String get(HttpHead request, Duration limit) throws IOException {
    Connection connection = open();
    CompletableFuture<Void> done = new CompletableFuture<Void>().orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS);
    var _ = done.whenComplete((_, _) -> connection.close());
    try {
      String server = host.startsWith(TCP) ? host.substring(TCP.length()) : "docker";
      connection.out().write(request.with("Host", server).encode());
      String answer = new String(connection.in().readNBytes(MAX_RESPONSE_BYTES), StandardCharsets.UTF_8);
      return answer.contains("\r\n\r\n") ? answer.substring(answer.indexOf("\r\n\r\n")) : "";
    } catch (IOException failed) {
      throw done.isDone() ? new SocketTimeoutException() : failed;
    } finally {
      done.complete(null);
    }
  }

  /** Returns {@code unix:///PATH} or {@code tcp://HOST:PORT}. The scheme tcp and its port may be left out. */
  public static String normalize(String typed) throws IOException {
    if (typed.startsWith(UNIX)) {
      return typed;
    }
    if (typed.startsWith("ssh://")) {
      throw new IOException("swarmctl cannot connect to " + typed + ": log in with ssh and run it on the manager");
    }
    String invalidMessage = "\"" + typed + "\" is neither HOST:PORT nor unix:///PATH";
    try {
      URI address = new URI(TCP + typed.replaceFirst("^(tcp|https)://", "").replaceFirst("/$", ""));
      if (address.getHost() == null || address.getPort() > 65_535 || !address.getPath().isEmpty()) {
        throw new IOException(invalidMessage);
      }
      return TCP + address.getHost() + ":" + (address.getPort() < 0 ? DEFAULT_PORT : address.getPort());
    } catch (URISyntaxException malformed) {
      throw new IOException(invalidMessage, malformed);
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

  public String host() {
    return host;
  }

  Path certificates() {
    return certificates;
  }

  /** Advice for when the server rejects the handshake. */
  String loginAdvice() {
    return Files.exists(certificates.resolve(CERTIFICATE)) ? "it rejects the certificate in " + certificates
        : "you are not logged in: run 'swarmctl login " + host.substring(TCP.length()) + "'";
  }

  Connection open() throws IOException {
    SSLContext context = host.startsWith(UNIX) || isPlain ? null : tls();
    try {
      return host.startsWith(UNIX) ? openUnix() : openTcp(context);
    } catch (IOException failed) {
      throw new IOException("cannot connect to " + host + ": " + OutboundClient.reason(failed)
          + (OutboundClient.isUntrusted(failed) ? ": see --tlscacert of 'swarmctl login'" : ""), failed);
    }
  }

  private Connection openUnix() throws IOException {
    SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(host.substring(UNIX.length())));
    return new Connection(new BufferedInputStream(Channels.newInputStream(socket)), Channels.newOutputStream(socket), socket);
  }

  /** @param context null without TLS */
  private Connection openTcp(SSLContext context) throws IOException {
    URI address = URI.create(host);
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
