package io.swarmd.csi;

import java.util.List;
import java.util.function.Consumer;

/** Finds CSI plugins of one kind on this node. */
public interface DriverSource extends AutoCloseable {

  /**
   * Starts plugin discovery. Called once.
   *
   * @param found receives all plugins: soon after the start, and then after every change, including a plugin restart
   */
  void watch(Consumer<List<DriverEndpoint>> found);

  @Override
  void close();
}
