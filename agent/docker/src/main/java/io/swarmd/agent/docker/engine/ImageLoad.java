package io.swarmd.agent.docker.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.swarmd.http.HttpHead;
import io.swarmd.http.HttpMessages;
import io.swarmd.http.SinkOutputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * One {@code docker load} into an Engine on this machine. It bypasses the client library, which loses the early response of an
 * Engine whose disk is full.
 */
public final class ImageLoad {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int CHUNK_BYTES = 1 << 17;
  /** The API has no field for it. Podman writes an id like a name. */
  private static final Pattern LOADED = Pattern.compile("Loaded image(?: ID)?: ([^\\s,]+)");

  /** Writes a tar archive of one image. */
  @FunctionalInterface
  public interface Archive {
    void writeTo(OutputStream output) throws IOException;
  }

  private final Engine engine;
  private final SocketChannel socket;
  private boolean engineStoppedReading;

  private ImageLoad(Engine engine, SocketChannel socket) {
    this.engine = engine;
    this.socket = socket;
  }

  /**
   * Loads an image; blocks.
   *
   * @return the id, or a name from the archive, by which the Engine has it. The id depends on the Engine's image store
   * @throws IOException if the archive fails. The request then stays incomplete, and the Engine discards it
   * @throws IllegalStateException with the Engine's reason
   */
  public static String run(Engine engine, Archive archive) throws IOException {
    try (SocketChannel socket = connect(engine)) {
      ImageLoad load = new ImageLoad(engine, socket);
      load.send(archive);
      return load.readResponse();
    }
  }

  private static SocketChannel connect(Engine engine) {
    try {
      return SocketChannel.open(UnixDomainSocketAddress.of(engine.socket()));
    } catch (IOException unreachable) {
      throw engine.gone(unreachable);
    }
  }

  private void send(Archive archive) throws IOException {
    try {
      write(HttpHead.request("POST", "/images/load?quiet=1").with("Host", "engine").with("Connection", "close")
          .with("Content-Type", "application/x-tar").with("Transfer-Encoding", "chunked").encode());
      OutputStream body = new BufferedOutputStream(new SinkOutputStream(this::writeChunk), CHUNK_BYTES);
      archive.writeTo(body);
      body.flush();
      writeChunk(ByteBuffer.allocate(0));
    } catch (IOException failure) {
      // An Engine that stops reading has the reason in its response.
      if (!engineStoppedReading) {
        throw failure;
      }
    }
  }

  private void writeChunk(ByteBuffer part) throws IOException {
    byte[] bytes = new byte[part.remaining()];
    part.get(bytes);
    write(HttpHead.chunk(bytes, bytes.length));
  }

  private void write(byte[] bytes) throws IOException {
    try {
      Channels.newOutputStream(socket).write(bytes);
    } catch (IOException closed) {
      engineStoppedReading = true;
      throw closed;
    }
  }

  private String readResponse() {
    try {
      HttpMessages.Message response = HttpMessages.responses(Channels.newInputStream(socket)).next()
          .orElseThrow(() -> new IOException("it stopped while it loaded an image"));
      return loaded(response.status(), JSON.readerFor(JsonNode.class).<JsonNode>readValues(response.body().array()).readAll());
    } catch (IOException broken) {
      throw engine.gone(broken);
    }
  }

  /** Docker reports most failures after the status 200. */
  private static String loaded(int status, List<JsonNode> lines) {
    StringBuilder output = new StringBuilder();
    for (JsonNode line : lines) {
      JsonNode error = line.path(status == 200 ? "error" : "message");
      if (error.isTextual()) {
        throw new IllegalStateException(error.asText());
      }
      output.append(line.path("stream").asText());
    }
    MatchResult image = LOADED.matcher(output).results().findFirst()
        .orElseThrow(() -> new IllegalStateException("the Engine has loaded no image, with status " + status));
    return image.group(1);
  }
}
