package io.swarmd.agent.dispatch;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.NodeChannels;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The connections of a real node: to its own manager if it runs one, else to a known manager chosen by weight. A remote
 * connection belongs to one session, whose result changes the manager's weight. The local connection stays open and changes no
 * weight (dispatch sheet, 3.3).
 */
public final class ManagerConnections implements DispatcherConnections {

  private final Supplier<Optional<Channel>> local;
  private final KnownManagers managers;
  private final Function<String, ManagedChannel> remote;
  private final BiFunction<String, String, Channel> single;

  /**
   * @param local returns a channel to this node's own manager, if it runs one; called for each session
   * @param remote opens a channel to an address
   */
  public ManagerConnections(
      Supplier<Optional<Channel>> local, KnownManagers managers, Function<String, ManagedChannel> remote) {
    this(local, managers, remote, (managerId, address) -> {
      throw Status.UNIMPLEMENTED.asRuntimeException();
    });
  }

  private ManagerConnections(Supplier<Optional<Channel>> local, KnownManagers managers,
      Function<String, ManagedChannel> remote, BiFunction<String, String, Channel> single) {
    this.local = local;
    this.managers = managers;
    this.remote = remote;
    this.single = single;
  }

  /** Opens remote connections with mutual TLS and this node's certificate. */
  public static ManagerConnections of(
      Supplier<Optional<Channel>> local, KnownManagers managers, NodeIdentity identity) {
    return new ManagerConnections(
        local, managers, address -> NodeChannels.toManager(identity, address).build(),
        new SingleManagers(local, identity)::to);
  }

  @Override
  public Channel to(String managerId, String address) {
    return single.apply(managerId, address);
  }

  @Override
  public DispatcherClient connect(Executor callbacks) {
    Optional<Channel> own = local.get();
    if (own.isPresent()) {
      return new GrpcDispatcherClient(own.get(), callbacks, succeeded -> { });
    }
    KnownManager chosen = managers.select(Set.of());
    ManagedChannel channel = remote.apply(chosen.address());
    return new GrpcDispatcherClient(channel, callbacks, succeeded -> {
      channel.shutdownNow();
      managers.ended(chosen, succeeded);
    });
  }

  /**
   * Channels to given managers, with this node's certificate; the node's own manager is reached without the network. Channels
   * stay in memory until the process ends, but an idle one holds no connection.
   */
  private static final class SingleManagers {

    private static final int IDLE_MINUTES = 1;

    private final Supplier<Optional<Channel>> local;
    private final NodeIdentity identity;
    private final Map<KnownManager, ManagedChannel> channels = new ConcurrentHashMap<>();

    SingleManagers(Supplier<Optional<Channel>> local, NodeIdentity identity) {
      this.local = local;
      this.identity = identity;
    }

    Channel to(String managerId, String address) {
      return Optional.of(managerId).filter(identity.current().nodeId()::equals).flatMap(own -> local.get())
          .orElseGet(() -> channels.computeIfAbsent(new KnownManager(managerId, address), this::open));
    }

    /** Without pings, an open terminal would wait forever for a manager whose machine has failed. */
    private ManagedChannel open(KnownManager manager) {
      return NodeChannels.withPings(NodeChannels.toNode(identity, manager.nodeId(), manager.address()))
          .idleTimeout(IDLE_MINUTES, TimeUnit.MINUTES).build();
    }
  }
}
