package io.swarmd.orchestrator.work;

/** Why to check a slot. Reasons are handled in this order. */
public enum Reason {
  /** A task may have failed or lost its node, or the service was deleted. */
  CHECK,
  /** A delayed start of a task is due. */
  START,
  /** The node of a global service's slot changed. */
  NODE,
  /** The slot's next update step is due. */
  UPDATE,
  /** A task moves to another node. For the slot {@link Worklist#whole}: check whether tasks should move. */
  MOVE,
  /** The update status of the service has to be written. The slot is {@link Worklist#whole}. */
  STATUS
}
