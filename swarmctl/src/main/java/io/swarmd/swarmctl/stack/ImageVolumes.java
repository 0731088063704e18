package io.swarmd.swarmctl.stack;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Mount;
import io.swarmd.api.v1.DescribeImageRequest;
import io.swarmd.api.v1.ImagesGrpc.ImagesBlockingStub;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.Project;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.swarmctl.command.Invocation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Warns of a {@code VOLUME} of an image that the file does not mount. Compose keeps its data when it replaces a container, but
 * every task gets a new one. Only images that some node has are known.
 */
final class ImageVolumes {

  /** A silent node must not hold up a deploy for a warning. */
  private static final int LONGEST_SECONDS = 3;

  private ImageVolumes() {}

  static List<Problem> warnings(Invocation in, Project project, StackSpecs wanted) {
    ImagesBlockingStub nodes = in.images().withDeadlineAfter(LONGEST_SECONDS, TimeUnit.SECONDS);
    Map<String, CompletableFuture<List<String>>> declared = new HashMap<>();
    wanted.services.values().forEach(spec -> declared.computeIfAbsent(spec.getTask().getContainer().getImage(),
        image -> CompletableFuture.supplyAsync(() -> declared(nodes, image), Thread::startVirtualThread)));
    List<Problem> warnings = new ArrayList<>();
    wanted.services.forEach((name, spec) -> {
      ContainerSpec container = spec.getTask().getContainer();
      // Jobs often share the image of a database, and have no data in it.
      Stream<String> paths = ServiceMode.of(spec).job() ? Stream.empty() : declared.get(container.getImage()).join().stream();
      paths.filter(path -> container.getMountsList().stream().noneMatch(mount -> isRelated(mount, path)))
          .forEach(path -> warnings.add(project.problem("has an image with the volume " + path + ", which is empty for each new"
              + " task: to keep its data, mount a named volume there", "services", wanted.source(name).name())));
    });
    return warnings;
  }

  /** A mount within the volume shows that the user knows where the data is. */
  private static boolean isRelated(Mount mount, String path) {
    return Path.of(mount.getTarget()).startsWith(path);
  }

  private static List<String> declared(ImagesBlockingStub nodes, String image) {
    try {
      return nodes.describe(DescribeImageRequest.newBuilder().setReference(image).setBrief(true).build()).getImagesList().stream()
          .flatMap(found -> found.getVolumesList().stream()).distinct().sorted().toList();
    } catch (StatusRuntimeException unanswered) {
      return List.of();
    }
  }
}
