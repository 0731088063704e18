package io.swarmd.dockerapi.cluster;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.LogMessage;
import io.swarmd.api.LogSubscriptionOptions;
import io.swarmd.api.SubscribeLogsMessage;
import io.swarmd.api.SubscribeLogsRequest;
import io.swarmd.model.log.HeardLines;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;

/**
 * Copies logs of tasks to a client. A stream that follows continues after a change of leader, without lost or repeated lines. The
 * call's {@link Context} cancels it.
 */
public final class LogReading {

  /** How long reconnecting may fail before the client gets an error. */
  private static final Duration RECONNECT_TIMEOUT = Duration.ofMinutes(1);
  private static final long PAUSE_MILLIS = 500;

  private final Managers managers;
  private final SubscribeLogsRequest request;
  private final LineFormat format;
  private final HeardLines receivedLines = new HeardLines();
  private final Instant begun = Instant.now();
  private long lastSign = System.nanoTime();

  public LogReading(Managers managers, SubscribeLogsRequest request, LineFormat format) {
    this.managers = managers;
    this.request = request;
    this.format = format;
  }

  /** @throws IOException when the client has disconnected */
  public void copy(OutputStream out) throws IOException {
    Status end = read(request.getOptions(), out);
    while (isCut(end) && System.nanoTime() - lastSign < RECONNECT_TIMEOUT.toNanos()) {
      pause();
      end = read(receivedLines.resume(request.getOptions(), begun, Instant.now()), out);
    }
    if (!end.isOk()) {
      out.write(format.failure(end.getDescription()));
    }
  }

  /**
   * Returns whether to reconnect. During a change of leader managers answer with several codes; only a refused request is final.
   */
  private boolean isCut(Status end) {
    return request.getOptions().getFollow() && !end.isOk() && end.getCode() != Status.Code.INVALID_ARGUMENT
        && end.getCode() != Status.Code.PERMISSION_DENIED && end.getCode() != Status.Code.NOT_FOUND;
  }

  /** Returns the status with which the managers ended the stream. */
  private Status read(LogSubscriptionOptions options, OutputStream out) throws IOException {
    try {
      for (Iterator<SubscribeLogsMessage> messages =
          managers.logs().subscribeLogs(request.toBuilder().setOptions(options).build()); messages.hasNext(); ) {
        for (LogMessage message : messages.next().getMessagesList()) {
          if (receivedLines.hear(message, Instant.now())) {
            out.write(format.bytes(message));
          }
        }
        out.flush();
        lastSign = System.nanoTime();
      }
      return Status.OK;
    } catch (StatusRuntimeException ended) {
      if (Context.current().isCancelled()) {
        throw new IOException("the client has disconnected");
      }
      return ended.getStatus();
    }
  }

  private static void pause() throws IOException {
    try {
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException(interrupted);
    }
  }
}
