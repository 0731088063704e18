package io.swarmd.network.proxy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The command socket of one HAProxy. Each command has a connection of its own, so any thread may call. Methods block. */
record HaproxySocket(Path path) {

  private static final int IDLE_TIMEOUT_MILLIS = 5000;
  private static final int CHUNK_BYTES = 16 << 10;

  /** HAProxy rejected a command. The message omits the command, which may contain a key. */
  static final class CommandException extends IOException {
    private static final long serialVersionUID = 1;

    CommandException(String response) {
      super("HAProxy says: " + response.replaceAll("\\s+", " "));
    }
  }

  /** Returns the trimmed response. */
  String query(String command) throws IOException {
    ByteBuffer request = ByteBuffer.wrap((command + "\n").getBytes(StandardCharsets.US_ASCII));
    ByteArrayOutputStream response = new ByteArrayOutputStream();
    try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX); Selector selector = Selector.open()) {
      channel.configureBlocking(false);
      channel.connect(UnixDomainSocketAddress.of(path));
      SelectionKey key = channel.register(selector, SelectionKey.OP_WRITE);
      for (channel.write(request); request.hasRemaining(); channel.write(request)) {
        await(selector);
      }
      key.interestOps(SelectionKey.OP_READ);
      ByteBuffer part = ByteBuffer.allocate(CHUNK_BYTES);
      for (int length = 0; length >= 0; length = channel.read(part.clear())) {
        response.write(part.array(), 0, length);
        await(selector);
      }
    }
    return response.toString(StandardCharsets.UTF_8).strip();
  }

  private static void await(Selector selector) throws IOException {
    if (selector.select(_ -> { }, IDLE_TIMEOUT_MILLIS) == 0) {
      throw new IOException("HAProxy does not respond");
    }
  }

  /** For commands with an empty response on success. */
  void run(String command) throws IOException {
    String response = query(command);
    if (!response.isEmpty()) {
      throw new CommandException(response);
    }
  }

  /** @param success a substring of a successful response */
  void run(String command, String success) throws IOException {
    String response = query(command);
    if (!response.contains(success)) {
      throw new CommandException(response);
    }
  }

  /** Returns table rows keyed by column name. The header line starts with {@code #}. */
  List<Map<String, String>> table(String command, String separator) throws IOException {
    List<Map<String, String>> rows = new ArrayList<>();
    String[] names = {};
    for (String line : query(command).lines().toList()) {
      if (line.startsWith("# ")) {
        names = line.substring(2).split(separator, -1);
      } else if (names.length > 0 && !line.isEmpty()) {
        String[] values = line.split(separator, -1);
        Map<String, String> row = new HashMap<>();
        for (int at = 0; at < Math.min(names.length, values.length); at++) {
          row.put(names[at], values[at]);
        }
        rows.add(row);
      }
    }
    return rows;
  }
}
