package io.swarmd.dockerapi.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Sends requests over a unix socket as raw bytes, so that tests see exactly what is transferred. */
public record UnixRequest(Path socket) {

  public SocketChannel connect() throws IOException {
    SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    channel.connect(UnixDomainSocketAddress.of(socket));
    return channel;
  }

  /** Sends a request without a body, such as {@code GET /info}; returns head and body of the response. */
  public String ask(String line) throws IOException {
    return ask(line, "", "");
  }

  /** Sends a body of any content type. */
  public String ask(String line, String kind, String body) throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    List<String> head = new ArrayList<>(List.of(line + " HTTP/1.1", "Host: any", "Connection: close"));
    if (!kind.isEmpty()) {
      head.add("Content-Type: " + kind);
      head.add("Content-Length: " + bytes.length);
    }
    try (SocketChannel channel = connect()) {
      return exchange(channel, String.join("\r\n", head) + "\r\n\r\n"
          + new String(bytes, StandardCharsets.ISO_8859_1));
    }
  }

  /** Sends the bytes, and reads until the connection ends or breaks. */
  public static String exchange(SocketChannel channel, String bytes) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    try {
      for (ByteBuffer rest = StandardCharsets.ISO_8859_1.encode(bytes); rest.hasRemaining(); ) {
        channel.write(rest);
      }
    } catch (IOException refusedOnTheWay) {
      // The response, if there is one, can still be read.
    }
    ByteBuffer some = ByteBuffer.allocate(1 << 16);
    try {
      while (channel.read(some) >= 0) {
        all.write(some.array(), 0, some.position());
        some.clear();
      }
    } catch (IOException closedWithWordsUnread) {
      // What was read before is the result.
    }
    return all.toString(StandardCharsets.UTF_8);
  }
}
