package io.swarmd.history.event;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.v1.CountChange;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.StoredEvent;
import io.swarmd.model.history.EventType;
import io.swarmd.model.history.SpecDifference;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.UpdateReason;
import io.swarmd.model.scaling.ScalingText;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.update.UpdateOutcome;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Describes deploys, their outcomes, and scaling. Pure. */
final class ServiceEvents {

  private static final int MAX_DIFFERENCES = 6;

  private final Service before;
  private final Service after;
  private final String user;
  private final EventSubject subject;

  ServiceEvents(Service before, Service after, String user) {
    this.before = before;
    this.after = after;
    this.user = user;
    this.subject = EventSubject.service(after.getSpec().getAnnotations());
  }

  static StoredEvent.Builder created(ServiceSpec spec) {
    EventSubject subject = EventSubject.service(spec.getAnnotations());
    return OneOff.is(spec) ? subject.event(EventType.RUN, Level.PROGRESS, "started as a one-off command")
        : subject.event(EventType.DEPLOY, Level.PROGRESS, "created" + (image(spec).isEmpty() ? "" : ": image " + image(spec)));
  }

  static List<StoredEvent.Builder> removed(ServiceSpec spec) {
    return OneOff.is(spec) ? List.of()
        : List.of(EventSubject.service(spec.getAnnotations()).event(EventType.DEPLOY, Level.PROGRESS, "removed"));
  }

  List<StoredEvent.Builder> updated(StoreView view) {
    if (after.getPendingDelete()) {
      return before.getPendingDelete() ? List.of() : removed(after.getSpec()).stream().map(this::byUser).toList();
    }
    UnaryOperator<StoredEvent.Builder> attribute = isAutomaticRollback() ? UnaryOperator.identity() : this::byUser;
    return Stream.of(deploy(view).map(attribute).or(this::promotion), scaling().map(attribute), outcome(), timeout())
        .flatMap(Optional::stream).toList();
  }

  private StoredEvent.Builder byUser(StoredEvent.Builder event) {
    return EventSubject.by(user, event);
  }

  private boolean startsRollback() {
    return after.getUpdateStatus().getState() == UpdateStatus.UpdateState.ROLLBACK_STARTED
        && !after.getUpdateStatus().equals(before.getUpdateStatus());
  }

  private boolean isAutomaticRollback() {
    return startsRollback() && UpdateReason.of(after.getUpdateStatus()).code() != ReasonCode.ROLLBACK_REQUESTED;
  }

  private Optional<StoredEvent.Builder> deploy(StoreView view) {
    if (before.getSpec().equals(after.getSpec())) {
      return Optional.empty();
    }
    List<SpecDifference> differences = differences(view);
    if (startsRollback()) {
      return Optional.of(isAutomaticRollback() ? describe(Level.WARNING, "rolled back after a failed update", differences)
          : describe(Level.PROGRESS, "rolled back", differences));
    }
    if (!differences.isEmpty() || isStopped(before) != isStopped(after)) {
      return Optional.of(describe(Level.PROGRESS, verb(), differences));
    }
    if (before.getSpec().getTask().getForceUpdate() == after.getSpec().getTask().getForceUpdate()) {
      return Optional.empty();
    }
    return Optional.of(Schedule.isJobOrScheduled(after.getSpec()) ? subject.event(EventType.RUN, Level.PROGRESS, "run requested")
        : subject.event(EventType.DEPLOY, Level.PROGRESS, "restarted"));
  }

  private String verb() {
    if (isStopped(before) == isStopped(after)) {
      return "updated";
    }
    return isStopped(after) ? "stopped" : "started";
  }

  private static boolean isStopped(Service service) {
    return ServiceOption.STOPPED.isOn(service.getSpec());
  }

  /** The image comes first. It also differs if only the content of its tag does. */
  private List<SpecDifference> differences(StoreView view) {
    List<SpecDifference> differences = new ArrayList<>();
    if (!exactImage(before).equals(exactImage(after))) {
      String image = image(after.getSpec());
      differences.add(new SpecDifference(image.equals(image(before.getSpec())) ? "another build of" : "image", "", image, true));
    }
    ServiceSpec old = otherFields(before.getSpec());
    ServiceSpec current = otherFields(after.getSpec());
    if (!old.equals(current)) {
      differences.addAll(
          SpecDifference.between(old, current, id -> view.get(Table.NETWORK, id).map(Table.NETWORK::objectName).orElse(id)));
    }
    return differences;
  }

  private static String exactImage(Service service) {
    ContainerSpec container = service.getSpec().getTask().getContainer();
    return container.getImage() + " " + ResolvedImages.exactReference(container);
  }

  private static String image(ServiceSpec spec) {
    return spec.getTask().getContainer().getImage().split("@", 2)[0];
  }

  /** Without the fields that are described separately, and without credentials. */
  private static ServiceSpec otherFields(ServiceSpec spec) {
    ServiceSpec.Builder other = ResolvedImages.without(spec).toBuilder().clearReplicated();
    other.getAnnotationsBuilder().removeLabels("com.docker.stack.image").removeLabels(ServiceOption.STOPPED.label());
    other.getTaskBuilder().clearForceUpdate();
    if (spec.getTask().hasContainer()) {
      other.getTaskBuilder().getContainerBuilder().clearImage().clearPullOptions();
    }
    return other.build();
  }

  /** Only owners learn the names of variables and labels. */
  private StoredEvent.Builder describe(Level level, String verb, List<SpecDifference> differences) {
    List<SpecDifference> listed = differences.stream().sorted(Comparator.comparing(difference -> !difference.open()))
        .limit(MAX_DIFFERENCES).toList();
    StringBuilder text = new StringBuilder(verb);
    StringBuilder detail = new StringBuilder();
    String separator = ": ";
    for (SpecDifference difference : listed) {
      (difference.open() ? text : detail).append(separator).append(difference.summary());
      separator = ", ";
    }
    if (differences.size() > listed.size()) {
      detail.append(" and ").append(differences.size() - listed.size()).append(" more");
    }
    return subject.event(EventType.DEPLOY, level, text.toString()).setDetail(EventSubject.line(detail.toString()));
  }

  private Optional<StoredEvent.Builder> promotion() {
    if (!awaitsPromotion(before) || awaitsPromotion(after)) {
      return Optional.empty();
    }
    StoredEvent.Builder promoted = subject.event(EventType.DEPLOY, Level.PROGRESS, "promoted");
    return Optional.of(before.getRollout().getOfDeploy() ? promoted : byUser(promoted));
  }

  private static boolean awaitsPromotion(Service service) {
    return service.getRollout().hasTrial() && !service.getRollout().getTrial().getPromote();
  }

  private Optional<StoredEvent.Builder> scaling() {
    long from = before.getSpec().getReplicated().getReplicas();
    long to = after.getSpec().getReplicated().getReplicas();
    if (from == to) {
      return Optional.empty();
    }
    CountChange change = after.getScaling().getLastChange();
    boolean isAutomatic = after.getScaling().hasLastChange() && !change.equals(before.getScaling().getLastChange())
        && change.getCause() != CountChange.Cause.HAND && change.getCause() != CountChange.Cause.FILE;
    return Optional.of(subject.event(EventType.SCALE, Level.PROGRESS,
        isAutomatic ? "autoscaled from " + ScalingText.change(change) : "scaled from " + from + " to " + to));
  }

  private Optional<StoredEvent.Builder> outcome() {
    UpdateStatus update = after.getUpdateStatus();
    // A scheduled service has an update status only for clients that wait for one.
    if (UpdateOutcome.of(after) == UpdateOutcome.of(before) || Schedule.isSet(after.getSpec().getAnnotations())) {
      return Optional.empty();
    }
    String took = update.hasStartedAt()
        ? EventSubject.after(update.getCompletedAt().getSeconds() - update.getStartedAt().getSeconds()) : "";
    return switch (UpdateOutcome.of(after)) {
      case COMPLETED -> Optional.of(subject.event(EventType.DEPLOY, Level.OK, "update completed" + took));
      case ROLLED_BACK_AFTER_FAILURE, ROLLED_BACK_ON_REQUEST ->
          Optional.of(subject.event(EventType.DEPLOY, Level.OK, "rollback completed"));
      case AWAITING_PROMOTION -> Optional.of(subject.event(EventType.DEPLOY, Level.IDLE, "update waits for its promotion"));
      case FAILED -> Optional.of(subject.event(EventType.DEPLOY, Level.WARNING, "update paused after a failure"));
      case ROLLBACK_FAILED -> Optional.of(subject.event(EventType.DEPLOY, Level.CRITICAL, "rollback paused after a failure"));
      case NONE, IN_PROGRESS, ROLLING_BACK -> Optional.empty();
    };
  }

  private Optional<StoredEvent.Builder> timeout() {
    return Optional.of(after.getLimitedRun()).filter(run -> !run.getExceeded().isEmpty() && !run.equals(before.getLimitedRun()))
        .map(run -> subject.event(EventType.RUN, Level.WARNING, "run timed out after " + run.getExceeded()));
  }
}
