package io.swarmd.swarmctl.engine;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.swarmd.http.SinkOutputStream;
import io.swarmd.swarmctl.command.CommandException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Function;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** Sends data of any size through a streaming call, compressed by gzip. */
public final class UploadStream {

  private static final int PART_BYTES = 64 << 10;

  /** Produces the data. */
  public interface Source {
    void writeTo(OutputStream out) throws IOException, InterruptedException;
  }

  private UploadStream() {}

  /**
   * Returns once the manager has ended the call.
   *
   * @param request wraps one part
   * @throws IOException if the source fails
   */
  public static <Q> void send(BlockingClientCall<Q, ?> call, Function<ByteString, Q> request, Source source)
      throws IOException, InterruptedException, StatusException {
    OutputStream parts = new SinkOutputStream(part -> write(call, request.apply(ByteString.copyFrom(part))));
    try (OutputStream data = new FastGzip(new BufferedOutputStream(parts, PART_BYTES))) {
      source.writeTo(data);
    } catch (IOException failed) {
      if (failed.getCause() instanceof StatusException refused) {
        throw refused;
      }
      throw failed;
    }
    call.halfClose();
    call.read();
  }

  private static <Q> void write(BlockingClientCall<Q, ?> call, Q request) throws IOException {
    try {
      call.write(request);
    } catch (StatusException refused) {
      throw new IOException(refused);
    } catch (InterruptedException interrupted) {
      throw CommandException.interrupted();
    }
  }

  /** The default level is slower than most links. */
  private static final class FastGzip extends GZIPOutputStream {

    FastGzip(OutputStream out) throws IOException {
      super(out, PART_BYTES);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }
}
