package io.swarmd.images;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Writes what is recorded about an image to the disk. A full disk or a power failure leaves the earlier content. */
final class RecordFile {
  private RecordFile() {}

  /** The temporary file is in the directory above, because every file beside the record is read as one. */
  static void replace(Path file, String text) throws IOException {
    Path temporary = Files.createTempFile(file.getParent().getParent(), ".record", "");
    try {
      sync(Files.writeString(temporary, text));
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      sync(file.getParent());
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  static void sync(Path fileOrDirectory) throws IOException {
    try (FileChannel channel = FileChannel.open(fileOrDirectory)) {
      channel.force(true);
    }
  }
}
