package io.swarmd.restic;

import java.io.OutputStream;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads what {@code restic backup} prints: its progress, and in the end the id of the snapshot. */
final class BackupOutput extends OutputStream {

  private static final Pattern SAVED = Pattern.compile("snapshot (\\p{XDigit}+) saved");
  private static final Pattern STATUS = Pattern.compile("\\[[\\d:]+] (\\d+)\\.\\d+% .*, total \\d+ files ([\\d.]+ \\w+),.*");
  private static final int MAX_LINE_LENGTH = 200;

  private final Consumer<String> progress;
  private final StringBuilder line = new StringBuilder();
  private Optional<String> snapshot = Optional.empty();

  BackupOutput(Consumer<String> progress) {
    this.progress = progress;
  }

  Optional<String> snapshot() {
    return snapshot;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    for (int at = offset; at < offset + length; at++) {
      write(bytes[at]);
    }
  }

  @Override
  public void write(int next) {
    if (next != '\n') {
      if (line.length() < MAX_LINE_LENGTH) {
        line.append((char) next);
      }
      return;
    }
    Matcher saved = SAVED.matcher(line);
    Matcher status = STATUS.matcher(line);
    if (saved.matches()) {
      snapshot = Optional.of(saved.group(1));
    } else if (status.matches()) {
      progress.accept(status.group(1) + "% of " + status.group(2));
    }
    line.setLength(0);
  }
}
