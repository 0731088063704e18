package io.swarmd.model.stack;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Platform;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.service.ServiceOption;
import java.util.List;
import java.util.function.UnaryOperator;

/** Completes the spec of a Compose file for a deploy. Pure. */
public final class DeploySpecs {

  public static final String IMAGE_LABEL = "com.docker.stack.image";

  private DeploySpecs() {}

  /** The image as the file names it. */
  public static String imageName(ServiceSpec spec) {
    return spec.getAnnotations().getLabelsOrDefault(IMAGE_LABEL, "");
  }

  /** Platforms that the file sets are kept. */
  public static ServiceSpec withImage(ServiceSpec wanted, String image, List<Platform> platforms) {
    ServiceSpec.Builder spec = wanted.toBuilder();
    spec.getTaskBuilder().getContainerBuilder().setImage(image);
    if (wanted.getTask().getPlacement().getPlatformsCount() == 0 && !platforms.isEmpty()) {
      spec.getTaskBuilder().getPlacementBuilder().addAllPlatforms(platforms);
    }
    return spec.build();
  }

  public static ServiceSpec withBuild(ServiceSpec wanted, String image, List<Platform> platforms) {
    ServiceSpec.Builder spec = withImage(wanted, image, platforms).toBuilder();
    // Stock Docker Engines would try to pull it, so they get no tasks.
    spec.getAnnotationsBuilder().putLabels(IMAGE_LABEL, image).putLabels(ServiceOption.BUILT_IMAGE.label(), image);
    return spec.build();
  }

  /** Lets a service refer to other objects by id. Each function returns the id for a name. */
  public static ServiceSpec withIds(ServiceSpec named, UnaryOperator<String> networks, UnaryOperator<String> secrets,
      UnaryOperator<String> configs) {
    ServiceSpec.Builder spec = named.toBuilder();
    spec.getTaskBuilder().getNetworksBuilderList().forEach(network -> network.setTarget(networks.apply(network.getTarget())));
    ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder();
    container.getSecretsBuilderList().forEach(secret -> secret.setSecretId(secrets.apply(secret.getSecretName())));
    container.getConfigsBuilderList().forEach(config -> config.setConfigId(configs.apply(config.getConfigName())));
    return spec.build();
  }

  /** Keeps what no file sets: the force-update counter, and the registry credentials unless new ones are sent. */
  public static ServiceSpec kept(ServiceSpec wanted, ServiceSpec stored) {
    ServiceSpec.Builder spec = wanted.toBuilder();
    spec.getTaskBuilder().setForceUpdate(stored.getTask().getForceUpdate());
    if (stored.getTask().getContainer().hasPullOptions() && !wanted.getTask().getContainer().hasPullOptions()) {
      spec.getTaskBuilder().getContainerBuilder().setPullOptions(stored.getTask().getContainer().getPullOptions());
    }
    return spec.build();
  }
}
