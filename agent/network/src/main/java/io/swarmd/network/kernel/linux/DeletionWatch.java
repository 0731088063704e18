package io.swarmd.network.kernel.linux;

import io.swarmd.agent.system.NativeFunction;
import io.swarmd.agent.system.SystemCalls;
import io.swarmd.network.kernel.Deletion;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.linux.Links.LinkInfo;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Listens to the kernel's notifications in one namespace, and reports those about swarmd's objects. It has its own thread. */
final class DeletionWatch implements NetworkNamespace.Watch {

  private static final NativeFunction POLL = new NativeFunction("poll");
  private static final NativeFunction EVENTFD = new NativeFunction("eventfd");
  private static final NativeFunction EVENTFD_WRITE = new NativeFunction("eventfd_write");
  private static final int EFD_CLOEXEC = 0x80000;
  private static final int POLLIN = 1;
  private static final long POLL_BYTES = 8;
  private static final int ADD_MEMBERSHIP = 1;
  /** Links, then addresses, routes and rules of both families, then the settings of both. */
  private static final int[] ROUTE_GROUPS = {1, 5, 7, 8, 9, 11, 19, 24, 25};
  private static final int NFTABLES_GROUP = 7;
  private static final String LISTEN = "listen to changes of the kernel's network";

  private final int route;
  private final int filter;
  private final int end;
  private final Reader reader;
  private final Consumer<Deletion> listener;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final Thread thread;

  /** @param links lists the interfaces of the namespace */
  DeletionWatch(LinuxNamespace namespace, Supplier<Collection<LinkInfo>> links, Consumer<Deletion> listener) {
    this.route = namespace.inside(() -> subscribe(NetlinkSocket.ROUTE, ROUTE_GROUPS));
    this.filter = namespace.inside(() -> subscribe(NetlinkSocket.NETFILTER, NFTABLES_GROUP));
    this.end = Errno.check(EVENTFD.call(0, EFD_CLOEXEC).orError(), LISTEN);
    this.reader = new Reader(links.get());
    this.listener = listener;
    // A platform thread, because it waits in native code.
    this.thread = Thread.ofPlatform().daemon().name("network-watch").start(() -> listen(links));
  }

  private static int subscribe(int protocol, int... groups) {
    int socket = Errno.check(SystemCalls.rawSocket(NetlinkSocket.AF_NETLINK, protocol), LISTEN);
    Errno.check(SystemCalls.bind(socket,
        ByteBuffer.allocate(12).order(ByteOrder.nativeOrder()).putShort((short) NetlinkSocket.AF_NETLINK).array()), LISTEN);
    for (int group : groups) {
      SystemCalls.setSocketOption(socket, NetlinkSocket.SOL_NETLINK, ADD_MEMBERSHIP, group);
    }
    return socket;
  }

  private void listen(Supplier<Collection<LinkInfo>> links) {
    try (Arena arena = Arena.ofConfined()) {
      int[] sockets = {route, filter, end};
      MemorySegment polled = arena.allocate(POLL_BYTES * sockets.length, Integer.BYTES);
      for (int index = 0; index < sockets.length; index++) {
        polled.set(ValueLayout.JAVA_INT, index * POLL_BYTES, sockets[index]);
        polled.set(ValueLayout.JAVA_SHORT, index * POLL_BYTES + 4, (short) POLLIN);
      }
      MemorySegment received = arena.allocate(NetlinkSocket.RECEIVE_BYTES, Integer.BYTES);
      while (!closed.get()) {
        boolean any = POLL.call(polled.address(), sockets.length, -1).orError() > 0;
        for (int index = 0; any && index < 2; index++) {
          if (polled.get(ValueLayout.JAVA_SHORT, index * POLL_BYTES + 6) != 0) {
            receive(sockets[index], received, links);
          }
        }
      }
    }
  }

  private void receive(int socket, MemorySegment into, Supplier<Collection<LinkInfo>> links) {
    int length = SystemCalls.receive(socket, into);
    // A full socket buffer drops messages, and ours may truncate one. Any change may then have been missed.
    if (length < 0 || length >= NetlinkSocket.RECEIVE_BYTES) {
      reader.know(links.get());
      listener.accept(new Deletion.Other());
      return;
    }
    for (Received message : Received.split(into.asSlice(0, length).asByteBuffer().order(ByteOrder.nativeOrder()))) {
      (socket == route ? reader.ofRouting(message.type(), message.body()) : reader.ofFilter(message.type(), message.body()))
          .ifPresent(listener);
    }
  }

  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    EVENTFD_WRITE.call(end, 1);
    try {
      thread.join();
      SystemCalls.close(route);
      SystemCalls.close(filter);
      SystemCalls.close(end);
    } catch (InterruptedException interrupted) {
      // The thread may still use the descriptors, so their numbers must not be reused.
      Thread.currentThread().interrupt();
    }
  }

  /** Picks the notifications that concern swarmd. */
  private static final class Reader {

    private static final String OURS = "swarmd";
    private static final int DELETE_ADDRESS = 21;
    private static final int DELETE_ROUTE = 25;
    private static final int DELETE_RULE = 33;
    private static final int NEW_SETTINGS = 80;
    private static final int ROUTE_HEADER_BYTES = 12;
    private static final int RTA_OIF = 4;
    private static final int FRA_TABLE = 15;
    /** The first byte of the numbers of swarmd's routing tables. */
    private static final int OUR_TABLES = 0x5d;
    private static final int NETCONFA_IFINDEX = 1;
    private static final int NETCONFA_FORWARDING = 2;
    private static final int ALL_LINKS = -1;
    private static final int NEW_CHAIN = 0xA03;
    private static final int NEW_RULE = 0xA06;
    private static final int NEW_GENERATION = 0xA0F;

    /** The kernel keeps 15 characters. */
    private static final String OUR_THREAD = NamespaceThread.NAME.substring(0, 15);
    /** Of a table, a chain, a rule, a set, and an element of a set. */
    private static final Set<Integer> FILTER_DELETIONS = Set.of(0xA02, 0xA05, 0xA08, 0xA0B, 0xA0E);

    /** swarmd's interfaces by index, as last reported. */
    private final Map<Integer, LinkInfo> links = new HashMap<>();
    private boolean rulesDeleted;

    Reader(Collection<LinkInfo> present) {
      know(present);
    }

    void know(Collection<LinkInfo> present) {
      links.clear();
      present.stream().filter(link -> link.name().startsWith(OURS)).forEach(link -> links.put(link.index(), link));
    }

    Optional<Deletion> ofRouting(int type, ByteBuffer body) {
      return switch (type) {
        // Bridges report on their ports with another family than 0.
        case Links.NEW -> body.get(0) == 0 ? changed(Links.read(body)) : Optional.empty();
        case Links.DELETE -> body.get(0) == 0 ? of(links.remove(body.getInt(4))) : Optional.empty();
        case DELETE_ADDRESS -> of(links.get(body.getInt(4)));
        case DELETE_ROUTE -> of(links.get(new Attributes(body, ROUTE_HEADER_BYTES).integer(RTA_OIF)));
        case DELETE_RULE -> other(new Attributes(body, ROUTE_HEADER_BYTES).integer(FRA_TABLE) >>> 24 == OUR_TABLES);
        case NEW_SETTINGS -> {
          Attributes settings = new Attributes(body, 4);
          yield other(settings.integer(NETCONFA_IFINDEX) == ALL_LINKS && settings.has(NETCONFA_FORWARDING)
              && settings.integer(NETCONFA_FORWARDING) == 0);
        }
        default -> Optional.empty();
      };
    }

    private Optional<Deletion> changed(LinkInfo now) {
      LinkInfo before = now.name().startsWith(OURS) ? links.put(now.index(), now) : links.remove(now.index());
      boolean isLoss = before != null && (before.up() && !now.up() || before.master() != 0 && now.master() != before.master());
      return isLoss ? of(before) : Optional.empty();
    }

    private static Optional<Deletion> of(LinkInfo link) {
      return Optional.ofNullable(link).map(ours -> new Deletion.OfLink(ours.name()));
    }

    private static Optional<Deletion> other(boolean happened) {
      return happened ? Optional.of(new Deletion.Other()) : Optional.empty();
    }

    /** Reports at the end of a transaction, which names its thread. swarmd itself deletes rules with each task. */
    Optional<Deletion> ofFilter(int type, ByteBuffer body) {
      if (type != NEW_GENERATION) {
        rulesDeleted |= concernsOurRules(type, body);
        return Optional.empty();
      }
      boolean isForeign = rulesDeleted && !StandardCharsets.ISO_8859_1.decode(body).toString().contains(OUR_THREAD);
      rulesDeleted = false;
      return isForeign ? Optional.of(new Deletion.OfPacketRules()) : Optional.empty();
    }

    /** "swarmd" appears in its table names, and in the interface names of its rules in foreign chains. It follows ufw's rules. */
    private static boolean concernsOurRules(int type, ByteBuffer body) {
      if (type != NEW_CHAIN && type != NEW_RULE && !FILTER_DELETIONS.contains(type)) {
        return false;
      }
      String text = StandardCharsets.ISO_8859_1.decode(body).toString();
      if (text.contains("ufw-user-input") || text.contains("ufw6-user-input")) {
        return true;
      }
      return type != NEW_RULE && (text.contains("DOCKER-USER") || text.contains(type == NEW_CHAIN ? "FORWARD" : OURS));
    }
  }
}
