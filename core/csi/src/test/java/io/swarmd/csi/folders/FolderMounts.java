package io.swarmd.csi.folders;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Mounts left behind by test drivers. */
public final class FolderMounts {

  private FolderMounts() {}

  /** Unmounts everything below a directory, the latest first. */
  public static void removeBelow(Path directory) throws IOException, InterruptedException {
    List<String> left = Files.readAllLines(Path.of("/proc/self/mountinfo")).stream().map(line -> line.split(" ")[4])
        .filter(mounted -> mounted.startsWith(directory + "/")).toList();
    for (String mounted : left.reversed()) {
      FolderStore.run("umount", "--lazy", mounted);
    }
  }
}
