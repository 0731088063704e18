package io.swarmd.network.names.outside;

import io.swarmd.network.names.wire.Answer;
import io.swarmd.network.names.wire.Received.Question;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import org.xbill.DNS.Header;

/** Another DNS server. */
record UpstreamServer(InetSocketAddress address, Origin origin) {

  static final Duration TIMEOUT = Duration.ofSeconds(4);

  /** UDP packets may get lost, so the query is repeated at this interval. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  /** A reused socket may hold late answers to an earlier query. */
  private static final int MAX_STRAY_PACKETS = 4;

  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int FLAGS = 2;
  private static final int TRUNCATED = 0x02;

  /**
   * Returns the server's answer, by TCP if it is too long for UDP.
   *
   * @throws IOException also when no answer comes within four seconds
   */
  byte[] query(Question question) throws IOException {
    byte[] ours = question.bytes().clone();
    int id = RANDOM.nextInt(1 << 16); // a random id, so that others cannot fake an answer
    ours[0] = (byte) (id >> 8);
    ours[1] = (byte) id;
    byte[] answer = byUdp(ours, Math.max(Answer.MAX_PACKET_BYTES, question.packetLimit()));
    if ((answer[FLAGS] & TRUNCATED) == 0) {
      return answer;
    }
    try {
      return byTcp(ours);
    } catch (IOException notByTcp) {
      return answer;
    }
  }

  private byte[] byUdp(byte[] question, int maxBytes) throws IOException {
    DatagramChannel channel = origin.datagram(address.getAddress());
    try {
      if (!channel.isConnected()) {
        channel.connect(address);
      }
      DatagramSocket socket = channel.socket();
      socket.setSoTimeout((int) RETRY_INTERVAL.toMillis());
      DatagramPacket packet = new DatagramPacket(new byte[maxBytes], maxBytes);
      for (long sent = 0; sent < TIMEOUT.dividedBy(RETRY_INTERVAL); sent++) {
        channel.write(ByteBuffer.wrap(question));
        if (receive(socket, packet, question)) {
          return Arrays.copyOf(packet.getData(), packet.getLength());
        }
      }
      throw new SocketTimeoutException("no answer from " + address);
    } finally {
      origin.release(address.getAddress(), channel);
    }
  }

  private static boolean receive(DatagramSocket socket, DatagramPacket packet, byte[] question) throws IOException {
    try {
      for (int skipped = 0; skipped < MAX_STRAY_PACKETS; skipped++) {
        socket.receive(packet);
        if (answers(packet.getData(), packet.getLength(), question)) {
          return true;
        }
      }
      return false;
    } catch (SocketTimeoutException lost) {
      return false;
    }
  }

  private byte[] byTcp(byte[] question) throws IOException {
    try (SocketChannel channel = origin.stream(address.getAddress())) {
      Socket socket = channel.socket();
      socket.connect(address, (int) TIMEOUT.toMillis());
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      ByteBuffer message = ByteBuffer.allocate(Short.BYTES + question.length);
      socket.getOutputStream().write(message.putShort((short) question.length).put(question).array());
      DataInputStream in = new DataInputStream(socket.getInputStream());
      byte[] answer = new byte[in.readUnsignedShort()];
      in.readFully(answer);
      if (!answers(answer, answer.length, question)) {
        throw new IOException(address + " answers another question");
      }
      return answer;
    }
  }

  private static boolean answers(byte[] bytes, int length, byte[] question) {
    return length >= Header.LENGTH && bytes[0] == question[0] && bytes[1] == question[1] && bytes[FLAGS] < 0;
  }
}
