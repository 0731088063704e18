package io.swarmd.http;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** An unbuffered stream that passes each write to a function. */
public final class SinkOutputStream extends OutputStream {

  /** Consumes all bytes before it returns. */
  public interface Sink {
    void write(ByteBuffer bytes) throws IOException;
  }

  private final Sink sink;

  public SinkOutputStream(Sink sink) {
    this.sink = sink;
  }

  @Override
  public void write(int single) throws IOException {
    write(new byte[] {(byte) single});
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    sink.write(ByteBuffer.wrap(bytes, offset, length));
  }
}
