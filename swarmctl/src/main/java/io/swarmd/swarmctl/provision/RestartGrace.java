package io.swarmd.swarmctl.provision;

import io.swarmd.api.Cluster;
import io.swarmd.api.ClusterSpec;
import io.swarmd.api.UpdateClusterRequest;
import io.swarmd.model.node.Heartbeats;
import io.swarmd.model.release.UpgradeHeartbeat;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.lookup.ClusterLookup;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Sets the {@link UpgradeHeartbeat} while nodes restart. */
final class RestartGrace implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
  private static final Duration JITTER = Duration.ofSeconds(1);

  private final Invocation in;

  RestartGrace(Invocation in) {
    this.in = in;
  }

  /** Returns once the nodes have the longer period, which each gets with its next heartbeat. */
  void extend() {
    Optional<String> failure = Polling.untilNone(in, TIMEOUT, RETRY_PAUSE, () -> {
      Cluster cluster = ClusterLookup.of(in);
      Optional<ClusterSpec> extended = UpgradeHeartbeat.extended(cluster.getSpec());
      if (extended.isPresent()) {
        update(cluster, extended.get());
        in.sleep(Collections.max(List.of(UpgradeHeartbeat.periodOf(cluster.getSpec()), Heartbeats.DEFAULT_PERIOD)).plus(JITTER));
      } else if (UpgradeHeartbeat.restored(cluster.getSpec()).isPresent()) {
        // The leader counts its time limit from the last write.
        update(cluster, cluster.getSpec());
      }
      return Optional.empty();
    });
    if (failure.isPresent()) {
      throw new CommandException("cannot extend the heartbeat period: " + failure.get());
    }
  }

  /** Restores the period. If that fails, or the command is killed, the leader does it later. */
  @Override
  public void close() {
    var _ = Polling.untilNone(in, TIMEOUT, RETRY_PAUSE, () -> {
      Cluster cluster = ClusterLookup.of(in);
      UpgradeHeartbeat.restored(cluster.getSpec()).ifPresent(spec -> update(cluster, spec));
      return Optional.empty();
    });
  }

  private void update(Cluster cluster, ClusterSpec spec) {
    in.control().updateCluster(UpdateClusterRequest.newBuilder().setClusterId(cluster.getId())
        .setClusterVersion(cluster.getMeta().getVersion()).setSpec(spec).build());
  }
}
