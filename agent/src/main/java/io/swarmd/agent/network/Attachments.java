package io.swarmd.agent.network;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Asks the managers to attach manually started containers to cluster networks. Thread-safe. Failures carry a gRPC status. */
public interface Attachments {

  /**
   * Requests an address in a network. The result is the id of a new task, assigned to this node, which carries the address.
   *
   * @param network id or name of the network
   * @param names under which others in the network find the container
   * @param addresses the acceptable addresses; empty for any
   */
  CompletableFuture<String> attach(String containerId, String network, List<String> names, List<String> addresses);

  /** Releases the address. */
  CompletableFuture<Void> detach(String attachmentId);

  /** Like {@link #detach}, but retries while no manager is reachable. A forgotten address would block the network's removal. */
  void detachInBackground(String attachmentId);
}
