package io.swarmd.agent.logs;

import com.google.protobuf.ByteString;
import io.swarmd.agent.exec.LogLine;
import io.swarmd.agent.exec.LogOptions;
import io.swarmd.agent.exec.LogReading;
import io.swarmd.agent.exec.LogSink;
import io.swarmd.api.LogContext;
import io.swarmd.api.LogMessage;
import io.swarmd.api.LogStream;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.util.List;

/**
 * Reads the output of one task for one subscription. Lines arrive on a thread of the executor and are passed to the event loop.
 * The reader must wait while too many lines are unsent or the rate limit is exceeded.
 */
final class TaskReading implements LogSink {

  /** Maximum number of bytes between the reader and the transport. */
  static final int MAX_PENDING_BYTES = 128 << 10;

  /** Receives the results of a reading, on the event loop. */
  interface Receiver {
    void line(TaskReading from, LogMessage line);

    void ended(TaskReading reading);
  }

  private final Environment environment;
  private final EventLoop loop;
  private final LogContext context;
  private final Receiver receiver;
  private final Throttle throttle;
  private LogReading reading = () -> {};
  private long pendingBytes;
  private boolean throttled;
  private boolean cancelled;
  private Runnable waiting = () -> {};

  TaskReading(Environment environment, EventLoop loop, LogContext context, Receiver receiver) {
    this.environment = environment;
    this.loop = loop;
    this.context = context;
    this.receiver = receiver;
    this.throttle = new Throttle(environment.monotonicNanos());
  }

  /** Starts reading. Call this on the event loop, like all methods except those of {@link LogSink}. */
  void begin(LoggedTask task, LogOptions options) {
    try {
      reading = task.logs().read(options, this);
    } catch (RuntimeException failure) {
      failed(failure);
    }
  }

  @Override
  public synchronized boolean ready() {
    return cancelled || (pendingBytes < MAX_PENDING_BYTES && !throttled);
  }

  @Override
  public void whenReady(Runnable step) {
    synchronized (this) {
      if (!ready()) {
        waiting = step;
        return;
      }
    }
    step.run();
  }

  @Override
  public void line(LogLine line) {
    pass(line.data(), LogMessage.newBuilder().setContext(context).setTimestamp(WireTime.timestamp(line.at()))
        .setStream(line.stream()).setData(line.data()).addAllAttrs(line.attributes()).build());
  }

  private void pass(ByteString data, LogMessage line) {
    synchronized (this) {
      pendingBytes += data.size();
    }
    loop.execute(() -> receiver.line(this, line));
  }

  @Override
  public void ended() {
    loop.execute(() -> receiver.ended(this));
  }

  /** Sends the error as a log line, so that the user sees why there is no output. */
  @Override
  public void failed(Throwable why) {
    line(new LogLine(environment.now(), LogStream.LOG_STREAM_STDERR, ByteString.copyFromUtf8(
        "swarmd: the output of this task cannot be read: " + why.getMessage() + "\n"), List.of()));
    ended();
  }

  /** The line was sent. The reader may continue, at once or after a delay. */
  void sent(LogMessage line) {
    Duration pause = throttle.sent(line.getData().size(), environment.monotonicNanos());
    boolean paused;
    synchronized (this) {
      pendingBytes -= line.getData().size();
      paused = throttled;
    }
    if (!paused) {
      resumeAfter(pause);
    }
  }

  private void resumeAfter(Duration pause) {
    synchronized (this) {
      throttled = !pause.isZero();
    }
    if (pause.isZero()) {
      wake();
    } else {
      loop.schedule(pause, () -> resumeAfter(throttle.sent(0, environment.monotonicNanos())));
    }
  }

  private void wake() {
    Runnable step;
    synchronized (this) {
      if (!ready()) {
        return;
      }
      step = waiting;
      waiting = () -> {};
    }
    step.run();
  }

  /** Stops reading and releases a waiting reader. */
  void cancel() {
    reading.cancel();
    synchronized (this) {
      cancelled = true;
    }
    wake();
  }

  /**
   * Limits the output of one task to 10 MiB per second, with a burst of the same size after a quiet time (dispatch sheet, 5.7,
   * where the original's rate is wrong). Not thread-safe.
   */
  private static final class Throttle {

    static final long BYTES_PER_SECOND = 10L << 20;
    private static final long NANOS = 1_000_000_000L;

    private long credit = BYTES_PER_SECOND;
    private long then;

    Throttle(long nowNanos) {
      this.then = nowNanos;
    }

    /** Counts sent bytes. Returns how long to wait before the next line. */
    Duration sent(long bytes, long nowNanos) {
      long passed = Math.min(nowNanos - then, NANOS);
      credit = Math.min(BYTES_PER_SECOND, credit + passed * BYTES_PER_SECOND / NANOS) - bytes;
      then = nowNanos;
      return credit >= 0 ? Duration.ZERO : Duration.ofNanos(-credit * NANOS / BYTES_PER_SECOND);
    }
  }
}
