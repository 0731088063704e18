package io.swarmd.network.names;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.xbill.DNS.Message;

/** A simulated upstream name server. It answers a query with the given bytes, or not at all. */
public final class OtherServer implements AutoCloseable {

  private final InetSocketAddress address;
  private final DatagramChannel packets;
  private final ServerSocketChannel connections;
  private final Function<Message, byte[]> byUdp;
  private final Function<Message, byte[]> byTcp;
  private final List<Message> questions = new CopyOnWriteArrayList<>();
  private final Set<String> distinct = ConcurrentHashMap.newKeySet();

  /** Takes ownership of open sockets. */
  public OtherServer(DatagramChannel packets, ServerSocketChannel connections,
      Function<Message, byte[]> byUdp, Function<Message, byte[]> byTcp) throws IOException {
    this.address = (InetSocketAddress) packets.getLocalAddress();
    this.packets = packets;
    this.connections = connections;
    this.byUdp = byUdp;
    this.byTcp = byTcp;
    Thread.ofVirtual().start(this::answerPackets);
    Thread.ofVirtual().start(this::answerConnections);
  }

  /** Starts a server on this machine's loopback address. */
  public static OtherServer start(Function<Message, byte[]> byUdp, Function<Message, byte[]> byTcp) {
    try {
      while (true) {
        DatagramChannel packets = DatagramChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
        try {
          return new OtherServer(packets, ServerSocketChannel.open().bind(packets.getLocalAddress()), byUdp, byTcp);
        } catch (IOException taken) {
          packets.close();
        }
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  public static OtherServer start(Function<Message, byte[]> answers) {
    return start(answers, answers);
  }

  public InetSocketAddress address() {
    return address;
  }

  /** Returns all queries so far. */
  public List<Message> questions() {
    return questions;
  }

  /** Returns the number of queries without repetitions. A client repeats a query whose answer takes a second. */
  public int distinctQuestions() {
    return distinct.size();
  }

  private byte[] answer(SocketAddress client, byte[] bytes, Function<Message, byte[]> answers) throws IOException {
    Message question = new Message(bytes);
    distinct.add(client + " " + question.getHeader().getID());
    questions.add(question);
    return answers.apply(question);
  }

  private void answerPackets() {
    try {
      ByteBuffer packet = ByteBuffer.allocate(4096);
      while (true) {
        var client = packets.receive(packet.clear());
        byte[] bytes = new byte[packet.flip().remaining()];
        packet.get(bytes);
        byte[] answer = answer(client, bytes, byUdp);
        if (answer.length > 0) {
          packets.send(ByteBuffer.wrap(answer), client);
        }
      }
    } catch (IOException closed) {
      // the test is over
    }
  }

  private void answerConnections() {
    try {
      while (true) {
        try (SocketChannel client = connections.accept()) {
          DataInputStream in = new DataInputStream(client.socket().getInputStream());
          byte[] answer = answer(client.getRemoteAddress(), in.readNBytes(in.readUnsignedShort()), byTcp);
          if (answer.length > 0) {
            client.write(ByteBuffer.allocate(answer.length + 2).putShort((short) answer.length).put(answer).flip());
          }
        }
      }
    } catch (IOException closed) {
      // the test is over
    }
  }

  @Override
  public void close() {
    try {
      packets.close();
      connections.close();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
