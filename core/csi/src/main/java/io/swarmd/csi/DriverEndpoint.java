package io.swarmd.csi;

import java.nio.file.Path;

/**
 * The socket of a CSI plugin, and the directories where it mounts volumes.
 *
 * @param name as users type it
 * @param staging parent of the directories in which volumes are staged
 * @param published parent of the directories that tasks use
 */
public record DriverEndpoint(String name, Path socket, SharedDirectory staging, SharedDirectory published) {

  /**
   * A directory that the plugin and this node both see.
   *
   * @param driver its path for the plugin, which may have a file system of its own
   * @param node its path for all others
   */
  public record SharedDirectory(Path driver, Path node) {

    SharedDirectory resolve(String name) {
      return new SharedDirectory(driver.resolve(name), node.resolve(name));
    }
  }
}
