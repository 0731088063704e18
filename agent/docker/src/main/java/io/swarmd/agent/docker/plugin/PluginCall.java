package io.swarmd.agent.docker.plugin;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.EngineCall;
import io.swarmd.http.HttpMessages;
import io.swarmd.model.engine.RequestHead;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/** Calls a plug-in as an Engine does: by HTTP with JSON, on its socket. */
public final class PluginCall {

  public record Response(int status, ByteString body) {}

  private PluginCall() {}

  /**
   * Blocks until the plug-in answers or the thread is interrupted.
   *
   * @param method such as {@code SecretProvider.GetSecret}
   */
  public static Response send(Path socket, String method, String json) throws IOException {
    ByteString body = ByteString.copyFromUtf8(json + "\n");
    EngineCall.Builder call = EngineCall.newBuilder().setMethod("POST").setTarget("/" + method);
    call.addHeadersBuilder().setName("Host").setValue("plugin.moby.localhost");
    call.addHeadersBuilder().setName("Accept").setValue("application/vnd.docker.plugins.v1.2+json");
    call.addHeadersBuilder().setName("Content-Length").setValue(Integer.toString(body.size()));
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      Channels.newOutputStream(channel).write(ByteString.copyFrom(RequestHead.of(call.build())).concat(body).toByteArray());
      HttpMessages.Message response = HttpMessages.responses(Channels.newInputStream(channel)).next()
          .orElseThrow(() -> new IOException("it hung up without an answer"));
      return new Response(response.status(), ByteString.copyFrom(response.body()));
    }
  }
}
