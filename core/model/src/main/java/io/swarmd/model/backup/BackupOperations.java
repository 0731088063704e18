package io.swarmd.model.backup;

import io.swarmd.api.Extension;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupOperation.Kind;
import io.swarmd.api.v1.BackupOperationOrBuilder;
import io.swarmd.api.v1.OperationPart;
import io.swarmd.api.v1.OperationPartOrBuilder;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.record.InternalResources;
import io.swarmd.model.record.UnreadableRecordException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Reads and interprets the resource of one backup, restore, test or upkeep (docs/reference/volume-backups.md). Pure. */
public final class BackupOperations {

  public static final String KIND = "swarmd.backup-operation";

  public static final Extension EXTENSION = InternalResources.extension(KIND, "Backups and restores that managers run");

  /** The key that all operations have until they end. No volume has such a name. */
  public static final String ACTIVE = "/";

  private static final Set<Step> SWITCHING = Set.of(Step.STOP, Step.SWAP, Step.SWAP_BACK, Step.APPLY);

  private BackupOperations() {}

  public static String resourceId(String id) {
    return KIND + "." + id;
  }

  /** Empty for other resources and for unreadable ones. */
  public static Optional<BackupOperation> of(Resource resource) {
    if (!resource.getKind().equals(KIND)) {
      return Optional.empty();
    }
    return UnreadableRecordException
        .skipping(() -> InternalResources.read(Optional.of(resource), BackupOperation.getDefaultInstance()))
        .filter(operation -> resourceId(operation.getId()).equals(resource.getId()));
  }

  /** The resource to store, with the version of the one that it replaces. */
  public static Resource resource(BackupOperation operation, Optional<Resource> stored) {
    String id = resourceId(operation.getId());
    return InternalResources.with(KIND, id, id, operation, stored);
  }

  /** By which the store finds it. An operation that has ended has none. */
  public static List<String> keys(BackupOperation operation) {
    if (operation.hasEnded()) {
      return List.of();
    }
    Set<String> keys = new TreeSet<>(Set.of(ACTIVE));
    names(operation).forEach(name -> keys.add(dataKey(name)));
    if (!operation.getStack().isEmpty()) {
      keys.add(stackKey(operation.getStack()));
    }
    return List.copyOf(keys);
  }

  /** The directories of a stack share a key, as they may contain each other. */
  public static String dataKey(String name) {
    return VolumeNames.isDirectory(name) ? name.substring(0, name.indexOf(':') + 1) : name;
  }

  public static String stackKey(String stack) {
    return ACTIVE + stack;
  }

  /** Of its volumes and directories. */
  public static List<String> names(BackupOperationOrBuilder operation) {
    return operation.getPartsList().stream().map(OperationPart::getName).filter(name -> !name.isEmpty()).toList();
  }

  public static Optional<OperationPart> part(BackupOperation operation, String name) {
    return operation.getPartsList().stream().filter(part -> part.getName().equals(name)).findFirst();
  }

  public static boolean hasFailed(OperationPartOrBuilder part) {
    return !part.getRun().getError().isEmpty();
  }

  /** The part as a run of its own, which is how nodes, clients and a volume's state have it. */
  public static VolumeRun run(BackupOperationOrBuilder operation, OperationPartOrBuilder part) {
    VolumeRun.Builder run = part.getRun().toBuilder().setId(operation.getId()).setBegan(operation.getBegan())
        .setStepBegan(operation.getStepBegan()).setCancelReason(operation.getCancelReason())
        .setIsTest(operation.getKind() == Kind.TEST);
    if (!hasFailed(part)) {
      run.setStep(part.getSwapped() && operation.hasEnded() ? Step.SWAP : operation.getStep());
    }
    return (operation.hasEnded() ? run.setEnded(operation.getEnded()) : run).build();
  }

  /** Whether no task with the part's data may start. Nothing else keeps them stopped. */
  public static boolean holds(BackupOperationOrBuilder operation, OperationPartOrBuilder part) {
    if (operation.getKind() == Kind.RESTORE) {
      return SWITCHING.contains(operation.getStep());
    }
    boolean isDue = operation.getStep() == Step.STOP || (operation.getStep() == Step.SAVE && !part.getDone());
    return isDue && BackupLabels.stopsTasks(part.getRun().getPlan()) && !hasFailed(part);
  }

  /** Whether no task of its stack may start, so that none runs on the data of another version. */
  public static boolean holdsStack(BackupOperationOrBuilder operation) {
    return operation.hasServices() && SWITCHING.contains(operation.getStep());
  }

  /** Whether a new version of a service would work on files that are about to be replaced. */
  public static boolean excludesDeploys(BackupOperation operation) {
    return operation.getKind() == Kind.RESTORE && operation.getCancelReason().isEmpty()
        && operation.getStep() != Step.APPLY && operation.getStep() != Step.VERIFY;
  }

  /** Such as "backup" or "restore test". */
  public static String kind(BackupOperation operation) {
    return operation.getKind() == Kind.UPKEEP ? "upkeep" : VolumeBackup.kind(run(operation, operation.getParts(0)));
  }

  /** What it does or waits for, such as "is uploading to offsite: 40% of 2 GiB". */
  public static String describe(BackupOperation operation) {
    OperationPart part = operation.getPartsList().stream()
        .max(Comparator.comparing((OperationPart each) -> !each.getDone() && !hasFailed(each))
            .thenComparing(each -> each.getRun().hasUnreachableSince())).orElseThrow();
    return VolumeBackup.describeStep(run(operation, part))
        + (operation.getProgress().isEmpty() ? "" : ": " + operation.getProgress());
  }
}
