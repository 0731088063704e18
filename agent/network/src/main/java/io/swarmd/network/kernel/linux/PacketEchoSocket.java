package io.swarmd.network.kernel.linux;

import io.swarmd.agent.system.SystemCalls;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.EchoSocket;
import io.swarmd.network.kernel.EchoSocket.Host;
import io.swarmd.network.kernel.EchoSocket.Reply;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.MacAddress;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A packet socket that exchanges whole Ethernet frames, so it needs no address, route or neighbour entry of its own. */
final class PacketEchoSocket implements EchoSocket {

  private static final int SO_SNDBUFFORCE = 32;
  private static final int SO_RCVBUFFORCE = 33;
  private static final int SOL_PACKET = 263;
  private static final int PACKET_IGNORE_OUTGOING = 23;

  private static final short ETH_P_IP = 0x800;
  private static final byte ICMP = 1;
  private static final byte TTL = 64;
  private static final short IPV4_WITHOUT_OPTIONS = 0x4500;
  private static final short ECHO_REQUEST = 0x800;

  /** The same in all requests, so that they need only one conntrack entry at the receiver. */
  private static final short ECHO_ID = 0x5d00;

  // Offsets in a frame.
  private static final int ETHER_TYPE = 12;
  private static final int IP_HEADER = 14;
  private static final int IP_PROTOCOL = 23;
  private static final int IP_CHECKSUM = 24;
  private static final int IP_SOURCE = 26;
  private static final int ICMP_HEADER = 34;
  private static final int ICMP_CHECKSUM = 36;
  private static final int ICMP_ID = 38;
  private static final int NUMBER = 42;
  private static final int PADDING = 50;

  /** Frames to a machine that does not answer ARP occupy the buffer for seconds. */
  private static final int BUFFER_BYTES = 4 << 20;
  private static final int MAX_REPLIES = 4096;

  private final int socket;

  /** Opens a socket in the namespace of the calling thread. */
  PacketEchoSocket(int linkIndex) {
    socket = Errno.check(SystemCalls.nonBlockingRawSocket(FrameFilter.AF_PACKET, 0), "open a packet socket");
    try {
      SystemCalls.setSocketOption(socket, FrameFilter.SOL_SOCKET, SO_SNDBUFFORCE, BUFFER_BYTES);
      SystemCalls.setSocketOption(socket, FrameFilter.SOL_SOCKET, SO_RCVBUFFORCE, BUFFER_BYTES);
      SystemCalls.setSocketOption(socket, SOL_PACKET, PACKET_IGNORE_OUTGOING, 1);
      // Keeps the traffic of tasks out of the socket.
      new FrameFilter().requireByte(IP_PROTOCOL, ICMP).requireShort(ETHER_TYPE, ETH_P_IP).requireShort(ICMP_HEADER, 0)
          .requireShort(ICMP_ID, ECHO_ID).otherwiseKeep(PADDING).bind(socket, linkIndex);
    } catch (KernelException failure) {
      close();
      throw failure;
    }
  }

  /** Requests may be fragmented, so a narrow path that the kernel knows of does not count as broken. */
  @Override
  public boolean send(Host from, Host to, int bytes, long number) {
    ByteBuffer frame = ByteBuffer.allocate(IP_HEADER + bytes);
    put(frame, to.mac());
    put(frame, from.mac());
    frame.putShort(ETH_P_IP);
    frame.putShort(IPV4_WITHOUT_OPTIONS).putShort((short) bytes).putInt(0).put(TTL).put(ICMP).putShort((short) 0)
        .put(from.address().bytes()).put(to.address().bytes());
    frame.putShort(ICMP_HEADER, ECHO_REQUEST).putShort(ICMP_ID, ECHO_ID).putLong(NUMBER, number);
    frame.putShort(IP_CHECKSUM, checksum(frame, IP_HEADER, ICMP_HEADER));
    frame.putShort(ICMP_CHECKSUM, checksum(frame, ICMP_HEADER, PADDING));
    try (Arena arena = Arena.ofConfined()) {
      int sent = SystemCalls.send(socket, arena.allocateFrom(ValueLayout.JAVA_BYTE, frame.array()));
      return sent != -Errno.EAGAIN && Errno.check(sent, "send a probe") > 0;
    }
  }

  private static void put(ByteBuffer frame, MacAddress mac) {
    frame.putShort((short) (mac.bits() >> Integer.SIZE)).putInt((int) mac.bits());
  }

  private static short checksum(ByteBuffer frame, int from, int to) {
    int sum = 0;
    for (int at = from; at < to; at += Short.BYTES) {
      sum += frame.getChar(at);
    }
    sum = (sum & 0xFFFF) + (sum >>> Short.SIZE);
    return (short) ~(sum + (sum >>> Short.SIZE));
  }

  @Override
  public List<Reply> receive() {
    List<Reply> replies = new ArrayList<>();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment received = arena.allocate(PADDING);
      ByteBuffer frame = received.asByteBuffer();
      while (replies.size() < MAX_REPLIES && SystemCalls.receive(socket, received.fill((byte) 0)) > 0) {
        replies.add(new Reply(frame.getLong(NUMBER), IpAddress.ofIpv4(Integer.toUnsignedLong(frame.getInt(IP_SOURCE)))));
      }
    }
    return replies;
  }

  @Override
  public void close() {
    SystemCalls.close(socket);
  }
}
