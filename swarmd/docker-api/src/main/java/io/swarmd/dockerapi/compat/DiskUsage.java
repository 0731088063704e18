package io.swarmd.dockerapi.compat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * {@code GET /system/df}, which returns totals since 1.52 and lists before. Newer clients would show zeros without the totals.
 */
public final class DiskUsage {

  private static final Set<String> ACTIVE = Set.of("running", "paused", "restarting");

  private DiskUsage() {}

  /** Whether the client expects totals that the Engine does not send. */
  public static boolean lacksSums(EngineCall original, EngineCall translated) {
    return original.method().equals("GET") && original.path().equals("/system/df") && !original.version().before(1, 52)
        && translated.version().before(1, 52);
  }

  /** Adds the totals to a response, and the lists as well if the client wants details. */
  public static JsonNode withSums(JsonNode lists, EngineCall original) {
    ObjectNode json = lists.deepCopy();
    boolean isVerbose = original.values("verbose").stream().anyMatch(Set.of("1", "true")::contains);
    sum(json, "Images", "ImageUsage", isVerbose, image -> image.path("Containers").asLong() > 0, DiskUsage::ownSize);
    if (json.path("ImageUsage") instanceof ObjectNode images) {
      images.put("TotalSize", json.path("LayersSize").asLong());
    }
    sum(json, "Containers", "ContainerUsage", isVerbose, container -> ACTIVE.contains(container.path("State").asText()),
        container -> container.path("SizeRw").asLong());
    sum(json, "Volumes", "VolumeUsage", isVerbose, volume -> volume.at("/UsageData/RefCount").asLong() > 0,
        volume -> Math.max(0, volume.at("/UsageData/Size").asLong()));
    sum(json, "BuildCache", "BuildCacheUsage", isVerbose, part -> part.path("InUse").asBoolean(),
        part -> part.path("Shared").asBoolean() ? 0 : part.path("Size").asLong());
    return json;
  }

  /** Returns the size that deleting the image frees; 0 if its containers were not counted. */
  private static long ownSize(JsonNode image) {
    return image.path("Containers").asLong() < 0 ? 0
        : image.path("Size").asLong() - Math.max(0, image.path("SharedSize").asLong());
  }

  /** Adds a total, unless the client did not ask for this list. */
  private static void sum(ObjectNode json, String list, String name, boolean isVerbose, Predicate<JsonNode> isActive,
      ToLongFunction<JsonNode> size) {
    if (!json.path(list).isArray()) {
      return;
    }
    long active = 0;
    long total = 0;
    long reclaimable = 0;
    for (JsonNode item : json.path(list)) {
      active += isActive.test(item) ? 1 : 0;
      total += size.applyAsLong(item);
      reclaimable += isActive.test(item) ? 0 : size.applyAsLong(item);
    }
    ObjectNode sums = json.putObject(name).put("ActiveCount", active).put("TotalCount", json.path(list).size())
        .put("TotalSize", total).put("Reclaimable", reclaimable);
    if (isVerbose) {
      sums.set("Items", json.path(list));
    }
  }
}
