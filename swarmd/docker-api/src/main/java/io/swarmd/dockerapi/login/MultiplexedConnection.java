package io.swarmd.dockerapi.login;

import io.swarmd.http.Multiplexer;
import io.swarmd.http.Multiplexer.Substream;
import io.swarmd.http.SinkOutputStream;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;
import org.eclipse.jetty.io.AbstractEndPoint;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.util.BufferUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves each stream of a {@link Multiplexer} as an HTTP connection from the same peer. Its requests pass through all handlers,
 * so each is authenticated, authorized and audited like any other.
 */
final class MultiplexedConnection extends UpgradedConnection {

  private static final Logger log = LoggerFactory.getLogger(MultiplexedConnection.class);

  private final Connector connector;
  private final Semaphore freeStreams;
  private final Multiplexer streams;

  /** @param freeStreams shared by all clients, since the server's limit of connections does not count streams */
  MultiplexedConnection(EndPoint client, Connector connector, Semaphore freeStreams) {
    super(client, connector.getExecutor());
    this.connector = connector;
    this.freeStreams = freeStreams;
    this.streams = new Multiplexer(client);
  }

  static boolean isStream(EndPoint client) {
    return client instanceof StreamEndPoint;
  }

  @Override
  public void onOpen() {
    super.onOpen();
    Thread.ofVirtual().name("streams-in").start(this::receive);
    Thread.ofVirtual().name("streams-out").start(() -> streams.send(new SinkOutputStream(this::write)));
  }

  private void receive() {
    SocketAddress peer = getEndPoint().getRemoteSocketAddress();
    streams.receive(input(), this::accept);
    streams.violation().ifPresent(reason -> log.warn("closed the connection of client {}: {}", peer, reason));
  }

  private void accept(Substream stream) {
    if (!freeStreams.tryAcquire()) {
      stream.close();
      return;
    }
    EndPoint end = new StreamEndPoint(stream);
    Connection http = connector.getConnectionFactory(HttpConnectionFactory.class).newConnection(connector, end);
    end.setConnection(http);
    end.setIdleTimeout(connector.getIdleTimeout());
    end.onOpen();
    http.onOpen();
  }

  @Override
  public void onClose(Throwable cause) {
    streams.close();
    super.onClose(cause);
  }

  private final class StreamEndPoint extends AbstractEndPoint {

    private final Substream stream;

    StreamEndPoint(Substream stream) {
      super(connector.getScheduler());
      this.stream = stream;
    }

    @Override
    public int fill(ByteBuffer into) {
      int position = BufferUtil.flipToFill(into);
      int count = isInputShutdown() ? -1 : stream.poll(into);
      BufferUtil.flipToFlush(into, position);
      if (count < 0) {
        shutdownInput();
      } else if (count > 0) {
        notIdle();
      }
      return count;
    }

    @Override
    protected void needsFillInterest() {
      Thread.ofVirtual().name("stream").start(() -> {
        stream.awaitReadable();
        getFillInterest().fillable();
      });
    }

    /** May block, as handlers run on virtual threads. */
    @Override
    public boolean flush(ByteBuffer... buffers) throws IOException {
      try {
        for (ByteBuffer buffer : buffers) {
          stream.write(buffer);
        }
      } catch (IOException closed) {
        throw new EofException(closed); // which Jetty does not log
      }
      notIdle();
      return true;
    }

    @Override
    protected void onIncompleteFlush() {
      throw new IllegalStateException("a flush writes everything");
    }

    @Override
    protected void doShutdownOutput() {
      stream.close();
    }

    @Override
    public void onClose(Throwable cause) {
      stream.close();
      freeStreams.release();
      super.onClose(cause);
      getConnection().onClose(cause);
    }

    @Override
    public Object getTransport() {
      return getEndPoint().getTransport();
    }

    @Override
    public SslSessionData getSslSessionData() {
      return getEndPoint().getSslSessionData();
    }

    @Override
    public SocketAddress getLocalSocketAddress() {
      return getEndPoint().getLocalSocketAddress();
    }

    @Override
    public SocketAddress getRemoteSocketAddress() {
      return getEndPoint().getRemoteSocketAddress();
    }
  }
}
