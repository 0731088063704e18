package io.swarmd.agent.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.image.ClusterImages;
import io.swarmd.api.v1.NodeImages;
import io.swarmd.model.files.Upload;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Removes what uploaded directories leave on a node: images that no service or kept revision needs, volumes without a container,
 * and the helper containers of an interrupted daemon. For one thread.
 */
final class UploadSweep {

  private static final String LABELLED =
      "filters=" + URLEncoder.encode("{\"label\":[\"" + Upload.LABEL + "\"]}", StandardCharsets.UTF_8);
  private static final Duration MAX_HELPER_AGE = Duration.ofHours(6);

  private final Engine engine;
  private final EngineImages images;

  /** An upload precedes its deploy, so only an image that is unneeded in two sweeps is removed. */
  private Set<String> unneededBefore = Set.of();

  UploadSweep(Engine engine, EngineImages images) {
    this.engine = engine;
    this.images = images;
  }

  /** Without a response from the managers, every image stays. */
  void run(ClusterImages managers) {
    long oldest = Instant.now().minus(MAX_HELPER_AGE).getEpochSecond();
    for (JsonNode helper : engine.json("/containers/json?all=1&" + LABELLED)) {
      if (helper.path("State").asText().equals("created") && helper.path("Created").asLong() < oldest) {
        engine.tryRemove(client -> client.removeContainerCmd(helper.path("Id").asText()).exec());
      }
    }
    // The Engine keeps those that are in use.
    for (JsonNode volume : engine.json("/volumes?" + LABELLED).path("Volumes")) {
      if (Upload.isVolume(volume.path("Name").asText())) {
        engine.tryRemove(client -> client.removeVolumeCmd(volume.path("Name").asText()).exec());
      }
    }
    Set<String> unneeded = unneededImages(managers);
    unneeded.stream().filter(unneededBefore::contains).forEach(images::removeName);
    unneededBefore = unneeded;
  }

  private Set<String> unneededImages(ClusterImages managers) {
    Set<String> names = images.all().flatMap(image -> image.path("RepoTags").valueStream()).map(JsonNode::asText)
        .filter(name -> Upload.imageListedAs(name).isPresent()).collect(Collectors.toCollection(HashSet::new));
    NodeImages.Builder candidates = NodeImages.newBuilder();
    names.forEach(name -> candidates.addImagesBuilder().addNames(name));
    Optional<NodeImages> needed = names.isEmpty() ? Optional.empty() : managers.selectNeeded(candidates.build());
    if (needed.isEmpty()) {
      return Set.of();
    }
    needed.get().getImagesList().forEach(image -> image.getNamesList().forEach(names::remove));
    return names;
  }
}
