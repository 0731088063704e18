package io.swarmd.alerts;

import io.swarmd.api.v1.LossForecast;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.controlapi.status.StatusList;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.leader.StatusSource;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.Rights;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.status.StatusClock;
import io.swarmd.model.status.StatusRules;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.VisibleObjects;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.image.ImageCopies;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** A manager's statuses. They are computed on request, so they cost nothing while nobody asks. Thread-safe. */
public final class StatusBoard {

  /** The statuses of features also depend on the time and on reports of proxies, which do not change the store. */
  private static final Duration MAX_FEATURE_AGE = Duration.ofSeconds(2);

  private record FeatureStatuses(long version, Instant at, List<ObjectStatus> statuses) {

    static final FeatureStatuses NONE = new FeatureStatuses(-1, Instant.EPOCH, List.of());

    boolean isUsableFor(StoreView view, Instant now) {
      return version == view.version() && Duration.between(at, now).abs().compareTo(MAX_FEATURE_AGE) < 0;
    }
  }

  private final List<ManagerFeature> features;
  private final ServiceStatusCache services = new ServiceStatusCache();
  private final ImageCopies images;
  /** A forecast takes longer than statuses, and must not hold them up. */
  private final Object forecastLock = new Object();
  private final AtomicReference<NodeFailures> lastFailures = new AtomicReference<>();
  private FeatureStatuses forAdmins = FeatureStatuses.NONE;

  public StatusBoard(List<ManagerFeature> features) {
    this(features, new ImageCopies());
  }

  public StatusBoard(List<ManagerFeature> features, ImageCopies images) {
    this.features = features;
    this.images = images;
  }

  List<ManagerFeature> features() {
    return features;
  }

  public StatusSource source(Environment environment, Store store, ManagerGroup managers) {
    return new StatusSource() {
      @Override
      public List<ObjectStatus> current() {
        return list(store.view(), Rights.EVERYTHING, managers.members(), environment.now());
      }

      @Override
      public void forgetOutdated() {
        StatusBoard.this.forgetOutdated(store.view(), environment.now());
      }
    };
  }

  /** The cached results refer to a whole state of the store, with all objects that were removed since. */
  synchronized void forgetOutdated(StoreView view, Instant now) {
    services.forgetOutdated(now);
    if (!forAdmins.isUsableFor(view, now)) {
      forAdmins = FeatureStatuses.NONE;
    }
    lastFailures.updateAndGet(last -> last != null && last.isUsableFor(view, now) ? last : null);
  }

  /** Objects are filtered before they are related, so that no stack or cause reveals a hidden one. */
  public synchronized List<ObjectStatus> list(StoreView view, Rights rights, List<ManagerGroup.Member> managers, Instant now) {
    StoreView visible = VisibleObjects.of(view, rights);
    StatusClock clock = new StatusClock(now);
    return StatusList.of(Stream.of(
        rights.admin() ? services.all(view, now).stream() : visibleServices(view, rights, now),
        rights.admin() ? ofFeatures(view, now).stream() : SwarmStatuses.ofFeatures(features, view, visible, now),
        view.all(Table.NODE).stream().map(node -> SwarmStatuses.ofNode(node, visible, clock)),
        visible.all(Table.VOLUME).stream().map(volume -> SwarmStatuses.ofVolume(volume, view)),
        SwarmStatuses.betweenNodes(view, visible, managers)).flatMap(statuses -> statuses));
  }

  /**
   * What the failure of each node would cost. Only the leader knows enough.
   *
   * @param stack empty for the whole swarm
   */
  public LossForecast forecast(StoreView view, Rights rights, List<ManagerGroup.Member> managers, String stack, Instant now) {
    synchronized (forecastLock) {
      NodeFailures failures =
          lastFailures.updateAndGet(last -> last != null && last.isUsableFor(view, now) ? last : new NodeFailures(view, now));
      return UnreadableRecordException
          .skipping(() -> new LossForecaster(failures, images, managers, rights, stack).forecast(now))
          .orElse(LossForecast.newBuilder().setNote("unknown, as a record is unreadable").build());
    }
  }

  private Stream<ObjectStatus> visibleServices(StoreView view, Rights rights, Instant now) {
    VisibleObjects visible = new VisibleObjects(view, rights);
    return services.all(view, now).stream().flatMap(status -> view.get(Table.SERVICE, status.getId()).filter(visible::sees)
        .map(service -> visible.owns(service) ? status : StatusRules.withoutOutput(status)).stream());
  }

  private List<ObjectStatus> ofFeatures(StoreView view, Instant now) {
    if (!forAdmins.isUsableFor(view, now)) {
      forAdmins = new FeatureStatuses(view.version(), now, SwarmStatuses.ofFeatures(features, view, view, now).toList());
    }
    return forAdmins.statuses();
  }
}
