package io.swarmd.network.kernel.linux;

import io.swarmd.agent.system.SystemCalls;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Builds a classic BPF program that selects the Ethernet frames of a packet socket. Its rules apply in order. */
final class FrameFilter {

  static final int AF_PACKET = 17;
  static final int SOL_SOCKET = 1;

  private static final int SO_ATTACH_FILTER = 26;
  /** Only sockets for all protocols see the frames of a bridge port. */
  private static final short ETH_P_ALL = 3;
  private static final int LOAD_SHORT = 0x28;
  private static final int LOAD_BYTE = 0x30;
  private static final int JUMP_IF_EQUAL = 0x15;
  private static final int RETURN = 0x06;

  private final ByteBuffer program = ByteBuffer.allocate(512).order(ByteOrder.nativeOrder());

  FrameFilter requireByte(int offset, int value) {
    return load(LOAD_BYTE, offset).instruction(JUMP_IF_EQUAL, 1, 0, value).instruction(RETURN, 0, 0, 0);
  }

  FrameFilter requireShort(int offset, int value) {
    return load(LOAD_SHORT, offset).instruction(JUMP_IF_EQUAL, 1, 0, value).instruction(RETURN, 0, 0, 0);
  }

  /** Accepts the first byte of a frame that has both values. */
  FrameFilter acceptIf(int shortOffset, int shortValue, int byteOffset, int byteValue) {
    return load(LOAD_SHORT, shortOffset).instruction(JUMP_IF_EQUAL, 0, 3, shortValue)
        .load(LOAD_BYTE, byteOffset).instruction(JUMP_IF_EQUAL, 0, 1, byteValue).instruction(RETURN, 0, 0, 1);
  }

  /** @param bytes how much of the remaining frames to keep; 0 drops them */
  FrameFilter otherwiseKeep(int bytes) {
    return instruction(RETURN, 0, 0, bytes);
  }

  /** Makes the socket receive the selected frames of an interface. */
  void bind(int socket, int linkIndex) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment header = arena.allocate(ValueLayout.JAVA_LONG, 2);
      header.set(ValueLayout.JAVA_SHORT, 0, (short) (program.position() / Long.BYTES));
      header.set(ValueLayout.ADDRESS, Long.BYTES, arena.allocateFrom(ValueLayout.JAVA_BYTE, program.array()));
      Errno.check(SystemCalls.setSocketOption(socket, SOL_SOCKET, SO_ATTACH_FILTER, header.toArray(ValueLayout.JAVA_INT)),
          "filter a packet socket");
    }
    ByteBuffer link = ByteBuffer.allocate(20).putShort(2, ETH_P_ALL).order(ByteOrder.nativeOrder())
        .putShort(0, (short) AF_PACKET).putInt(4, linkIndex);
    Errno.check(SystemCalls.bind(socket, link.array()), "bind a packet socket");
  }

  private FrameFilter load(int code, int offset) {
    return instruction(code, 0, 0, offset);
  }

  private FrameFilter instruction(int code, int skipIfTrue, int skipIfFalse, int operand) {
    program.putShort((short) code).put((byte) skipIfTrue).put((byte) skipIfFalse).putInt(operand);
    return this;
  }
}
