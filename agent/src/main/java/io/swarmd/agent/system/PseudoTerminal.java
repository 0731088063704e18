package io.swarmd.agent.system;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * A pseudo-terminal on which a program runs, with this process as keyboard and screen. One thread may write while another reads.
 * Any thread may close it, which sends the program SIGHUP.
 */
public final class PseudoTerminal implements AutoCloseable {

  private static final NativeFunction GRANTPT = new NativeFunction("grantpt");
  private static final NativeFunction UNLOCKPT = new NativeFunction("unlockpt");
  private static final NativeFunction PTSNAME_R = new NativeFunction("ptsname_r");
  private static final NativeFunction IOCTL = new NativeFunction("ioctl");
  private static final NativeFunction POLL = new NativeFunction("poll");
  private static final NativeFunction READ = new NativeFunction("read");
  private static final NativeFunction WRITE = new NativeFunction("write");

  private static final int READ_WRITE = 2;
  /** O_NOCTTY: without it, this would become the controlling terminal of this process, and closing it would end the process. */
  private static final int NOCTTY = 0x100;
  private static final int NONBLOCK = 0x800;
  private static final int EAGAIN = 11;
  private static final long SET_SIZE = 0x5414;
  private static final short READABLE = 1;
  private static final short WRITABLE = 4;
  private static final long POLL_BYTES = 8;
  private static final long MAX_PATH_BYTES = 64;
  /** Short, because {@link #close} waits for running calls. */
  private static final int POLL_MILLIS = 50;

  private final int masterFd;
  /** Kept open so that early input and the last output are not lost. */
  private final int slaveFd;
  private final Path device;
  private final ReadWriteLock use = new ReentrantReadWriteLock();
  private boolean closed;

  private PseudoTerminal(int masterFd, Path device) throws IOException {
    this.masterFd = masterFd;
    this.device = device;
    this.slaveFd = open(device.toString(), READ_WRITE | NOCTTY);
  }

  /** @throws IOException if the system has no more terminals */
  public static PseudoTerminal open() throws IOException {
    int masterFd = open("/dev/ptmx", READ_WRITE | NOCTTY | NONBLOCK);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment path = arena.allocate(MAX_PATH_BYTES);
      call("own a terminal", GRANTPT, masterFd);
      call("unlock a terminal", UNLOCKPT, masterFd);
      call("name a terminal", PTSNAME_R, masterFd, path.address(), MAX_PATH_BYTES);
      return new PseudoTerminal(masterFd, Path.of(path.getString(0)));
    } catch (IOException failure) {
      SystemCalls.close(masterFd);
      throw failure;
    }
  }

  private static int open(String file, int flags) throws IOException {
    return SystemCalls.require(SystemCalls.open(file, flags), "open " + file);
  }

  /** @throws IOException naming the attempted operation if the call failed */
  private static int call(String action, NativeFunction function, long... arguments) throws IOException {
    return SystemCalls.require(SystemCalls.uninterrupted(function, arguments), action);
  }

  /**
   * The file that a program opens to use the terminal. The first process of a session to open it makes it the session's
   * controlling terminal.
   */
  public Path device() {
    return device;
  }

  /** An operation on the open files. */
  private interface Work {
    int run() throws IOException;
  }

  private int whileOpen(Work work) throws IOException {
    use.readLock().lock();
    try {
      if (closed) {
        throw new IOException("the terminal is closed");
      }
      return work.run();
    } finally {
      use.readLock().unlock();
    }
  }

  /** Sets the size of the terminal and notifies its programs. */
  public void resize(int rows, int columns) throws IOException {
    whileOpen(() -> {
      try (Arena arena = Arena.ofConfined()) {
        MemorySegment size = arena.allocateFrom(ValueLayout.JAVA_SHORT, (short) rows, (short) columns, (short) 0, (short) 0);
        return call("resize a terminal", IOCTL, masterFd, SET_SIZE, size.address());
      }
    });
  }

  /** Writes input; returns when all of it was accepted. */
  public void write(byte[] bytes) throws IOException {
    for (int written = 0; written < bytes.length; ) {
      int from = written;
      written += whileOpen(() -> isReady(WRITABLE) ? transfer(WRITE, bytes, from, bytes.length - from) : 0);
    }
  }

  /** Reads output; returns 0 if there is none for a short time. */
  public int read(byte[] into) throws IOException {
    return whileOpen(() -> isReady(READABLE) ? transfer(READ, into, 0, into.length) : 0);
  }

  private boolean isReady(short event) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment pollRequest = arena.allocate(POLL_BYTES, Integer.BYTES);
      pollRequest.set(ValueLayout.JAVA_INT, 0, masterFd);
      pollRequest.set(ValueLayout.JAVA_SHORT, Integer.BYTES, event);
      return call("watch a terminal", POLL, pollRequest.address(), 1, POLL_MILLIS) > 0;
    }
  }

  private int transfer(NativeFunction operation, byte[] bytes, int from, int length) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment part = arena.allocate(length);
      if (operation == WRITE) {
        MemorySegment.copy(bytes, from, part, ValueLayout.JAVA_BYTE, 0, length);
      }
      int moved = SystemCalls.uninterrupted(operation, masterFd, part.address(), length);
      if (moved == -EAGAIN) {
        return 0;
      }
      SystemCalls.require(moved, "use a terminal");
      if (operation == READ) {
        MemorySegment.copy(part, ValueLayout.JAVA_BYTE, 0, bytes, from, moved);
      }
      return moved;
    }
  }

  @Override
  public void close() {
    use.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        SystemCalls.close(masterFd);
        SystemCalls.close(slaveFd);
      }
    } finally {
      use.writeLock().unlock();
    }
  }
}
