package io.swarmd.swarmd.node;

import com.sun.security.auth.module.UnixSystem;
import io.swarmd.agent.exec.FreeSpace;
import io.swarmd.api.NodeDescription;
import io.swarmd.identity.file.DamagedFiles;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.model.status.DamagedFileRules;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Measures the disk of the state directory, which need not be the one that the executor measures. Thread-safe. */
final class StateDisk {

  /** Opening a database writes new files, and with less room it would soon fail again. */
  private static final long MIN_REOPEN_BYTES = 32L << 20;
  private static final int MAX_NAMES = 5;

  private final FreeSpace space = new FreeSpace();
  private final Path directory;

  StateDisk(Path directory) {
    this.directory = directory;
  }

  /** Whether it is worth opening a failed database again. Root can also use the blocks that the file system reserves. */
  boolean hasRoom() {
    File disk = directory.toFile();
    long free = new UnixSystem().getUid() == 0 ? disk.getFreeSpace() : disk.getUsableSpace();
    return free >= MIN_REOPEN_BYTES && canCreateFile();
  }

  /** A disk with free space may have no inodes left, or be read-only. */
  private boolean canCreateFile() {
    try {
      Files.delete(Files.createTempFile(directory, ".probe", ""));
      return true;
    } catch (IOException refused) {
      return false;
    }
  }

  /** The engine labels that report a filling or full disk, and damaged files. */
  Map<String, String> labels() {
    NodeDescription measured = space.addTo(NodeDescription.getDefaultInstance(), directory);
    Map<String, String> labels = new HashMap<>();
    DiskLabels.full(measured).ifPresent(reason -> labels.put(DiskLabels.FULL, reason));
    Optional.ofNullable(measured.getEngine().getLabelsMap().get(DiskLabels.USED))
        .ifPresent(used -> labels.put(DiskLabels.STATE_USED, used));
    List<String> damaged = new DamagedFiles(directory).names();
    if (!damaged.isEmpty()) {
      labels.put(DamagedFileRules.LABEL, damaged.stream().limit(MAX_NAMES).collect(Collectors.joining(", ")));
    }
    return labels;
  }
}
