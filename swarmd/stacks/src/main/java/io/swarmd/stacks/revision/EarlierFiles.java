package io.swarmd.stacks.revision;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Mount;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.model.files.PackedFiles;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * Gives a rollback the files of a revision that used a path in place. That revision has no copy of them, but a deploy never
 * replaces a file that none has sent, so the first one to send any had the same. Pure.
 *
 * @param number the revision that the rollback returns to
 */
public record EarlierFiles(StackView stack, long number) {

  public ServiceSpec addTo(ServiceSpec earlier) {
    ServiceSpec current = stack.service(Specs.name(earlier)).map(Service::getSpec).orElse(ServiceSpec.getDefaultInstance());
    ServiceSpec complete = earlier;
    for (Mount mount : earlier.getTask().getContainer().getMountsList()) {
      if (fills(current, mount) && !fills(earlier, mount)) {
        ServiceSpec sender = nearestVersions(Specs.name(earlier)).filter(spec -> fills(spec, mount)).findFirst().orElse(current);
        complete = withFiles(complete, sender, mount.getTarget());
      }
    }
    return complete;
  }

  private static boolean fills(ServiceSpec spec, Mount mount) {
    return PackedFiles.filledMount(mount.getTarget(), spec.getAnnotations(), spec.getTask())
        .filter(filled -> filled.getSource().equals(mount.getSource())).isPresent();
  }

  /** Earlier revisions come first, as their files were there already. */
  private Stream<ServiceSpec> nearestVersions(String service) {
    return stack.history().getRevisionsList().stream().filter(StackRevision::getKept).map(StackRevision::getNumber)
        .sorted(Comparator.comparing((Long other) -> other > number).thenComparing(other -> Math.abs(other - number)))
        .flatMap(other -> Stream.ofNullable(stack.specs(other).get(service)));
  }

  private static ServiceSpec withFiles(ServiceSpec spec, ServiceSpec sender, String target) {
    ServiceSpec.Builder complete = spec.toBuilder();
    ContainerSpec sent = sender.getTask().getContainer();
    complete.getTaskBuilder().getContainerBuilder()
        .addAllConfigs(sent.getConfigsList().stream().filter(config -> config.getFile().getName().equals(target)).toList())
        .addAllSecrets(sent.getSecretsList().stream().filter(secret -> secret.getFile().getName().equals(target)).toList());
    PackedFiles.addTarget(complete.getAnnotationsBuilder(), target);
    return complete.build();
  }
}
