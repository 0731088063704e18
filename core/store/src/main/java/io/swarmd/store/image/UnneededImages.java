package io.swarmd.store.image;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.ServiceVersion;
import io.swarmd.api.v1.StoredImage;
import io.swarmd.model.files.Upload;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.stack.StoredStacks;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the images that no service or task needs, now or after a rollback. Pure.
 *
 * @param names of needed images, without digests
 * @param ids of needed images, or their beginnings
 */
public record UnneededImages(Set<ImageName> names, Set<String> digests, Set<String> ids) {

  private static final String SHA = "sha256:";
  private static final Pattern ID = Pattern.compile("(sha256:)?[0-9a-f]{12,64}|sha256:[0-9a-f]+");
  /** Podman puts this before a name without a registry, and also finds the image without it. */
  private static final String PODMANS_HOST = "localhost/";

  /** For manual pruning: a service needs its current and previous images. */
  public static UnneededImages of(StoreView view) {
    return of(view, Stream.empty());
  }

  /** For automatic pruning: a service also needs every version that {@code rollback --to} can restore. */
  public static UnneededImages ofAllVersions(StoreView view) {
    return of(view, view.all(Table.SERVICE).stream().flatMap(service ->
        ServiceHistory.of(service, view.get(Table.RESOURCE, service.getId())).stream()).map(ServiceVersion::getSpec));
  }

  private static UnneededImages of(StoreView view, Stream<ServiceSpec> versions) {
    Stream<String> services = Stream.concat(versions, view.all(Table.SERVICE).stream().flatMap(service ->
        Stream.of(service.getSpec(), service.getPreviousSpec()))).flatMap(spec -> references(spec.getTask().getContainer()));
    Stream<String> tasks = view.all(Table.TASK).stream().filter(task -> !TaskStates.terminal(task))
        .flatMap(task -> references(task.getSpec().getContainer()));
    Stream<String> revisions = StoredStacks.all(view).flatMap(history -> history.getRevisionsList().stream())
        .flatMap(revision -> revision.getImagesList().stream());
    Set<ImageName> names = new HashSet<>();
    Set<String> digests = new HashSet<>();
    Set<String> ids = new HashSet<>();
    Stream.of(services, tasks, revisions).flatMap(all -> all).filter(name -> !name.isEmpty()).distinct().forEach(reference -> {
      if (ID.matcher(reference).matches()) {
        ids.add(reference.startsWith(SHA) ? reference : SHA + reference);
      }
      ImageName image = ImageName.of(reference);
      names.add(image.withoutDigest());
      if (image.hasDigest()) {
        digests.add(image.digest());
      }
    });
    return new UnneededImages(names, digests, ids);
  }

  public static Stream<String> references(ContainerSpec container) {
    return Stream.concat(Stream.of(container.getImage(), ResolvedImages.exactReference(container)),
        Upload.in(container).stream().map(Upload::image));
  }

  /**
   * Whether an image may be removed. An untagged one whose digest its node does not know is kept: a service may have used it
   * before a tag was rebuilt.
   */
  public boolean has(StoredImage image) {
    boolean isUnknown = image.getNamesCount() == 0 && image.getDigestsCount() == 0;
    return !image.getInUse() && !isUnknown && !isNeeded(image.getId())
        && image.getDigestsList().stream().noneMatch(this::isNeeded)
        && image.getNamesList().stream().flatMap(UnneededImages::spellings).map(ImageName::of)
            .noneMatch(name -> names.contains(name.withoutDigest()) || name.hasDigest() && digests.contains(name.digest()));
  }

  /** What is an image's id in one image store is among its digests in the other. */
  private boolean isNeeded(String idOrDigest) {
    return digests.contains(idOrDigest) || ids.stream().anyMatch(idOrDigest::startsWith);
  }

  private static Stream<String> spellings(String name) {
    return name.startsWith(PODMANS_HOST) ? Stream.of(name, name.substring(PODMANS_HOST.length())) : Stream.of(name);
  }
}
