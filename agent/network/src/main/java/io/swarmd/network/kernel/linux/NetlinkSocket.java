package io.swarmd.network.kernel.linux;

import io.swarmd.agent.system.SystemCalls;
import io.swarmd.network.kernel.linux.Exchange.Data;
import io.swarmd.network.kernel.linux.Exchange.Response;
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
  interface Transport extends AutoCloseable {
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
  private static final int MAX_BATCH = 32;
  static final int RECEIVE_BYTES = 1 << 16;
  /** The send buffer for transactions. The default size is enough for some thousand entries. */
  private static final int SEND_BYTES = 4 << 20;
  private static final int MAX_DUMP_ATTEMPTS = 10;
  private static final int RECEIVE_TIMEOUT_SECONDS = 10;
  private static final String TALK = "talk to the kernel about its network";

  private final ReentrantLock lock = new ReentrantLock();
  private final Transport transport;
  private int sequence;

  /** Opens a socket in the network namespace of the calling thread. */
  NetlinkSocket(int protocol) {
    this(open(protocol));
  }

  /** @param transport a socket, or a fake kernel in tests */
  NetlinkSocket(Transport transport) {
    this.transport = transport;
  }

  private static Transport open(int protocol) {
    int socket = Errno.check(SystemCalls.rawSocket(AF_NETLINK, protocol), TALK);
    SystemCalls.setSocketOption(socket, SOL_NETLINK, NETLINK_CAP_ACK, 1);
    SystemCalls.setSocketOption(socket, SOL_NETLINK, NETLINK_EXT_ACK, 1);
    SystemCalls.setSocketOption(socket, SOL_SOCKET, SO_SNDBUFFORCE, SEND_BYTES);
    SystemCalls.setSocketOption(socket, SOL_SOCKET, SO_RCVTIMEO, RECEIVE_TIMEOUT_SECONDS, 0, 0, 0);
    return new Transport() {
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
  List<Response> send(List<Message> messages) {
    List<Response> responses = new ArrayList<>(messages.size());
    for (int from = 0; from < messages.size(); from += MAX_BATCH) {
      responses.addAll(exchange(messages.subList(from, Math.min(messages.size(), from + MAX_BATCH)), data -> { }));
    }
    return responses;
  }

  /** Sends one message and passes the response data to the callback. */
  Response get(Message request, Consumer<Data> each) {
    return exchange(List.of(request), each).getFirst();
  }

  /**
   * Requests a list. It is empty if this kernel lacks the feature, such as IPv6. If the list changed while it was read, the
   * request is repeated a few times.
   */
  <T> List<T> dump(Message request, BiConsumer<Data, Consumer<T>> reader) {
    for (int attempt = 1; ; attempt++) {
      List<T> found = new ArrayList<>();
      Response response = get(request, data -> reader.accept(data, found::add));
      if (response.errno() == 0 || response.errno() == Errno.EINTR && attempt == MAX_DUMP_ATTEMPTS) {
        return found;
      }
      if (response.errno() == Errno.EAFNOSUPPORT || response.errno() == Errno.EOPNOTSUPP) {
        return List.of();
      }
      if (response.errno() != Errno.EINTR) {
        throw Errno.exception("read the kernel's network state", response.errno(), response.reason());
      }
    }
  }

  @Override
  public void close() {
    transport.close();
  }

  /**
   * Sends changes in one transaction.
   *
   * @return the first error, or success
   */
  Response sendTransaction(Message begin, List<Message> changes, Message end) {
    List<Message> all = new ArrayList<>(changes);
    all.addFirst(begin);
    all.addLast(end);
    return roundTrip(all, first -> {
      Exchange exchange = new Exchange(first, changes.size() + 1, data -> { });
      exchange.markTransaction();
      return exchange;
    }).firstError();
  }

  private List<Response> exchange(List<Message> messages, Consumer<Data> each) {
    return roundTrip(messages, first -> new Exchange(first, messages.size(), each)).responses();
  }

  /** @param expected creates the exchange for the sequence number of the first message */
  private Exchange roundTrip(List<Message> messages, IntFunction<Exchange> expected) {
    lock.lock();
    try (Arena arena = Arena.ofConfined()) {
      Exchange exchange = expected.apply(sequence + 1);
      Errno.check(transport.send(concatenated(messages, arena)), TALK);
      MemorySegment received = arena.allocate(RECEIVE_BYTES);
      while (!exchange.isComplete()) {
        int length = Errno.check(transport.receive(received), TALK);
        exchange.receive(received.asSlice(0, length).asByteBuffer().order(ByteOrder.nativeOrder()));
      }
      return exchange;
    } finally {
      lock.unlock();
    }
  }

  private MemorySegment concatenated(List<Message> messages, Arena arena) {
    List<byte[]> finished = messages.stream().map(message -> message.encode(++sequence)).toList();
    MemorySegment all = arena.allocate(finished.stream().mapToLong(message -> message.length).sum());
    long at = 0;
    for (byte[] message : finished) {
      MemorySegment.copy(message, 0, all, ValueLayout.JAVA_BYTE, at, message.length);
      at += message.length;
    }
    return all;
  }
}
