package io.swarmd.model.data.plan;

import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.BackupWarnings;
import io.swarmd.model.data.Database;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.service.Stack;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Names the anonymous volumes that a service keeps unexpectedly, does not keep, or does not back up. Pure. */
public final class MountWarnings {

  private final ServiceMounts requested;
  private final ServiceMounts completed;
  private final String name;

  /** @param completed the result of {@link GeneratedMounts} */
  public MountWarnings(ServiceSpec requested, ServiceSpec completed) {
    this.requested = new ServiceMounts(requested);
    this.completed = new ServiceMounts(completed);
    this.name = completed.getAnnotations().getName();
  }

  /** For a new service, or a spec from a file. Neither is expected to list the volumes of its image. */
  public List<String> ofDeploy(DeclaredVolumes image, boolean isNew) {
    Stream<Mount> unexpected = added().filter(mount -> image.isFound() ? !image.paths().contains(ServiceMounts.path(mount))
        : isNew || !ServiceMounts.isImplicit(mount));
    return Stream.of(unexpected.map(this::kept), lostPaths(image).map(this::lost), withoutBackups(),
        BackupWarnings.of(completed.spec())).flatMap(texts -> texts).toList();
  }

  /** For any other update. */
  public List<String> ofUpdate() {
    return Stream.concat(added().map(this::kept), withoutBackups()).toList();
  }

  public static String ofUnknownImages(Collection<String> images) {
    return "the VOLUME paths of " + String.join(", ", images) + " are unknown until the first pull, so data there may be neither "
        + "pinned nor backed up unless a volume is mounted at exactly that path";
  }

  private Stream<Mount> added() {
    return completed.generated().stream().filter(mount -> requested.at(ServiceMounts.path(mount)).isEmpty());
  }

  private String kept(Mount mount) {
    return name + " keeps its volume at " + mount.getTarget() + ": to unmount it, run \"docker service update --mount-rm "
        + mount.getTarget() + " " + name + "\"";
  }

  /** A database or a sticky slot gets a home for these. Outside of stacks they are what the user asked for. */
  private Stream<String> lostPaths(DeclaredVolumes image) {
    ServiceSpec spec = completed.spec();
    boolean expectsData = completed.hasLastingSlots() && !Stack.of(spec.getAnnotations()).isEmpty();
    Stream<String> anonymous = completed.all().stream()
        .filter(mount -> expectsData && SlotVolumes.isAnonymous(mount) && !VolumeNames.hasOptedOut(mount))
        .map(ServiceMounts::path);
    return Stream.concat(anonymous,
            image.paths().stream().filter(path -> completed.isLongRunning() && completed.at(path).isEmpty()))
        .filter(path -> !Sticky.isOn(spec) && !new Database(spec).keepsDataAt(path));
  }

  private String lost(String path) {
    String origin = completed.at(path).isEmpty() ? " (a VOLUME of its image)" : "";
    String outside = completed.above(path).filter(mount -> !mount.getSource().isEmpty())
        .map(mount -> ", which is not part of " + mount.getSource() + (BackupLabels.isSet(mount) ? " or its backups" : ""))
        .orElse("");
    return "on another node, a task of " + name + " has an empty volume at " + path + origin + outside
        + ": to keep its data, save the contents and mount a named volume there";
  }

  private Stream<String> withoutBackups() {
    return completed.generated().stream()
        .filter(mount -> !BackupLabels.isSet(mount) && !completed.backupLabelsAbove(ServiceMounts.path(mount)).isEmpty())
        .map(mount -> name + " has a separate volume at " + mount.getTarget()
            + ", which is not backed up: deploy the stack again, so that it inherits the backup labels");
  }
}
