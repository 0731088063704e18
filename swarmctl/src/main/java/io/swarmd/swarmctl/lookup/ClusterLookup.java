package io.swarmd.swarmctl.lookup;

import io.swarmd.api.Cluster;
import io.swarmd.api.KeyRotation;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.UpdateClusterRequest;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;

/** Finds the only cluster, for commands without a cluster argument. */
public final class ClusterLookup {

  private ClusterLookup() {}

  public static Cluster of(Invocation in) {
    return in.control().listClusters(ListClustersRequest.getDefaultInstance()).getClustersList().stream().findFirst()
        .orElseThrow(() -> new CommandException("the manager has no cluster yet: wait until it has started"));
  }

  /** Creates new keys or tokens, and changes nothing else. */
  public static void rotate(Invocation in, KeyRotation.Builder rotation) {
    Cluster cluster = of(in);
    in.control().updateCluster(UpdateClusterRequest.newBuilder().setClusterId(cluster.getId())
        .setClusterVersion(cluster.getMeta().getVersion()).setSpec(cluster.getSpec()).setRotation(rotation).build());
  }
}
