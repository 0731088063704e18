package io.swarmd.agent.docker.capture;

import io.swarmd.agent.system.OpenFile;
import io.swarmd.agent.system.SystemCalls;
import io.swarmd.http.Closeables;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** A regular file of a tree that containers may change meanwhile. For one thread. */
final class SourceFile implements Closeable {

  private final int descriptor;
  private final long device;
  private final long inode;
  private Optional<FileChannel> buffered = Optional.empty();
  private Optional<OpenFile> direct = Optional.empty();

  /** Opens only the listed file. Its path may lead to a pipe, a device or a file of the host by now. */
  SourceFile(RawPath path, FileEntry listed) throws IOException {
    this.descriptor = SystemCalls.pin(path.toBytes());
    try {
      Map<String, Object> found = Files.readAttributes(path(), "unix:dev,ino,isRegularFile");
      this.device = (Long) found.get("dev");
      this.inode = (Long) found.get("ino");
      if (!listed.hasInode(device, inode) || !(Boolean) found.get("isRegularFile")) {
        throw new IOException(path.toPath() + " was replaced while it was copied");
      }
    } catch (IOException failure) {
      SystemCalls.close(descriptor);
      throw failure;
    }
  }

  /** Leads to this very file. */
  Path path() {
    return Path.of("/proc/self/fd/" + descriptor);
  }

  long device() {
    return device;
  }

  long inode() {
    return inode;
  }

  FileChannel channel() throws IOException {
    if (buffered.isEmpty()) {
      buffered = Optional.of(FileChannel.open(path()));
    }
    return buffered.get();
  }

  /** Reads what the disk has, in whole blocks. */
  OpenFile direct() throws IOException {
    if (direct.isEmpty()) {
      direct = Optional.of(OpenFile.direct(path()));
    }
    return direct.get();
  }

  @Override
  public void close() {
    buffered.ifPresent(Closeables::closeQuietly);
    direct.ifPresent(OpenFile::close);
    SystemCalls.close(descriptor);
  }
}
