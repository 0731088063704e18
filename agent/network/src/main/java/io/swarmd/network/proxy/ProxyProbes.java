package io.swarmd.network.proxy;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.swarmd.api.v1.DoorCertificate;
import io.swarmd.api.v1.DoorConfig;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.route.RouteSecrets;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.StandardConstants;

/** Connects to a proxy and its tasks from the proxy's network namespace. No task gets a request. Methods block. */
record ProxyProbes(SocketSource sockets, int httpPort, int httpsPort, Duration timeout) {

  private static final String LOOPBACK = "127.0.0.1";
  private static final String UNROUTED_HOST = "swarmd-check.invalid";
  private static final String STATUS_LINE = "HTTP/";
  private static final String HTTP2_PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
  private static final byte[] EMPTY_SETTINGS = {0, 0, 0, 4, 0, 0, 0, 0, 0};
  private static final int FRAME_TYPE_OFFSET = 3;
  private static final SSLSocketFactory TLS = unverifiedTls();

  interface SocketSource {
    SocketChannel open() throws IOException;
  }

  private interface Exchange {
    boolean isAsExpected(Socket socket) throws IOException;
  }

  /** Certificates are compared instead of verified, and no data is sent. */
  private static SSLSocketFactory unverifiedTls() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException unavailable) {
      throw new IllegalStateException(unavailable);
    }
  }

  ProbeResult accepts(ProxyPlan.Server task) {
    return probe(task.address(), task.port(), socket -> !task.h2c() || speaksHttp2(socket));
  }

  /** Both sides begin with a SETTINGS frame (RFC 9113, 3.4). */
  private static boolean speaksHttp2(Socket socket) throws IOException {
    write(socket, HTTP2_PREFACE);
    socket.getOutputStream().write(EMPTY_SETTINGS);
    byte[] header = socket.getInputStream().readNBytes(FRAME_TYPE_OFFSET + 1);
    return header.length > FRAME_TYPE_OFFSET && header[FRAME_TYPE_OFFSET] == EMPTY_SETTINGS[FRAME_TYPE_OFFSET];
  }

  boolean speaksTls(ProxyPlan.Server task) {
    return probe(task.address(), task.port(), socket -> handshake(socket, UNROUTED_HOST) != null) == ProbeResult.PASSED;
  }

  ProbeResult responds(DoorConfig config) {
    return probe(LOOPBACK, httpPort, socket -> {
      write(socket, preamble(config) + "GET / HTTP/1.1\r\nHost: " + UNROUTED_HOST + "\r\nConnection: close\r\n\r\n");
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).startsWith(STATUS_LINE);
    });
  }

  ProbeResult presents(DoorCertificate expected, DoorConfig config) {
    return probe(LOOPBACK, httpsPort, socket -> {
      write(socket, preamble(config));
      return handshake(socket, expected.getHost().replace("*", "swarmd-check"))
          .equals(RouteSecrets.leaf(expected.getPemBytes().toByteArray()));
    });
  }

  private static String preamble(DoorConfig config) {
    IpAddress own = IpAddress.parse(LOOPBACK).orElseThrow();
    boolean isRequired = config.getProxyProtocolFromList().stream()
        .anyMatch(from -> from.equals(LOOPBACK) || Subnet.parse(from).filter(subnet -> subnet.contains(own)).isPresent());
    return isRequired ? "PROXY UNKNOWN\r\n" : "";
  }

  private static void write(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
  }

  private Certificate handshake(Socket socket, String host) throws IOException {
    // The read timeout alone would let a task that sends byte by byte hold up all checks.
    Thread prober = Thread.currentThread();
    CompletableFuture<Void> done = new CompletableFuture<>();
    var _ = done.orTimeout(2 * timeout.toMillis(), TimeUnit.MILLISECONDS).exceptionally(_ -> {
      prober.interrupt();
      return null;
    });
    try (SSLSocket tls = (SSLSocket) TLS.createSocket(socket, LOOPBACK, socket.getPort(), true)) {
      SSLParameters parameters = tls.getSSLParameters();
      // SNIHostName rejects underscores.
      parameters.setServerNames(
          List.of(new SNIServerName(StandardConstants.SNI_HOST_NAME, host.getBytes(StandardCharsets.US_ASCII)) { }));
      tls.setSSLParameters(parameters);
      tls.startHandshake();
      // A resumed session would show the earlier certificate.
      tls.getSession().invalidate();
      return tls.getSession().getPeerCertificates()[0];
    } finally {
      done.complete(null);
    }
  }

  private ProbeResult probe(String address, int port, Exchange exchange) {
    boolean connected = false;
    try (SocketChannel channel = sockets.open()) {
      Socket socket = channel.socket();
      socket.connect(new InetSocketAddress(address, port), (int) timeout.toMillis());
      socket.setSoTimeout((int) timeout.toMillis());
      connected = true;
      return exchange.isAsExpected(socket) ? ProbeResult.PASSED : ProbeResult.UNEXPECTED;
    } catch (ConnectException refused) {
      return ProbeResult.REFUSED;
    } catch (SocketTimeoutException silent) {
      return ProbeResult.UNKNOWN;
    } catch (IOException failure) {
      return connected && !Thread.currentThread().isInterrupted() ? ProbeResult.UNEXPECTED : ProbeResult.UNKNOWN;
    }
  }
}
