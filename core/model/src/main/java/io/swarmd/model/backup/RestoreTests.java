package io.swarmd.model.backup;

import io.swarmd.api.v1.RestoreTestResult;
import io.swarmd.api.v1.RestoreTestResult.Outcome;
import io.swarmd.api.v1.VolumeBackupStateOrBuilder;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;

/** The rules and words of restore tests (docs/services/stack-backups.md, "Restore tests"). Pure. */
public final class RestoreTests {

  public static final String WEEKLY = "weekly";
  public static final String NEVER = "never";

  /** Less than whole days, so that a nightly backup does not miss them by a minute. */
  private static final Duration INTERVAL = Duration.ofDays(7).minusHours(4);
  private static final Duration INTERVAL_AFTER_FAILURE = Duration.ofHours(20);

  private RestoreTests() {}

  /** Whether a backup that has just succeeded is followed by a test. */
  public static boolean isDue(VolumeBackupStateOrBuilder state, Instant now) {
    Duration age = Duration.between(WireTime.instant(state.getLastTest().getEnded()), now).abs();
    boolean hasPassed = state.getLastTest().getError().isEmpty() && !hasFailed(state);
    return state.getPlan().getTests().equals(WEEKLY) && age.compareTo(hasPassed ? INTERVAL : INTERVAL_AFTER_FAILURE) >= 0;
  }

  public static boolean hasFailed(VolumeBackupStateOrBuilder state) {
    return state.getTested().getOutcome() == Outcome.FAILED;
  }

  /** In a word or two. */
  public static String outcome(RestoreTestResult result) {
    return switch (result.getOutcome()) {
      case STARTED -> "started";
      case FILES_CHECKED -> "files checked";
      case FAILED -> "failed";
      case SKIPPED, UNRECOGNIZED -> "skipped";
    };
  }

  /** The outcome with its reason. */
  public static String describe(RestoreTestResult result) {
    return outcome(result) + (result.getReason().isEmpty() ? "" : ": " + result.getReason());
  }

  /** What counts for data that has these results. */
  public static Optional<Outcome> worst(Collection<Outcome> outcomes) {
    return Stream.of(Outcome.FAILED, Outcome.FILES_CHECKED, Outcome.STARTED).filter(outcomes::contains).findFirst();
  }
}
