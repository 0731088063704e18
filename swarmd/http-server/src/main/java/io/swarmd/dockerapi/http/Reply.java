package io.swarmd.dockerapi.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The response to a request. */
public sealed interface Reply {

  /** An object or list, followed by a line break. */
  record Json(int status, JsonNode body) implements Reply {}

  /** Only a status. */
  record Empty(int status) implements Reply {}

  /** Plain text with additional headers. */
  record Text(int status, String text, Map<String, String> headers) implements Reply {}

  /** Bytes of any type. */
  record File(String contentType, Map<String, String> headers, byte[] bytes) implements Reply {}

  /** A stream that lasts until its writer returns or the client disconnects. The status is sent before the first byte exists. */
  record Stream(String contentType, Map<String, String> headers, Writer writer) implements Reply {

    public Stream(String contentType, Writer writer) {
      this(contentType, Map.of(), writer);
    }
  }

  /** Writes a stream, on its own thread, which may block. */
  interface Writer {

    /**
     * Returns at the end of the stream.
     *
     * @param client reports when the client disconnects
     * @throws IOException when the client has disconnected
     */
    void write(OutputStream out, Client client) throws IOException;
  }

  /** The client of a stream. */
  interface Client {

    /** Runs an action once the client disconnects, or immediately if it already has. */
    void onGone(Runnable action);
  }

  static Reply ok(JsonNode body) {
    return new Json(200, body);
  }

  static <T> Reply list(List<T> objects, Function<T, JsonNode> json) {
    return ok(JsonNodeFactory.instance.arrayNode().addAll(objects.stream().map(json).toList()));
  }

  static Reply created(String member, String id) {
    return new Json(201, JsonNodeFactory.instance.objectNode().put(member, id));
  }

  static Reply ok() {
    return new Empty(200);
  }
}
