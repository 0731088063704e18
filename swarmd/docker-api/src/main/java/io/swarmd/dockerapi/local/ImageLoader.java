package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.swarmd.http.HttpHead;
import io.swarmd.http.SinkOutputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/** Loads uploaded images into this node's Engine. */
public record ImageLoader(LocalEngine engine) {

  private static final int CHUNK_BYTES = 64 << 10;

  public boolean has(String name) {
    return engine.show("/images/" + name + "/json").isPresent();
  }

  /**
   * Gives the image this name, and none of those in its archive.
   *
   * @param saved the output of {@code docker save}
   * @throws IllegalArgumentException if that is not the archive of one image
   */
  public void load(String name, InputStream saved) throws IOException {
    sendArchive("POST", "/images/load?quiet=1", archive -> ImageArchive.copy(saved, name, archive));
    if (!has(name)) {
      throw new IOException("the Engine does not have it after loading it");
    }
  }

  /** Writes a tar archive. */
  interface ArchiveWriter {
    void writeTo(OutputStream archive) throws IOException;
  }

  /** If the writer fails, the request stays incomplete, and the Engine discards it. */
  void sendArchive(String method, String target, ArchiveWriter writer) throws IOException {
    try (EngineExchange exchange = connect()) {
      exchange.ask(method, target, HttpFields.build(LocalEngine.headers(0))
          .put(HttpHeader.CONTENT_TYPE, "application/x-tar").put(HttpHeader.TRANSFER_ENCODING, "chunked"));
      OutputStream archive = new BufferedOutputStream(new SinkOutputStream(part -> send(exchange, part)), CHUNK_BYTES);
      writer.writeTo(archive);
      archive.flush();
      send(exchange, ByteBuffer.allocate(0));
      checkResponse(exchange);
    }
  }

  EngineExchange connect() throws IOException {
    return engine.connect().orElseThrow(() -> new IOException(engine.absence()));
  }

  private static void send(EngineExchange exchange, ByteBuffer part) throws IOException {
    byte[] bytes = new byte[part.remaining()];
    part.get(bytes);
    try {
      exchange.write(ByteBuffer.wrap(HttpHead.chunk(bytes, bytes.length)));
    } catch (IOException closed) {
      checkResponse(exchange); // it may have a reason, such as a full disk
      throw closed;
    }
  }

  /** Engines report most errors after the status 200. */
  private static void checkResponse(EngineExchange exchange) throws IOException {
    String member = exchange.status() == 200 ? "/errorDetail/message" : "/message";
    try (MappingIterator<JsonNode> lines = new JsonMapper().readerFor(JsonNode.class).readValues(exchange.body())) {
      while (lines.hasNextValue()) {
        String error = lines.nextValue().at(member).asText();
        if (!error.isEmpty()) {
          throw new IOException(error);
        }
      }
    }
  }
}
