package io.swarmd.network;

import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworkFault;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.state.ClusterNetworks;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Resolves names in the cluster's networks. Methods are thread-safe. */
public interface NameService extends AutoCloseable {

  /** Replaces the state that answers are based on. Does not block. */
  void update(ClusterNetworks networks);

  /**
   * Starts to answer DNS queries on 127.0.0.11 in a task's namespace, for the networks of the task. Takes over what an earlier
   * daemon left there; further calls repair it. Blocks. The caller owns the namespace and closes it after {@link #detach}.
   */
  void attach(NetworkNamespace namespace, Task task);

  /** Does the slowest part of {@link #attach} in advance, in a namespace that has no task yet. Blocks. */
  default void prepare(NetworkNamespace namespace) {}

  /** Cancels {@link #prepare} for a namespace that gets no task. */
  default void abandon(NetworkNamespace namespace) {}

  /**
   * Reports that virtual IPs work for a task. Until then, its queries for them wait for a moment, because a connection that
   * starts too early would hang for seconds. May be called before {@link #attach}. Does not block.
   */
  void ready(String taskId);

  /** Returns the resolv.conf lines that make a process use this name service. */
  List<String> resolvConf(Task task);

  /** Returns a problem with the node's name servers, and has those that failed tested again. Does not block. */
  default Optional<NetworkFault> checkServers() {
    return Optional.empty();
  }

  /** Stops answering for a task. Unknown tasks are ignored. */
  void detach(String taskId);

  /**
   * Starts to answer on the gateway addresses of a network, in the namespace of its bridge, for containers whose runtime forwards
   * queries there. Clients are identified by their address. Call it again when the gateway addresses change. Blocks.
   */
  void attachNetwork(NetworkNamespace overlay, String networkId, Collection<IpAddress> gateways);

  /** Stops answering in a network. */
  void detachNetwork(String networkId);

  @Override
  void close();
}
