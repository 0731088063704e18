package io.swarmd.http;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Carries many byte streams over one connection (docs/reference/teams/logins.md, 5.4). Opening one takes no round trip, and a
 * slow reader holds up no other stream. One thread runs {@link #receive}, and another {@link #send}. Thread-safe.
 */
public final class Multiplexer implements Closeable {

  /** What an HTTP connection is upgraded to. */
  public static final String PROTOCOL = "swarmd-streams";
  static final int MAX_STREAMS = 256;
  /** The unread bytes that a stream may have: enough for 20 MB/s at a round trip of 50 ms. */
  static final int WINDOW = 1 << 20;
  private static final int MAX_FRAME_BYTES = 32 << 10;
  /** Writers wait while so much is unsent. */
  private static final int BUSY_BYTES = 128 << 10;
  /** Only a peer that opens streams and never reads gets this far. */
  private static final int MAX_UNSENT_BYTES = 1 << 20;
  private static final int HEAD_BYTES = 9;
  private static final byte OPEN = 0;
  private static final byte DATA = 1;
  private static final byte CREDIT = 2;
  private static final byte CLOSE = 3;

  private final Closeable connection;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition hasFrames = lock.newCondition();
  /** For more frames, bytes of a stream, or streams. */
  private final Condition hasRoom = lock.newCondition();
  private final Map<Integer, Substream> streams = new HashMap<>();
  private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
  private int lastId;
  private volatile boolean closed;
  private volatile Optional<String> violation = Optional.empty();

  /** @param connection closing it must interrupt its reads and writes */
  public Multiplexer(Closeable connection) {
    this.connection = connection;
  }

  /** For the client. Waits while the maximum of streams is open. After the connection's end, the stream is empty. */
  public Substream open() {
    lock.lock();
    try {
      while (streams.size() >= MAX_STREAMS) {
        hasRoom.awaitUninterruptibly();
      }
      Substream stream = new Substream(++lastId);
      if (!closed) {
        streams.put(stream.id, stream);
        enqueue(OPEN, stream.id, 0);
      }
      return stream;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Reads until the connection ends.
   *
   * @param acceptor gets the streams that the peer opens, and must not block
   */
  public void receive(InputStream from, Consumer<Substream> acceptor) {
    try {
      DataInputStream in = new DataInputStream(from);
      while (!closed) {
        byte kind = in.readByte();
        int id = in.readInt();
        int count = in.readInt();
        require(kind >= OPEN && kind <= CLOSE, "unknown kind of frame");
        require(count >= 0 && count <= (kind == DATA ? MAX_FRAME_BYTES : WINDOW), "count out of range");
        byte[] data = new byte[kind == DATA ? count : 0];
        in.readFully(data);
        apply(kind, id, count, data).ifPresent(acceptor);
      }
    } catch (ProtocolException invalid) {
      violation = Optional.of("the peer violated the protocol " + PROTOCOL + ": " + invalid.getMessage());
    } catch (IOException ended) {
      // The users of the streams see their end.
    } finally {
      close();
    }
  }

  /** Why {@link #receive} closed the connection. Empty if a side closed it normally, or it was lost. */
  public Optional<String> violation() {
    return violation;
  }

  /** Returns the stream that the frame opens. */
  private Optional<Substream> apply(byte kind, int id, int count, byte[] data) throws ProtocolException {
    lock.lock();
    try {
      if (kind == OPEN && !closed) {
        require(id > lastId, "stream id reused");
        require(streams.size() < MAX_STREAMS && unsent.size() < MAX_UNSENT_BYTES, "too many streams");
        lastId = id;
        return Optional.of(streams.computeIfAbsent(id, Substream::new));
      }
      Substream stream = streams.get(id);
      if (stream != null) { // else this side has closed it meanwhile
        switch (kind) {
          case DATA -> stream.addData(data);
          case CREDIT -> stream.addCredit(count);
          default -> stream.end();
        }
      }
      return Optional.empty();
    } finally {
      lock.unlock();
    }
  }

  private static void require(boolean isValid, String problem) throws ProtocolException {
    if (!isValid) {
      throw new ProtocolException(problem);
    }
  }

  private void enqueue(byte kind, int id, int count) {
    unsent.writeBytes(ByteBuffer.allocate(HEAD_BYTES).put(kind).putInt(id).putInt(count).array());
    hasFrames.signal();
  }

  /** Writes until the connection ends. Nobody else does, so closing a stream never waits for the peer. */
  public void send(OutputStream to) {
    try {
      for (byte[] frames = nextFrames(); !closed; frames = nextFrames()) {
        to.write(frames);
        to.flush();
      }
    } catch (IOException ended) {
      // As in receive.
    } finally {
      close();
    }
  }

  private byte[] nextFrames() {
    lock.lock();
    try {
      while (unsent.size() == 0 && !closed) {
        hasFrames.awaitUninterruptibly();
      }
      byte[] frames = unsent.toByteArray();
      unsent.reset();
      hasRoom.signalAll();
      return frames;
    } finally {
      lock.unlock();
    }
  }

  public boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    lock.lock();
    try {
      if (closed) {
        return;
      }
      closed = true;
      List.copyOf(streams.values()).forEach(Substream::end);
      hasFrames.signal();
    } finally {
      lock.unlock();
    }
    try {
      connection.close();
    } catch (IOException gone) {
      // It is closed either way.
    }
  }

  /** One stream. When a side closes it, the other can still read what was sent before. */
  public final class Substream implements Closeable {

    private final int id;
    private final Condition readable = lock.newCondition();
    private final ByteArrayOutputStream arrived = new ByteArrayOutputStream();
    private ByteBuffer unread = ByteBuffer.allocate(0);
    private int credit = WINDOW;
    private int peerCredit = WINDOW;
    /** Bytes that were read since the peer last got credit. */
    private int consumed;
    private boolean ended = closed;
    /** The violation that ended this stream. */
    private volatile Optional<String> failure = violation;

    private Substream(int id) {
      this.id = id;
    }

    private void addData(byte[] data) throws ProtocolException {
      peerCredit -= data.length;
      require(peerCredit >= 0, "data without credit");
      arrived.writeBytes(data);
      readable.signalAll();
    }

    private void addCredit(int count) throws ProtocolException {
      credit += count;
      require(credit <= WINDOW, "too much credit");
      hasRoom.signalAll();
    }

    private void end() {
      ended = true;
      failure = violation;
      streams.remove(id);
      readable.signalAll();
      hasRoom.signalAll();
    }

    /** Waits for bytes or the end. */
    public void awaitReadable() {
      lock.lock();
      try {
        while (!ended && !unread.hasRemaining() && arrived.size() == 0) {
          readable.awaitUninterruptibly();
        }
      } finally {
        lock.unlock();
      }
    }

    /** Reads without waiting. Returns the number of bytes, or -1 at the end. */
    public int poll(ByteBuffer into) {
      lock.lock();
      try {
        if (!unread.hasRemaining()) {
          unread = ByteBuffer.wrap(arrived.toByteArray());
          arrived.reset();
        }
        if (ended && !unread.hasRemaining()) {
          return -1;
        }
        int count = Math.min(into.remaining(), unread.remaining());
        into.put(unread.array(), unread.position(), count);
        unread.position(unread.position() + count);
        consumed += count;
        if (consumed >= WINDOW / 8 && !ended) {
          enqueue(CREDIT, id, consumed);
          peerCredit += consumed;
          consumed = 0;
        }
        return count;
      } finally {
        lock.unlock();
      }
    }

    /** Waits while the peer reads more slowly. */
    public void write(ByteBuffer bytes) throws IOException {
      lock.lock();
      try {
        while (bytes.hasRemaining()) {
          while (!ended && (credit == 0 || unsent.size() >= BUSY_BYTES)) {
            hasRoom.awaitUninterruptibly();
          }
          if (ended) {
            throwIfFailed();
            throw new EOFException("the stream is closed");
          }
          byte[] data = new byte[Math.min(bytes.remaining(), Math.min(credit, MAX_FRAME_BYTES))];
          bytes.get(data);
          credit -= data.length;
          enqueue(DATA, id, data.length);
          unsent.writeBytes(data);
        }
      } finally {
        lock.unlock();
      }
    }

    private void throwIfFailed() throws ProtocolException {
      if (failure.isPresent()) {
        throw new ProtocolException(failure.get());
      }
    }

    public InputStream input() {
      return new BulkInputStream() {
        @Override
        public int read(byte[] into, int offset, int length) throws ProtocolException {
          if (length == 0) {
            return 0;
          }
          awaitReadable();
          int count = poll(ByteBuffer.wrap(into, offset, length));
          if (count < 0) {
            throwIfFailed();
          }
          return count;
        }
      };
    }

    @Override
    public void close() {
      lock.lock();
      try {
        if (!ended) {
          enqueue(CLOSE, id, 0);
          end();
        }
      } finally {
        lock.unlock();
      }
    }
  }
}
