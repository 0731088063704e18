package io.swarmd.images;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Writes what is recorded about an image, so that a full disk leaves the earlier content. */
final class RecordFile {
  private RecordFile() {}

  /** The temporary file is in the directory above, because every file beside the record is read as one. */
  static void replace(Path file, String text) throws IOException {
    Path temporary = Files.createTempFile(file.getParent().getParent(), ".record", "");
    try {
      Files.move(Files.writeString(temporary, text), file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }
}
