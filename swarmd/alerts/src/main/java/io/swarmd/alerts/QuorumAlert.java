package io.swarmd.alerts;

import io.swarmd.alerts.WebhookSender.DeliveryError;
import io.swarmd.api.Secret;
import io.swarmd.api.v1.Notice;
import io.swarmd.api.v1.Problem;
import io.swarmd.api.v1.WebhookSettings;
import io.swarmd.loop.Backoff;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.FailureCause;
import io.swarmd.loop.Timer;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.problem.Webhook;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.group.ManagerGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies the webhook when this manager has no leader, and when it has one again. Nothing can be stored without a leader, so
 * each manager reports for itself, with the settings in its own copy of the store. No timer runs while all is well.
 */
public final class QuorumAlert {

  private static final Logger log = LoggerFactory.getLogger(QuorumAlert.class);
  private static final Duration OPEN_DELAY = Duration.ofSeconds(30);
  /** A leader that is lost again at once resolves nothing. */
  private static final Duration RESOLVE_DELAY = Duration.ofSeconds(10);
  private static final Duration CHECK_PERIOD = Duration.ofSeconds(1);
  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(1));
  private static final int MAX_PENDING = 20;

  private final Environment environment;
  private final EventLoop loop;
  private final ManagerGroup managers;
  private final Supplier<StoreView> store;
  private final WebhookSender sender;
  private final String nodeId;
  private final Path marker;
  private final List<Notice> pending = new ArrayList<>();
  private Timer nextCheck = () -> { };
  private Optional<Long> ledSinceNanos = Optional.empty();
  private Duration retryDelay = BACKOFF.initial();
  private boolean open;

  /**
   * @param environment its owner closes the loop
   * @param marker a file that exists while the receiver awaits a resolution, because recovery often restarts the manager
   */
  public QuorumAlert(Environment environment, ManagerGroup managers, Supplier<StoreView> store, WebhookSender sender,
      String nodeId, Path marker) {
    this.environment = environment;
    this.loop = environment.newLoop("quorum-alert");
    this.managers = managers;
    this.store = store;
    this.sender = sender;
    this.nodeId = nodeId;
    this.marker = marker;
    this.open = Files.exists(marker);
  }

  public void start() {
    managers.onChange(() -> loop.execute(this::check));
    loop.execute(this::check);
  }

  private void check() {
    Optional<Long> leaderlessSince = managers.leaderlessSinceNanos();
    ledSinceNanos = leaderlessSince.isPresent() ? Optional.empty()
        : ledSinceNanos.or(() -> Optional.of(environment.monotonicNanos()));
    boolean changes = open ? hasLasted(ledSinceNanos, RESOLVE_DELAY) : hasLasted(leaderlessSince, OPEN_DELAY);
    if (changes && pending.size() < MAX_PENDING) {
      open = !open;
      pending.add(Notice.newBuilder().setProblem(problem()).setEnded(!open).setAt(WireTime.timestamp(environment.now())).build());
      // With more notices, a delivery is in progress already.
      if (pending.size() == 1) {
        send();
      }
    }
    nextCheck.cancel();
    if (open != leaderlessSince.isPresent()) {
      nextCheck = loop.schedule(CHECK_PERIOD, this::check);
    }
  }

  private boolean hasLasted(Optional<Long> sinceNanos, Duration duration) {
    return sinceNanos.filter(since -> environment.monotonicNanos() - since >= duration.toNanos()).isPresent();
  }

  private Problem problem() {
    Problem outage = SwarmStatuses.withoutLeader(nodeId, store.get(), managers.members()).getAlerts(0);
    return open ? outage : outage.toBuilder().setText("has a leader again").build();
  }

  private void send() {
    Optional<Secret> stored = store.get().get(Table.SECRET, Webhook.SETTINGS)
        .filter(secret -> !InternalRecord.isUnreadable(secret));
    if (stored.isEmpty()) {
      pending.clear();
      setMarker(false);
      return;
    }
    WebhookSettings to = Webhook.settings(stored);
    List<Notice> notices = Webhook.nextMessage(to, pending);
    // The message of an exception may contain the URL, which is a secret.
    var _ = sender.send(to, Webhook.text(to, notices), notices)
        .exceptionally(failure -> Optional.of(new DeliveryError(FailureCause.of(failure).getClass().getSimpleName())))
        .thenAcceptAsync(error -> error.ifPresentOrElse(this::retryLater, () -> delivered(notices)), loop);
  }

  private void delivered(List<Notice> notices) {
    pending.subList(0, notices.size()).clear();
    retryDelay = BACKOFF.initial();
    setMarker(!notices.getLast().getEnded());
    if (!pending.isEmpty()) {
      send();
    }
  }

  private void retryLater(DeliveryError error) {
    if (retryDelay.equals(BACKOFF.initial())) {
      log.warn("webhook delivery failed: {}", error.message());
    }
    loop.schedule(Collections.max(List.of(retryDelay, error.retryAfter())), this::send);
    retryDelay = BACKOFF.next(retryDelay);
  }

  private void setMarker(boolean exists) {
    try {
      if (exists) {
        Files.write(marker, new byte[0]);
      } else {
        Files.deleteIfExists(marker);
      }
    } catch (IOException failure) {
      log.info("the state of the quorum alert will not survive a restart: {}", failure.toString());
    }
  }
}
