package io.swarmd.identity.remote;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.file.DurableFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * {@code state.json}: the managers a node knows, so that it finds them again after a restart. Parsed without data binding, whose
 * set-up would delay the start of a node.
 */
public record ManagerListFile(Path path) {

  private static final String NODE_ID = "node_id";
  private static final String ADDRESS = "addr";

  /**
   * The managers in the file; none when there is no file.
   *
   * @throws IdentityException when the file is invalid
   */
  public List<KnownManager> read() {
    try {
      byte[] text = Files.readAllBytes(path);
      JsonNode entries = new JsonMapper().readTree(text);
      if (!entries.isArray() || entries.valueStream().anyMatch(entry -> !entry.path(ADDRESS).isTextual())) {
        throw new IdentityException("cannot read " + path + ": it is not a list of managers");
      }
      return entries.valueStream()
          .map(entry -> new KnownManager(entry.path(NODE_ID).asText(""), entry.path(ADDRESS).asText())).toList();
    } catch (NoSuchFileException absent) {
      return List.of();
    } catch (JsonProcessingException malformed) {
      throw new IdentityException("cannot read " + path + ": it is not a list of managers", malformed);
    } catch (IOException failed) {
      throw new IdentityException("cannot read " + path + ": " + failed, failed);
    }
  }

  public void write(List<KnownManager> managers) {
    try {
      DurableFile.write(path, text(managers), DurableFile.PRIVATE);
    } catch (IOException failed) {
      throw new IdentityException("cannot write " + path + ": " + failed, failed);
    }
  }

  /** The entries in SwarmKit's format. */
  private static byte[] text(List<KnownManager> managers) throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
      json.writeStartArray();
      for (KnownManager manager : managers) {
        json.writeStartObject();
        json.writeStringField(NODE_ID, manager.nodeId());
        json.writeStringField(ADDRESS, manager.address());
        json.writeEndObject();
      }
      json.writeEndArray();
    }
    return text.toByteArray();
  }
}
