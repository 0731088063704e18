package io.swarmd.controlapi.forward;

import io.swarmd.store.group.ManagerGroup.Member;

/** The manager that answers a call. */
sealed interface Target {

  /** This manager is the leader. */
  record Here() implements Target {}

  /** Another manager is the leader. */
  record There(Member leader) implements Target {}
}
