package io.swarmd.volumes;

import io.swarmd.api.v1.DriverAnswer;
import io.swarmd.csi.DriverFailure;
import io.swarmd.store.control.AsyncCall;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Tracks the CSI calls of one volume: the call in flight, the result that is not written yet, and the failed steps. */
final class VolumeProgress {

  /** After this time, no call of a former leader can still reach a plugin. */
  static final Duration STALE_CALL_WINDOW = Duration.ofSeconds(30);

  /**
   * A step that failed.
   *
   * @param retryAt empty if the step would fail again until something changes
   */
  private record RetryState(int failures, Optional<Instant> retryAt) {}

  private final Map<VolumeStep, RetryState> retries = new HashMap<>();
  /** By node: since when no task uses the volume there. */
  private final Map<String, Instant> unusedSince = new HashMap<>();
  /** The steps that a former leader may have started. Their opposites must wait until those calls have expired. */
  private Set<VolumeStep> inherited = Set.of();
  private Instant inheritedUntil = Instant.MIN;
  private final AsyncCall<DriverAnswer> call;
  private Optional<StepResult> result = Optional.empty();
  /** Whether the unit in flight writes the result. */
  private boolean isWriting;

  VolumeProgress(AsyncCall<DriverAnswer> call) {
    this.call = call;
  }

  AsyncCall<DriverAnswer> call() {
    return call;
  }

  Optional<StepResult> result() {
    return result;
  }

  void succeeded(VolumeStep step, StepResult now) {
    retries.remove(step);
    result = Optional.of(now);
  }

  /** The result of the last step, which is about to be written. */
  StepResult write() {
    isWriting = true;
    return result.orElseThrow();
  }

  /** A unit of the volume is settled. A result that was not written is kept. */
  void settled(boolean isCommitted) {
    if (isWriting && isCommitted) {
      result = Optional.empty();
    }
    isWriting = false;
  }

  /** A volume that stays attached blocks its next node, so a failed detach is always retried. */
  void failed(VolumeStep step, String driver, Throwable failure, Instant now) {
    boolean isTransient = DriverFailure.isTransient(failure) || step instanceof VolumeStep.Detach;
    int failures = failures(step) + 1;
    retries.put(step, new RetryState(failures,
        isTransient ? Optional.of(now.plus(DriverFailure.backoff(failures))) : Optional.empty()));
    result = Optional.of(new StepResult.Failed(step, text(step, driver, DriverFailure.reason(failure)), !isTransient));
  }

  private static String text(VolumeStep step, String driver, String reason) {
    String ofDriver = "CSI plugin " + driver + ": " + reason;
    return switch (step) {
      case VolumeStep.Attach attach -> "error publishing volume: " + ofDriver;
      case VolumeStep.Detach detach -> "error unpublishing volume: " + ofDriver;
      case VolumeStep.Create create -> ofDriver;
      case VolumeStep.Delete delete -> ofDriver;
    };
  }

  int failures(VolumeStep step) {
    return Optional.ofNullable(retries.get(step)).map(RetryState::failures).orElse(0);
  }

  /** When the step may be tried; empty if something has to change first. */
  Optional<Instant> mayTryAt(VolumeStep step) {
    Instant earliest = inherited.contains(step.opposite()) ? inheritedUntil : Instant.MIN;
    RetryState trouble = retries.get(step);
    return trouble == null ? Optional.of(earliest)
        : trouble.retryAt().map(retryAt -> retryAt.isAfter(earliest) ? retryAt : earliest);
  }

  /**
   * Records the steps a former leader may have started. An immediate opposite call could reach the plugin first and leave a
   * volume attached to two nodes. Repeating the call is harmless.
   */
  void inherit(Collection<VolumeStep> begun, Instant now) {
    inherited = Set.copyOf(begun);
    inheritedUntil = now.plus(STALE_CALL_WINDOW);
  }

  /** Forgets failures of steps that are no longer needed. */
  void keepOnly(Collection<VolumeStep> steps) {
    retries.keySet().retainAll(steps);
  }

  /** Allows all steps to be retried, because something has changed. */
  void tryAgain() {
    retries.clear();
  }

  /** Since when the volume is unused on the node. */
  Instant unusedSince(String nodeId, Instant now) {
    return unusedSince.computeIfAbsent(nodeId, first -> now);
  }

  void unusedOnlyOn(Collection<String> nodes) {
    unusedSince.keySet().retainAll(nodes);
  }

  /** Calls in flight and their results are kept: the plugin does not know that the loop restarts. */
  void restart(Instant now) {
    retries.clear();
    unusedSince.clear();
    inheritedUntil = now.plus(STALE_CALL_WINDOW);
  }
}
