package io.swarmd.agent.docker.capture;

import com.google.common.util.concurrent.Futures;
import io.swarmd.identity.file.Directories;
import io.swarmd.restic.Cancellation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;

/** A source with a writer, and its kept copy, on a disk of their own. */
final class TracedRounds implements AutoCloseable {

  private final LoopDisk disk;
  private final Path source;
  private final Cancellation cancellation = new Cancellation();
  final KeptCopies copies;
  final SeededWriter writer;
  private boolean isTraced;

  TracedRounds(Path directory, String fileSystem, WriteTrace.Settings settings) throws IOException {
    disk = LoopDisk.create(directory, fileSystem, 400);
    source = Files.createDirectory(disk.path().resolve("source"));
    copies = new KeptCopies(disk.path().resolve("node"), settings);
    writer = new SeededWriter(source, 1);
  }

  /** Whether the last round has used the trace. */
  boolean isTraced() {
    return isTraced;
  }

  /** Runs a round while the files are at rest, and returns those that differ from their copies. */
  List<String> runAtRest() throws IOException {
    return run(0);
  }

  /** The same with writes before the round, during its live pass and after it. */
  List<String> run(int writes) throws IOException {
    change(writes);
    try (Round round = copies.beginRound(cancellation)) {
      FileCapture capture = round.add("data", source);
      FutureTask<Boolean> meanwhile = new FutureTask<>(() -> change(writes));
      Thread.ofPlatform().start(meanwhile);
      capture.livePass(cancellation);
      Futures.getUnchecked(meanwhile);
      change(writes);
      capture.lastPass(cancellation);
      round.commit(cancellation);
      isTraced = capture.isTraced();
    }
    List<String> differing = new ArrayList<>();
    for (String file : SeededWriter.FILES) {
      if (Files.mismatch(source.resolve(file), copies.of("data").data().resolve(file)) >= 0) {
        differing.add(file);
      }
    }
    return differing;
  }

  private boolean change(int writes) throws IOException {
    for (int count = 0; count < writes; count++) {
      writer.change();
    }
    return true;
  }

  /** Makes the kernel drop the events of this disk's writes without counting them, as if it had a way to write without any. */
  void hideWrites() throws IOException {
    String device = "dev == " + TracedDisk.of(source).disk() + " ";
    for (Path instance : Directories.children(Path.of("/sys/kernel/tracing/instances"))) {
      for (String event : WriteTrace.WRITES) {
        Path filter = instance.resolve("events/" + event + "/filter");
        if (TracedDisk.read(filter).startsWith(device)) {
          Files.writeString(filter, device + "&& nr_sector > 1000000");
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    writer.close();
    copies.close();
    disk.close();
  }
}
