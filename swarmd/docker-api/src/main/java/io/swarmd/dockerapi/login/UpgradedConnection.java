package io.swarmd.dockerapi.login;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.util.Blocker;
import org.eclipse.jetty.util.BufferUtil;

/** A connection after an HTTP upgrade, which its own threads read and write. */
abstract class UpgradedConnection extends AbstractConnection implements Connection.UpgradeTo {

  private static final int CHUNK_BYTES = 32 << 10;

  private ByteBuffer received = BufferUtil.allocate(CHUNK_BYTES);

  UpgradedConnection(EndPoint client, Executor executor) {
    super(client, executor);
  }

  @Override
  public void onUpgradeTo(ByteBuffer early) {
    received = BufferUtil.allocate(Math.max(CHUNK_BYTES, early.remaining()));
    BufferUtil.append(received, early);
  }

  InputStream input() {
    return new FromClient();
  }

  void write(ByteBuffer bytes) throws IOException {
    try (Blocker.Callback written = Blocker.callback()) {
      getEndPoint().write(written, bytes);
      written.block();
    }
  }

  /** A watch may be idle for days. */
  @Override
  public boolean onIdleExpired(TimeoutException timeout) {
    return false;
  }

  @Override
  public void onFillable() {
    throw new IllegalStateException("the connection is read by its own thread");
  }

  private final class FromClient extends InputStream {

    @Override
    public int read() throws IOException {
      return hasMore() ? Byte.toUnsignedInt(received.get()) : -1;
    }

    @Override
    public int read(byte[] into, int offset, int maxLength) throws IOException {
      if (maxLength > 0 && !hasMore()) {
        return -1;
      }
      int length = Math.min(maxLength, received.remaining());
      received.get(into, offset, length);
      return length;
    }

    private boolean hasMore() throws IOException {
      while (!received.hasRemaining()) {
        BufferUtil.clear(received);
        int length = getEndPoint().fill(received);
        if (length < 0) {
          return false;
        }
        if (length == 0) {
          try (Blocker.Callback readable = Blocker.callback()) {
            getEndPoint().fillInterested(readable);
            readable.block();
          }
        }
      }
      return true;
    }
  }
}
