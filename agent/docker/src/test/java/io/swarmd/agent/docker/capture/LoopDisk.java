package io.swarmd.agent.docker.capture;

import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.nio.file.Path;

/** A file system of a test's own, in a file. */
record LoopDisk(Path path) implements AutoCloseable {

  /** @param kind as {@code mkfs} names it */
  static LoopDisk create(Path directory, String kind, int mebibytes) throws IOException {
    Tools.need(Tools.ROOT, "mkfs." + kind);
    String blocks = kind.equals("ext4") ? "-b 4096" : "";
    Trees.shell(directory, "truncate -s %dM disk.img; mkfs.%s -q %s disk.img; mkdir disk; mount -o loop disk.img disk"
        .formatted(mebibytes, kind, blocks));
    return new LoopDisk(directory.resolve("disk"));
  }

  /** Lazily, as a mapping of a file lasts until it is collected. */
  @Override
  public void close() throws IOException {
    Trees.shell(path.getParent(), "umount --lazy disk");
  }
}
