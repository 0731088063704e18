package io.swarmd.backups.volume;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.RestoredServices;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackManifest;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.backups.manifest.ManifestKey;
import io.swarmd.backups.manifest.Manifests;
import io.swarmd.backups.target.Targets;
import io.swarmd.controlapi.call.Author;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.identity.Caller;
import io.swarmd.model.backup.RestorePoints.Located;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.StoreView;
import io.swarmd.store.stack.StoredStacks;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * The services that belong to the chosen backups.
 *
 * @param change for users; empty if the stack has them already, or they are unknown
 */
record ServicesChoice(RestoredServices services, String change, List<String> warnings) {

  /** The stack keeps its services. */
  static ServicesChoice current(String stack, String description) {
    return new ServicesChoice(RestoredServices.newBuilder().setSourceStack(stack).setDescription(description).build(), "",
        List.of());
  }

  static String describe(BackupChoice choice) {
    return "the backup of " + choice.leading().time().truncatedTo(ChronoUnit.SECONDS);
  }

  /** Blocks while it reads a manifest that differs from the stack. */
  static ServicesChoice of(String stack, BackupChoice choice, Repositories repositories, StoreView view) {
    Located leading = choice.leading();
    BackupSnapshot backup = leading.backup();
    ServicesChoice current = current(stack, describe(choice));
    if (SnapshotTags.isForeign(backup, BackedUpVolumes.swarmId(view))) {
      return current.warning("only the swarm that has created the backup can decrypt its services and secrets");
    }
    String digest = SnapshotTags.digest(backup);
    if (digest.isEmpty() || !SnapshotTags.stack(backup).equals(stack)) {
      return current.fromHistory(leading.time(), view);
    }
    RestoredServices.Builder services = current.services.toBuilder().setSnapshot(backup.getId()).setTarget(leading.target());
    List<String> warnings = choice.chosen().values().stream()
        .filter(other -> !List.of("", digest).contains(SnapshotTags.digest(other.backup())))
        .map(other -> "the backup of " + VolumeNames.describe(other.name()) + " was created with other services").toList();
    if (ManifestKey.of(stack, view).filter(key -> key.identify(Manifests.ofCurrent(stack, view)).getDigest().equals(digest))
        .isPresent()) {
      return new ServicesChoice(services.build(), "", warnings);
    }
    StackManifest manifest =
        decrypted(stack, repositories.manifest(Targets.named(leading.target(), view).orElseThrow(), backup.getId()), view);
    if (manifest.getServicesCount() == 0) {
      return current;
    }
    long number = SnapshotTags.revision(backup);
    return new ServicesChoice(services.addAllImages(manifest.getImagesList()).build(),
        (number == 0 ? "those of the backup" : "revision " + number) + ", with its secrets and configs", warnings);
  }

  static StackManifest decrypted(String stack, ByteString encrypted, StoreView view) {
    return ManifestKey.of(stack, view).flatMap(key -> key.decrypt(encrypted)).orElseThrow(() -> Refusal.failedPrecondition(
        "the swarm's restore key does not decrypt the services of this backup: restore it with --data-only"));
  }

  private ServicesChoice warning(String text) {
    return new ServicesChoice(services, change, List.of(text));
  }

  /** For a backup without a manifest. */
  private ServicesChoice fromHistory(Instant time, StoreView view) {
    StackHistory history = StoredStacks.history(view, services.getSourceStack()).orElse(StackHistory.getDefaultInstance());
    if (history.getRevisionsCount() == 0) {
      return this;
    }
    return StackRecord.runningAt(history, time).filter(StackRevision::getKept).map(then -> withRevision(then.getNumber(), view))
        .orElseGet(() -> warning("the stack was deployed after this backup, and keeps no revision of that time: the data gets "
            + "today's services"));
  }

  /** @param number of a revision that is kept */
  ServicesChoice withRevision(long number, StoreView view) {
    String stack = services.getSourceStack();
    if (Manifests.isSameVersion(Manifests.ofRevision(stack, number, view), Manifests.ofCurrent(stack, view))) {
      return this;
    }
    return new ServicesChoice(services.toBuilder().setKeptRevision(number).build(),
        "revision " + number + ", with its secrets and configs", warnings);
  }

  /** Whether the restored stack has any. */
  boolean hasServices(StoreView view) {
    return !change.isEmpty() || !StoredStacks.services(view, services.getSourceStack()).isEmpty();
  }

  /** @param requester has who asks for the restore */
  BackupOperation addTo(BackupOperation restore, RestoredServices requester) {
    return restore.toBuilder().setServices(services.toBuilder().mergeFrom(requester)).build();
  }

  /** Call this in the context of the call. */
  static RestoredServices requester() {
    RestoredServices.Builder requester = RestoredServices.newBuilder().setAuthor(Author.of(Context.current()))
        .setManagerId(Caller.current().forwardedBy().orElse(Caller.current().nodeId()));
    CallingUser.current().ifPresent(requester::setUser);
    return requester.build();
  }
}
