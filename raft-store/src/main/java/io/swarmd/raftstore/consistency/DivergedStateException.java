package io.swarmd.raftstore.consistency;

import io.swarmd.identity.remote.KnownManager;
import java.io.IOException;

/** This manager's files are readable, but it is not the member that the majority knows: it has diverged, or was rolled back. */
public final class DivergedStateException extends IOException {
  private static final long serialVersionUID = 1;

  private final String leaderNodeId;
  private final String leaderAddress;

  public DivergedStateException(String message, String leaderNodeId, String leaderAddress) {
    super(message);
    this.leaderNodeId = leaderNodeId;
    this.leaderAddress = leaderAddress;
  }

  /** A rolled-back node may know no current manager but this one. */
  public KnownManager leader() {
    return new KnownManager(leaderNodeId, leaderAddress);
  }
}
