package io.swarmd.agent.docker.data;

import io.swarmd.agent.access.TaskConnection;
import io.swarmd.model.backup.VolumeBackup;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Forwards a dump command's stdout and keeps the tail of its stderr. */
final class DumpOutput implements TaskConnection.Listener {

  private static final int MAX_ERROR_LENGTH = 300;

  private final OutputStream into;
  private final StringBuilder errors = new StringBuilder();
  private long size;

  DumpOutput(OutputStream into) {
    this.into = into;
  }

  /** Returns the size of the dump. */
  long read(TaskConnection command, List<String> words) throws IOException {
    try {
      int exitCode = command.listen(this).orElse(-1);
      if (exitCode != 0) {
        throw new IOException(VolumeBackup.dumpFailure(words, exitCode, errors.toString()));
      }
      if (size == 0) {
        throw new IOException("the dump command printed nothing: it has to write to standard output");
      }
      return size;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("its node is stopping", interrupted);
    }
  }

  @Override
  public void output(byte[] bytes, int length) throws IOException {
    size += length;
    into.write(bytes, 0, length);
  }

  @Override
  public void errorOutput(byte[] bytes, int length) {
    errors.append(new String(bytes, 0, length, StandardCharsets.UTF_8))
        .delete(0, Math.max(0, errors.length() - MAX_ERROR_LENGTH));
  }
}
