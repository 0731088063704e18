package io.swarmd.swarmctl.connection;

import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.swarmd.proto.ReasonTrailer;
import io.swarmd.swarmctl.connection.Http2Preface.Connection;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A unary gRPC call that runs on the caller's thread, since the caller waits for the result anyway. */
final class BlockingCall<Q, A> extends ClientCall<Q, A> {

  /** Opens a connection and sends the HTTP/2 preface. */
  interface Connector {
    Connection open() throws IOException;
  }

  /** The length of a gRPC message's prefix: whether it is compressed, and its length. */
  private static final int PREFIX_BYTES = 5;

  private final MethodDescriptor<Q, A> method;
  private final Optional<Deadline> deadline;
  private final Connector connector;
  private final Supplier<ClientCall<Q, A>> grpcCall;
  private Listener<A> listener;
  private Metadata headers;
  private int requested;
  private byte[] message;
  /** Replaces this call if the message is too long for it. */
  private ClientCall<Q, A> other;

  /** @param grpcCall creates the same call with gRPC's own transport */
  BlockingCall(MethodDescriptor<Q, A> method, Optional<Deadline> deadline, Connector connector,
      Supplier<ClientCall<Q, A>> grpcCall) {
    this.method = method;
    this.deadline = deadline;
    this.connector = connector;
    this.grpcCall = grpcCall;
  }

  @Override
  public void start(Listener<A> responseListener, Metadata sent) {
    listener = responseListener;
    headers = sent;
  }

  @Override
  public void request(int count) {
    if (other != null) {
      other.request(count);
    } else {
      requested += count;
    }
  }

  @Override
  public void sendMessage(Q sent) {
    message = framed(method.streamRequest(sent));
    if (message.length > Exchange.MAX_BYTES) {
      other = grpcCall.get();
      other.start(listener, headers);
      other.request(requested);
      other.sendMessage(sent);
    }
  }

  private static byte[] framed(InputStream message) {
    try (message) {
      byte[] content = message.readAllBytes();
      return ByteBuffer.allocate(PREFIX_BYTES + content.length).put((byte) 0).putInt(content.length).put(content).array();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  @Override
  public void halfClose() {
    if (other != null) {
      other.halfClose();
      return;
    }
    try (Connection connection = connector.open()) {
      deliver(deadline.isPresent() ? exchange(connection, deadline.get()) : exchange(connection));
    } catch (SocketTimeoutException late) {
      listener.onClose(Status.DEADLINE_EXCEEDED.withDescription("the manager did not answer in time"), new Metadata());
    } catch (EOFException closed) {
      listener.onClose(Status.UNAVAILABLE.withDescription("Network closed for unknown reason"), new Metadata());
    } catch (IOException lost) {
      listener.onClose(Status.UNAVAILABLE.withDescription("io exception").withCause(lost), new Metadata());
    }
  }

  private Exchange.Response exchange(Connection connection) throws IOException {
    return Exchange.execute(connection, method.getFullMethodName(), message);
  }

  /** The socket has no timeout, so another thread closes it at the deadline. */
  private Exchange.Response exchange(Connection connection, Deadline end) throws IOException {
    Thread clock = Thread.ofPlatform().daemon().name("deadline").start(() -> closeAt(end, connection.socket()));
    try {
      return exchange(connection);
    } catch (IOException failed) {
      throw end.isExpired() ? new SocketTimeoutException() : failed;
    } finally {
      clock.interrupt();
    }
  }

  private static void closeAt(Deadline end, SocketChannel socket) {
    try (socket) {
      TimeUnit.NANOSECONDS.sleep(end.timeRemaining(TimeUnit.NANOSECONDS));
    } catch (InterruptedException | IOException answered) {
      // the call has already ended
    }
  }

  private void deliver(Exchange.Response answer) {
    Metadata trailers = new Metadata();
    Status status = answer.reset() < 0 ? Headers.status(answer.trailers(), trailers)
        : Headers.resetStatus(answer.reset());
    byte[] body = answer.body();
    if (status.isOk() && body.length >= PREFIX_BYTES) {
      listener.onMessage(method.parseResponse(new ByteArrayInputStream(body, PREFIX_BYTES, body.length - PREFIX_BYTES)));
    }
    listener.onClose(status, trailers);
  }

  /** Works only before the call is sent, as its thread then waits for the result. */
  @Override
  public void cancel(String why, Throwable cause) {
    if (other != null) {
      other.cancel(why, cause);
    } else {
      listener.onClose(Status.CANCELLED.withDescription(why).withCause(cause), new Metadata());
    }
  }

  /**
   * One request and its response in HTTP/2 frames (RFC 9113). The connection is used only once, so that stream ids, flow control
   * and header compression stay trivial.
   */
  private static final class Exchange {

    /** Limit of a request that fits into one frame, and into the initial window of every server. */
    static final int MAX_BYTES = 16_000;

    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RESET = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int CONTINUATION = 9;
    private static final int ACKNOWLEDGED = 1;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;
    private static final int PADDED = 8;
    private static final int PRIORITY = 32;
    private static final int STREAM = 1;
    private static final int HEAD_BYTES = 9;
    private static final int PRIORITY_BYTES = 5;
    private static final byte[] EMPTY = {};

    /**
     * The server's response.
     *
     * @param body all data
     * @param trailers the last headers, still encoded
     * @param reset the error code of an aborted stream; negative when it was not aborted
     */
    record Response(byte[] body, byte[] trailers, int reset) {}

    private final SocketChannel socket;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private final ByteArrayOutputStream headers = new ByteArrayOutputStream();
    private boolean ended;

    private Exchange(SocketChannel socket) {
      this.socket = socket;
    }

    /**
     * Sends the request and waits for the complete response.
     *
     * @throws EOFException when the server closes the connection early
     */
    static Response execute(Connection connection, String path, byte[] message) throws IOException {
      SocketChannel socket = connection.socket();
      Exchange exchange = new Exchange(socket);
      ByteArrayOutputStream request = new ByteArrayOutputStream();
      request.writeBytes(frame(HEADERS, END_HEADERS, STREAM, Headers.request(path)));
      request.writeBytes(frame(DATA, END_STREAM, STREAM, message));
      exchange.send(request.toByteArray());
      return exchange.read(new DataInputStream(
          new SequenceInputStream(connection.received(), new BufferedInputStream(Channels.newInputStream(socket)))));
    }

    private Response read(DataInputStream in) throws IOException {
      while (true) {
        int lengthAndType = in.readInt();
        int type = lengthAndType & 0xff;
        int flags = in.readUnsignedByte();
        in.readInt(); // the stream id, always the same
        byte[] payload = new byte[lengthAndType >>> 8];
        in.readFully(payload);
        switch (type) {
          case DATA -> body.writeBytes(content(payload, flags, false));
          case HEADERS -> {
            headers.reset();
            headers.writeBytes(content(payload, flags, true));
          }
          case CONTINUATION -> headers.writeBytes(payload);
          case RESET -> {
            return new Response(EMPTY, EMPTY, ByteBuffer.wrap(payload).getInt());
          }
          case SETTINGS, PING -> acknowledge(type, flags, payload);
          default -> { } // the windows are large enough, and unknown frames can be ignored
        }
        ended |= (type == DATA || type == HEADERS) && (flags & END_STREAM) != 0;
        if (ended && (type == DATA || (flags & END_HEADERS) != 0)) {
          return new Response(body.toByteArray(), headers.toByteArray(), -1);
        }
      }
    }

    private void acknowledge(int type, int flags, byte[] payload) throws IOException {
      if ((flags & ACKNOWLEDGED) == 0) {
        send(frame(type, ACKNOWLEDGED, 0, type == PING ? payload : EMPTY));
      }
    }

    /** Returns the payload without padding and without priority fields. */
    private static byte[] content(byte[] payload, int flags, boolean headers) {
      int padding = (flags & PADDED) != 0 ? Byte.toUnsignedInt(payload[0]) + 1 : 0;
      int begin = (padding > 0 ? 1 : 0) + (headers && (flags & PRIORITY) != 0 ? PRIORITY_BYTES : 0);
      return Arrays.copyOfRange(payload, begin, payload.length - Math.max(0, padding - 1));
    }

    private void send(byte[] frames) throws IOException {
      for (ByteBuffer left = ByteBuffer.wrap(frames); left.hasRemaining();) {
        socket.write(left);
      }
    }

    private static byte[] frame(int type, int flags, int stream, byte[] payload) {
      return ByteBuffer.allocate(HEAD_BYTES + payload.length).putInt(payload.length << 8 | type).put((byte) flags).putInt(stream)
          .put(payload).array();
    }
  }

  /** Headers of a gRPC call in HPACK encoding (RFC 7541). */
  private static final class Headers {

    /** Entries of HPACK's static table. */
    private static final int POST = 0x83;
    private static final int HTTP = 0x86;
    private static final int AUTHORITY = 1;
    private static final int PATH = 4;
    private static final byte[] CONTENT_TYPE = {0x0f, 0x10};
    /** The trailers of most successful calls, without the first byte, which says how to index them. */
    private static final byte[] OK_TRAILERS = "\13grpc-status\0010".getBytes(StandardCharsets.US_ASCII);

    private Headers() {}

    /** Encodes the headers of a request for a method. */
    static byte[] request(String method) {
      ByteArrayOutputStream headers = new ByteArrayOutputStream();
      headers.write(POST);
      headers.write(HTTP);
      headers.write(PATH);
      text(headers, "/" + method);
      headers.write(AUTHORITY);
      text(headers, "localhost");
      headers.write(0);
      text(headers, "te");
      text(headers, "trailers");
      headers.writeBytes(CONTENT_TYPE);
      text(headers, "application/grpc");
      return headers.toByteArray();
    }

    /** Writes a text of less than 127 bytes. */
    private static void text(ByteArrayOutputStream headers, String text) {
      headers.write(text.length());
      headers.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns the status of a call from its trailers, and adds its reason code to {@code decoded}. */
    static Status status(byte[] trailers, Metadata decoded) {
      if (trailers.length == OK_TRAILERS.length + 1 && Arrays.equals(trailers, 1, trailers.length, OK_TRAILERS, 0,
          OK_TRAILERS.length)) {
        return Status.OK;
      }
      try {
        Http2Headers all = new DefaultHttp2HeadersDecoder(false, Integer.MAX_VALUE)
            .decodeHeaders(1, Unpooled.wrappedBuffer(trailers));
        CharSequence code = all.get("grpc-status");
        if (code == null) {
          return Status.INTERNAL.withDescription("missing GRPC status in response");
        }
        decoded.put(ReasonTrailer.KEY, all.get(ReasonTrailer.KEY.name(), "").toString());
        CharSequence message = all.get("grpc-message");
        return Status.fromCodeValue(Integer.parseInt(code.toString())).withDescription(message == null ? null
            : URLDecoder.decode(message.toString().replace("+", "%2B"), StandardCharsets.UTF_8));
      } catch (Http2Exception | IllegalArgumentException unreadable) {
        return Status.INTERNAL.withDescription("the manager's response cannot be read").withCause(unreadable);
      }
    }

    /** Converts an HTTP/2 error code like gRPC's own transport. */
    static Status resetStatus(int code) {
      Http2Error error = Http2Error.valueOf(code);
      Status status = switch (error) {
        case null -> Status.UNKNOWN;
        case NO_ERROR, REFUSED_STREAM -> Status.UNAVAILABLE;
        case CANCEL -> Status.CANCELLED;
        case ENHANCE_YOUR_CALM -> Status.RESOURCE_EXHAUSTED;
        case INADEQUATE_SECURITY -> Status.PERMISSION_DENIED;
        default -> Status.INTERNAL;
      };
      return status.withDescription("HTTP/2 error code: " + error + "\nReceived Rst Stream");
    }
  }
}
