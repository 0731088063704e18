package io.swarmd.agent.system;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices the next write in a directory. A watch ends with its first event, so a busy writer costs no more. Thread-safe. */
public final class FileWrites {

  private static final Logger log = LoggerFactory.getLogger(FileWrites.class);
  private static final Map<WatchKey, CompletableFuture<Void>> WATCHES = new HashMap<>();
  private static final Optional<WatchService> SERVICE = open();

  static {
    SERVICE.ifPresent(service -> Thread.ofVirtual().name("file-writes").start(() -> dispatch(service)));
  }

  private FileWrites() {}

  private static Optional<WatchService> open() {
    try {
      return Optional.of(FileSystems.getDefault().newWatchService());
    } catch (IOException limitReached) {
      log.debug("cannot watch files", limitReached);
      return Optional.empty();
    }
  }

  /**
   * Returns a future that completes when a file directly in the directory is written, or the directory is deleted. Empty if it
   * cannot be watched. Dependent actions must not block.
   */
  public static synchronized Optional<CompletableFuture<Void>> watch(Path directory) {
    if (SERVICE.isEmpty()) {
      return Optional.empty();
    }
    try {
      WatchKey key = directory.register(SERVICE.get(), StandardWatchEventKinds.ENTRY_MODIFY);
      return Optional.of(WATCHES.computeIfAbsent(key, _ -> new CompletableFuture<>()));
    } catch (IOException unwatchable) {
      log.debug("cannot watch {}", directory, unwatchable);
      return Optional.empty();
    }
  }

  private static void dispatch(WatchService service) {
    try {
      while (true) {
        end(service.take()).ifPresent(written -> written.complete(null));
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static synchronized Optional<CompletableFuture<Void>> end(WatchKey key) {
    key.cancel();
    return Optional.ofNullable(WATCHES.remove(key));
  }
}
