package io.swarmd.identity.external;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;

/**
 * A socket that ignores failed writes. A server that rejects a certificate sends an alert and closes the connection, maybe before
 * the client has finished sending. The client learns the reason only if it continues until it reads.
 */
final class HandshakeSocket extends Socket {

  HandshakeSocket(String host, int port) throws IOException {
    super(host, port);
  }

  @Override
  public OutputStream getOutputStream() throws IOException {
    return new FilterOutputStream(super.getOutputStream()) {
      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
          out.write(bytes, offset, length);
        } catch (SocketException closed) {
          // The next read returns the alert, or reports the closed connection.
        }
      }
    };
  }
}
