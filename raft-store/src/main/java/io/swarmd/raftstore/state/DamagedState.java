package io.swarmd.raftstore.state;

import java.io.IOException;
import java.nio.file.Path;

/** A file on this manager's disk is damaged or missing. The message is one line: the file, and what is wrong with it. */
public final class DamagedState extends IOException {
  public DamagedState(Path file, String what) {
    this(file, what, null);
  }

  public DamagedState(Path file, String what, Throwable cause) {
    super(file + " is damaged: " + what, cause);
  }
}
