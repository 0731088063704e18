package io.swarmd.model.stack;

import com.google.protobuf.ByteString;
import io.swarmd.api.Annotations;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.api.v1.PlanMountsResponse;
import io.swarmd.api.v1.RevisionService;
import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.model.data.plan.ServiceMounts;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.service.Stack;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Reads the request of a deploy. Pure. */
public final class DeployRequests {

  /** How much new data of secrets and configs the leader holds for deploys that are not stored yet. */
  public static final long MAX_UPLOAD_BYTES = 64 << 20;

  private DeployRequests() {}

  public static String digest(ByteString data) {
    return Sha256.hex(data.toByteArray());
  }

  public static List<ServiceSpec> specs(DeployStackRequest request) {
    return request.getApply().getServicesList().stream().map(RevisionService::getSpec).toList();
  }

  /** The names of the stored services that are not in the files. A service whose profile is off is still in them. */
  public static List<String> orphans(DeployStackRequest request, Collection<Service> stored) {
    Set<String> inFiles = new HashSet<>(request.getApply().getNotPrunedList());
    specs(request).forEach(spec -> inFiles.add(spec.getAnnotations().getName()));
    return stored.stream().map(Service::getSpec).filter(spec -> !OneOff.is(spec)).map(spec -> spec.getAnnotations().getName())
        .filter(name -> !inFiles.contains(name)).sorted().toList();
  }

  /** The names of the services that the deploy removes. */
  public static List<String> pruned(DeployStackRequest request, Collection<Service> stored) {
    return request.getApply().getPrune() ? orphans(request, stored) : List.of();
  }

  /** All objects but the services. */
  public static TestDeploymentRequest.Builder objects(DeployStackRequest request) {
    return TestDeploymentRequest.newBuilder().addAllNetworks(request.getNetworksList()).addAllVolumes(request.getVolumesList())
        .addAllSecrets(request.getSecretsList()).addAllConfigs(request.getConfigsList());
  }

  /** Gives an image that is not built yet a name, so that the service can be checked. */
  public static ServiceSpec withPlaceholder(ServiceSpec spec) {
    if (!spec.getTask().getContainer().getImage().isEmpty()) {
      return spec;
    }
    // Equal placeholders would look like copies of one service.
    Annotations service = spec.getAnnotations();
    String image = Stack.of(service) + "-built" + Integer.toHexString(service.getName().hashCode());
    return DeploySpecs.withImage(spec, image, List.of());
  }

  /** The specs with the mounts that were planned for them. */
  public static List<ServiceSpec> withMounts(List<ServiceSpec> specs, PlanMountsResponse plan) {
    return IntStream.range(0, specs.size())
        .mapToObj(at -> new ServiceMounts(specs.get(at)).with(plan.getServices(at).getMountsList())).toList();
  }
}
