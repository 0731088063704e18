package io.swarmd.model.stack;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.Mount;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.files.UploadedFileName;
import io.swarmd.model.service.Stack;
import io.swarmd.model.sticky.VolumeNames;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Builds the requests of a deploy, for the client and for the manager that prepares their responses. Pure. */
public final class DeployRequests {

  private DeployRequests() {}

  /** Identifies a call. If two releases serialize a request differently, the client only makes that call itself. */
  public static String key(String method, MessageLite request) {
    byte[] bytes = new byte[request.getSerializedSize()];
    CodedOutputStream output = CodedOutputStream.newInstance(bytes);
    output.useDeterministicSerialization();
    try {
      request.writeTo(output);
    } catch (IOException impossible) {
      throw new IllegalStateException(impossible);
    }
    return method + " " + Sha256.hex(bytes);
  }

  public static ListServicesRequest services(String stack) {
    return ListServicesRequest.newBuilder().setFilters(ListServicesRequest.Filters.newBuilder().putLabels(Stack.LABEL, stack))
        .build();
  }

  public static ListSecretsRequest secrets(String stack, List<String> declared) {
    return ListSecretsRequest.newBuilder().setFilters(
        ListSecretsRequest.Filters.newBuilder().addAllNames(declared).addNamePrefixes(UploadedFileName.prefix(stack))).build();
  }

  public static ListConfigsRequest configs(String stack, List<String> declared) {
    return ListConfigsRequest.newBuilder().setFilters(
        ListConfigsRequest.Filters.newBuilder().addAllNames(declared).addNamePrefixes(UploadedFileName.prefix(stack))).build();
  }

  /** The volumes and project directories that may need a home. Managers add the other directories. */
  public static List<String> volumeNames(Collection<ServiceSpec> wanted, Collection<Service> stored,
      Predicate<Mount> isInProject) {
    Predicate<Mount> holdsData = mount -> mount.getType() == Mount.Type.VOLUME
        || (isInProject.test(mount) && !isExistingReadOnlyBind(mount, wanted, stored));
    return wanted.stream()
        .flatMap(spec -> mounts(spec).filter(holdsData).flatMap(mount -> VolumeNames.mounted(mount, spec).stream()))
        .filter(VolumeNames::isValid).distinct().toList();
  }

  /** Whether a deploy needs a plan for homes. */
  public static boolean needsHomePlan(Collection<ServiceSpec> wanted, List<String> volumeNames) {
    return !volumeNames.isEmpty()
        || wanted.stream().flatMap(DeployRequests::mounts).anyMatch(mount -> mount.getType() == Mount.Type.BIND);
  }

  /** Running services read it from their nodes, and none writes to it. The fix is to upload it, not to pin it. */
  private static boolean isExistingReadOnlyBind(Mount directory, Collection<ServiceSpec> wanted, Collection<Service> stored) {
    Predicate<Mount> same = mount -> mount.getSource().equals(directory.getSource());
    return wanted.stream().flatMap(DeployRequests::mounts).filter(same).allMatch(Mount::getReadonly)
        && stored.stream().flatMap(service -> mounts(service.getSpec())).anyMatch(same);
  }

  private static Stream<Mount> mounts(ServiceSpec spec) {
    return spec.getTask().getContainer().getMountsList().stream();
  }
}
