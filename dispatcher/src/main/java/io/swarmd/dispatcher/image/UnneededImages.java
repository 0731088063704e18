package io.swarmd.dispatcher.image;

import io.swarmd.api.Task;
import io.swarmd.api.v1.StoredImage;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the images that no service or task needs, now or after a rollback. Pure.
 *
 * @param names of needed images, without digests
 */
record UnneededImages(Set<ImageName> names, Set<String> digests) {

  static UnneededImages of(StoreView view) {
    Stream<String> services = view.all(Table.SERVICE).stream().flatMap(service ->
        Stream.of(service.getSpec(), service.getPreviousSpec())).map(spec -> spec.getTask().getContainer().getImage());
    Stream<String> tasks = view.all(Table.TASK).stream().filter(task -> !TaskStates.terminal(task)).map(UnneededImages::image);
    Set<ImageName> names = new HashSet<>();
    Set<String> digests = new HashSet<>();
    Stream.concat(services, tasks).filter(image -> !image.isEmpty()).distinct().map(ImageName::of).forEach(image -> {
      names.add(image.withoutDigest());
      digests.add(image.digest());
    });
    return new UnneededImages(names, digests);
  }

  private static String image(Task task) {
    return task.getSpec().getContainer().getImage();
  }

  /**
   * Whether an image may go. One without a name whose digest its node does not know stays: it may be what a service had before a
   * tag was built anew.
   */
  boolean has(StoredImage image) {
    boolean isUnknown = image.getNamesCount() == 0 && image.getDigestsCount() == 0;
    return !image.getInUse() && !isUnknown && image.getDigestsList().stream().noneMatch(digests::contains)
        && image.getNamesList().stream().map(ImageName::of)
            .noneMatch(name -> names.contains(name.withoutDigest()) || name.hasDigest() && digests.contains(name.digest()));
  }
}
