package io.swarmd.agent.worker;

import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether the managers or this node handle the exit of a task (docs/reference/dispatch/restarts-without-managers.md). An
 * open session proves nothing, because its loss is noticed late: only an acknowledged report does. Runs on the worker's loop.
 */
final class ManagerContact {

  private static final Logger log = LoggerFactory.getLogger(ManagerContact.class);

  /** Longer than a leader election. */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);
  /** After a power loss, the managers may be booting too. */
  private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(30);
  /** Managers then give the addresses of a down node's tasks to others. */
  private static final Duration MAX_ABSENCE = Duration.ofHours(24);
  private static final Duration RECORD_INTERVAL = Duration.ofMinutes(10);

  private enum State { RESPONDING, AWAITED, SILENT }

  private final EventLoop loop;
  private final Supplier<Instant> clock;
  private final Consumer<Optional<Instant>> recorder;
  private final Set<Wait> waits = new LinkedHashSet<>();
  private Supplier<CompletableFuture<Void>> delivered = CompletableFuture::new;
  private State state = State.RESPONDING;
  private Timer timeout = () -> { };
  private Timer recording = () -> { };
  private boolean connected;
  private boolean awaitsDelivery;
  private boolean allowsRestarts;

  /** @param recorder stores the time of the last contact */
  ManagerContact(EventLoop loop, Supplier<Instant> clock, Consumer<Optional<Instant>> recorder) {
    this.loop = loop;
    this.clock = clock;
    this.recorder = recorder;
  }

  /** See {@link Worker#keepTasksAlive}. */
  void start(Optional<Instant> lastContact, Supplier<CompletableFuture<Void>> reportsDelivered, Runnable restoreNetworks) {
    delivered = reportsDelivered;
    allowsRestarts = lastContact.filter(time -> Duration.between(time, clock.get()).abs().compareTo(MAX_ABSENCE) < 0).isPresent();
    state = State.AWAITED;
    timeout = loop.schedule(STARTUP_TIMEOUT, () -> {
      if (allowsRestarts) {
        restoreNetworks.run();
      } else {
        lastContact.ifPresent(time -> log.warn("no task restarts until a manager responds: the last contact was at {}", time));
      }
      silent();
    });
  }

  /** Whether the node may assume that its tasks still own their addresses. */
  boolean allowsRestarts() {
    return allowsRestarts;
  }

  boolean isResponding() {
    return connected && state == State.RESPONDING;
  }

  void connected() {
    connected = true;
    allowsRestarts = true;
    record(clock.get());
    responded();
  }

  /** Each record has the time of the one before: a machine that wakes from suspend still assumes that it has a session. */
  private void record(Instant contact) {
    recorder.accept(Optional.of(contact));
    Instant now = clock.get();
    recording.cancel();
    recording = loop.schedule(RECORD_INTERVAL, () -> record(now));
  }

  void disconnected() {
    connected = false;
    recording.cancel();
    expectResponse();
  }

  /** The node was removed from its swarm, so all exits are final. */
  void removed() {
    if (allowsRestarts) {
      allowsRestarts = false;
      recorder.accept(Optional.empty());
      responded();
    }
  }

  /**
   * Waits for a manager to acknowledge the statuses so far, until the result is cancelled.
   *
   * @param onSilence runs at most once, and not before the delay; the wait then continues
   */
  Timer await(Duration delay, Runnable onResponse, Runnable onSilence) {
    Wait wait = new Wait(delay, onResponse, onSilence);
    waits.add(wait);
    expectResponse();
    if (connected && !awaitsDelivery) {
      awaitsDelivery = true;
      // In a later turn, when the worker has passed on the statuses of this one.
      loop.execute(() -> {
        var _ = delivered.get().thenRunAsync(this::acknowledged, loop);
      });
    }
    return wait;
  }

  /** Completes with whether a manager has acknowledged the statuses so far in time. */
  CompletableFuture<Boolean> confirm() {
    if (!connected) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
    await(Duration.ZERO, () -> confirmed.complete(true), () -> confirmed.complete(false));
    return confirmed;
  }

  private void acknowledged() {
    awaitsDelivery = false;
    if (connected) {
      responded();
    }
  }

  private void expectResponse() {
    if (state == State.RESPONDING) {
      state = State.AWAITED;
      timeout = loop.schedule(RESPONSE_TIMEOUT, this::silent);
    }
  }

  private void responded() {
    state = State.RESPONDING;
    timeout.cancel();
    for (Wait wait : List.copyOf(waits)) {
      wait.cancel();
      wait.onResponse.run();
    }
  }

  private void silent() {
    state = State.SILENT;
    List.copyOf(waits).stream().filter(wait -> wait.due).forEach(wait -> wait.onSilence.run());
  }

  private final class Wait implements Timer {

    private final Runnable onResponse;
    private final Runnable onSilence;
    private final Timer delayTimer;
    private boolean due;

    Wait(Duration delay, Runnable onResponse, Runnable onSilence) {
      this.onResponse = onResponse;
      this.onSilence = onSilence;
      this.delayTimer = loop.schedule(delay, () -> {
        due = true;
        if (state == State.SILENT) {
          onSilence.run();
        }
      });
    }

    @Override
    public void cancel() {
      delayTimer.cancel();
      waits.remove(this);
    }
  }
}
