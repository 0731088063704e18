package io.swarmd.network.kernel.linux;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.MapEntry;
import io.swarmd.network.kernel.MapEntry.ToChain;
import io.swarmd.network.kernel.MapEntry.ToTarget;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Changes entries of nftables maps directly through netlink. The nft library would first read the whole table. */
final class FilterMaps {

  private static final int NF_TABLES = 10;
  private static final int PUT = NF_TABLES << 8 | 12;
  private static final int LIST = NF_TABLES << 8 | 13;
  private static final int REMOVE = NF_TABLES << 8 | 14;
  private static final int GET_GENERATION = NF_TABLES << 8 | 16;
  private static final int BEGIN = 0x10;
  private static final int END = 0x11;

  private static final int TABLE = 1;
  private static final int MAP = 2;
  private static final int ENTRIES = 3;
  private static final int ENTRY = 1;
  private static final int KEY = 1;
  private static final int DATA = 2;
  private static final int VALUE = 1;
  private static final int VERDICT = 2;
  private static final int VERDICT_CODE = 1;
  private static final int VERDICT_CHAIN = 2;
  private static final int GOTO = -4;
  private static final int GENERATION = 1;

  /** The entries of one message form a single attribute, which is limited to 64 KiB. */
  private static final int MAX_ENTRIES_PER_MESSAGE = 500;
  private static final int ENTRY_BYTES = 100;
  private static final int OTHER_BYTES = 200;

  private FilterMaps() {}

  /** Applies all changes in one transaction. */
  static void change(NetlinkSocket socket, String table, boolean ipv4, List<MapEntry> removed, List<MapEntry> put) {
    List<Message> messages = new ArrayList<>(messages(REMOVE, 0, table, ipv4, removed));
    messages.addAll(messages(PUT, Message.CREATE, table, ipv4, put));
    if (!messages.isEmpty()) {
      Exchange.Response response = socket.sendTransaction(mark(BEGIN), messages, mark(END));
      response.check("change maps of the table " + table);
    }
  }

  private static Message mark(int type) {
    return new Message(type, 0).bytes(0, 0, 0, NF_TABLES);
  }

  private static List<Message> messages(int type, int flags, String table, boolean ipv4, List<MapEntry> entries) {
    Map<String, List<MapEntry>> byMap =
        entries.stream().collect(Collectors.groupingBy(MapEntry::map, LinkedHashMap::new, Collectors.toList()));
    List<Message> messages = new ArrayList<>();
    byMap.forEach((map, all) -> {
      for (int from = 0; from < all.size(); from += MAX_ENTRIES_PER_MESSAGE) {
        List<MapEntry> part = all.subList(from, Math.min(all.size(), from + MAX_ENTRIES_PER_MESSAGE));
        messages.add(new Message(type, flags | Message.ACKNOWLEDGE, OTHER_BYTES + part.size() * ENTRY_BYTES)
            .bytes(family(ipv4), 0, 0, 0).attribute(TABLE, table).attribute(MAP, map)
            .nested(ENTRIES, list -> part.forEach(entry -> list.nested(ENTRY, inside -> write(entry, inside)))));
      }
    });
    return messages;
  }

  private static int family(boolean ipv4) {
    return ipv4 ? Family.IPV4 : Family.IPV6;
  }

  private static void write(MapEntry entry, Message inside) {
    inside.nested(KEY, key -> key.attribute(VALUE, key(entry)));
    inside.nested(DATA, data -> {
      switch (entry) {
        case ToChain on -> data.nested(VERDICT, verdict ->
            verdict.attribute(VERDICT_CODE, inNetworkOrder(GOTO)).attribute(VERDICT_CHAIN, on.chain()));
        case ToTarget to -> data.attribute(VALUE, to.target());
      }
    });
  }

  /** Returns the key in the kernel's format: the address is in network byte order, the random number in that of the machine. */
  private static byte[] key(MapEntry entry) {
    byte[] address = entry.address().bytes();
    return entry instanceof ToTarget to ? ByteBuffer.allocate(address.length + Integer.BYTES).order(ByteOrder.nativeOrder())
        .put(address).putInt(to.number()).array() : address;
  }

  private static byte[] inNetworkOrder(int value) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
  }

  /** Returns the entries of a map, or an empty set when it does not exist. */
  static Set<MapEntry> read(NetlinkSocket socket, String table, boolean ipv4, String map) {
    try {
      Message question = new Message(LIST, Message.DUMP).bytes(family(ipv4), 0, 0, 0)
          .attribute(TABLE, table).attribute(MAP, map);
      return new HashSet<>(socket.<MapEntry>dump(question, (data, found) ->
          new Attributes(data.body(), Integer.BYTES).nested(ENTRIES).all(ENTRY)
              .forEach(entry -> found.accept(read(map, entry, ipv4 ? 4 : 16)))));
    } catch (KernelException refusal) {
      if (refusal.errno() == Errno.ENOENT) {
        return Set.of();
      }
      throw refusal;
    }
  }

  private static MapEntry read(String map, Attributes entry, int addressBytes) {
    ByteBuffer key = ByteBuffer.wrap(entry.nested(KEY).raw(VALUE));
    IpAddress address = addressBytes == 4
        ? IpAddress.ofIpv4(key.getInt(0)) : new IpAddress(key.getLong(0), key.getLong(8));
    Attributes data = entry.nested(DATA);
    return data.has(VERDICT) ? new ToChain(map, address, data.nested(VERDICT).text(VERDICT_CHAIN).orElse(""))
        : new ToTarget(map, address, key.order(ByteOrder.nativeOrder()).getInt(addressBytes),
            data.address(VALUE).orElseThrow());
  }

  /** Returns how often the packet rules in the namespace were changed. */
  static int changes(NetlinkSocket socket) {
    int[] found = new int[1];
    Exchange.Response response = socket.get(new Message(GET_GENERATION, Message.ACKNOWLEDGE).bytes(0, 0, 0, 0),
        data -> found[0] = ByteBuffer.wrap(new Attributes(data.body(), Integer.BYTES).raw(GENERATION)).getInt());
    Errno.check(-response.errno(), "query packet rule changes");
    return found[0];
  }
}
