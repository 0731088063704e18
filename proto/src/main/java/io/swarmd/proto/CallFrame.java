package io.swarmd.proto;

import io.grpc.Status;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/**
 * A piece of a gRPC call that a user makes through the Docker API (docs/reference/teams/logins.md, 5.4): one byte for the kind,
 * four for the length, and the content. There is no frame for metadata, so a client cannot name a user.
 */
public record CallFrame(Kind kind, byte[] content) {

  /** The method's full name follows. */
  public static final String PATH = "/swarmd/calls/";
  /** What the connection of a call with streams is upgraded to. */
  public static final String PROTOCOL = "swarmd-call";
  public static final String MEDIA_TYPE = "application/vnd.swarmd.call";

  private static final int HEAD_BYTES = 5;
  /** By their numbers. */
  private static final List<Kind> KINDS = List.of(Kind.MESSAGE, Kind.HALF_CLOSE, Kind.STATUS);

  public enum Kind {
    MESSAGE,
    /** The client has sent its last message. */
    HALF_CLOSE,
    /** The end of the call: a byte with the code, and the description. */
    STATUS
  }

  public static CallFrame of(Status status) {
    byte[] text = Objects.requireNonNullElse(status.getDescription(), "").getBytes(StandardCharsets.UTF_8);
    return new CallFrame(Kind.STATUS,
        ByteBuffer.allocate(1 + text.length).put((byte) status.getCode().value()).put(text).array());
  }

  public Status status() {
    return content.length == 0 ? Status.UNKNOWN
        : Status.fromCodeValue(content[0]).withDescription(new String(content, 1, content.length - 1, StandardCharsets.UTF_8));
  }

  /** @throws io.grpc.StatusRuntimeException when the frame is malformed or exceeds the size limit */
  public static CallFrame read(InputStream in, int maxBytes) throws IOException {
    DataInputStream data = new DataInputStream(in);
    int kind = data.readUnsignedByte();
    int length = data.readInt();
    if (kind >= KINDS.size() || length < 0) {
      throw Status.INTERNAL.withDescription("a frame of the call is malformed").asRuntimeException();
    }
    if (length > maxBytes) {
      throw Status.RESOURCE_EXHAUSTED.withDescription("the request is larger than " + maxBytes + " bytes").asRuntimeException();
    }
    byte[] content = data.readNBytes(length);
    if (content.length < length) {
      throw new EOFException();
    }
    return new CallFrame(KINDS.get(kind), content);
  }

  public byte[] encode() {
    return ByteBuffer.allocate(HEAD_BYTES + content.length).put((byte) KINDS.indexOf(kind)).putInt(content.length).put(content)
        .array();
  }
}
