package io.swarmd.model.data.plan;

import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.service.Stack;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Completes the mounts of a requested spec, so that its anonymous volumes outlive their tasks as they do in Compose
 * (docs/reference/orchestration/generated-mounts.md). Pure.
 */
public final class GeneratedMounts {

  /** Limits the work of one request. */
  private static final int MAX_REATTACHED = 32;

  private final ServiceMounts requested;
  private final ServiceMounts stored;
  private final boolean isNew;
  private final List<GeneratedName> withHome;

  /**
   * Prepares the rules for one write.
   *
   * @param stored empty for a new service
   * @param homes the names of volumes with a home; at least those that begin with the service's name
   */
  public GeneratedMounts(ServiceSpec requested, Optional<ServiceSpec> stored, List<String> homes) {
    this.requested = new ServiceMounts(requested);
    this.stored = new ServiceMounts(stored.orElse(ServiceSpec.getDefaultInstance()));
    this.isNew = stored.isEmpty();
    this.withHome = Stack.of(requested.getAnnotations()).isEmpty() ? List.of() : homes.stream()
        .flatMap(name -> GeneratedName.parse(requested.getAnnotations().getName(), name).stream()).distinct().toList();
  }

  /** Returns the spec with the generated volumes that the service has, or had before it was removed. */
  public ServiceSpec preserved() {
    // Scaling a service must not replace its tasks.
    return isUnchanged() ? requested.spec() : completed(false, omitted(List.of()));
  }

  /** Like {@link #preserved}, for a client that edited the stored spec, and so removed any missing mount on purpose. */
  public ServiceSpec edited() {
    return isUnchanged() ? requested.spec() : completed(false, List.of());
  }

  /** Like {@link #preserved}, and also generates new volumes. The caller must give them homes. */
  public ServiceSpec generated(DeclaredVolumes image) {
    return completed(true, omitted(image.paths()));
  }

  private boolean isUnchanged() {
    return !isNew && Set.copyOf(requested.all()).equals(Set.copyOf(stored.all()));
  }

  private ServiceSpec completed(boolean generates, List<Mount> added) {
    if (!requested.spec().getTask().hasContainer()) {
      return requested.spec();
    }
    ServiceMounts named = new ServiceMounts(requested.with(
        Stream.concat(requested.all().stream().map(mount -> named(mount, generates)), added.stream()).toList()));
    return named.with(named.all().stream().map(mount -> withInheritedBackups(mount, named)).toList());
  }

  /** An existing service gets no new mount: that would replace its tasks, and lose what they have stored. */
  private List<Mount> omitted(List<String> imagePaths) {
    Stream<Mount> candidates = stored.generated().stream();
    if (isNew && requested.hasLastingSlots()) {
      Stream<String> formerPaths = withHome.stream().limit(MAX_REATTACHED).flatMap(name -> name.target().stream());
      candidates = Stream.concat(imagePaths.stream(), formerPaths).distinct().sorted().map(requested::implicitMount);
    }
    return candidates.filter(mount -> requested.at(ServiceMounts.path(mount)).isEmpty()).toList();
  }

  private Mount named(Mount mount, boolean generates) {
    if (!SlotVolumes.isAnonymous(mount) || VolumeNames.hasOptedOut(mount)) {
      return mount;
    }
    String path = ServiceMounts.path(mount);
    Optional<Mount> before = stored.at(path);
    Mount.Builder named = mount.toBuilder().setSource(SlotVolumes.template(requested.serviceName(), path));
    if (before.filter(stored::isGenerated).isPresent()) {
      // The docker CLI drops the options of anonymous volumes.
      if (!mount.hasVolumeOptions() && before.get().hasVolumeOptions()) {
        named.setVolumeOptions(before.get().getVolumeOptions());
      }
      return named.build();
    }
    boolean wouldLoseData = before.filter(SlotVolumes::isAnonymous).isPresent();
    boolean isWanted = generates || withHome.stream().anyMatch(name -> name.isOf(path));
    return requested.hasLastingSlots() && isWanted && !wouldLoseData ? named.build() : mount;
  }

  /** Labels that differ from the inherited ones were set by a user, and stay. */
  private Mount withInheritedBackups(Mount mount, ServiceMounts service) {
    if (!service.isGenerated(mount) || !VolumeNames.followsHome(mount, service.spec())) {
      return mount;
    }
    String path = ServiceMounts.path(mount);
    Map<String, String> present = ServiceMounts.backupLabels(mount);
    Map<String, String> inherited = service.backupLabelsAbove(path);
    boolean isSetByUser = !present.isEmpty() && !present.equals(stored.backupLabelsAbove(path));
    if (isSetByUser || present.equals(inherited)) {
      return mount;
    }
    Mount.VolumeOptions.Builder options = mount.getVolumeOptions().toBuilder();
    present.keySet().forEach(options::removeLabels);
    return mount.toBuilder().setVolumeOptions(options.putAllLabels(inherited)).build();
  }
}
