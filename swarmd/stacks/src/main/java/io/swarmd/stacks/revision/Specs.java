package io.swarmd.stacks.revision;

import com.google.common.hash.Hashing;
import com.google.protobuf.TextFormat;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.data.PostgresServer;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.drift.NormalForm;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.network.FixedAddresses;
import io.swarmd.model.port.PortConflict;
import io.swarmd.model.route.Route;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.store.rules.ServiceTraits;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What deploys need to know about service specs. Pure. */
public final class Specs {

  private Specs() {}

  public static String name(ServiceSpec spec) {
    return spec.getAnnotations().getName();
  }

  /** Whether writing the spec starts a run. */
  public static boolean isJob(ServiceSpec spec) {
    return ServiceMode.of(spec).job() && !Schedule.isSet(spec.getAnnotations());
  }

  /** Scaling, restarts, logins and control labels create no other version. */
  public static boolean isSameVersion(ServiceSpec one, ServiceSpec other) {
    return ServiceHistory.versionedPart(one).equals(ServiceHistory.versionedPart(other));
  }

  /** Whether two sets of specs have the same services in the same versions. Jobs do not count, as no rollback changes them. */
  public static boolean isSameStack(Map<String, ServiceSpec> one, Map<String, ServiceSpec> other) {
    return versions(one).equals(versions(other));
  }

  private static Set<ServiceSpec> versions(Map<String, ServiceSpec> specs) {
    return specs.values().stream().filter(spec -> !isJob(spec)).map(ServiceHistory::versionedPart).collect(Collectors.toSet());
  }

  /** Changes when somebody gives the service other tasks. Text is used, as the order of serialized maps varies. */
  public static String taskDigest(ServiceSpec spec) {
    ServiceSpec version = ServiceHistory.versionedPart(spec);
    String text = TextFormat.printer().printToString(ServiceSpec.newBuilder().setTask(NormalForm.of(version.getTask()))
        .setEndpoint(NormalForm.of(version.getEndpoint())));
    return Hashing.farmHashFingerprint64().hashUnencodedChars(text).toString();
  }

  public static String image(ServiceSpec spec) {
    return ResolvedImages.exactReference(spec.getTask().getContainer());
  }

  /** Whether both need the same published port or fixed address. */
  public static boolean sharePort(ServiceSpec one, ServiceSpec other) {
    return PortConflict.withOthers(one.getEndpoint(), "", List.of(Service.newBuilder().setId(name(other)).setSpec(other).build()))
        .isPresent() || !Collections.disjoint(FixedAddresses.of(one.getAnnotations()), FixedAddresses.of(other.getAnnotations()));
  }

  public static boolean shareRoute(ServiceSpec one, ServiceSpec other) {
    return !Collections.disjoint(Route.names(one.getAnnotations()), Route.names(other.getAnnotations()));
  }

  public static boolean shareData(ServiceSpec one, ServiceSpec other) {
    return VolumeWriter.of(one).stream().anyMatch(writer -> VolumeWriter.of(other).stream().anyMatch(writer::sharesFilesWith));
  }

  /**
   * Whether the earlier spec would run another image on files that the current database may have converted.
   *
   * @param works whether the current spec has been seen to run on its files
   */
  public static boolean downgradesDatabase(ServiceSpec current, ServiceSpec earlier, boolean works) {
    Optional<PostgresServer> newer = PostgresServer.of(current);
    Optional<PostgresServer> older = PostgresServer.of(earlier);
    if (newer.isPresent() && older.isPresent() && !(works && older.get().refusesFilesOf(newer.get()))) {
      return false;
    }
    boolean hasSameFiles = shareData(current, earlier) || (name(current).equals(name(earlier))
        && ServiceTraits.writtenMount(current).isPresent() && VolumeWriter.mounts(current).equals(VolumeWriter.mounts(earlier)));
    return hasSameFiles && (VolumeWriter.isDatabase(current) || VolumeWriter.isDatabase(earlier))
        && !image(current).equals(image(earlier));
  }

  /** Whether the service has tasks that are meant to keep running. */
  public static boolean isServer(ServiceSpec spec) {
    return !Schedule.isJobOrScheduled(spec) && VolumeWriter.isActive(spec);
  }
}
