package io.swarmd.network.probe;

import io.swarmd.agent.system.SystemCalls;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends ICMP echo requests of a given size that must not be fragmented. Needs root. */
public final class Ping {

  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;
  private static final int ICMP = 1;
  private static final int ICMPV6 = 58;
  private static final int IPPROTO_IPV6 = 41;
  private static final int IP_MTU_DISCOVER = 10;
  private static final int IPV6_MTU_DISCOVER = 23;
  private static final int DONT_FRAGMENT = 2;
  private static final int SOL_SOCKET = 1;
  private static final int SO_RCVTIMEO = 20;
  private static final int MAX_ATTEMPTS = 3;
  /** Other programs' pings arrive at a raw socket too. */
  private static final int MAX_READS = 20;
  private static final AtomicInteger SEQUENCE = new AtomicInteger((int) ProcessHandle.current().pid() << 16);

  private Ping() {}

  /** @param bytes of the whole IP packet; at least 64 */
  public static boolean isAnswered(InetAddress target, int bytes) {
    boolean ipv4 = target instanceof Inet4Address;
    int socket = SystemCalls.rawSocket(ipv4 ? AF_INET : AF_INET6, ipv4 ? ICMP : ICMPV6);
    if (socket < 0) {
      return false;
    }
    try (Arena arena = Arena.ofConfined()) {
      SystemCalls.setSocketOption(socket, ipv4 ? 0 : IPPROTO_IPV6, ipv4 ? IP_MTU_DISCOVER : IPV6_MTU_DISCOVER, DONT_FRAGMENT);
      SystemCalls.setSocketOption(socket, SOL_SOCKET, SO_RCVTIMEO, 1, 0, 0, 0);
      int number = SEQUENCE.incrementAndGet();
      MemorySegment request = arena.allocate(bytes - (ipv4 ? 20 : 40));
      write(request.asByteBuffer(), ipv4, number);
      MemorySegment reply = arena.allocate(bytes + 64L);
      boolean connected = SystemCalls.connect(socket, address(target)) == 0;
      for (int tries = 0; connected && tries < MAX_ATTEMPTS && SystemCalls.send(socket, request) > 0; tries++) {
        for (int reads = 0; reads < MAX_READS && SystemCalls.receive(socket, reply) > 0; reads++) {
          ByteBuffer got = reply.asByteBuffer();
          int start = ipv4 ? (got.get(0) & 0xF) * 4 : 0;
          if ((got.get(start) & 0xFF) == (ipv4 ? 0 : 129) && got.getInt(start + 4) == number) {
            return true;
          }
        }
      }
      return false;
    } finally {
      SystemCalls.close(socket);
    }
  }

  /** The data is all zero, so only the header counts for the checksum. The kernel computes that of IPv6. */
  private static void write(ByteBuffer request, boolean ipv4, int number) {
    int type = ipv4 ? 8 : 128;
    int sum = (type << 8) + (number >>> 16) + (number & 0xFFFF);
    sum = (sum & 0xFFFF) + (sum >>> 16);
    request.put((byte) type).put((byte) 0).putShort((short) ~(sum + (sum >>> 16))).putInt(number);
  }

  private static byte[] address(InetAddress target) {
    boolean ipv4 = target instanceof Inet4Address;
    return ByteBuffer.allocate(28).order(ByteOrder.nativeOrder()).putShort((short) (ipv4 ? AF_INET : AF_INET6))
        .put(ipv4 ? 4 : 8, target.getAddress()).array();
  }
}
