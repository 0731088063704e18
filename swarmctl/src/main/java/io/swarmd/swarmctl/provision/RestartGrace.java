package io.swarmd.swarmctl.provision;

import io.swarmd.api.Cluster;
import io.swarmd.api.ClusterSpec;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.UpdateClusterRequest;
import io.swarmd.model.release.UpgradeHeartbeat;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Sets the {@link UpgradeHeartbeat} while nodes restart. */
final class RestartGrace implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  /** The period of a cluster that sets none. */
  private static final Duration DEFAULT_PERIOD = Duration.ofSeconds(5);
  private static final Duration JITTER = Duration.ofSeconds(1);

  private final Invocation in;

  RestartGrace(Invocation in) {
    this.in = in;
  }

  /** Returns once the nodes have the longer period, which each gets with its next heartbeat. */
  void extend() {
    Optional<String> failure = Polling.untilNone(in, TIMEOUT, RETRY_PAUSE, () -> {
      Cluster cluster = cluster();
      UpgradeHeartbeat.extended(cluster.getSpec()).ifPresent(spec -> {
        update(cluster, spec);
        in.sleep(Collections.max(List.of(UpgradeHeartbeat.periodOf(cluster.getSpec()), DEFAULT_PERIOD)).plus(JITTER));
      });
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
      Cluster cluster = cluster();
      UpgradeHeartbeat.restored(cluster.getSpec()).ifPresent(spec -> update(cluster, spec));
      return Optional.empty();
    });
  }

  private Cluster cluster() {
    return in.control().listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0);
  }

  private void update(Cluster cluster, ClusterSpec spec) {
    in.control().updateCluster(UpdateClusterRequest.newBuilder().setClusterId(cluster.getId())
        .setClusterVersion(cluster.getMeta().getVersion()).setSpec(spec).build());
  }
}
