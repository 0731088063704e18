package io.swarmd.agent.exec;

import java.nio.file.Path;

/**
 * A cluster volume that is mounted on this node.
 *
 * @param path a directory, or a device
 */
public record MountedVolume(Path path, boolean isDevice) {}
