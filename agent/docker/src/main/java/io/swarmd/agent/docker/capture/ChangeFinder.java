package io.swarmd.agent.docker.capture;

import java.io.IOException;
import org.roaringbitmap.RoaringBitmap;

/** Says which blocks of a file may differ from its copy. For one kept copy, and one pass at a time. */
interface ChangeFinder {

  /**
   * @param data the blocks that are not holes
   * @param candidates the blocks to compare
   * @param isTraced whether they were found by tracing, and so have to be read from the disk
   */
  record Changes(long size, RoaringBitmap data, RoaringBitmap candidates, boolean isTraced) {}

  /** Works on every file system: all blocks are candidates. */
  ChangeFinder COMPARISON = (_, file, _) -> {
    long size = file.channel().size();
    return new Changes(size, Blocks.withData(file.path(), size), Blocks.all(size), false);
  };

  /**
   * The caller has to bring the copy up to date with the result, or else call {@link #forget}.
   *
   * @param isBusy whether the file has changed since it was first copied
   */
  Changes find(String path, SourceFile file, boolean isBusy) throws IOException;

  /** The copy no longer has what was read at this path. */
  default void forget(String path) {}

  default void forgetAll() {}

  /** Whether the work of a pause follows from what was written, and not from the size of the files. */
  default boolean isTracing() {
    return false;
  }

  /** A comparison has found a change that this finder had missed. */
  default void distrust(String file) throws IOException {}
}
