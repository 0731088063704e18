package io.swarmd.agent.docker.pluginservice;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.model.image.ImageName;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** The Engine's calls for managed plugins. They block. */
record PluginApi(Engine engine) {

  private static final JsonMapper JSON = new JsonMapper();
  /** Docker's value for plugin services. */
  private static final int ENABLE_TIMEOUT_SECONDS = 30;

  List<InstalledPlugin> list() {
    return engine.json("/plugins").valueStream().map(InstalledPlugin::new).toList();
  }

  /** The Engine's own lookup would also take a name for the beginning of an id. */
  Optional<InstalledPlugin> find(String name) {
    return list().stream().filter(plugin -> ImageName.of(plugin.name()).equals(ImageName.of(name))).findFirst();
  }

  void pull(WantedPlugin wanted, String name) {
    engine.postJson("/plugins/pull?remote=" + encode(wanted.spec().getRemote()) + "&name=" + encode(name), wanted.privileges());
  }

  /** The privileges that a plugin in a registry requests. Older Engines report none for a missing plugin, so this does too. */
  List<JsonNode> privileges(String remote) {
    try {
      return engine.json("/plugins/privileges?remote=" + encode(remote)).valueStream().toList();
    } catch (EngineRefusal unavailable) {
      return List.of();
    }
  }

  /**
   * Creates a plugin without programs.
   *
   * @param uniqueName of its only file, because the Engine refuses a file system that it has stored before
   */
  void create(String name, JsonNode config, String uniqueName) {
    byte[] content = config.toString().getBytes(StandardCharsets.UTF_8);
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(archive)) {
      TarArchiveEntry file = new TarArchiveEntry("config.json");
      file.setSize(content.length);
      tar.putArchiveEntry(file);
      tar.write(content);
      tar.closeArchiveEntry();
      tar.putArchiveEntry(new TarArchiveEntry("rootfs/"));
      tar.closeArchiveEntry();
      tar.putArchiveEntry(new TarArchiveEntry("rootfs/" + uniqueName));
      tar.closeArchiveEntry();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    engine.postArchive("/plugins/create?name=" + encode(name), archive.toByteArray());
  }

  void upgrade(InstalledPlugin plugin, WantedPlugin wanted) {
    engine.postJson("/plugins/" + plugin.name() + "/upgrade?remote=" + encode(wanted.spec().getRemote()), wanted.privileges());
  }

  void set(InstalledPlugin plugin, List<String> settings) {
    engine.postJson(path(plugin) + "/set", settings);
  }

  void enable(InstalledPlugin plugin) {
    engine.postJson(path(plugin) + "/enable?timeout=" + ENABLE_TIMEOUT_SECONDS, Map.of());
  }

  /** The Engine refuses while a volume or network uses the plugin. */
  void disable(InstalledPlugin plugin) {
    engine.postJson(path(plugin) + "/disable", Map.of());
  }

  void disableEvenIfUsed(InstalledPlugin plugin) {
    engine.postJson(path(plugin) + "/disable?force=1", Map.of());
  }

  /** The Engine refuses while the plugin is enabled or in use. */
  void remove(InstalledPlugin plugin) {
    engine.delete(path(plugin));
  }

  /** The service that installed a plugin while the Engine itself was the node. Only the Engine's own files show it. */
  Optional<String> serviceInSwarmMode(InstalledPlugin plugin) {
    if (!engine.isOnThisMachine()) {
      return Optional.empty();
    }
    Path file = Path.of(engine.json("/info").path("DockerRootDir").asText(), "plugins", plugin.id(), "config.json");
    try {
      return Optional.of(JSON.readTree(file.toFile()).path("SwarmServiceID").asText()).filter(id -> !id.isEmpty());
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  private static String path(InstalledPlugin plugin) {
    return "/plugins/" + plugin.id();
  }

  private static String encode(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8);
  }
}
