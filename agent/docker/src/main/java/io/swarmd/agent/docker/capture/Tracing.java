package io.swarmd.agent.docker.capture;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarmd.agent.system.ProgramOutput;
import io.swarmd.identity.file.Directories;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.model.text.VisibleText;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a node's traces of writes when a copy first needs them, and knows when not to trust them. Thread-safe. */
final class Tracing implements Closeable {

  private static final Logger log = LoggerFactory.getLogger(Tracing.class);

  private static final Path INSTANCES = Path.of("/sys/kernel/tracing/instances");
  private static final String PREFIX = "swarmd-";

  private final Path offFile;
  private final WriteTrace.Settings settings;
  /** By device; empty for one that cannot be traced. */
  private final Map<Long, Optional<WriteTrace>> traces = new HashMap<>();

  /** @param offFile exists while tracing is turned off, and says why */
  Tracing(Path offFile, WriteTrace.Settings settings) {
    this.offFile = offFile;
    this.settings = settings;
  }

  /** The trace of the disk that has this file or directory. A new one tests itself first. */
  synchronized Optional<WriteTrace> of(Path data) throws IOException {
    if (Files.exists(offFile)) {
      return Optional.empty();
    }
    long device = (Long) Files.getAttribute(data, "unix:dev");
    traces.values().removeIf(trace -> trace.filter(WriteTrace::isClosed).isPresent());
    return traces.computeIfAbsent(device, _ -> start(data));
  }

  private Optional<WriteTrace> start(Path data) {
    Optional<WriteTrace> trace = Optional.empty();
    try {
      TracedDisk disk = TracedDisk.of(data);
      trace = Optional.of(new WriteTrace(newInstance(), disk, settings));
      trace.get().test(Files.isDirectory(data) ? data : data.getParent());
      return trace;
    } catch (IOException | RuntimeException failure) {
      trace.ifPresent(WriteTrace::close);
      log.info("backups compare whole files on the disk of {}: {}", data, failure.getMessage());
      return Optional.empty();
    }
  }

  /** Also removes those of processes that have died. The kernel refuses that for one in use. */
  private static Path newInstance() throws IOException {
    List<String> mount = List.of("mount", "-t", "tracefs", "tracefs", INSTANCES.getParent().toString());
    if (!Files.isDirectory(INSTANCES) && ProgramOutput.of(mount).isEmpty()) {
      throw new IOException("tracefs cannot be mounted");
    }
    for (Path instance : Directories.children(INSTANCES)) {
      if (instance.getFileName().toString().startsWith(PREFIX) && instance.toFile().delete()) {
        log.debug("removed the trace {}", instance);
      }
    }
    return INSTANCES.resolve(PREFIX + UUID.randomUUID());
  }

  /** Lasts until somebody deletes the file. */
  synchronized void turnOff(String file) throws IOException {
    String problem = "tracing has missed a change to " + VisibleText.value(file) + ", so backups on its node compare whole "
        + "files, and those of the last day may be damaged. Report this; to trace again, delete " + offFile;
    log.warn("tracing of changed blocks is turned off, as it has missed a change to {}", VisibleText.value(file));
    DurableFile.write(offFile, problem.getBytes(UTF_8), DurableFile.PRIVATE);
    close();
  }

  /** Empty unless it is turned off. */
  String problem() throws IOException {
    return Files.exists(offFile) ? Files.readString(offFile) : "";
  }

  /** Call this between rounds. A disk that could not be traced gets another chance too. */
  synchronized void closeUnused() {
    traces.values().stream().flatMap(Optional::stream).filter(trace -> !trace.isInUse()).forEach(WriteTrace::close);
    traces.values().removeIf(trace -> trace.map(WriteTrace::isClosed).orElse(true));
  }

  @Override
  public synchronized void close() {
    traces.values().forEach(trace -> trace.ifPresent(WriteTrace::close));
    traces.clear();
  }
}
