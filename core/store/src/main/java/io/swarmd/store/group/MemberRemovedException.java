package io.swarmd.store.group;

import java.io.IOException;

/** This manager was removed from the cluster; one of the current members reported it (identity sheet, 13.8). */
public final class MemberRemovedException extends IOException {

  private static final long serialVersionUID = 1;

  public MemberRemovedException() {
    super("raft: member was removed from the cluster");
  }
}
