package io.swarmd.csi;

import io.swarmd.csi.DriverEndpoint.SharedDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds CSI plugins that run as separate programs or containers. Each listens at {@code NAME/csi.sock} in one directory, and
 * mounts volumes next to its socket. A container needs {@code NAME} at the same path, with shared mount propagation.
 */
public final class DriverDirectory implements DriverSource {

  private static final Logger log = LoggerFactory.getLogger(DriverDirectory.class);
  private static final String SOCKET = "csi.sock";

  private final Path directory;
  private final boolean isCreatedHere;
  private final WatchService changes;

  private DriverDirectory(Path directory, boolean isCreatedHere, WatchService changes) {
    this.directory = directory;
    this.isCreatedHere = isCreatedHere;
    this.changes = changes;
  }

  /**
   * Creates the directory if it does not exist.
   *
   * @throws IOException if the directory cannot be written or watched
   */
  public static DriverDirectory open(Path directory) throws IOException {
    Path absolute = directory.toAbsolutePath().normalize();
    boolean isNew = !Files.exists(absolute);
    Files.createDirectories(absolute, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    return new DriverDirectory(absolute, isNew, FileSystems.getDefault().newWatchService());
  }

  @Override
  public void watch(Consumer<List<DriverEndpoint>> found) {
    Thread.ofPlatform().name("storage-drivers").daemon().start(() -> {
      try {
        while (true) {
          // Watched before it is read, so that no change is missed.
          found.accept(drivers());
          WatchKey changed = changes.take();
          changed.pollEvents();
          changed.reset();
        }
      } catch (ClosedWatchServiceException closed) {
        log.debug("the directory {} is no longer watched", directory);
      } catch (IOException | UncheckedIOException unreadable) {
        log.warn("CSI plugins added to or removed from {} are not detected until swarmd restarts: {}", directory,
            unreadable.getMessage());
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    });
  }

  private List<DriverEndpoint> drivers() throws IOException {
    watch(directory);
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.sorted().filter(this::isDriver).map(DriverDirectory::endpoint).toList();
    }
  }

  private boolean isDriver(Path entry) {
    try {
      return Files.isDirectory(entry) && watch(entry) && Files.exists(entry.resolve(SOCKET));
    } catch (IOException unwatched) {
      throw new UncheckedIOException(unwatched);
    }
  }

  /** Returns false if the directory has just been removed. Watching one twice changes nothing. */
  private boolean watch(Path watched) throws IOException {
    try {
      watched.register(changes, StandardWatchEventKinds.ENTRY_CREATE, StandardWatchEventKinds.ENTRY_DELETE);
      return true;
    } catch (NoSuchFileException | NotDirectoryException gone) {
      return false;
    }
  }

  private static DriverEndpoint endpoint(Path driver) {
    return new DriverEndpoint(driver.getFileName().toString(), driver.resolve(SOCKET), same(driver.resolve("staged")),
        same(driver.resolve("published")));
  }

  private static SharedDirectory same(Path path) {
    return new SharedDirectory(path, path);
  }

  @Override
  public void close() {
    try {
      changes.close();
      if (isCreatedHere) {
        Files.deleteIfExists(directory);
      }
    } catch (IOException used) {
      log.debug("keeping the directory {}, which contains drivers", directory, used);
    }
  }
}
