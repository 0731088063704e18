package io.swarmd.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.testtools.engine.Engine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Converts an image to {@code docker buildx} format: an index with one platform and a build attestation. */
final class BuildxImage {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String INDEX = "application/vnd.oci.image.index.v1+json";
  private static final String MANIFEST = "application/vnd.oci.image.manifest.v1+json";

  private final Path directory;

  private BuildxImage(Path directory) {
    this.directory = directory;
  }

  /** @param engine with the containerd image store, which has the image {@code from} */
  static void load(Engine engine, String from, String name, Path directory) throws IOException {
    Files.createDirectories(directory);
    engine.docker("save", "-o", directory + ".tar", from).orFail();
    engine.machine().run("tar", "-C", directory.toString(), "-xf", directory + ".tar").orFail();
    new BuildxImage(directory).rename(name);
    engine.machine().run("tar", "-C", directory.toString(), "-cf", directory + ".tar", "blobs", "index.json", "oci-layout")
        .orFail();
    engine.docker("rmi", from).orFail();
    engine.docker("load", "-i", directory + ".tar").orFail();
  }

  private void rename(String name) throws IOException {
    Path file = directory.resolve("index.json");
    ObjectNode platform = (ObjectNode) JSON.readTree(file.toFile()).path("manifests").path(0);
    platform.remove("annotations");
    platform.putObject("platform").put("architecture", "amd64").put("os", "linux");
    ObjectNode statement = JSON.createObjectNode().put("schemaVersion", 2).put("mediaType", MANIFEST);
    statement.set("config", blob("application/vnd.oci.image.config.v1+json",
        JSON.createObjectNode().put("architecture", "unknown").put("os", "unknown")));
    statement.putArray("layers").add(blob("application/vnd.in-toto+json", JSON.createObjectNode().put("builder", "test")));
    ObjectNode attestation = blob(MANIFEST, statement);
    attestation.putObject("annotations").put("vnd.docker.reference.type", "attestation-manifest")
        .put("vnd.docker.reference.digest", platform.path("digest").asText());
    attestation.putObject("platform").put("architecture", "unknown").put("os", "unknown");
    ObjectNode index = JSON.createObjectNode().put("schemaVersion", 2).put("mediaType", INDEX);
    index.putArray("manifests").add(platform).add(attestation);
    ObjectNode named = blob(INDEX, index);
    named.putObject("annotations").put("io.containerd.image.name", "docker.io/library/" + name)
        .put("org.opencontainers.image.ref.name", name.substring(name.indexOf(':') + 1));
    ObjectNode all = JSON.createObjectNode().put("schemaVersion", 2).put("mediaType", INDEX);
    all.putArray("manifests").add(named);
    Files.writeString(file, all.toString());
  }

  private ObjectNode blob(String mediaType, JsonNode contents) throws IOException {
    byte[] bytes = contents.toString().getBytes(StandardCharsets.UTF_8);
    try {
      String hex = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
      Files.write(directory.resolve("blobs/sha256").resolve(hex), bytes);
      return JSON.createObjectNode().put("mediaType", mediaType).put("digest", "sha256:" + hex).put("size", bytes.length);
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
