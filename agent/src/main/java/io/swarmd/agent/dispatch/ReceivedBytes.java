package io.swarmd.agent.dispatch;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.ImageBytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Reads the bytes of a streaming call. It requests the next message once the last one has been read. */
public final class ReceivedBytes extends InputStream implements StreamObserver<ImageBytes> {

  /** Managers carry few images at a time, so a part may wait for its turn. A manager that is gone would be waited for forever. */
  private static final long SILENCE_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final DispatcherClient manager;
  private ImageBytes current = ImageBytes.getDefaultInstance();
  private int position;
  private boolean over;
  private Optional<Status> failure = Optional.empty();

  /** @param manager is closed with this stream */
  public ReceivedBytes(DispatcherClient manager) {
    this.manager = manager;
  }

  private boolean isRead() {
    return position >= current.getData().size();
  }

  @Override
  public synchronized void onNext(ImageBytes bytes) {
    try {
      while (!isRead() && !over) {
        wait();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      over = true;
    }
    if (!over) {
      current = bytes;
      position = 0;
      notifyAll();
    }
  }

  @Override
  public synchronized void onError(Throwable reason) {
    failure = Optional.of(Status.fromThrowable(reason));
    onCompleted();
  }

  @Override
  public synchronized void onCompleted() {
    over = true;
    notifyAll();
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public synchronized int read(byte[] target, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    try {
      long end = System.nanoTime() + SILENCE_NANOS;
      for (long left = SILENCE_NANOS; isRead() && !over; left = end - System.nanoTime()) {
        if (left <= 0) {
          throw new IOException("nothing came for " + TimeUnit.NANOSECONDS.toMinutes(SILENCE_NANOS) + " minutes");
        }
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
    if (isRead()) {
      if (failure.isPresent()) {
        Status status = failure.get();
        throw new IOException(status.getDescription() == null ? status.getCode().toString() : status.getDescription());
      }
      return -1;
    }
    int taken = Math.min(length, current.getData().size() - position);
    current.getData().copyTo(target, position, offset, taken);
    position += taken;
    notifyAll();
    return taken;
  }

  @Override
  public void close() {
    boolean worked;
    synchronized (this) {
      worked = failure.isEmpty() || failure.get().getCode() != Status.Code.UNAVAILABLE;
      over = true;
      notifyAll();
    }
    manager.close(worked);
  }
}
