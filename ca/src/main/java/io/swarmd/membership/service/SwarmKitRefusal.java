package io.swarmd.membership.service;

import io.grpc.Status;

/**
 * The refusal for SwarmKit managers that try to take part: a Docker Engine shows it as the reason why its {@code docker swarm
 * join} failed (identity sheet, 0.2).
 */
final class SwarmKitRefusal {

  private static final String TEXT = "swarmd managers do not speak SwarmKit's Raft protocol: a Docker "
      + "Engine or SwarmKit manager cannot be a manager of this cluster, join it with the worker token";

  /** For a request to join. */
  static final Status REFUSAL = Status.FAILED_PRECONDITION.withDescription(TEXT);
  /** For Raft messages. */
  static final Status MESSAGE = Status.UNIMPLEMENTED.withDescription(TEXT);

  private SwarmKitRefusal() {}
}
