package io.swarmd.identity.lock;

import io.swarmd.identity.IdentityException;

/** The manager's keys are encrypted, and the cluster's unlock key is missing or wrong. */
public final class LockedException extends IdentityException {

  public LockedException() {
    super("node is locked, and needs a valid unlock key");
  }
}
