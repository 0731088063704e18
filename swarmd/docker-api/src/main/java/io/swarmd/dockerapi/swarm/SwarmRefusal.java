package io.swarmd.dockerapi.swarm;

import io.swarmd.dockerapi.http.Failure;

/** Errors of commands that a node's state does not allow, with the codes and texts of Docker Engine, as scripts match on them. */
public enum SwarmRefusal {
  NOT_IN_SWARM(503, Texts.NO_MANAGER + "Use \"docker swarm init\" or \"docker swarm join\" to connect this node to swarm "
      + "and try again."),
  IS_WORKER(503, Texts.NO_MANAGER + "Worker nodes can't be used to view or modify cluster state. Please run this command "
      + "on a manager node or promote the current node to a manager."),
  IS_PREPARED(503, Texts.NO_MANAGER + "Manager is being prepared or has trouble connecting to the cluster."),
  IS_LOCKED(503, "Swarm is encrypted and needs to be unlocked before it can be used. Please use \"docker swarm unlock\" to "
      + "unlock it."),
  IN_SWARM(503, "This node is already part of a swarm. Use \"docker swarm leave\" to leave this swarm and join another one."),
  STILL_JOINING(503, "Timeout was reached before node joined. The attempt to join the swarm will continue in the background. "
      + "Use the \"docker info\" command to see the current swarm status of your node."),
  NO_MEMBER(503, "This node is not part of a swarm"),
  LEAVES_LOCKED(503, "Swarm is encrypted and locked. Please unlock it first or use `--force` to ignore this message."),
  LEAVES_MANAGERS(503, "You are attempting to leave the swarm on a node that is participating as a manager. Doing so may lose "
      + "the consensus of your cluster. The only way to restore a swarm that has lost consensus is to reinitialize it with "
      + "`--force-new-cluster`. Use `--force` to suppress this message."),
  NOT_LOCKED(409, "swarm is not locked"),
  WRONG_KEY(401, "swarm could not be unlocked: invalid key provided");

  /** Common message prefixes. */
  private static final class Texts {
    static final String NO_MANAGER = "This node is not a swarm manager. ";
  }

  private final int status;
  private final String text;

  SwarmRefusal(int status, String text) {
    this.status = status;
    this.text = text;
  }

  public String text() {
    return text;
  }

  public Failure failure() {
    return new Failure(status, text);
  }
}
