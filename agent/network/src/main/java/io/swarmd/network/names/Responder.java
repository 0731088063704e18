package io.swarmd.network.names;

import io.swarmd.network.names.wire.Answer;
import io.swarmd.network.names.wire.Received;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the queries to one address and sends the answers. */
final class Responder {

  private static final Logger LOG = LoggerFactory.getLogger(Responder.class);

  /** Further connections are closed, and the client retries. */
  private static final int MAX_CONNECTIONS = 64;

  private final QueryHandler queryHandler;
  private final Function<InetAddress, QuerySource> clients;
  private final Semaphore connections = new Semaphore(MAX_CONNECTIONS);
  private final ByteBuffer packet = ByteBuffer.allocate(Answer.MAX_PACKET_BYTES);

  /** @param clients finds the client for an IP address */
  Responder(QueryHandler queryHandler, Function<InetAddress, QuerySource> clients) {
    this.queryHandler = queryHandler;
    this.clients = clients;
  }

  void open(QuerySockets listening, Receiver receiver) {
    receiver.add(listening.packets(), SelectionKey.OP_READ, () -> readPacket(listening.packets()));
    receiver.add(listening.connections(), SelectionKey.OP_ACCEPT, () -> accept(listening.connections()));
  }

  /** Reads a single packet, so that other sockets get their turn. */
  private void readPacket(DatagramChannel channel) throws IOException {
    SocketAddress client = channel.receive(packet.clear());
    if (client != null) {
      byte[] bytes = new byte[packet.flip().remaining()];
      packet.get(bytes);
      answer(bytes, channel, (InetSocketAddress) client);
    }
  }

  private void answer(byte[] bytes, DatagramChannel channel, InetSocketAddress client) {
    switch (Received.read(bytes)) {
      case Received.Ignored noise -> { }
      case Received.Rejected refused -> send(refused.answer(), channel, client);
      case Received.Question question -> {
        Supplier<QuerySource> source = () -> clients.apply(client.getAddress());
        QuerySource now = source.get();
        queryHandler.answerNow(question, now, question.packetLimit()).ifPresentOrElse(
            answer -> send(answer, channel, client),
            () -> now.quota().inBackground(() ->
                send(queryHandler.answerWaiting(question, source, question.packetLimit()), channel, client)));
      }
    }
  }

  private static void send(byte[] answer, DatagramChannel channel, InetSocketAddress client) {
    try {
      channel.send(ByteBuffer.wrap(answer), client);
    } catch (IOException gone) {
      LOG.debug("cannot send a DNS response to {}: {}", client, gone.toString());
    }
  }

  private void accept(ServerSocketChannel channel) throws IOException {
    SocketChannel client = channel.accept();
    if (client == null) {
      return;
    }
    if (!connections.tryAcquire()) {
      client.close();
      return;
    }
    InetAddress address = client.socket().getInetAddress();
    TcpSession conversation = new TcpSession(client,
        question -> queryHandler.answerWaiting(question, () -> clients.apply(address), Answer.MAX_BYTES));
    // With a client that sends queries without a pause this thread never blocks (design notes, D5).
    Thread.ofPlatform().daemon().name("name-connection").start(() -> {
      try {
        conversation.run();
      } finally {
        connections.release();
      }
    });
  }

  /** Answers the queries of one TCP connection in order. */
  private record TcpSession(SocketChannel channel, Function<Received.Question, byte[]> answers) implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(TcpSession.class);
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

    @Override
    public void run() {
      try (channel) {
        Socket socket = channel.socket();
        socket.setSoTimeout((int) IDLE_TIMEOUT.toMillis());
        socket.setTcpNoDelay(true);
        DataInputStream in = new DataInputStream(socket.getInputStream());
        boolean continues = true;
        while (continues) {
          continues = answer(in.readNBytes(in.readUnsignedShort()), socket.getOutputStream());
        }
      } catch (IOException ended) {
        LOG.trace("a client is done: {}", ended.toString());
      }
    }

    /** Answers a message and returns whether to continue. After an invalid message the connection is closed. */
    private boolean answer(byte[] message, OutputStream out) throws IOException {
      return switch (Received.read(message)) {
        case Received.Ignored noise -> false;
        case Received.Rejected refused -> {
          send(refused.answer(), out);
          yield false;
        }
        case Received.Question question -> {
          send(answers.apply(question), out);
          yield true;
        }
      };
    }

    private static void send(byte[] answer, OutputStream out) throws IOException {
      assert answer.length <= Answer.MAX_BYTES;
      out.write(ByteBuffer.allocate(Short.BYTES + answer.length).putShort((short) answer.length).put(answer).array());
    }
  }
}
