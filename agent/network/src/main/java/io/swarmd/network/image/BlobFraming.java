package io.swarmd.network.image;

import io.swarmd.http.BulkInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * Frames a blob between two nodes as length-prefixed blocks that end with an empty one. So a truncated blob never looks complete.
 */
final class BlobFraming {

  private static final int MAX_BYTES = 1 << 24;

  private BlobFraming() {}

  static final class Output extends OutputStream {

    private final DataOutputStream connection;

    Output(OutputStream connection) {
      this.connection = new DataOutputStream(connection);
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int sent = 0; sent < length; sent += MAX_BYTES) {
        int block = Math.min(MAX_BYTES, length - sent);
        connection.writeInt(block);
        connection.write(bytes, offset + sent, block);
      }
    }

    /** Marks the blob as complete. */
    void end() throws IOException {
      connection.writeInt(0);
      connection.flush();
    }
  }

  /** Fails if the blob is truncated. */
  static final class Input extends BulkInputStream {

    private final DataInputStream connection;
    private final Closeable transport;
    private int left;
    private boolean finished;

    /** @param transport closed with this stream, without notifying the peer */
    Input(InputStream connection, Closeable transport) {
      this.connection = new DataInputStream(connection);
      this.transport = transport;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (length == 0) {
        return 0;
      }
      if (left == 0 && !finished) {
        left = connection.readInt();
        finished = left == 0;
        if (left < 0 || left > MAX_BYTES) {
          throw new IOException("the other node sent invalid image data");
        }
      }
      if (finished) {
        return -1;
      }
      int taken = connection.read(target, offset, Math.min(length, left));
      if (taken < 0) {
        throw new IOException("the other node closed the connection");
      }
      left -= taken;
      return taken;
    }

    @Override
    public void close() throws IOException {
      transport.close();
    }
  }
}
