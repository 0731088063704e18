package io.swarmd.agent.docker.capture;

import io.swarmd.agent.system.ProgramOutput;
import io.swarmd.agent.system.SystemCalls;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reads the entries of a tree that containers may change meanwhile. */
final class SourceFiles {

  private SourceFiles() {}

  /** Opens only the listed file. Its path may lead to a pipe, a device or a file of the host by now. */
  static FileChannel open(RawPath path, FileEntry listed) throws IOException {
    int descriptor = SystemCalls.pin(path.toBytes());
    try {
      Path pinned = Path.of("/proc/self/fd/" + descriptor);
      Map<String, Object> found = Files.readAttributes(pinned, "unix:dev,ino,isRegularFile");
      String inode = Long.toUnsignedString((Long) found.get("dev")) + "-" + Long.toUnsignedString((Long) found.get("ino"));
      if (!inode.equals(listed.inode()) || !(Boolean) found.get("isRegularFile")) {
        throw new IOException(path.toPath() + " was replaced while it was copied");
      }
      return FileChannel.open(pinned);
    } finally {
      SystemCalls.close(descriptor);
    }
  }

  /** Copies a link, a pipe or a device. Java's own copy would read from the last two. */
  static void copySpecial(RawPath path, FileEntry listed, Path copy) throws IOException {
    Files.deleteIfExists(copy);
    if (listed.isLink()) {
      Files.createSymbolicLink(copy, Files.readSymbolicLink(path.toPath()));
      return;
    }
    List<String> command = new ArrayList<>(List.of("mknod", copy.toString(), Character.toString(listed.type())));
    if (!listed.isPipe()) {
      long device = (Long) Files.getAttribute(path.toPath(), "unix:rdev", LinkOption.NOFOLLOW_LINKS);
      command.addAll(List.of(Long.toString(major(device)), Long.toString(minor(device))));
    }
    if (ProgramOutput.of(command).isEmpty()) {
      throw new IOException("cannot copy the special file " + path.toPath());
    }
  }

  private static long major(long device) {
    return (device >> 8) & 0xfff;
  }

  private static long minor(long device) {
    return (device & 0xff) | ((device >> 12) & 0xfff00);
  }
}
