package io.swarmd.backups.image;

import io.swarmd.api.Node;
import io.swarmd.api.v1.BackupPolicy;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.ImageBackup;
import io.swarmd.api.v1.ImageStep;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.backups.target.Targets;
import io.swarmd.model.backup.BackupPolicies;
import io.swarmd.model.service.Stack;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.image.ImageCopies;
import io.swarmd.store.image.ImageCopies.Copies;
import io.swarmd.store.image.NeededImage;
import io.swarmd.store.image.SoleImages;
import io.swarmd.store.stack.StoredStacks;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Decides which images are backed up, restored or expired (docs/services/stack-backups.md, "Images"). Pure. */
final class ImageNeeds {

  /** Longer than targets keep the backups of the swarm that name it. */
  private static final Duration RETENTION = Duration.ofDays(31);

  private final StoreView view;
  private final ImageCopies copies;
  private final Map<String, NeededImage> covered = new TreeMap<>();
  private final Set<String> needed = new HashSet<>();

  ImageNeeds(StoreView view, ImageCopies copies) {
    this.view = view;
    this.copies = copies;
    BackupPolicy policy = BackupPolicies.read(view.get(Table.RESOURCE, BackupPolicies.ID));
    view.all(Table.SERVICE).stream().flatMap(service -> NeededImage.all(service.getSpec(), true)).forEach(image -> {
      needed.add(image.reference());
      if (BackupPolicies.planOf(policy, Stack.of(image.spec().getAnnotations())).isPresent()) {
        covered.putIfAbsent(image.reference(), image);
      }
    });
    StoredStacks.all(view).flatMap(stack -> stack.getRevisionsList().stream()).filter(StackRevision::getKept)
        .forEach(revision -> needed.addAll(revision.getImagesList()));
  }

  /** Adds an entry for each new image and target, and drops those that are of no more use. */
  List<ImageBackup> updated(List<ImageBackup> stored, Instant now) {
    List<ImageBackup> all = new ArrayList<>(stored.stream().filter(this::isKept).map(backup -> withUse(backup, now)).toList());
    covered.forEach((reference, image) -> targetsFor(image).stream().map(BackupTarget::getName)
        .filter(target -> all.stream().noneMatch(old -> old.getImage().getReference().equals(reference)
            && old.getTarget().equals(target))).toList()
        .forEach(target -> all.add(ImageBackup.newBuilder().setTarget(target)
            .setImage(ImageStep.newBuilder().setReference(reference).setName(image.name())).build())));
    // Those that services run now are restored before those for rollbacks.
    all.sort(Comparator.comparing(backup -> !covered.containsKey(backup.getImage().getReference())));
    return all;
  }

  /** A restored swarm may be older than the backup of an image, so a lost one is looked for without an entry. */
  private List<BackupTarget> targetsFor(NeededImage image) {
    if (!holders(image.reference()).isEmpty()) {
      return Targets.forSwarm(view);
    }
    return image.isBuilt() && isLost(image.reference()) ? Targets.ofTeam("", view) : List.of();
  }

  /** A team could plant any image in its own target. */
  Optional<BackupTarget> target(ImageBackup backup) {
    return Targets.named(backup.getTarget(), view).filter(target -> Targets.team(target.getName(), view).isEmpty());
  }

  private boolean isKept(ImageBackup backup) {
    String reference = backup.getImage().getReference();
    boolean isWanted = covered.containsKey(reference) && (isWritable(backup) || holders(reference).isEmpty());
    return target(backup).isPresent() && (backup.hasSavedAt() || backup.hasRun() || isWanted);
  }

  private boolean isWritable(ImageBackup backup) {
    return target(backup).filter(target -> !target.getReadOnly()).isPresent();
  }

  private ImageBackup withUse(ImageBackup backup, Instant now) {
    String reference = backup.getImage().getReference();
    if (!needed.contains(reference)) {
      return backup.hasUnusedSince() ? backup : backup.toBuilder().setUnusedSince(WireTime.timestamp(now)).build();
    }
    ImageBackup.Builder used = backup.toBuilder().clearUnusedSince();
    // A failed restore no longer matters once a node has the image.
    return (backup.hasSavedAt() && !holders(reference).isEmpty() ? used.clearError() : used).build();
  }

  /** What a node has to do for the entry, if anything. */
  Optional<Step> nextStep(ImageBackup backup, Instant now) {
    String reference = backup.getImage().getReference();
    if (backup.hasUnusedSince()) {
      boolean hasExpired = now.isAfter(WireTime.instant(backup.getUnusedSince()).plus(RETENTION));
      return hasExpired && isWritable(backup) ? Optional.of(Step.TIDY) : Optional.empty();
    }
    if (isLost(reference)) {
      return Optional.of(Step.FETCH);
    }
    return backup.hasSavedAt() || holders(reference).isEmpty() ? Optional.empty() : Optional.of(Step.SAVE);
  }

  /** The nodes that could run the step if they had restic, managers first. */
  List<Node> nodesFor(Step step, ImageBackup backup) {
    return (step == Step.SAVE ? holders(backup.getImage().getReference()) : view.all(Table.NODE)).stream()
        .filter(ImageCopies::servesImages).sorted(Comparator.comparing(Node::getRole).reversed().thenComparing(Node::getId))
        .toList();
  }

  private Copies copiesOf(String reference) {
    return copies.find(reference).orElse(Copies.UNKNOWN);
  }

  private List<Node> holders(String reference) {
    return copiesOf(reference).holders().stream().flatMap(id -> view.get(Table.NODE, id).stream())
        .filter(ImageCopies::servesImages).toList();
  }

  /** Whether all nodes have been asked, and none has it. */
  private boolean isLost(String reference) {
    Copies known = copiesOf(reference);
    return known.holders().isEmpty() && !known.isSafe() && known.next() == SoleImages.Copy.IMPOSSIBLE;
  }

  /** Whether nodes may yet report an image, which changes nothing in the store. */
  boolean awaitsNodes() {
    return covered.keySet().stream().anyMatch(reference -> holders(reference).isEmpty()
        && !(copiesOf(reference).isSafe() && copiesOf(reference).holders().isEmpty()));
  }
}
