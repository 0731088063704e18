package io.swarmd.stacks.revision;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Service;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Progress;
import io.swarmd.api.v1.RevisionContent;
import io.swarmd.api.v1.RevisionService;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StackRevision.State;
import io.swarmd.controlapi.service.Versions;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.reason.UpdateReason;
import io.swarmd.model.record.InternalResources;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.model.stack.RevisionContents;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.RolloutTransitions;
import io.swarmd.model.update.SpecChange;
import io.swarmd.store.Records;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.image.UnneededImages;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Changes a stack's history and its rollouts in one unfiltered transaction. {@link #save} stores both. */
public final class StackEditor {

  private final CoalescingTransaction tx;
  private final StackView view;
  private final Instant now;
  private final StackHistory.Builder history;

  public StackEditor(Transaction head, String stack, Instant now) {
    this.tx = new CoalescingTransaction(head);
    this.view = new StackView(tx, stack);
    this.now = now;
    this.history = view.history().toBuilder();
  }

  public Transaction tx() {
    return tx;
  }

  public StackView view() {
    return view;
  }

  public Instant now() {
    return now;
  }

  public StackHistory.Builder history() {
    return history;
  }

  public StackRevision.Builder revision(long number) {
    return history.getRevisionsBuilderList().stream().filter(revision -> revision.getNumber() == number).findFirst()
        .orElseThrow();
  }

  public DeployStep.Builder step(long revision, String service) {
    return revision(revision).getStepsBuilderList().stream().filter(step -> step.getName().equals(service)).findFirst()
        .orElseThrow();
  }

  public long nextNumber() {
    return history.getRevisionsCount() == 0 ? 1 : history.getRevisionsList().getLast().getNumber() + 1;
  }

  /** Returns the number that it gets. */
  public long add(StackRevision.Builder revision) {
    long number = nextNumber();
    history.addRevisions(revision.setNumber(number).setCreatedAt(WireTime.timestamp(now)));
    return number;
  }

  public void setContent(long number, RevisionContent content) {
    String id = StackRecord.contentId(view.name(), number);
    if (!content.equals(view.content(number))) {
      RevisionContent stored = RevisionContents.toStored(content);
      Records.put(tx, Table.SECRET, InternalSecrets.with(id, stored, tx.get(Table.SECRET, id)));
    }
    Set<String> files = new TreeSet<>();
    Set<String> images = new TreeSet<>();
    for (RevisionService service : content.getServicesList()) {
      ContainerSpec container = service.getSpec().getTask().getContainer();
      container.getSecretsList().forEach(secret -> files.add(secret.getSecretId()));
      container.getConfigsList().forEach(config -> files.add(config.getConfigId()));
      UnneededImages.references(container).forEach(images::add);
    }
    revision(number).setKept(true).clearFiles().addAllFiles(files).clearImages().addAllImages(images);
  }

  /** Stores the stack's current services as this revision. */
  public void snapshot(long number) {
    RevisionContent.Builder content = view.content(number).toBuilder().clearServices();
    view.currentSpecs().values().forEach(spec -> content.addServicesBuilder().setSpec(spec));
    setContent(number, content.build());
  }

  public StackRevision.Builder end(long number, State state) {
    StackRevision.Builder revision = revision(number);
    boolean isIntact = revision.getStepsList().stream().noneMatch(step -> step.getProgress() == Progress.OVERRIDDEN);
    return revision.setState(state).setGood(state == State.SUCCEEDED && isIntact).setEndedAt(WireTime.timestamp(now))
        .clearWaitsFor().clearWaitMessage().clearIsOverdue();
  }

  /** The services that have a second set of tasks because of a deploy. */
  public List<Service> overlapping() {
    return view.services().stream().filter(service -> service.getRollout().getOfDeploy()).toList();
  }

  /** Removes the new tasks that have had no traffic yet. */
  public void discardTrials(String why) {
    overlapping().stream().filter(service -> service.getRollout().hasTrial()).forEach(service -> switchBack(service, why));
  }

  /** Removes the old tasks that stayed for a switch back. */
  public void removeOldTasks() {
    overlapping().stream().filter(service -> !service.getRollout().hasTrial()).forEach(this::removeOldTasks);
  }

  public void removeOldTasks(Service service) {
    tx.update(Table.SERVICE, RolloutTransitions.ended(service.toBuilder()).build());
  }

  /** Leaves only the old tasks of an overlapping service. It needs no rights, as they still run. */
  public void switchBack(Service service, String why) {
    Service back = SpecChange.autoRolledBack(service).setWaitsForOthers(false).setUpdateStatus(rollbackStatus(why)).build();
    Versions.keep(tx, service, back, now);
    pinRollback(tx.update(Table.SERVICE, back));
  }

  public UpdateStatus.Builder rollbackStatus(String why) {
    return UpdateReason.failed(why).writeTo(UpdateStatus.newBuilder(), "update rolled back")
        .setState(UpdateState.ROLLBACK_STARTED).setStartedAt(WireTime.timestamp(now));
  }

  /** Makes the current spec its own rollback target, so that {@code stack deploy || service rollback} ends on it. */
  public void pinRollback(Service service) {
    if (!isPinned(service)) {
      tx.update(Table.SERVICE,
          service.toBuilder().setPreviousSpec(service.getSpec()).setPreviousSpecVersion(service.getSpecVersion()).build());
    }
  }

  /** A rollout needs its previous spec. */
  public static boolean isPinned(Service service) {
    return SlotVersions.differ(service) || service.getSpec().equals(service.getPreviousSpec());
  }

  public StackHistory save() {
    tx.flush();
    StackHistory all = history.build();
    StackHistory next = all.toBuilder().clearRevisions().addAllRevisions(Retention.apply(all.getRevisionsList())).build();
    for (StackRevision revision : all.getRevisionsList()) {
      if (StackRecord.find(next, revision.getNumber()).filter(StackRevision::getKept).isEmpty()) {
        Records.delete(tx, Table.SECRET, StackRecord.contentId(view.name(), revision.getNumber()));
      }
    }
    if (!next.equals(view.history())) {
      String id = StackRecord.id(view.name());
      Records.put(tx, Table.RESOURCE, InternalResources.with(StackRecord.KIND, id, id, next, view.record()));
    }
    return next;
  }
}
