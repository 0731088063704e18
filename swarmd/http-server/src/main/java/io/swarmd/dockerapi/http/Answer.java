package io.swarmd.dockerapi.http;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Response;

/** Writes a reply to the client. Clients older than any supported version get errors as plain text. */
public record Answer(Response response, ApiVersion version) {

  private static final JsonMapper MAPPER = new JsonMapper();

  public void fail(Failure failure) throws IOException {
    send(FrontHandler.failure(failure), action -> { });
  }

  void send(Reply reply, Reply.Client client) throws IOException {
    switch (reply) {
      case Reply.Json json when json.status() >= 400 && version.compareTo(ApiVersion.OLDEST) < 0 ->
          whole(json.status(), "text/plain; charset=utf-8", json.body().path("message").asText() + "\n");
      case Reply.Json json -> whole(json.status(), "application/json", MAPPER.writeValueAsString(json.body()) + "\n");
      case Reply.Text text -> {
        text.headers().forEach(response.getHeaders()::put);
        whole(text.status(), "text/plain; charset=utf-8", text.text());
      }
      case Reply.File file -> {
        file.headers().forEach(response.getHeaders()::put);
        whole(200, file.contentType(), ByteBuffer.wrap(file.bytes()));
      }
      case Reply.Empty empty -> {
        response.setStatus(empty.status());
        Content.Sink.write(response, true, ByteBuffer.allocate(0));
      }
      case Reply.Stream stream -> stream(stream, client);
    }
  }

  private void whole(int status, String kind, String text) throws IOException {
    whole(status, kind, StandardCharsets.UTF_8.encode(text));
  }

  private void whole(int status, String kind, ByteBuffer bytes) throws IOException {
    response.setStatus(status);
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, kind);
    response.getHeaders().put(HttpHeader.CONTENT_LENGTH, bytes.remaining());
    Content.Sink.write(response, true, bytes);
  }

  /** The connection closes after a stream, since the check for disconnected clients has read from it. */
  private void stream(Reply.Stream stream, Reply.Client client) throws IOException {
    response.setStatus(200);
    stream.headers().forEach(response.getHeaders()::put);
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, stream.contentType());
    response.getHeaders().put(HttpHeader.CONNECTION, "close");
    try (OutputStream out = Content.Sink.asOutputStream(response)) {
      out.flush();
      stream.writer().write(out, client);
    }
  }
}
