package io.swarmd.faults.fault;

import io.swarmd.faults.cluster.ManagerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** What happens to all files of one kind while their manager is stopped. */
public enum Damage {
  BIT_FLIP, TRUNCATION, DELETION,
  /** To the manager's {@link ManagerProcess#saveState saved state}. */
  ROLLBACK;

  /** Returns how many such files there were. */
  public int inflict(ManagerProcess victim, StoreFile kind, RandomGenerator random) {
    Path state = victim.stateDirectory();
    try {
      List<Path> files = kind.in(state);
      for (Path file : files) {
        damage(state.resolve(file), random);
      }
      if (kind == StoreFile.WHOLE_STORE && this == DELETION) {
        try (Stream<Path> directories = Files.walk(state.resolve("raft"))) {
          directories.sorted(Comparator.reverseOrder()).forEach(directory -> directory.toFile().delete());
        }
      }
      if (this == ROLLBACK) {
        for (Path file : kind.in(victim.savedState())) {
          Files.createDirectories(state.resolve(file).getParent());
          Files.copy(victim.savedState().resolve(file), state.resolve(file));
        }
      }
      return files.size();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private void damage(Path file, RandomGenerator random) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    // Most of an open segment is padding.
    int used = bytes.length;
    while (used > 0 && bytes[used - 1] == 0) {
      used--;
    }
    if (this == DELETION || this == ROLLBACK) {
      Files.delete(file);
    } else if (used > 0 && this == TRUNCATION) {
      Files.write(file, Arrays.copyOf(bytes, random.nextInt(used)));
    } else if (used > 0) {
      bytes[random.nextInt(used)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
      Files.write(file, bytes);
    }
  }
}
