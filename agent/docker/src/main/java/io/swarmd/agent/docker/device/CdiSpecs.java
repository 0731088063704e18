package io.swarmd.agent.docker.device;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.swarmd.model.text.SavedText;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Reads the files of the Container Device Interface. A file is parsed again only when it has changed. Thread-safe. */
final class CdiSpecs {

  private static final Logger log = LoggerFactory.getLogger(CdiSpecs.class);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int MAX_BYTES = 2 << 20;

  /** @param edits the {@code containerEdits} of its file, then its own */
  record Device(List<JsonNode> edits) {

    boolean hasHooks() {
      return edits.stream().anyMatch(edit -> !edit.path("hooks").isEmpty());
    }
  }

  private record Parsed(long modified, long size, Map<String, Device> devices) {}

  private Map<File, Parsed> cache = Map.of();

  /** The devices by qualified name. On a name conflict, the later directory wins. */
  synchronized Map<String, Device> scan(List<Path> directories) {
    Map<File, Parsed> now = new HashMap<>();
    Map<String, Device> devices = new TreeMap<>();
    for (Path directory : directories) {
      File[] files = directory.toFile().listFiles(file -> file.getName().matches(".*\\.(json|yaml)") && file.isFile());
      for (File file : files == null ? List.<File>of() : Stream.of(files).sorted().toList()) {
        Parsed parsed = cache.get(file);
        if (parsed == null || parsed.modified() != file.lastModified() || parsed.size() != file.length()) {
          parsed = new Parsed(file.lastModified(), file.length(), read(file));
        }
        now.put(file, parsed);
        devices.putAll(parsed.devices());
      }
    }
    cache = now;
    return devices;
  }

  private static Map<String, Device> read(File file) {
    try {
      if (file.length() > MAX_BYTES) {
        throw new IllegalArgumentException("it is larger than 2 MiB");
      }
      String text = SavedText.of(Files.readAllBytes(file.toPath()));
      return devices(file.getName().endsWith(".json") ? JSON.readTree(text)
          : JSON.valueToTree(new Load(LoadSettings.builder().build()).loadFromString(text)));
    } catch (IOException | YamlEngineException | IllegalArgumentException | StackOverflowError broken) {
      log.warn("the CDI file {} is skipped: {}", file, String.valueOf(broken.getMessage()).replaceAll("\\s+", " "));
      return Map.of();
    }
  }

  private static Map<String, Device> devices(JsonNode spec) {
    String kind = spec.path("kind").asText();
    if (!kind.matches("[\\w.-]+/[\\w.-]+") || !spec.path("devices").isArray()) {
      throw new IllegalArgumentException("it needs a kind such as example.com/toy, and a list of devices");
    }
    Map<String, Device> devices = new HashMap<>();
    for (JsonNode device : spec.path("devices")) {
      String name = device.path("name").asText();
      if (!name.matches("[\\w.:-]+")) {
        throw new IllegalArgumentException("\"" + name + "\" is not a valid device name");
      }
      devices.put(kind + "=" + name, new Device(List.of(spec.path("containerEdits"), device.path("containerEdits"))));
    }
    return devices;
  }
}
