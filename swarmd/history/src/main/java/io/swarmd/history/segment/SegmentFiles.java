package io.swarmd.history.segment;

import java.io.IOException;
import java.util.Map;

/** Where a manager keeps its history. Thread-safe. */
public interface SegmentFiles {

  /** By file name. */
  Map<String, Long> sizes() throws IOException;

  /** Returns fewer bytes at the end of the file. */
  byte[] read(String name, long offset, int maxBytes) throws IOException;

  /** Fails unless the file ends at the offset. After a failure, it may have the first part of the data. */
  void append(String name, long offset, byte[] data) throws IOException;

  void delete(String name) throws IOException;
}
