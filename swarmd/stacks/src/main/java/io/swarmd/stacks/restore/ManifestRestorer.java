package io.swarmd.stacks.restore;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.DeployOptions;
import io.swarmd.api.v1.RestoredServices;
import io.swarmd.api.v1.RevisionContent;
import io.swarmd.api.v1.StackManifest;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.TestedObject;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.access.DryRunDeployment;
import io.swarmd.controlapi.call.Author;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.DryRun;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.data.RevisionRestorer;
import io.swarmd.model.access.Rights;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.proto.CallingUser;
import io.swarmd.stacks.plan.Planner;
import io.swarmd.stacks.plan.Target;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.store.Records;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.access.TeamBytes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Writes a manifest to a copy of the state, as the user who has asked for the restore, and commits those writes. */
public record ManifestRestorer(Planner.Parts parts, Store store, Executor workers, Author.Listener authors)
    implements RevisionRestorer {

  private static final StoredPolicy POLICY = new StoredPolicy();

  @Override
  public CompletableFuture<?> restore(BackupOperation restore, Supplier<StackManifest> manifest, boolean isTrial) {
    return CompletableFuture.supplyAsync(manifest, workers).thenCompose(read -> draft(restore, read))
        .thenCompose(copy -> isTrial ? CompletableFuture.completedFuture(null) : commit(restore.getServices(), copy));
  }

  private static Optional<User> user(RestoredServices services) {
    return services.hasUser() ? Optional.of(services.getUser()) : Optional.empty();
  }

  private CompletableFuture<DryRun> draft(BackupOperation restore, StackManifest manifest) {
    RestoredServices services = restore.getServices();
    StoreView snapshot = withoutExclusion(restore, store.view());
    Rights rights = POLICY.rightsOf(user(services), snapshot);
    DryRun copy = new DryRun(parts.environment(), snapshot, user(services).orElse(CallingUser.UNKNOWN), rights);
    ManifestObjects objects = new ManifestObjects(restore.getStack(), manifest, snapshot, rights);
    for (TestedObject object : DryRunDeployment.write(parts.environment(), copy, objects.writes())) {
      if (!object.getRefusal().isEmpty()) {
        throw Refusal.failedPrecondition(object.getKind() + " " + object.getName() + " is rejected: " + object.getRefusal());
      }
    }
    List<ServiceSpec> specs = manifest.getServicesList().stream().map(spec -> objects.withIds(spec, copy.view())).toList();
    RevisionContent.Builder author = RevisionContent.newBuilder().setAuthor(services.getAuthor());
    user(services).ifPresent(author::setUser);
    Planner planner = new Planner(parts, DeployOptions.newBuilder().setRequestId(restore.getId())
        .setUnverified(services.getUnverified()).build(), author.build(), services.getManagerId());
    Target.Restored restored = new Target.Restored(services.getDescription(), manifest.getBaselinesList());
    return planner.plan(new StackView(copy.unfiltered(), restore.getStack()),
        stack -> Target.ofRestore(specs, restored, BackupOperations.names(restore), stack), workers).thenApply(revision -> {
          StackRevision planned = copy.write(revision).getRevision();
          if (planned.hasFailure()) {
            throw Refusal.failedPrecondition(planned.getFailure().getMessage());
          }
          return copy;
        });
  }

  /** In a trial, the restore would refuse its own services. */
  private StoreView withoutExclusion(BackupOperation restore, StoreView snapshot) {
    DryRun copy = new DryRun(parts.environment(), snapshot, CallingUser.UNKNOWN, Rights.EVERYTHING);
    return copy.write(tx -> {
      Records.delete(tx, Table.RESOURCE, BackupOperations.resourceId(restore.getId()));
      return copy;
    }).unfiltered();
  }

  private CompletableFuture<?> commit(RestoredServices services, DryRun draft) {
    CompletableFuture<?> committed = CompletableFuture.completedFuture(null);
    for (Consumer<Transaction> writes : draft.transactions()) {
      Function<Transaction, Boolean> write = tx -> {
        writes.accept(tx);
        return true;
      };
      Function<Transaction, Boolean> checked =
          head -> Calls.runAs(user(services), POLICY.rightsOf(user(services), head), head, write, new TeamBytes());
      committed = committed.thenCompose(_ -> store.update(Author.withAuthor(services.getAuthor(), authors, checked)));
    }
    return committed;
  }
}
