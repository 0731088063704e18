package io.swarmd.agent.docker.data;

import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.digest.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Remembers the disks that hold the directories of tasks, because a disk that is not mounted leaves an empty directory. */
public final class MountedDisks {
  private static final Logger log = LoggerFactory.getLogger(MountedDisks.class);
  private static final int NAME_LENGTH = 16;

  private final Path records;

  /** @param records gets a file for each directory outside the root file system, with its mount point */
  public MountedDisks(Path records) {
    this.records = records;
  }

  /**
   * Blocks.
   *
   * @throws TemporaryFailure while a directory is empty, and the disk that it was on is missing
   */
  public void beforeStart(Task task) {
    ServiceSpec service = ServiceSpec.newBuilder().setAnnotations(task.getServiceAnnotations()).build();
    for (Mount mount : task.getSpec().getContainer().getMountsList()) {
      if (mount.getType() == Mount.Type.BIND && VolumeNames.holdsData(mount, service)) {
        try {
          check(Path.of(mount.getSource()), HostPathProbe.ofThisMachine());
        } catch (IOException | UncheckedIOException | InvalidPathException unknown) {
          log.debug("cannot check the disk of {}", mount.getSource(), unknown);
        }
      }
    }
  }

  /** @throws IOException while a directory is empty, and the disk that it was on is missing */
  void requireMounted(Path directory) throws IOException {
    try {
      check(directory, HostPathProbe.ofThisMachine());
    } catch (TemporaryFailure missing) {
      throw new IOException(missing.getMessage(), missing);
    }
  }

  void check(Path directory, HostPathProbe machine) throws IOException {
    Path record = records.resolve(Sha256.hex(directory.toString()).substring(0, NAME_LENGTH));
    String previous = Files.exists(record) ? Files.readString(record) : "/";
    boolean exists = Files.exists(directory);
    Path real = exists ? directory.toRealPath() : directory;
    boolean isMounted = machine.mountPoint(Path.of(previous)).equals(previous);
    if (!isMounted && !(exists && HostPathProbe.hasFiles(real))) {
      throw TemporaryFailure.wrongData(directory + " is empty, and " + previous + " is no longer mounted: mount it, or delete "
          + record + " to start without it");
    }
    String current = machine.mountPoint(real);
    if (!current.equals(previous)) {
      save(record, current);
    }
  }

  private synchronized void save(Path record, String mountPoint) throws IOException {
    Files.createDirectories(records);
    DurableFile.write(record, mountPoint.getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE);
  }
}
