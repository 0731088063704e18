package io.swarmd.dockerapi.swarm;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Channel;
import io.swarmd.dockerapi.object.OverlayMembers;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The membership of this node: in which cluster it is, and how it joins or leaves one. The daemon implements it. It gets one
 * command at a time, which the node's state allows ({@link NodeGate}). Calls may block as long as needed, and throw a
 * {@link io.swarmd.dockerapi.http.Failure} to refuse.
 */
public interface NodeLife {

  /** The node's state: pending from its start until the managers accept it. */
  enum State { INACTIVE, PENDING, ACTIVE, ERROR, LOCKED }

  /** Another manager, as listed in {@code docker info}. */
  record Peer(String nodeId, String address) {}

  /**
   * The node's status.
   *
   * @param nodeId empty when it has none
   * @param address of this node, without a port; empty when it has none
   * @param isManager by its role, also while its manager cannot be asked
   * @param managers the services of this node's manager, with or without a leader; empty on a worker, and until its manager has
   *     joined the others
   * @param error why the node does not work as it should; empty when it does
   */
  record Standing(State state, String nodeId, String address, boolean isManager, Optional<Channel> managers, String error,
      List<Peer> peers) {

    public Standing(State state, String nodeId, String address, Optional<Channel> managers, String error,
        List<Peer> peers) {
      this(state, nodeId, address, managers.isPresent(), managers, error, peers);
    }
  }

  /**
   * The options of a new cluster; missing texts are empty, missing numbers 0.
   *
   * @param dataPathAddress this node's address for the traffic between tasks
   */
  record Founding(String listenAddress, String advertiseAddress, String availability, boolean autolock,
      boolean forceNewCluster, List<String> addressPools, int subnetSize, int dataPathPort, String dataPathAddress,
      Optional<Restore> restore) {

    /** A cluster without a backup. */
    public Founding(String listenAddress, String advertiseAddress, String availability, boolean autolock,
        boolean forceNewCluster, List<String> addressPools, int subnetSize, int dataPathPort, String dataPathAddress) {
      this(listenAddress, advertiseAddress, availability, autolock, forceNewCluster, addressPools, subnetSize, dataPathPort,
          dataPathAddress, Optional.empty());
    }
  }

  /**
   * The backup that a new cluster starts from.
   *
   * @param file on this machine
   * @param isDrill the original cluster may still run
   * @param isOpen the drill's tasks may reach other systems
   */
  record Restore(String file, String key, boolean isDrill, boolean isOpen) {}

  /**
   * Which cluster to join, and how.
   *
   * @param dataPathAddress for the traffic between tasks; empty when not given
   */
  record Joining(String listenAddress, String advertiseAddress, List<String> managers, String token,
      String availability, String dataPathAddress) {
  }

  Standing standing();

  /**
   * Completes when this node's role or its knowledge of an access policy may have changed: for a running worker at such a change,
   * otherwise after a second. Call this before you read them.
   */
  default CompletableFuture<Void> nextChange() {
    return new CompletableFuture<Void>().completeOnTimeout(null, 1, TimeUnit.SECONDS);
  }

  /**
   * Whether requests about containers should wait, because those with a restart policy have not been started yet. That ends soon
   * after the daemon's start, even if no manager responds.
   */
  default boolean isStartingContainers() {
    return false;
  }

  /** True only for a running worker. Cheaper than {@link #standing}. */
  default boolean isWorker() {
    return false;
  }

  /** Whether this is a manager that was just started or promoted, and cannot serve calls yet. */
  default boolean isManagerStarting() {
    return false;
  }

  /** Why this node's manager is stopped, after its store has failed. */
  default Optional<String> managerFailure() {
    return Optional.empty();
  }

  /** Creates a cluster, and returns the id of this node. */
  String found(Founding founding);

  void join(Joining joining);

  void leave(boolean force);

  void unlock(String key);

  /**
   * Copies a network of the cluster to this node's Engine, for a container that a user starts.
   *
   * @param network its id or name
   * @return its name; empty when the cluster has no such network, or this node is in no cluster
   */
  default Optional<String> admit(String network) {
    return Optional.empty();
  }

  /**
   * Has a container that a user creates start in a network of the cluster, where the Engine can have no copy of one: Podman.
   *
   * @param network its id or name
   * @param names under which others there find the container
   * @param addresses the acceptable ones; empty for any
   * @param request creates the container; changed here
   * @return whether the cluster has the network
   */
  default boolean enter(String network, List<String> names, List<String> addresses, ObjectNode request) {
    return false;
  }

  /**
   * Returns the cluster's login for the registry of an image, as the header X-Registry-Auth has it. It is for the Engine alone.
   */
  default Optional<String> registryLogin(String image) {
    return Optional.empty();
  }

  /** Returns the members of a network that this node carries traffic for. */
  default OverlayMembers overlayMembers(String networkId) {
    return OverlayMembers.NONE;
  }

  /** Whether a volume of this node's Engine holds data of the swarm, even if no container uses it. Refuses if that is unknown. */
  default boolean keepsVolume(String name) {
    return false;
  }
}
