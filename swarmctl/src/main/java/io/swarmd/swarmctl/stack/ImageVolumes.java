package io.swarmd.swarmctl.stack;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Mount;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DescribeImageRequest;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.ImagesGrpc.ImagesBlockingStub;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.Project;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.Stack;
import io.swarmd.model.sticky.SlotVolumes;
import io.swarmd.model.sticky.VolumeNames;
import io.swarmd.swarmctl.command.Invocation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Mounts each {@code VOLUME} of an image that the file does not mount. Compose keeps its data when it replaces a container, while
 * every task would get a new one. Only images that some node has are known
 * (docs/reference/orchestration/sticky-slots-and-volume-homes.md, 24.10).
 */
final class ImageVolumes {

  /** An unresponsive node must not block a deploy. */
  private static final int TIMEOUT_SECONDS = 3;
  /** Programs expect to lose data in these paths, and pinning them would prevent failover. */
  private static final List<String> TEMPORARY = List.of("/tmp", "/run", "/var/tmp", "/var/run", "/var/cache", "/var/log");

  private final Project project;
  private final StackSpecs wanted;
  private final Map<String, Service> stored;
  private final List<Problem> warnings = new ArrayList<>();

  ImageVolumes(Project project, StackSpecs wanted, Map<String, Service> stored) {
    this.project = project;
    this.wanted = wanted;
    this.stored = stored;
  }

  /** Keeps mounts from earlier deploys, even if the image's volumes are currently unknown. */
  void keepStored() {
    wanted.services.replaceAll((name, spec) -> !stored.containsKey(name) ? spec : with(spec, Stream.concat(mounts(spec).stream(),
        mounts(stored.get(name).getSpec()).stream()
            .filter(old -> isFromImage(name, old) && !covers(spec, old.getTarget()))).toList()));
  }

  /**
   * Queries the nodes about the selected images.
   *
   * @param supportsHomes whether all managers support homes
   * @return whether a service gained or lost a volume
   */
  boolean syncMounts(Invocation in, BooleanSupplier supportsHomes) {
    ImagesBlockingStub nodes = in.images().withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    Map<String, CompletableFuture<Optional<List<String>>>> declared = new HashMap<>();
    wanted.services.values().forEach(spec -> declared.computeIfAbsent(image(spec),
        image -> CompletableFuture.supplyAsync(() -> declared(nodes, image), Thread::startVirtualThread)));
    Map<String, ServiceSpec> before = Map.copyOf(wanted.services);
    // Jobs often share the image of a database, and have no data in it.
    wanted.services.replaceAll((name, spec) -> ServiceMode.of(spec).job() || Schedule.isSet(spec.getAnnotations()) ? spec
        : declared.get(image(spec)).join().map(paths -> syncMounts(name, spec, paths, supportsHomes)).orElse(spec));
    return !before.equals(wanted.services);
  }

  private ServiceSpec syncMounts(String name, ServiceSpec spec, List<String> paths, BooleanSupplier supportsHomes) {
    List<Mount> mounts = new ArrayList<>(mounts(spec));
    mounts.removeIf(mount -> isFromImage(name, mount) && !paths.contains(mount.getTarget()));
    for (String path : paths.stream().filter(path -> !covers(spec, path)).toList()) {
      // A new mount would restart a running service, which would lose its data.
      if (spec.hasReplicated() && !stored.containsKey(name) && supportsHomes.getAsBoolean()) {
        Mount.Builder mount = Mount.newBuilder().setType(Mount.Type.VOLUME).setSource(SlotVolumes.template(name, path));
        mount.setTarget(path).getVolumeOptionsBuilder().putLabels(VolumeNames.LABEL, "true")
            .putLabels(Stack.LABEL, project.name());
        mounts.add(mount.build());
      } else {
        warnings.add(project.problem("has an image with the volume " + path + ", which is empty for each new task: to keep its"
            + " data, mount a named volume there", "services", wanted.source(name).name()));
      }
    }
    return with(spec, mounts);
  }

  List<Problem> warnings() {
    return warnings;
  }

  /** Files have no reason to set the label's default on an anonymous volume, so it marks the mounts added here. */
  private static boolean isFromImage(String service, Mount mount) {
    return mount.getVolumeOptions().getLabelsOrDefault(VolumeNames.LABEL, "").equals("true")
        && mount.getSource().equals(SlotVolumes.template(service, mount.getTarget()));
  }

  /** A mount within the volume shows that the user knows where the data is. */
  private static boolean covers(ServiceSpec spec, String path) {
    return mounts(spec).stream().anyMatch(mount -> Path.of(mount.getTarget()).startsWith(path));
  }

  private static List<Mount> mounts(ServiceSpec spec) {
    return spec.getTask().getContainer().getMountsList();
  }

  private static String image(ServiceSpec spec) {
    return spec.getTask().getContainer().getImage();
  }

  private static ServiceSpec with(ServiceSpec spec, List<Mount> mounts) {
    ServiceSpec.Builder changed = spec.toBuilder();
    changed.getTaskBuilder().getContainerBuilder().clearMounts().addAllMounts(mounts);
    return changed.build();
  }

  /** Empty if no node has the image. */
  private static Optional<List<String>> declared(ImagesBlockingStub nodes, String image) {
    try {
      List<ImageDescription> found =
          nodes.describe(DescribeImageRequest.newBuilder().setReference(image).setBrief(true).build()).getImagesList();
      return found.isEmpty() ? Optional.empty() : Optional.of(found.stream().flatMap(one -> one.getVolumesList().stream())
          .filter(path -> path.matches("/\\P{Cc}+") && TEMPORARY.stream().noneMatch(Path.of(path)::startsWith))
          .map(path -> Path.of(path).normalize().toString()).distinct().sorted().toList());
    } catch (StatusRuntimeException unanswered) {
      return Optional.empty();
    }
  }
}
