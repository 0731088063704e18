package io.swarmd.dockerapi.http;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.Optional;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.unixdomain.server.UnixDomainServerConnector;

/**
 * Serves a unix socket that was passed as standard input. The program that passed it, such as systemd, keeps it open after this
 * process ends: clients wait for the next process, and containers that mount the socket's file keep working.
 *
 * <p>It is never closed here, not even at the end: Java would close standard error with it, and so the log.
 */
public final class InheritedSocket extends UnixDomainServerConnector {

  InheritedSocket(Server server, ConnectionFactory http) {
    super(server, 1, 1, http);
    setInheritChannel(true);
  }

  /** Returns the path of the passed socket; empty when there is none. */
  public static Optional<Path> path() {
    try {
      return System.inheritedChannel() instanceof ServerSocketChannel socket
          && socket.getLocalAddress() instanceof UnixDomainSocketAddress address ? Optional.of(address.getPath())
          : Optional.empty();
    } catch (IOException unknown) {
      throw new UncheckedIOException(unknown);
    }
  }

  /** Closes the clients' connections, but not the socket. */
  @Override
  protected void doStop() {
    getConnectedEndPoints().forEach(EndPoint::close);
  }
}
