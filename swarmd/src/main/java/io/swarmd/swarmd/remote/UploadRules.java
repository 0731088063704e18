package io.swarmd.swarmd.remote;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.access.Rights;
import io.swarmd.model.files.Upload;
import io.swarmd.model.image.ImageName;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Which names an uploaded image may get (docs/reference/teams/fields.md, 3.5). Pure. */
final class UploadRules {

  private static final int MAX_NAME_LENGTH = 255;
  /** No registry, no owner, and no tag that people choose, such as {@code latest}. */
  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9._-]*:[0-9a-f]{12}");

  private UploadRules() {}

  /** @throws io.grpc.StatusRuntimeException unless the caller may upload an image of this name */
  static void check(String name, Rights rights, Stream<ServiceSpec> services) {
    if (name.length() > MAX_NAME_LENGTH || !NAME.matcher(name).matches()) {
      throw Status.INVALID_ARGUMENT.withDescription("name must be STACK-SERVICE:TAG, with a tag of 12 hexadecimal digits")
          .asRuntimeException();
    }
    if (rights.admin()) {
      return;
    }
    if (rights.policy().flatMap(policy -> policy.ownerOfImage(name)).filter(rights.teams()::contains).isEmpty()) {
      throw denied(name, "it is not named after a stack of your teams");
    }
    // The policy does not list the stacks of admins, whose names may begin like a team's.
    ImageName image = ImageName.of(name);
    if (services.filter(service -> images(service.getTask().getContainer()).map(ImageName::of).anyMatch(image::isOfRepository))
        .anyMatch(service -> !rights.owns(service.getAnnotations()))) {
      throw denied(name, "a service outside your teams uses that repository");
    }
  }

  /** A new version of an uploaded directory is built on its last one, and so would reveal its files. */
  private static Stream<String> images(ContainerSpec container) {
    return Stream.concat(Stream.of(container.getImage()), Upload.in(container).stream().map(Upload::image));
  }

  private static StatusRuntimeException denied(String name, String reason) {
    return Status.PERMISSION_DENIED.withDescription("you may not upload the image " + name + ": " + reason).asRuntimeException();
  }
}
