package io.swarmd.backups.volume;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.swarmd.api.v1.DumpPart;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.Semaphore;

/** Sends a dump only as fast as the caller reads. */
final class DumpStream extends OutputStream {

  private final ServerCallStreamObserver<DumpPart> call;
  private final Semaphore signal = new Semaphore(0);

  DumpStream(ServerCallStreamObserver<DumpPart> call) {
    this.call = call;
    call.setOnReadyHandler(signal::release);
    call.setOnCancelHandler(signal::release);
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    while (!call.isReady() && !call.isCancelled()) {
      signal.acquireUninterruptibly();
    }
    if (call.isCancelled()) {
      throw new IOException("the reader has gone");
    }
    call.onNext(DumpPart.newBuilder().setData(ByteString.copyFrom(bytes, offset, length)).build());
  }
}
