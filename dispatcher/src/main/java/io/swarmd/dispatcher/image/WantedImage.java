package io.swarmd.dispatcher.image;

import io.grpc.Status;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.model.files.Upload;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.platform.PlatformMatch;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The image that a task needs. Tasks with equal ones get the same image.
 *
 * @param reference with the digest, or the id instead, if managers have resolved the tag
 * @param version empty if the reference always means the same image
 * @param architecture as images name it; empty if the node does not say
 */
record WantedImage(String reference, Optional<Version> version, String architecture) {

  private static final String ID = "sha256:";

  /** A version of a service. The same tag may mean another image in the next one, but not after a change of replicas. */
  record Version(String serviceId, TaskSpec spec) {

    static Version of(Task task) {
      return new Version(task.getServiceId().isEmpty() ? task.getId() : task.getServiceId(), task.getSpec());
    }
  }

  static WantedImage of(Task task, Node node) {
    ContainerSpec container = task.getSpec().getContainer();
    String architecture = PlatformMatch.normalisedArchitecture(node.getDescription().getPlatform().getArchitecture());
    List<String> resolvedFor = container.getResolvedImage().getArchitecturesList();
    // Nodes of another architecture may have their own build under the tag.
    String reference = architecture.isEmpty() || resolvedFor.isEmpty() || resolvedFor.contains(architecture)
        ? ResolvedImages.exactReference(container) : container.getImage();
    boolean isPinned = isId(reference) || ImageName.of(reference).hasDigest();
    return new WantedImage(reference, isPinned ? Optional.empty() : Optional.of(Version.of(task)), architecture);
  }

  /** Its name is derived from its content. */
  static WantedImage ofUpload(Task task, String image) {
    if (Upload.in(task.getSpec().getContainer()).stream().map(Upload::image).noneMatch(image::equals)) {
      throw Status.PERMISSION_DENIED.withDescription("task " + task.getId() + " does not mount that upload").asRuntimeException();
    }
    return new WantedImage(image, Optional.empty(), "");
  }

  boolean isInNoRegistry() {
    return isId() || Upload.isImage(reference);
  }

  /** Registries cannot be queried by id. */
  static boolean isId(String reference) {
    return reference.startsWith(ID);
  }

  boolean isId() {
    return isId(reference);
  }

  boolean isPinned() {
    return version.isEmpty();
  }

  /** Whether a task specifies the same image, on any architecture. */
  boolean isUsedBy(Task task) {
    String image = ResolvedImages.pullReference(task.getSpec().getContainer());
    return version.map(own -> own.equals(Version.of(task))).orElseGet(() -> image.equals(reference)
        || !reference.startsWith(ID) && image.endsWith("@" + ImageName.of(reference).digest()));
  }

  /** Whether the image runs on the node that wants it. One that does not name its architecture runs anywhere. */
  boolean fits(ImageDescription image) {
    return architecture.isEmpty() || image.getArchitecture().isEmpty()
        || Stream.concat(Stream.of(image.getArchitecture()), image.getArchitecturesList().stream())
            .map(PlatformMatch::normalisedArchitecture).anyMatch(architecture::equals);
  }
}
