package io.swarmd.dispatcher.assignment;

import io.swarmd.api.Secret;
import io.swarmd.api.Task;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.image.RegistryLogin;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import java.util.Comparator;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the cluster's registry credentials to tasks as they are sent to a node (docs/reference/dispatch/images.md, 13.3). Stored
 * tasks stay as they are, so a renewed login replaces none.
 */
public final class ClusterLogins {

  private static final Logger log = LoggerFactory.getLogger(ClusterLogins.class);

  private ClusterLogins() {}

  static Task addTo(Task task, StoreView view) {
    if (!task.getSpec().hasContainer()) {
      return task;
    }
    return find(task.getSpec().getContainer().getImage(), view).map(login -> with(task, login)).orElse(task);
  }

  /** Returns the login for the registry of an image, as Engines expect it. */
  public static Optional<String> find(String image, StoreView view) {
    return view.find(Index.SECRET_BY_REGISTRY, ImageName.of(image).host()).stream()
        .max(Comparator.comparingLong(secret -> secret.getMeta().getVersion().getIndex())).flatMap(ClusterLogins::encoded);
  }

  private static Optional<String> encoded(Secret secret) {
    try {
      return Optional.of(RegistryLogin.encoded(secret.getSpec()));
    } catch (IllegalArgumentException wrong) {
      log.warn("{}", wrong.getMessage());
      return Optional.empty();
    }
  }

  private static Task with(Task task, String login) {
    Task.Builder sent = task.toBuilder();
    sent.getSpecBuilder().getContainerBuilder().getPullOptionsBuilder()
        .setRegistryAuth(RegistryLogin.withFallback(login, task.getSpec().getContainer().getPullOptions().getRegistryAuth()));
    return sent.build();
  }
}
