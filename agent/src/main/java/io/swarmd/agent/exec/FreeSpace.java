package io.swarmd.agent.exec;

import io.swarmd.api.NodeDescription;
import io.swarmd.model.node.DiskLabels;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Reports the free disk space where tasks keep their files. The value is rounded to large steps, because every change is sent to
 * the managers.
 */
public final class FreeSpace {

  private static final int MIB = 20;
  private static final long GIB = 1024;
  /** In MiB. Below the first step, the node takes no new tasks. */
  private static final long[] STEPS =
      {16, 50, 100, 200, 500, GIB, 2 * GIB, 5 * GIB, 10 * GIB, 20 * GIB, 50 * GIB, 100 * GIB, 200 * GIB, 500 * GIB, 1000 * GIB};

  /** A property for tests, which must keep their images however full the disk of their machine is. */
  private static final String NEVER_NEARLY_FULL = "swarmd.disk.never-nearly-full";
  private static final int NEARLY_FULL = 85;
  private static final int MAX_USE_PERCENT = 95;
  private static final int USE_STEP = 5;
  private static final int USE_TOLERANCE = 2;

  /** The step last reported: -1 for none yet, 0 for a full disk. */
  private int reportedStep = -1;
  /** The share in use that was last reported, in percent; 0 for none. */
  private int reportedUse;

  /**
   * Adds the free space of a directory's disk to the description. Returns the description unchanged if the space cannot be read.
   */
  public NodeDescription addTo(NodeDescription node, Path directory) {
    return addTo(node, List.of(directory));
  }

  /** Reports the least free space among the directories, and the usage of the first one, which holds the images. */
  public NodeDescription addTo(NodeDescription node, List<Path> directories) {
    if (directories.isEmpty()) {
      return node;
    }
    try {
      FileStore disk = Files.getFileStore(directories.getFirst());
      long free = disk.getUsableSpace();
      // Directories on one disk must not take turns in the label.
      Path fullest = directories.getFirst();
      long least = free;
      for (Path directory : directories.stream().skip(1).filter(Files::exists).toList()) {
        FileStore other = Files.getFileStore(directory);
        if (!other.equals(disk) && other.getUsableSpace() < least) {
          fullest = directory;
          least = other.getUsableSpace();
        }
      }
      NodeDescription described = addTo(node, least, fullest.toString());
      return Boolean.getBoolean(NEVER_NEARLY_FULL) ? described
          : addUse(described, disk.getTotalSpace() - disk.getUnallocatedSpace(), free);
    } catch (IOException unseen) {
      return node;
    }
  }

  /** Counts as {@code df} does: what is reserved for root is neither used nor free. */
  synchronized NodeDescription addUse(NodeDescription node, long usedBytes, long freeBytes) {
    int percent = (int) Math.ceil(100.0 * usedBytes / Math.max(1, usedBytes + freeBytes));
    if (percent > reportedUse || percent < reportedUse - USE_TOLERANCE) {
      reportedUse = percent < NEARLY_FULL ? 0 : Math.min(MAX_USE_PERCENT, percent - percent % USE_STEP);
    }
    NodeDescription.Builder described = node.toBuilder();
    if (reportedUse > 0) {
      described.getEngineBuilder().putLabels(DiskLabels.USED, reportedUse + "%");
    }
    return described.build();
  }

  synchronized NodeDescription addTo(NodeDescription node, long freeBytes, String location) {
    long free = freeBytes >> MIB;
    if (reportedStep < 0 || isOutsideStep(free)) {
      reportedStep = step(free);
    }
    NodeDescription.Builder described = node.toBuilder();
    if (reportedStep == 0) {
      described.getEngineBuilder().putLabels(DiskLabels.FULL, "no space left at " + location);
    }
    described.getEngineBuilder().putLabels(DiskLabels.FREE, reportedStep == 0 ? "0" : text(STEPS[reportedStep - 1]));
    return described.build();
  }

  /** Allows a tolerance of a tenth around each step, so that small changes do not alter the reported value. */
  private boolean isOutsideStep(long free) {
    long low = reportedStep == 0 ? 0 : STEPS[reportedStep - 1];
    long high = reportedStep == STEPS.length ? Long.MAX_VALUE / 2 : STEPS[reportedStep];
    return free < low - low / 10 || free >= high + high / 10;
  }

  private static int step(long free) {
    int step = 0;
    while (step < STEPS.length && free >= STEPS[step]) {
      step++;
    }
    return step;
  }

  private static String text(long mib) {
    return mib < GIB ? mib + " MiB" : mib / GIB + " GiB";
  }
}
