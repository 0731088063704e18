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
enum NodeAnswers {
  //             managers are asked   init, join      forced init     leave                unlock
  OUTSIDE(       no(NOT_IN_SWARM),    goes(),         goes(),         no(NO_MEMBER),       no(NOT_IN_SWARM)),
  /** Includes a node that is joining and does not know its role yet. */
  WORKER(        no(IS_WORKER),       no(IN_SWARM),   no(IS_WORKER),  goes(),              no(IS_WORKER)),
  /** A manager that is starting, or was just promoted, and cannot serve requests yet. */
  COMING_MANAGER(no(IS_PREPARED),     no(IN_SWARM),   goes(),         no(LEAVES_MANAGERS), no(IS_PREPARED)),
  /** With or without a leader. The daemon decides whether it may leave, by counting the other managers. */
  MANAGER(       goes(),              no(IN_SWARM),   goes(),         goes(),              no(NOT_LOCKED)),
  LOCKED(        no(IS_LOCKED),       no(IN_SWARM),   goes(),         no(LEAVES_LOCKED),   goes()),
  /** A node that stopped with an error, which {@code docker info} shows. */
  FAILED(        no(NOT_IN_SWARM),    no(IN_SWARM),   goes(),         goes(),              no(NOT_IN_SWARM));

  private final Optional<SwarmRefusal> ask;
  private final Optional<SwarmRefusal> enter;
  private final Optional<SwarmRefusal> begin;
  private final Optional<SwarmRefusal> leave;
  private final Optional<SwarmRefusal> unlock;

  NodeAnswers(Optional<SwarmRefusal> ask, Optional<SwarmRefusal> enter, Optional<SwarmRefusal> begin,
      Optional<SwarmRefusal> leave, Optional<SwarmRefusal> unlock) {
    this.ask = ask;
    this.enter = enter;
    this.begin = begin;
    this.leave = leave;
    this.unlock = unlock;
  }

  private static Optional<SwarmRefusal> no(SwarmRefusal refusal) {
    return Optional.of(refusal);
  }

  private static Optional<SwarmRefusal> goes() {
    return Optional.empty();
  }

  static NodeAnswers of(Standing node) {
    return switch (node.state()) {
      case INACTIVE -> OUTSIDE;
      case LOCKED -> LOCKED;
      case ERROR -> FAILED;
      case PENDING, ACTIVE -> node.managers().isPresent() ? MANAGER : node.isManager() ? COMING_MANAGER : WORKER;
    };
  }

  /** For commands that need a manager: nodes, services, tokens and others. */
  Optional<SwarmRefusal> toManagers() {
    return ask;
  }

  /** For {@code docker swarm init}. */
  Optional<SwarmRefusal> toInit(boolean forceNewCluster) {
    return forceNewCluster ? begin : enter;
  }

  Optional<SwarmRefusal> toJoin() {
    return enter;
  }

  /** For {@code docker swarm leave}. Force overrides all rejections unless the node is not in a swarm. */
  Optional<SwarmRefusal> toLeave(boolean force) {
    return leave.filter(refusal -> !force || refusal == NO_MEMBER);
  }

  Optional<SwarmRefusal> toUnlock() {
    return unlock;
  }
}
