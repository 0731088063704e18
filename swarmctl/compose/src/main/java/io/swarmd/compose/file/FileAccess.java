package io.swarmd.compose.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads files from disk, or from a test's fixtures. */
public interface FileAccess {

  /** The path that means standard input. */
  Path STANDARD_INPUT = Path.of("-");

  /** @throws NoSuchFileException if there is none */
  byte[] read(Path file) throws IOException;

  boolean isFile(Path path);

  /** Devices and pipes have no size, so the bytes are counted. */
  private static byte[] limited(InputStream content) throws IOException {
    int mebibytes = 16;
    byte[] bytes = content.readNBytes((mebibytes << 20) + 1);
    if (bytes.length > mebibytes << 20) {
      throw new IOException("it is larger than " + mebibytes + " MiB");
    }
    return bytes;
  }

  /** The local file system. */
  static FileAccess local() {
    return new FileAccess() {
      @Override
      public byte[] read(Path file) throws IOException {
        if (file.equals(STANDARD_INPUT)) {
          return limited(System.in);
        }
        try (InputStream content = Files.newInputStream(file)) {
          return limited(content);
        }
      }

      @Override
      public boolean isFile(Path path) {
        return Files.exists(path) && !Files.isDirectory(path);
      }
    };
  }
}
