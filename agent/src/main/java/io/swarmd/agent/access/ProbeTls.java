package io.swarmd.agent.access;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** Starts TLS for a probe. Any certificate will do: the connection stays in the task's namespace, and carries no secret. */
final class ProbeTls {

  /** A server of another protocol may wait for more input forever. */
  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(3);

  private ProbeTls() {}

  static Socket handshake(Socket connected, String host) throws IOException {
    SSLSocket socket = (SSLSocket) context().getSocketFactory().createSocket(connected, host, connected.getPort(), true);
    socket.setSoTimeout((int) HANDSHAKE_TIMEOUT.toMillis());
    socket.startHandshake();
    socket.setSoTimeout(0);
    return socket;
  }

  private static SSLContext context() throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException unsupported) {
      throw new IOException(unsupported);
    }
  }
}
