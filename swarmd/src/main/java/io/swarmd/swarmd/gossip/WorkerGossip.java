package io.swarmd.swarmd.gossip;

import io.swarmd.api.v1.NetworkNode;
import io.swarmd.gossip.GossipKeys;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.NetworksListener;
import io.swarmd.network.state.ClusterNetworks;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A worker's membership in the gossip of Docker Engines, when the managers select it: it announces the same as managers do, and
 * continues while no manager runs. It waits for other machines and for ports, so it has its own loop.
 */
public final class WorkerGossip implements NetworksListener {

  private static final int LEAVE_TIMEOUT_SECONDS = 5;

  private final EventLoop loop;
  private final GossipMembership membership;
  private Announcements announcements = new Announcements();
  private ClusterNetworks latest = ClusterNetworks.NOTHING;
  /** Used by the calling threads; all other fields belong to the loop. */
  private boolean chosen;

  public WorkerGossip(Environment environment, EngineGossip.Starter start) {
    this.loop = environment.newLoop("worker-gossip");
    this.membership = new GossipMembership(loop, start, () -> new EngineNewsListener((network, places) -> {}), this::reconcile);
  }

  @Override
  public void update(ClusterNetworks networks) {
    if (chosen || !networks.gossipKeys().isEmpty()) {
      chosen = !networks.gossipKeys().isEmpty();
      loop.execute(() -> {
        latest = networks;
        reconcile();
      });
    }
  }

  private void reconcile() {
    if (latest.gossipKeys().isEmpty()) {
      membership.end();
      announcements = new Announcements();
      return;
    }
    Engines engines = new Engines(latest.nodes().values().stream().filter(NetworkNode::getEngine)
        .flatMap(node -> IpAddress.parse(node.getDataAddress()).stream()).collect(Collectors.toUnmodifiableSet()));
    membership.memberFor(engines).ifPresent(gossip -> {
      gossip.keys(GossipKeys.of(latest.gossipKeys()));
      gossip.engines(engines.addresses());
      gossip.announce(announcements.update(latest));
    });
  }

  @Override
  public void close() {
    if (chosen) {
      update(ClusterNetworks.NOTHING);
      CompletableFuture.runAsync(() -> {}, loop).completeOnTimeout(null, LEAVE_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }
    loop.close();
  }
}
