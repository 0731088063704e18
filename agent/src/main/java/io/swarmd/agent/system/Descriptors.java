package io.swarmd.agent.system;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.NetworkChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** File descriptors, which Java hides. */
public final class Descriptors {

  private static final NativeFunction SOCKETPAIR = new NativeFunction("socketpair");
  private static final NativeFunction SENDMSG = new NativeFunction("sendmsg");
  private static final NativeFunction RECVMSG = new NativeFunction("recvmsg");
  private static final NativeFunction DUP2 = new NativeFunction("dup2");
  private static final NativeFunction EPOLL_CREATE = new NativeFunction("epoll_create1");
  private static final NativeFunction EPOLL_CTL = new NativeFunction("epoll_ctl");

  /** The kernel's limit of descriptors in one message. */
  public static final int MAX_PER_MESSAGE = 253;

  private static final int AF_UNIX = 1;
  private static final int SOCK_STREAM = 1;
  private static final int CLOEXEC = 0x80000;
  private static final int MSG_DONTWAIT = 0x40;
  private static final int SOL_SOCKET = 1;
  private static final int SCM_RIGHTS = 1;
  private static final int EPOLL_CTL_ADD = 1;
  private static final int EPOLLIN = 1;
  private static final int EEXIST = 17;
  private static final int EAGAIN = 11;
  private static final int CMSGHDR_BYTES = 16;

  /** The two ends of a Unix stream socket. */
  public record Pair(int near, int far) {}

  private Descriptors() {}

  /** Returns the descriptor of a socket. Plain reflection would need a JVM option in every program that embeds a node. */
  public static int of(NetworkChannel channel) throws IOException {
    try {
      Class<?> type = Class.forName("sun.misc.Unsafe");
      Field instance = type.getDeclaredField("theUnsafe");
      instance.setAccessible(true);
      Object unsafe = instance.get(null);
      Field descriptor = channel.getClass().getDeclaredField("fdVal");
      Object offset = type.getMethod("objectFieldOffset", Field.class).invoke(unsafe, descriptor);
      return (int) type.getMethod("getInt", Object.class, long.class).invoke(unsafe, channel, offset);
    } catch (ReflectiveOperationException denied) {
      throw new IOException("Java needs the option --sun-misc-unsafe-memory-access=allow", denied);
    }
  }

  /** Replaces the socket of a bound channel with a copy of another socket of the same kind. */
  public static <C extends NetworkChannel> C adopt(int socket, C channel) throws IOException {
    SystemCalls.require(SystemCalls.uninterrupted(DUP2, socket, of(channel)), "take over a socket");
    return channel;
  }

  public static Path path(int descriptor) {
    return Path.of("/proc/self/fd", Integer.toString(descriptor));
  }

  /** Identifies a socket in all processes. */
  public static long inode(int descriptor) throws IOException {
    return (long) Files.getAttribute(path(descriptor), "unix:ino");
  }

  /** Returns the descriptor of a new file that exists only in memory. */
  public static int inMemory(byte[] content) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      int closeOnExec = 1;
      int file = SystemCalls.require(SystemCalls.uninterrupted(
          new NativeFunction("memfd_create"), arena.allocateFrom("swarmd").address(), closeOnExec), "create a file in memory");
      try {
        Files.write(path(file), content);
        return file;
      } catch (IOException failure) {
        SystemCalls.close(file);
        throw failure;
      }
    }
  }

  public static Pair socketPair() throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment ends = arena.allocate(ValueLayout.JAVA_INT, 2);
      SystemCalls.require(SOCKETPAIR.call(AF_UNIX, SOCK_STREAM | CLOEXEC, 0, ends.address()).orError(), "create a socket pair");
      return new Pair(ends.getAtIndex(ValueLayout.JAVA_INT, 0), ends.getAtIndex(ValueLayout.JAVA_INT, 1));
    }
  }

  /** Sends bytes and copies of descriptors through a Unix socket. Fails instead of waiting for the receiver. */
  public static void send(int socket, byte[] bytes, List<Integer> descriptors) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment control = control(arena, descriptors.size());
      ByteBuffer fields = control.asByteBuffer().order(ByteOrder.nativeOrder());
      fields.putLong(control.byteSize()).putInt(SOL_SOCKET).putInt(SCM_RIGHTS);
      descriptors.forEach(fields::putInt);
      long header = header(arena, arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes), control);
      int sent = SystemCalls.uninterrupted(SENDMSG, socket, header, MSG_DONTWAIT);
      SystemCalls.require(sent >= 0 && sent < bytes.length ? -EAGAIN : sent, "write to another process");
    }
  }

  /** Returns the descriptors that were sent with the next byte; none if nothing waits. The caller must close them. */
  public static List<Integer> receive(int socket) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment control = control(arena, MAX_PER_MESSAGE);
      SystemCalls.uninterrupted(RECVMSG, socket, header(arena, arena.allocate(1), control), MSG_DONTWAIT);
      long length = Math.max(0, control.get(ValueLayout.JAVA_LONG, 0) - CMSGHDR_BYTES);
      return IntStream.of(control.asSlice(CMSGHDR_BYTES, length).toArray(ValueLayout.JAVA_INT)).boxed().toList();
    }
  }

  private static MemorySegment control(Arena arena, long descriptors) {
    return arena.allocate(CMSGHDR_BYTES + Integer.BYTES * descriptors, Long.BYTES);
  }

  /** Returns the address of a {@code struct msghdr}. */
  private static long header(Arena arena, MemorySegment data, MemorySegment control) {
    MemorySegment vector = arena.allocateFrom(ValueLayout.JAVA_LONG, data.address(), data.byteSize());
    return arena.allocateFrom(ValueLayout.JAVA_LONG, 0, 0, vector.address(), 1, control.address(), control.byteSize(), 0)
        .address();
  }

  /** Returns an epoll descriptor, which is readable while any of its sockets is. */
  public static int newPoll() throws IOException {
    return SystemCalls.require(EPOLL_CREATE.call(CLOEXEC).orError(), "watch sockets");
  }

  /** The socket stays in the poll until its last copy is closed. */
  public static void addToPoll(int poll, int socket) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment event = arena.allocateFrom(ValueLayout.JAVA_INT, EPOLLIN, 0, 0, 0);
      int result = EPOLL_CTL.call(poll, EPOLL_CTL_ADD, socket, event.address()).orError();
      SystemCalls.require(result == -EEXIST ? 0 : result, "watch sockets");
    }
  }
}
