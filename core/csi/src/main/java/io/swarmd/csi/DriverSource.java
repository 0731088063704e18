package io.swarmd.csi;

import java.util.List;
import java.util.function.Consumer;

/** Finds storage drivers of one kind on this node. */
public interface DriverSource extends AutoCloseable {

  /**
   * Starts to look for drivers. Called once.
   *
   * @param found receives all drivers: soon after the start, and then after every change, also when a driver was only started
   *     again
   */
  void watch(Consumer<List<DriverPlace>> found);

  @Override
  void close();
}
