package io.swarmd.dockerapi.swarm;

import static io.swarmd.dockerapi.swarm.SwarmRefusal.IN_SWARM;
import static io.swarmd.dockerapi.swarm.SwarmRefusal.IS_LOCKED;
import static io.swarmd.dockerapi.swarm.SwarmRefusal.IS_PREPARED;
import static io.swarmd.dockerapi.swarm.SwarmRefusal.IS_WORKER;
import static io.swarmd.dockerapi.swarm.SwarmRefusal.LEAVES_LOCKED;
import static io.swarmd.dockerapi.swarm.SwarmRefusal.LEAVES_MANAGERS;
import static io.swarmd.dockerapi.swarm.SwarmRefusal.NOT_IN_SWARM;
import static io.swarmd.dockerapi.swarm.SwarmRefusal.NOT_LOCKED;
import static io.swarmd.dockerapi.swarm.SwarmRefusal.NO_MEMBER;

import io.swarmd.dockerapi.swarm.NodeLife.Standing;
import java.util.Optional;

/**
 * Defines which swarm commands each node state allows, and the error for the others. The managers may still reject an allowed
 * command; without a leader they list the missing managers.
 */
enum NodeStateRules {
  //             managers are asked   init, join      forced init     leave                unlock
  OUTSIDE(       deny(NOT_IN_SWARM),    allow(),         allow(),         deny(NO_MEMBER),       deny(NOT_IN_SWARM)),
  /** Includes a node that is joining and does not know its role yet. */
  WORKER(        deny(IS_WORKER),       deny(IN_SWARM),   deny(IS_WORKER),  allow(),              deny(IS_WORKER)),
  /** A manager that is starting, or was just promoted, and cannot serve requests yet. */
  COMING_MANAGER(deny(IS_PREPARED),     deny(IN_SWARM),   allow(),         deny(LEAVES_MANAGERS), deny(IS_PREPARED)),
  /** With or without a leader. The daemon decides whether it may leave, by counting the other managers. */
  MANAGER(       allow(),              deny(IN_SWARM),   allow(),         allow(),              deny(NOT_LOCKED)),
  LOCKED(        deny(IS_LOCKED),       deny(IN_SWARM),   allow(),         deny(LEAVES_LOCKED),   allow()),
  /** A node that stopped with an error, which {@code docker info} shows. */
  FAILED(        deny(NOT_IN_SWARM),    deny(IN_SWARM),   allow(),         allow(),              deny(NOT_IN_SWARM));

  private final Optional<SwarmRefusal> query;
  private final Optional<SwarmRefusal> initOrJoin;
  private final Optional<SwarmRefusal> forcedInit;
  private final Optional<SwarmRefusal> leave;
  private final Optional<SwarmRefusal> unlock;

  NodeStateRules(Optional<SwarmRefusal> query, Optional<SwarmRefusal> initOrJoin, Optional<SwarmRefusal> forcedInit,
      Optional<SwarmRefusal> leave, Optional<SwarmRefusal> unlock) {
    this.query = query;
    this.initOrJoin = initOrJoin;
    this.forcedInit = forcedInit;
    this.leave = leave;
    this.unlock = unlock;
  }

  private static Optional<SwarmRefusal> deny(SwarmRefusal rejection) {
    return Optional.of(rejection);
  }

  private static Optional<SwarmRefusal> allow() {
    return Optional.empty();
  }

  static NodeStateRules of(Standing node) {
    return switch (node.state()) {
      case INACTIVE -> OUTSIDE;
      case LOCKED -> LOCKED;
      case ERROR -> FAILED;
      case PENDING, ACTIVE -> node.managers().isPresent() ? MANAGER : node.isManager() ? COMING_MANAGER : WORKER;
    };
  }

  /** For commands that need a manager: nodes, services, tokens and others. */
  Optional<SwarmRefusal> checkManagerCommand() {
    return query;
  }

  /** For {@code docker swarm init}. */
  Optional<SwarmRefusal> checkInit(boolean forceNewCluster) {
    return forceNewCluster ? forcedInit : initOrJoin;
  }

  Optional<SwarmRefusal> checkJoin() {
    return initOrJoin;
  }

  /** For {@code docker swarm leave}. Force overrides all rejections unless the node is not in a swarm. */
  Optional<SwarmRefusal> checkLeave(boolean force) {
    return leave.filter(rejection -> !force || rejection == NO_MEMBER);
  }

  Optional<SwarmRefusal> checkUnlock() {
    return unlock;
  }
}
