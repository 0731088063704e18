package io.swarmd.model.backup;

import io.swarmd.api.Extension;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.v1.BackupKeys;
import io.swarmd.api.v1.BackupPlace;
import io.swarmd.api.v1.SwarmBackupState;
import io.swarmd.model.record.InternalResources;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.model.time.WireTime;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** The stored state of automatic swarm backups, and their rules. Pure. */
public final class SwarmBackupRecord {

  /** The resource's id and kind. */
  public static final String ID = "swarmd.swarm-backups";
  /** The id of the internal secret with the restore key. */
  public static final String KEY_ID = ID + ".key";
  public static final Extension EXTENSION = InternalResources.extension(ID, "The backups of the swarm that managers have made");

  public static final Duration PERIOD = Duration.ofHours(12);
  /** Per destination. */
  public static final int RETAINED_BACKUPS = 5;

  private static final Duration RETRY = Duration.ofMinutes(10);
  private static final Duration GRACE = Duration.ofHours(1);
  private static final int KEY_BYTES = 32;

  private SwarmBackupRecord() {}

  public static SwarmBackupState read(Optional<Resource> stored) {
    return InternalResources.read(stored, SwarmBackupState.getDefaultInstance());
  }

  /** The resource to store. */
  public static Resource with(SwarmBackupState state, Optional<Resource> stored) {
    return InternalResources.with(ID, ID, ID, state, stored);
  }

  /** The secret with a new restore key. A swarm keeps its first one, since users have a copy of it. */
  public static Secret newKey(SecureRandom random) {
    byte[] key = new byte[KEY_BYTES];
    random.nextBytes(key);
    return InternalSecrets.with(KEY_ID, BackupKeys.newBuilder()
        .setRestoreKey("SWMKEY-1-" + Base64.getEncoder().withoutPadding().encodeToString(key)).build(), Optional.empty());
  }

  /** Empty if there is none yet. */
  public static String key(Optional<Secret> stored) {
    return InternalSecrets.read(stored, BackupKeys.getDefaultInstance()).getRestoreKey();
  }

  /** When a destination is tried next. Setting the clock back causes no delay. */
  public static Instant nextAttempt(BackupPlace place, long requests, Instant now) {
    Instant next = place.getError().isEmpty() ? WireTime.instant(place.getDueAt())
        : WireTime.instant(place.getTriedAt()).plus(RETRY);
    return place.getRequests() < requests || next.isAfter(now.plus(PERIOD).plus(GRACE)) ? now : next;
  }

  /** Stable when a manager is renamed. */
  public static String id(BackupPlace place) {
    return place.getNodeId().isEmpty() ? TargetSecrets.id(place.getName()) : place.getNodeId();
  }

  /** Such as "manager m1" or "target offsite". */
  public static String describe(BackupPlace place) {
    return (place.getNodeId().isEmpty() ? "target " : "manager ") + place.getName();
  }

  /** One message for each destination whose backup has failed or is overdue. */
  public static List<String> problems(SwarmBackupState state, Instant now) {
    return state.getPlacesList().stream().flatMap(place -> problem(place, now).stream())
        .map(text -> "the backup of the swarm " + text).toList();
  }

  /** Such as "to target offsite is overdue". The text does not change while time passes. */
  public static Optional<String> problem(BackupPlace place, Instant now) {
    String what = "to " + describe(place);
    return !place.getError().isEmpty() ? Optional.of(what + " failed: " + place.getError())
        : Optional.of(what + " is overdue").filter(_ -> now.isAfter(WireTime.instant(place.getDueAt()).plus(GRACE)));
  }
}
