package io.swarmd.agent.docker.plugin;

import com.google.protobuf.ByteString;
import io.swarmd.http.HttpHead;
import io.swarmd.http.HttpMessages;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Calls a plug-in as an Engine does: by HTTP with JSON, on its socket. */
public final class PluginCall {

  public record Response(int status, ByteString body) {}

  private PluginCall() {}

  /**
   * Blocks until the plugin responds or the thread is interrupted.
   *
   * @param method such as {@code SecretProvider.GetSecret}
   */
  public static Response send(Path socket, String method, String json) throws IOException {
    byte[] request = HttpHead.request("POST", "/" + method).with("Host", "plugin.moby.localhost")
        .with("Accept", PluginSocket.MEDIA_TYPE).encode((json + "\n").getBytes(StandardCharsets.UTF_8));
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      Channels.newOutputStream(channel).write(request);
      HttpMessages.Message response = HttpMessages.responses(Channels.newInputStream(channel)).next()
          .orElseThrow(() -> new IOException("it closed the connection without a response"));
      return new Response(response.status(), ByteString.copyFrom(response.body()));
    }
  }
}
