package io.swarmd.agent.docker.capture;

import io.swarmd.agent.system.OpenFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the changed blocks of large files by the trace of their disk, and leaves all other files to the comparison. */
final class TracedChanges implements ChangeFinder {

  private static final Logger log = LoggerFactory.getLogger(TracedChanges.class);

  private static final long MIN_BUSY_BYTES = 1 << 20;

  /** The first write to such a file must not cost a comparison in the pause. */
  private static final long MIN_IDLE_BYTES = 16 << 20;

  /** Limits the memory for layouts. */
  private static final int MAX_FILES = 1000;

  private record Watched(WriteTrace trace, WriteTrace.Watch watch) {}

  private final Tracing tracing;
  private final Path source;
  /** By path, the one that was read longest ago first. */
  private final SequencedMap<String, Watched> files = new LinkedHashMap<>();

  TracedChanges(Tracing tracing, Path source) {
    this.tracing = tracing;
    this.source = source;
  }

  @Override
  public synchronized Changes find(String path, SourceFile file, boolean isBusy) throws IOException {
    long minimum = isBusy || files.containsKey(path) ? MIN_BUSY_BYTES : MIN_IDLE_BYTES;
    boolean isWorthIt = file.channel().size() >= minimum && Files.getAttribute(source, "unix:dev").equals(file.device());
    Optional<WriteTrace> trace = isWorthIt ? tracing.of(source) : Optional.empty();
    if (trace.isPresent()) {
      try {
        return traced(path, file, trace.get());
      } catch (IOException untraceable) {
        log.debug("{} is compared as a whole", path, untraceable);
      }
    }
    forget(path);
    return COMPARISON.find(path, file, isBusy);
  }

  private Changes traced(String path, SourceFile file, WriteTrace trace) throws IOException {
    Optional<WriteTrace.Watch> before =
        Optional.ofNullable(files.get(path)).filter(known -> known.trace() == trace).map(Watched::watch);
    WriteTrace.Watch now;
    try (OpenFile open = OpenFile.of(file.path())) {
      now = trace.watch(open, file.inode(), before);
    }
    files.putLast(path, new Watched(trace, now));
    if (files.size() > MAX_FILES) {
      forget(files.firstEntry().getKey());
    }
    FileLayout layout = now.layout();
    return new Changes(layout.size(), layout.inFile(),
        before.flatMap(old -> old.changesUntil(now)).orElse(Blocks.all(layout.size())), true);
  }

  @Override
  public synchronized void forget(String path) {
    Optional.ofNullable(files.remove(path)).ifPresent(known -> known.trace().forget(known.watch()));
  }

  @Override
  public synchronized void forgetAll() {
    List.copyOf(files.keySet()).forEach(this::forget);
  }

  @Override
  public boolean isTracing() {
    try {
      return tracing.of(source).isPresent();
    } catch (IOException gone) {
      return false;
    }
  }

  @Override
  public void distrust(String file) throws IOException {
    tracing.turnOff(file);
  }
}
