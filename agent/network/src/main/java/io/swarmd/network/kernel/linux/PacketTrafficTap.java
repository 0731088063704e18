package io.swarmd.network.kernel.linux;

import io.swarmd.agent.system.ReadableDescriptors;
import io.swarmd.agent.system.SystemCalls;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.TrafficTap;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.CompletableFuture;

/** A packet socket with the smallest buffer: once that is full, the kernel copies no more packets. */
final class PacketTrafficTap implements TrafficTap {

  private static final int SO_RCVBUF = 8;
  /** The offset at which a filter reads the direction of a frame. */
  private static final int PACKET_TYPE = -0x1000 + 4;
  private static final int PACKET_OUTGOING = 4;
  private static final int ETHER_TYPE = 12;
  private static final int IPV4 = 0x800;
  private static final int IPV4_PROTOCOL = 23;
  private static final int IPV6 = 0x86dd;
  private static final int IPV6_NEXT_HEADER = 20;
  private static final int[] TCP_UDP_SCTP = {6, 17, 132};
  /** More than the buffer holds. */
  private static final int MAX_READS = 8;

  private final int socket;
  private CompletableFuture<Void> next = CompletableFuture.completedFuture(null);

  /** Opens a socket in the namespace of the calling thread. */
  PacketTrafficTap(int linkIndex) {
    socket = Errno.check(SystemCalls.nonBlockingRawSocket(FrameFilter.AF_PACKET, 0), "open a packet socket");
    try {
      SystemCalls.setSocketOption(socket, FrameFilter.SOL_SOCKET, SO_RCVBUF, 0);
      FrameFilter filter = new FrameFilter().requireByte(PACKET_TYPE, PACKET_OUTGOING);
      for (int protocol : TCP_UDP_SCTP) {
        filter.acceptIf(ETHER_TYPE, IPV4, IPV4_PROTOCOL, protocol).acceptIf(ETHER_TYPE, IPV6, IPV6_NEXT_HEADER, protocol);
      }
      filter.otherwiseKeep(0).bind(socket, linkIndex);
    } catch (KernelException failure) {
      close();
      throw failure;
    }
  }

  @Override
  public boolean takePackets() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment firstByte = arena.allocate(1);
      for (int reads = 0; reads < MAX_READS; reads++) {
        int result = SystemCalls.receive(socket, firstByte);
        if (result == -Errno.EAGAIN) {
          return reads > 0;
        }
        Errno.check(result, "read a packet socket");
      }
      return true;
    }
  }

  @Override
  public CompletableFuture<Void> nextPacket() {
    next.cancel(false);
    next = ReadableDescriptors.watch(socket).orElseGet(() -> CompletableFuture.completedFuture(null));
    return next;
  }

  @Override
  public void close() {
    next.cancel(false);
    SystemCalls.close(socket);
  }
}
