package io.swarmd.dispatcher.image;

import io.grpc.Status;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.AskRegistry;
import io.swarmd.api.v1.FindImageRequest;
import io.swarmd.api.v1.FindImageResponse;
import io.swarmd.api.v1.WaitForImage;
import io.swarmd.dispatcher.image.KnownImage.RegistryState;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import java.util.concurrent.CompletableFuture;

/** Finds the images that a service requires nodes to pull from the registry. Each node then needs a login of its own. */
final class RegistryOnly {

  private static final int PAUSE_SECONDS = 10;

  private RegistryOnly() {}

  /** Whether the task's service has the label, or another with this image that is of the same team or of none. */
  static boolean applies(Task task, StoreView view) {
    return ServiceOption.REGISTRY_ONLY.isOn(task.getServiceAnnotations()) || view.all(Table.SERVICE).stream()
        .filter(service -> ServiceOption.REGISTRY_ONLY.isOn(service.getSpec()))
        .filter(service -> isSame(image(service), task.getSpec().getContainer().getImage()))
        .map(service -> Teams.of(service, view)).anyMatch(owner -> owner.isEmpty() || owner.equals(Teams.of(task, view)));
  }

  private static String image(Service service) {
    return service.getSpec().getTask().getContainer().getImage();
  }

  private static boolean isSame(String one, String other) {
    ImageName first = ImageName.of(one);
    ImageName second = ImageName.of(other);
    return first.withoutDigest().equals(second.withoutDigest())
        || first.hasDigest() && first.digest().equals(second.digest());
  }

  static void respond(FindImageRequest request, CompletableFuture<FindImageResponse> answer) {
    String error = request.getRegistryError();
    if (error.isEmpty()) {
      answer.complete(FindImageResponse.newBuilder().setAskRegistry(AskRegistry.getDefaultInstance()).build());
      return;
    }
    String reason = "the registry answered: " + error + " (other nodes are not asked, because of the label "
        + ServiceOption.REGISTRY_ONLY.label() + ")";
    if (SourceRules.failure(new RegistryState.NotQueried(), request, 0).isFinal()) {
      answer.completeExceptionally(Status.NOT_FOUND.withDescription(reason).asRuntimeException());
    } else {
      answer.complete(FindImageResponse.newBuilder()
          .setWait(WaitForImage.newBuilder().setReason(reason).setSeconds(PAUSE_SECONDS)).build());
    }
  }
}
