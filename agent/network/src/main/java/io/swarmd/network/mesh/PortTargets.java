package io.swarmd.network.mesh;

import java.util.ArrayList;
import java.util.List;

/**
 * The targets of one published port.
 *
 * @param local tasks of this node
 * @param remote other nodes with tasks
 * @param kept tasks of this node whose version served before a blue-green promotion
 */
record PortTargets(List<Target> local, List<Target> remote, List<Target> kept) {

  PortTargets {
    local = List.copyOf(local);
    remote = List.copyOf(remote);
    kept = List.copyOf(kept);
  }

  PortTargets(List<Target> local, List<Target> remote) {
    this(local, remote, List.of());
  }

  List<Target> all() {
    List<Target> all = new ArrayList<>(local);
    all.addAll(remote);
    return all;
  }

  /**
   * Returns the targets of connections that other nodes forward. Those nodes may learn later than this one that its last task is
   * about to stop. Until then, their connections are forwarded again. During a promotion, though, two nodes may each assume that
   * the other has the serving tasks. A connection would loop forever, so the previous version's tasks serve it.
   */
  List<Target> forwarded() {
    return !local.isEmpty() ? local : kept.isEmpty() ? remote : kept;
  }
}
