package io.swarmd.store.local;

import io.swarmd.store.StateDigest;

/**
 * The digests of the entries sent since the head last started from the committed state, each entry built on the one before. The
 * next entry names the last digest before any of them is committed. Used on the proposer's loop only.
 */
final class DigestChain {

  private StateDigest tip;

  DigestChain(StateDigest committed) {
    this.tip = committed;
  }

  StateDigest tip() {
    return tip;
  }

  /** Appends these entry bytes to the chain. */
  void extend(byte[] entry) {
    tip = tip.after(entry);
  }
}
