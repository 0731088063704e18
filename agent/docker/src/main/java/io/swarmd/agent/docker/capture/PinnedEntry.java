package io.swarmd.agent.docker.capture;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.swarmd.agent.system.SystemCalls;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;

/** A path to a listed entry that no link can redirect, for calls that do not follow its last part. For one thread. */
final class PinnedEntry implements Closeable {

  private final int directory;
  private final RawPath path;

  /** @throws IOException also if another file is at that path by now */
  PinnedEntry(RawPath original, FileEntry listed) throws IOException {
    int name = original.bytes().lastIndexOf('/') + 1;
    this.directory = SystemCalls.pin(new RawPath(original.bytes().substring(0, name)).toBytes());
    this.path = new RawPath("/proc/self/fd/" + directory).resolve(original.bytes().substring(name));
    try {
      Map<String, Object> found = Files.readAttributes(path.toPath(), "unix:dev,ino", NOFOLLOW_LINKS);
      if (!listed.hasInode((Long) found.get("dev"), (Long) found.get("ino"))) {
        throw new IOException(original.toPath() + " was replaced while it was copied");
      }
    } catch (IOException failure) {
      close();
      throw failure;
    }
  }

  RawPath path() {
    return path;
  }

  @Override
  public void close() {
    SystemCalls.close(directory);
  }
}
