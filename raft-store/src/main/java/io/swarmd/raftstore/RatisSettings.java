package io.swarmd.raftstore;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.LeaderElection;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Read;
import org.apache.ratis.server.RaftServerConfigKeys.RetryCache;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** The log's settings as Ratis properties. Where a value differs from Ratis' default, a comment gives the reason. */
final class RatisSettings {

  /** The largest batch, and so the largest entry; including frame and chunk it stays below gRPC's default limit of 4 MiB. */
  private static final SizeInBytes BATCH = SizeInBytes.valueOf("2MB");
  private static final SizeInBytes WRITE_BUFFER = SizeInBytes.valueOf("4MB");
  /** Ratis keeps the open segment in the heap, and often the one before it. */
  private static final SizeInBytes SEGMENT = SizeInBytes.valueOf("2MB");
  private static final SizeInBytes SNAPSHOT_CHUNK = SizeInBytes.valueOf("1MB");
  /** A paused process or suspended machine must neither close the server (E4) nor make a leader resign. */
  private static final Duration HEEDED_PAUSE = Duration.ofDays(1);
  /** Cached replies are useless here: each term writes with a new client id (A6). */
  private static final Duration RETRY_CACHE = Duration.ofSeconds(2);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);
  private static final int PURGE_GAP = 64;
  /** A manager being added is given up if it does not answer for this long. */
  private static final Duration STAGING_TIMEOUT = Duration.ofSeconds(8);

  private RatisSettings() {}

  static RaftProperties of(RaftSettings settings, Path directory) {
    RaftProperties properties = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
    RaftServerConfigKeys.setCloseThreshold(properties, time(HEEDED_PAUSE));
    RaftServerConfigKeys.setStagingTimeout(properties, time(STAGING_TIMEOUT));
    RetryCache.setExpiryTime(properties, time(RETRY_CACHE));
    timeouts(properties, settings.electionTimeout());
    log(properties, settings);
    // LeadershipCheck confirms that the leader still leads before Ratis is asked.
    Read.setOption(properties, Read.Option.LINEARIZABLE);
    Read.setLeaderHeartbeatCheckEnabled(properties, false);
    Read.setTimeout(properties, time(READ_TIMEOUT));
    // Snapshots are taken in the background; after each round Ratis only asks whether there is a new one.
    Snapshot.setAutoTriggerEnabled(properties, true);
    Snapshot.setAutoTriggerThreshold(properties, 1);
    Snapshot.setTriggerWhenStopEnabled(properties, false);
    Snapshot.setTriggerWhenRemoveEnabled(properties, false);
    return properties;
  }

  private static void timeouts(RaftProperties properties, Duration election) {
    Rpc.setTimeoutMin(properties, time(election));
    Rpc.setTimeoutMax(properties, time(election.multipliedBy(2)));
    Rpc.setFirstElectionTimeoutMin(properties, time(Duration.ofMillis(100)));
    Rpc.setFirstElectionTimeoutMax(properties, time(Duration.ofMillis(300)));
    LeaderElection.setLeaderStepDownWaitTime(properties, time(HEEDED_PAUSE));
  }

  /**
   * How long a leader that lost its majority does not start an election: 10 s by default. Ratis uses one property for this and
   * for the pause after which a leader resigns, even if it is alone in its group. The server reads the property for pauses when
   * it is created; each group's member reads it later, when that member is created. A leader of several members that paused too
   * long still steps down, because it has not heard from a majority.
   */
  static StateMachine.Registry ofMember(RaftProperties properties, RaftSettings settings, StateMachine machine) {
    return group -> {
      LeaderElection.setLeaderStepDownWaitTime(properties, time(settings.electionTimeout().multipliedBy(2)));
      return machine;
    };
  }

  private static void log(RaftProperties properties, RaftSettings settings) {
    // Ratis' own entry after each of ours would double the syncs; followers learn the commit index from heartbeats.
    Log.setLogMetadataEnabled(properties, false);
    // Otherwise a follower drops a request that starts at the index of one that it is still writing, also a new leader's.
    Log.setAppendEntriesComposeEnabled(properties, false);
    Log.setSegmentSizeMax(properties, SEGMENT);
    // A segment stays in the heap while a follower or the state machine is at it. By default, six more would.
    Log.setSegmentCacheNumMax(properties, 0);
    Log.setPreallocatedSize(properties, SizeInBytes.valueOf("1MB"));
    Log.setWriteBufferSize(properties, WRITE_BUFFER);
    Log.Appender.setBufferByteLimit(properties, BATCH);
    Log.Appender.setSnapshotChunkSizeMax(properties, SNAPSHOT_CHUNK);
    Log.Appender.setInstallSnapshotEnabled(properties, true);
    // One dead peer must not keep the log from being purged, and a late one should not need a full snapshot (E3).
    Log.setPurgeUptoSnapshotIndex(properties, true);
    Log.setPurgePreservationLogNum(properties, settings.keptEntries());
    Log.setPurgeGap(properties, PURGE_GAP);
  }

  private static TimeDuration time(Duration duration) {
    return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
  }
}
