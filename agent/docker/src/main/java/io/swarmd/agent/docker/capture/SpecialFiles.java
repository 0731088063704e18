package io.swarmd.agent.docker.capture;

import io.swarmd.agent.system.ProgramOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Copies links, pipes and devices. */
final class SpecialFiles {

  private SpecialFiles() {}

  /** Java's own copy would read from a pipe or a device. */
  static void copy(RawPath path, FileEntry listed, Path copy) throws IOException {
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

  static long major(long device) {
    return (device >> 8) & 0xfff;
  }

  static long minor(long device) {
    return (device & 0xff) | ((device >> 12) & 0xfff00);
  }
}
