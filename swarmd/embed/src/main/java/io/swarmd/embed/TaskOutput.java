package io.swarmd.embed;

import com.google.protobuf.ByteString;
import io.swarmd.agent.exec.LogLine;
import io.swarmd.agent.exec.LogOptions;
import io.swarmd.agent.exec.LogReading;
import io.swarmd.agent.exec.LogSink;
import io.swarmd.agent.exec.TaskLogs;
import io.swarmd.api.LogStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** The last lines that a task wrote. Thread-safe. */
final class TaskOutput implements TaskLogs {

  private static final int MAX_LINES = 1000;

  private final List<LogLine> lines = new ArrayList<>();
  /** The number of lines dropped before the first one kept. */
  private long dropped;
  private boolean ended;

  synchronized void add(String line) {
    if (lines.size() == MAX_LINES) {
      lines.removeFirst();
      dropped++;
    }
    lines.add(new LogLine(
        Instant.now(), LogStream.LOG_STREAM_STDOUT, ByteString.copyFromUtf8(line.stripTrailing() + "\n"), List.of()));
    notifyAll();
  }

  /** No more lines will come. */
  synchronized void end() {
    ended = true;
    notifyAll();
  }

  /** Some lines and the number of the next one. */
  record Batch(List<LogLine> lines, long next) {}

  /**
   * The lines from a number on.
   *
   * @param wait whether to wait for a line if there is none yet and more may come
   */
  synchronized Batch from(long number, boolean wait) throws InterruptedException {
    while (wait && !ended && dropped + lines.size() <= number) {
      wait();
    }
    int first = (int) Math.clamp(number - dropped, 0, lines.size());
    return new Batch(List.copyOf(lines.subList(first, lines.size())), dropped + lines.size());
  }

  @Override
  public LogReading read(LogOptions options, LogSink sink) {
    Thread reader = Thread.ofVirtual().name("task-output").start(new OutputReading(this, options, sink));
    return reader::interrupt;
  }

  /** Sends a task's lines to one reader; an interrupt cancels it. */
  private record OutputReading(TaskOutput output, LogOptions options, LogSink sink) implements Runnable {

    @Override
    public void run() {
      try {
        TaskOutput.Batch part = output.from(0, false);
        List<LogLine> wanted = part.lines().stream().filter(this::isWanted).toList();
        deliver(wanted.subList((int) Math.max(0, wanted.size() - options.last().orElse(wanted.size())), wanted.size()));
        long next = part.next();
        while (options.follow()) {
          part = output.from(next, true);
          if (part.next() == next) {
            break; // the task has ended
          }
          next = part.next();
          deliver(part.lines().stream().filter(this::isWanted).toList());
        }
        sink.ended();
      } catch (InterruptedException | ExecutionException cancelled) {
        // The reader has disconnected.
      }
    }

    private boolean isWanted(LogLine line) {
      return options.streams().contains(LogStream.LOG_STREAM_STDOUT) && options.since().filter(line.at()::isBefore).isEmpty();
    }

    private void deliver(List<LogLine> lines) throws InterruptedException, ExecutionException {
      for (LogLine line : lines) {
        if (!sink.ready()) {
          CompletableFuture<Void> room = new CompletableFuture<>();
          sink.whenReady(() -> room.complete(null));
          room.get();
        }
        sink.line(line);
      }
    }
  }
}
