package io.swarmd.agent.docker.isolated;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Builds the request for a copy of a container. It has no privileges, no devices and no other writable mount, and
 * is the first that the kernel ends when memory runs out. Pure.
 *
 * @param original as the Engine inspects it
 */
public record IsolatedSpec(JsonNode original) {

  static final String LABEL = "swarmd-restore-test";

  private static final List<String> CONFIG = List.of("Hostname", "User", "Env", "Cmd", "Entrypoint", "WorkingDir", "Healthcheck",
      "Tty", "OpenStdin");
  private static final List<String> HOST_CONFIG = List.of("Memory", "MemorySwap", "NanoCpus", "PidsLimit", "ShmSize", "Init",
      "Ulimits", "CapAdd", "CapDrop", "GroupAdd", "ReadonlyRootfs", "Tmpfs", "Runtime");
  private static final int MAX_OOM_SCORE = 1000;
  private static final int CPU_SHARES = 256;

  /** @param sources the directory to mount in place of a mount of the original, if it has one */
  public ObjectNode request(Function<JsonNode, Optional<Path>> sources, Predicate<Path> isPlainData) {
    ObjectNode request = JsonNodeFactory.instance.objectNode().put("Image", original.path("Image").asText());
    copy(original.path("Config"), CONFIG, request);
    request.putObject("Labels").put(LABEL, "true");
    ObjectNode host = request.putObject("HostConfig").put("OomScoreAdj", MAX_OOM_SCORE)
        .put("CpuShares", CPU_SHARES);
    copy(original.path("HostConfig"), HOST_CONFIG, host);
    ArrayNode mounts = host.putArray("Mounts");
    for (JsonNode mount : original.path("Mounts")) {
      Optional<Path> replaced = sources.apply(mount);
      Path source = Path.of(mount.path("Source").asText());
      if (replaced.isPresent() || (!writes(mount) && isPlainData.test(source))) {
        mounts.addObject().put("Type", "bind").put("Source", replaced.orElse(source).toString()).put("ReadOnly", !writes(mount))
            .set("Target", mount.path("Destination"));
      } else if (mount.path("Type").asText().equals("tmpfs")) {
        mounts.addObject().put("Type", "tmpfs").set("Target", mount.path("Destination"));
      }
    }
    return request;
  }

  private static void copy(JsonNode from, List<String> fields, ObjectNode into) {
    fields.stream().filter(from::hasNonNull).forEach(field -> into.set(field, from.get(field)));
  }

  /** The part of a volume that is mounted; empty for all of it. */
  public String subpath(JsonNode mount) {
    return original.at("/HostConfig/Mounts").valueStream()
        .filter(wanted -> wanted.path("Target").equals(mount.path("Destination")))
        .map(wanted -> wanted.at("/VolumeOptions/Subpath").asText()).findFirst().orElse("");
  }

  private static boolean writes(JsonNode mount) {
    return mount.path("RW").asBoolean(true);
  }
}
