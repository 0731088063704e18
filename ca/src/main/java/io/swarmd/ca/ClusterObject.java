package io.swarmd.ca;

import io.swarmd.api.Cluster;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Optional;

/** Finds the single object that describes the cluster. */
public final class ClusterObject {

  private ClusterObject() {}

  /** The cluster object; empty before the first leader has created it. */
  public static Optional<Cluster> in(StoreView view) {
    return view.all(Table.CLUSTER).stream().findFirst();
  }
}
