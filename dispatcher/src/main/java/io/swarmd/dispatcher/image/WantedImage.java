package io.swarmd.dispatcher.image;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.platform.PlatformMatch;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The image that a task needs. Tasks with equal ones get the same image.
 *
 * @param reference as the service names it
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
    String reference = task.getSpec().getContainer().getImage();
    boolean isPinned = reference.startsWith(ID) || ImageName.of(reference).hasDigest();
    return new WantedImage(reference, isPinned ? Optional.empty() : Optional.of(Version.of(task)),
        PlatformMatch.normalisedArchitecture(node.getDescription().getPlatform().getArchitecture()));
  }

  boolean isPinned() {
    return version.isEmpty();
  }

  /** Whether a task was told to run the same image, on whatever architecture. */
  boolean isOf(Task task) {
    String image = task.getSpec().getContainer().getImage();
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
