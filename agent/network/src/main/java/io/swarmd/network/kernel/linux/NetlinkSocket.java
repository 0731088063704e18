package io.swarmd.network.kernel.linux;

import io.swarmd.agent.system.SystemCalls;
import io.swarmd.network.kernel.linux.Exchange.Answer;
import io.swarmd.network.kernel.linux.Exchange.Data;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * A netlink socket. On any thread, it refers to the network namespace in which it was opened. The kernel processes requests
 * during the send call, so responses are available at once.
 */
final class NetlinkSocket implements AutoCloseable {

  /** Interfaces, addresses, neighbours and routes. */
  static final int ROUTE = 0;
  /** Sockets of programs. */
  static final int SOCKETS = 4;
  /** Packet rules and connection tracking. */
  static final int NETFILTER = 12;
  /** Families with dynamically assigned ids, such as WireGuard. */
  static final int GENERIC = 16;

  /** Carries bytes to the kernel and back. Each call returns a length or a negative error number. */
  interface Line extends AutoCloseable {
    int send(MemorySegment bytes);

    int receive(MemorySegment into);

    @Override
    void close();
  }

  static final int AF_NETLINK = 16;
  private static final int SOL_SOCKET = 1;
  private static final int SO_RCVTIMEO = 20;
  private static final int SO_SNDBUFFORCE = 32;
  static final int SOL_NETLINK = 270;
  private static final int NETLINK_CAP_ACK = 10;
  private static final int NETLINK_EXT_ACK = 11;

  /** The responses to this many messages fit into any socket's buffer. */
  private static final int BATCH_MAX = 32;
  static final int RECEIVE_BYTES = 1 << 16;
  /** The send buffer for transactions. The default size is enough for some thousand entries. */
  private static final int SEND_BYTES = 4 << 20;
  private static final int DUMPS_MAX = 10;
  private static final int LOST_ANSWER_SECONDS = 10;
  private static final String TALK = "talk to the kernel about its network";

  private final ReentrantLock lock = new ReentrantLock();
  private final Line line;
  private int sequence;

  /** Opens a socket in the network namespace of the calling thread. */
  NetlinkSocket(int protocol) {
    this(open(protocol));
  }

  /** @param line a socket, or a fake kernel in tests */
  NetlinkSocket(Line line) {
    this.line = line;
  }

  private static Line open(int protocol) {
    int socket = Errno.check(SystemCalls.rawSocket(AF_NETLINK, protocol), TALK);
    SystemCalls.setSocketOption(socket, SOL_NETLINK, NETLINK_CAP_ACK, 1);
    SystemCalls.setSocketOption(socket, SOL_NETLINK, NETLINK_EXT_ACK, 1);
    SystemCalls.setSocketOption(socket, SOL_SOCKET, SO_SNDBUFFORCE, SEND_BYTES);
    SystemCalls.setSocketOption(socket, SOL_SOCKET, SO_RCVTIMEO, LOST_ANSWER_SECONDS, 0, 0, 0);
    return new Line() {
      @Override
      public int send(MemorySegment bytes) {
        return SystemCalls.send(socket, bytes);
      }

      @Override
      public int receive(MemorySegment into) {
        return SystemCalls.receive(socket, into);
      }

      @Override
      public void close() {
        SystemCalls.close(socket);
      }
    };
  }

  /** Sends messages in order. A failed one does not stop the others. */
  List<Answer> send(List<Message> messages) {
    List<Answer> answers = new ArrayList<>(messages.size());
    for (int from = 0; from < messages.size(); from += BATCH_MAX) {
      answers.addAll(exchange(messages.subList(from, Math.min(messages.size(), from + BATCH_MAX)), data -> { }));
    }
    return answers;
  }

  /** Sends one message and passes the response data to the callback. */
  Answer get(Message question, Consumer<Data> each) {
    return exchange(List.of(question), each).getFirst();
  }

  /**
   * Requests a list. It is empty if this kernel lacks the feature, such as IPv6. If the list changed while it was read, the
   * request is repeated a few times.
   */
  <T> List<T> dump(Message question, BiConsumer<Data, Consumer<T>> reader) {
    for (int attempt = 1; ; attempt++) {
      List<T> found = new ArrayList<>();
      Answer answer = get(question, data -> reader.accept(data, found::add));
      if (answer.errno() == 0 || answer.errno() == Errno.EINTR && attempt == DUMPS_MAX) {
        return found;
      }
      if (answer.errno() == Errno.EAFNOSUPPORT || answer.errno() == Errno.EOPNOTSUPP) {
        return List.of();
      }
      if (answer.errno() != Errno.EINTR) {
        throw Errno.refusal("read the kernel's network state", answer.errno(), answer.reason());
      }
    }
  }

  @Override
  public void close() {
    line.close();
  }

  /**
   * Sends changes in one transaction.
   *
   * @return the first error, or success
   */
  Answer sendTransaction(Message begin, List<Message> changes, Message end) {
    List<Message> all = new ArrayList<>(changes);
    all.addFirst(begin);
    all.addLast(end);
    return converse(all, first -> {
      Exchange exchange = new Exchange(first, changes.size() + 1, data -> { });
      exchange.markTransaction();
      return exchange;
    }).firstError();
  }

  private List<Answer> exchange(List<Message> messages, Consumer<Data> each) {
    return converse(messages, first -> new Exchange(first, messages.size(), each)).answers();
  }

  /** @param expected creates the exchange for the sequence number of the first message */
  private Exchange converse(List<Message> messages, IntFunction<Exchange> expected) {
    lock.lock();
    try (Arena arena = Arena.ofConfined()) {
      Exchange exchange = expected.apply(sequence + 1);
      Errno.check(line.send(concatenated(messages, arena)), TALK);
      MemorySegment received = arena.allocate(RECEIVE_BYTES);
      while (!exchange.isOver()) {
        int length = Errno.check(line.receive(received), TALK);
        exchange.receive(received.asSlice(0, length).asByteBuffer().order(ByteOrder.nativeOrder()));
      }
      return exchange;
    } finally {
      lock.unlock();
    }
  }

  private MemorySegment concatenated(List<Message> messages, Arena arena) {
    List<byte[]> finished = messages.stream().map(message -> message.finished(++sequence)).toList();
    MemorySegment all = arena.allocate(finished.stream().mapToLong(message -> message.length).sum());
    long at = 0;
    for (byte[] message : finished) {
      MemorySegment.copy(message, 0, all, ValueLayout.JAVA_BYTE, at, message.length);
      at += message.length;
    }
    return all;
  }
}
