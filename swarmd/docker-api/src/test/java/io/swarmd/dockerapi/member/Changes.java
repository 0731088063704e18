package io.swarmd.dockerapi.member;

import com.google.protobuf.Message;
import io.swarmd.api.Config;
import io.swarmd.api.Network;
import io.swarmd.api.Secret;

/** Applies a new spec to a stored object, as managers do. */
final class Changes {

  private Changes() {}

  static Message apply(String method, Message stored, Message spec) {
    Message changed = stored.toBuilder().setField(stored.getDescriptorForType().findFieldByName("spec"), spec).build();
    boolean isUpdate = method.startsWith("Update");
    return switch (changed) {
      case Secret secret when isUpdate -> ((Secret) stored).toBuilder().setSpec(((Secret) stored).getSpec().toBuilder()
          .setAnnotations(secret.getSpec().getAnnotations())).build();
      case Config config when isUpdate -> ((Config) stored).toBuilder().setSpec(((Config) stored).getSpec().toBuilder()
          .setAnnotations(config.getSpec().getAnnotations())).build();
      case Network network -> network.toBuilder().setDriverState(network.getSpec().getDriverConfig())
          .setIpam(network.getSpec().getIpam()).build();
      default -> changed;
    };
  }
}
