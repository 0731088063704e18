package io.swarmd.swarmd;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.awaitility.Awaitility;

/** Sends requests to a daemon's Docker API without the docker client. */
record DockerSocket(Path path) {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** The complete response, with its headers. Waits until the socket exists. */
  String exchange(String request, String body) throws IOException {
    try (SocketChannel client = Awaitility.await().pollDelay(Duration.ZERO).atMost(TIMEOUT).ignoreExceptions()
        .until(() -> SocketChannel.open(UnixDomainSocketAddress.of(path)), Objects::nonNull)) {
      String whole = request + " HTTP/1.0\r\nContent-Type: application/json\r\nContent-Length: " + body.length()
          + "\r\n\r\n" + body;
      client.write(ByteBuffer.wrap(whole.getBytes(StandardCharsets.UTF_8)));
      return new String(Channels.newInputStream(client).readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** {@code docker swarm init}. */
  String initSwarm(String address) throws IOException {
    return exchange("POST /swarm/init", "{\"ListenAddr\": \"" + address + "\", \"AdvertiseAddr\": \"" + address + "\"}");
  }
}
