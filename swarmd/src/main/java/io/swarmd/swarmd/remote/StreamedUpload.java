package io.swarmd.swarmd.remote;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.controlapi.call.Failure;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.http.BulkInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Lets one thread read the requests of a streaming call in blocking style. It asks for one message at a time, so the client waits
 * while the Engine is slower.
 */
final class StreamedUpload<Q> implements StreamObserver<Q> {

  private final ServerCallStreamObserver<?> client;
  private final Function<Q, ByteString> content;

  /** Empty marks the end. */
  private final BlockingQueue<Optional<Q>> received = new LinkedBlockingQueue<>();
  private final InputStream data = new Data();
  private boolean hasEnded;

  private StreamedUpload(ServerCallStreamObserver<?> client, Function<Q, ByteString> content) {
    this.client = client;
    this.content = content;
  }

  /**
   * Runs the handler on a thread of its own, and ends the call when it returns or throws.
   *
   * @param content returns the part of the data that a request has
   */
  static <Q> StreamObserver<Q> start(StreamObserver<?> observer, Function<Q, ByteString> content,
      Consumer<StreamedUpload<Q>> handler) {
    ServerCallStreamObserver<?> client = (ServerCallStreamObserver<?>) observer;
    // Without a handler, a response to a client that has left would throw.
    client.setOnCancelHandler(() -> {});
    client.disableAutoRequest();
    StreamedUpload<Q> upload = new StreamedUpload<>(client, content);
    Thread.ofVirtual().name("upload").start(() -> upload.run(handler));
    return upload;
  }

  private void run(Consumer<StreamedUpload<Q>> handler) {
    try {
      handler.accept(this);
      client.onCompleted();
    } catch (IllegalArgumentException invalid) {
      client.onError(Refusal.invalidArgument("the upload is invalid: " + invalid.getMessage()));
    } catch (RuntimeException failed) {
      client.onError(Failure.status(failed).asRuntimeException());
    }
  }

  /** @throws StatusRuntimeException if the client has sent no more */
  Q next() {
    return poll().orElseThrow(() -> Refusal.invalidArgument("the upload is incomplete"));
  }

  private Optional<Q> poll() {
    if (hasEnded) {
      return Optional.empty();
    }
    client.request(1);
    Optional<Q> request = Uninterruptibles.takeUninterruptibly(received);
    hasEnded = request.isEmpty();
    return request;
  }

  /** The content of all remaining requests. */
  InputStream data() {
    return data;
  }

  @Override
  public void onNext(Q request) {
    received.add(Optional.of(request));
  }

  @Override
  public void onCompleted() {
    received.add(Optional.empty());
  }

  @Override
  public void onError(Throwable cancelled) {
    received.add(Optional.empty());
  }

  private final class Data extends BulkInputStream {

    private InputStream part = InputStream.nullInputStream();

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      int count = part.read(into, offset, length);
      while (count < 0) {
        Optional<Q> request = poll();
        if (request.isEmpty()) {
          return -1;
        }
        part = content.apply(request.get()).newInput();
        count = part.read(into, offset, length);
      }
      return count;
    }
  }
}
