package io.swarmd.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.agent.exec.TaskDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The log, writable layer and local volumes of a task's container. */
record ContainerDisk(String container, String taskId, DockerExecutorContext context) implements TaskDisk {

  /** A volume with more files is reported too small. */
  private static final int MAX_FILES = 200_000;

  @Override
  public CompletableFuture<Size> measure(Predicate<String> includesVolume) {
    return CompletableFuture.supplyAsync(() -> find()
        .map(found -> size(context.engine().json("/containers/" + found.id() + "/json?size=1"), includesVolume))
        .orElse(Size.NONE), context.threads());
  }

  private Optional<Container> find() {
    return Container.find(context.engine(), container).filter(found -> found.isOfTask(taskId));
  }

  private Size size(JsonNode inspected, Predicate<String> includesVolume) {
    // The driver "local" reports no path. Docker keeps all logs beside the container's hostname file.
    long logs = Stream.of("LogPath", "HostnamePath").map(field -> inspected.path(field).asText())
        .filter(path -> path.contains(inspected.path("Id").asText())).limit(1)
        .mapToLong(path -> bytesIn(Path.of(path).getParent())).sum();
    JsonNode logging = inspected.at("/HostConfig/LogConfig");
    boolean isUnbounded = logging.path("Type").asText().equals("json-file") && !logging.path("Config").has("max-size");
    long volumes = inspected.path("Mounts").valueStream().filter(mount -> mount.path("Driver").asText().equals("local"))
        .map(mount -> mount.path("Name").asText()).filter(includesVolume).map(name -> context.engine().json("/volumes/" + name))
        .filter(volume -> !volume.path("Options").has("device"))
        .mapToLong(volume -> bytesIn(Path.of(volume.path("Mountpoint").asText()))).sum();
    return new Size(logs + Math.max(0, inspected.path("SizeRw").asLong()), isUnbounded ? logs : 0, volumes);
  }

  private long bytesIn(Path directory) {
    if (!context.engine().isOnThisMachine() || !directory.isAbsolute()) {
      return 0;
    }
    LongSummaryStatistics sizes = new LongSummaryStatistics();
    try {
      Files.walkFileTree(directory, new SimpleFileVisitor<>() {
        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
          sizes.accept(attributes.size());
          return sizes.getCount() < MAX_FILES ? FileVisitResult.CONTINUE : FileVisitResult.TERMINATE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException deleted) {
          return FileVisitResult.CONTINUE;
        }
      });
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    return sizes.getSum();
  }

  /** Anonymous volumes stay too: they may hold the only copy of some data. */
  @Override
  public CompletableFuture<Void> discard() {
    return CompletableFuture.runAsync(() -> find().filter(Container::hasEnded)
        .ifPresent(found -> context.engine().tryRemove(client -> client.removeContainerCmd(found.id()).exec())),
        context.threads());
  }
}
