package io.swarmd.agent.system;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Instant;
import java.util.Arrays;

/**
 * System calls that Java does not have. Each returns the kernel's result: zero or more on success, or a negative error number.
 */
public final class SystemCalls {

  private static final NativeFunction OPEN = new NativeFunction("open");
  private static final NativeFunction CLOSE = new NativeFunction("close");
  private static final NativeFunction SOCKET = new NativeFunction("socket");
  private static final NativeFunction BIND = new NativeFunction("bind");
  private static final NativeFunction CONNECT = new NativeFunction("connect");
  private static final NativeFunction SETSOCKOPT = new NativeFunction("setsockopt");
  private static final NativeFunction SEND = new NativeFunction("send");
  private static final NativeFunction RECV = new NativeFunction("recv");
  private static final NativeFunction SETNS = new NativeFunction("setns");
  private static final NativeFunction UNSHARE = new NativeFunction("unshare");
  private static final NativeFunction MOUNT = new NativeFunction("mount");
  private static final NativeFunction UMOUNT2 = new NativeFunction("umount2");
  private static final NativeFunction UTIMENSAT = new NativeFunction("utimensat");
  private static final NativeFunction STRERROR = new NativeFunction("strerror");

  private static final int EINTR = 4;
  private static final int EINVAL = 22;
  private static final int AT_FDCWD = -100;
  private static final int AT_SYMLINK_NOFOLLOW = 0x100;
  private static final int RENAME_EXCHANGE = 2;
  private static final int O_CLOEXEC = 0x80000;
  private static final int O_PATH = 0x200000;
  private static final int SOCK_RAW = 3;
  private static final int SOCK_NONBLOCK = 0x800;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int CLONE_NEWNET = 0x40000000;

  private SystemCalls() {}

  /** Opens a file for reading. */
  public static int open(String file) {
    return open(file, 0);
  }

  /** Opens a file that child processes do not inherit. */
  static int open(String file, int flags) {
    try (Arena arena = Arena.ofConfined()) {
      return uninterrupted(OPEN, arena.allocateFrom(file).address(), flags | O_CLOEXEC);
    }
  }

  public static int close(int descriptor) {
    return call(CLOSE, descriptor);
  }

  /** Syncs the file system that holds a file, or all file systems if the file cannot be opened. */
  public static void syncFileSystem(String file) throws IOException {
    int descriptor = open(file);
    if (descriptor < 0) {
      new NativeFunction("sync").call();
      return;
    }
    try {
      require(call(new NativeFunction("syncfs"), descriptor), "write it to disk");
    } finally {
      close(descriptor);
    }
  }

  /** Exchanges two paths atomically. Returns false if their file system cannot. */
  public static boolean exchange(String one, String other) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      int result = call(new NativeFunction("renameat2"), AT_FDCWD, arena.allocateFrom(one).address(), AT_FDCWD,
          arena.allocateFrom(other).address(), RENAME_EXCHANGE);
      return result != -EINVAL && require(result, "exchange " + one + " and " + other) == 0;
    }
  }

  /** Returns a descriptor that only names a file, so that no pipe blocks and no device is opened. */
  public static int pin(byte[] path) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      return require(uninterrupted(OPEN, terminated(path, arena), O_PATH | O_CLOEXEC), "open a file");
    }
  }

  private static long terminated(byte[] path, Arena arena) {
    return arena.allocateFrom(ValueLayout.JAVA_BYTE, Arrays.copyOf(path, path.length + 1)).address();
  }

  /** Sets the times of a file or a link. Java would open it, which blocks for a pipe. */
  public static void setTimes(byte[] path, Instant time) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment times =
          arena.allocateFrom(ValueLayout.JAVA_LONG, time.getEpochSecond(), time.getNano(), time.getEpochSecond(), time.getNano());
      require(call(UTIMENSAT, AT_FDCWD, terminated(path, arena), times.address(), AT_SYMLINK_NOFOLLOW), "set the time of a file");
    }
  }

  public static int rawSocket(int family, int protocol) {
    return call(SOCKET, family, SOCK_RAW | SOCK_CLOEXEC, protocol);
  }

  public static int nonBlockingRawSocket(int family, int protocol) {
    return call(SOCKET, family, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, protocol);
  }

  public static int bind(int socket, byte[] address) {
    try (Arena arena = Arena.ofConfined()) {
      return call(BIND, socket, arena.allocateFrom(ValueLayout.JAVA_BYTE, address).address(), address.length);
    }
  }

  public static int connect(int socket, byte[] address) {
    try (Arena arena = Arena.ofConfined()) {
      return call(CONNECT, socket, arena.allocateFrom(ValueLayout.JAVA_BYTE, address).address(), address.length);
    }
  }

  public static int setSocketOption(int socket, int level, int option, int... value) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment bytes = arena.allocateFrom(ValueLayout.JAVA_INT, value);
      return call(SETSOCKOPT, socket, level, option, bytes.address(), bytes.byteSize());
    }
  }

  public static int send(int socket, MemorySegment bytes) {
    return uninterrupted(SEND, socket, bytes.address(), bytes.byteSize(), 0);
  }

  public static int receive(int socket, MemorySegment into) {
    return uninterrupted(RECV, socket, into.address(), into.byteSize(), 0);
  }

  /** Moves only the calling thread into a network namespace. */
  public static int enterNetwork(int namespace) {
    return call(SETNS, namespace, CLONE_NEWNET);
  }

  /** Moves only the calling thread into a new network namespace. */
  public static int enterNewNetwork() {
    return call(UNSHARE, CLONE_NEWNET);
  }

  public static int mount(String source, String target, int flags) {
    try (Arena arena = Arena.ofConfined()) {
      return call(MOUNT, arena.allocateFrom(source).address(), arena.allocateFrom(target).address(),
          arena.allocateFrom("none").address(), flags, 0);
    }
  }

  public static int unmount(String target, int flags) {
    try (Arena arena = Arena.ofConfined()) {
      return call(UMOUNT2, arena.allocateFrom(target).address(), flags);
    }
  }

  /** Returns the system's message for an error number. */
  public static String errorMessage(int errno) {
    return MemorySegment.ofAddress(STRERROR.call(errno).value()).reinterpret(Integer.MAX_VALUE).getString(0);
  }

  /** @throws IOException naming the attempted operation if the call failed */
  static int require(int result, String action) throws IOException {
    if (result < 0) {
      throw new IOException("cannot " + action + ": " + errorMessage(-result));
    }
    return result;
  }

  /** Repeats a call that was interrupted by a signal. The JVM uses signals between its threads. */
  static int uninterrupted(NativeFunction function, long... arguments) {
    int result;
    do {
      result = call(function, arguments);
    } while (result == -EINTR);
    return result;
  }

  private static int call(NativeFunction function, long... arguments) {
    return function.call(arguments).orError();
  }
}
