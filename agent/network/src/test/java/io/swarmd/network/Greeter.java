package io.swarmd.network;

import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/** A task that answers every line and datagram on port 80 with its name. */
final class Greeter implements AutoCloseable {

  private static final int PORT = 80;
  private static final int LINE_BYTES = 100;

  private final String name;
  private final ServerSocketChannel server;
  private final DatagramChannel datagrams;

  Greeter(String name, NetworkNamespace namespace) {
    this.name = name;
    this.server = namespace.listen(new InetSocketAddress("::", PORT));
    this.datagrams = namespace.datagram(new InetSocketAddress("0.0.0.0", PORT));
    Thread.ofVirtual().start(this::accept);
    Thread.ofPlatform().daemon().start(this::receive);
  }

  private void accept() {
    try {
      while (true) {
        SocketChannel caller = server.accept();
        Thread.ofVirtual().start(() -> respond(caller));
      }
    } catch (IOException closed) {
      return;
    }
  }

  private void respond(SocketChannel caller) {
    ByteBuffer line = ByteBuffer.allocate(LINE_BYTES);
    try (caller) {
      while (caller.read(line.clear()) > 0) {
        caller.write(StandardCharsets.UTF_8.encode(name));
      }
    } catch (IOException gone) {
      return;
    }
  }

  private void receive() {
    ByteBuffer line = ByteBuffer.allocate(LINE_BYTES);
    try {
      while (true) {
        datagrams.send(StandardCharsets.UTF_8.encode(name), datagrams.receive(line.clear()));
      }
    } catch (IOException closed) {
      return;
    }
  }

  /** Connects from a namespace. */
  static SocketChannel connect(NetworkNamespace from, String address) throws IOException {
    SocketChannel channel = from.stream(new InetSocketAddress(address.contains(":") ? "::" : "0.0.0.0", 0));
    try {
      channel.connect(new InetSocketAddress(address, PORT));
      return channel;
    } catch (IOException refused) {
      channel.close();
      throw refused;
    }
  }

  /** Returns the name of the task on an open connection. */
  static String query(SocketChannel channel) throws IOException {
    channel.write(StandardCharsets.UTF_8.encode("who?"));
    ByteBuffer answer = ByteBuffer.allocate(LINE_BYTES);
    channel.read(answer);
    return StandardCharsets.UTF_8.decode(answer.flip()).toString();
  }

  /** Returns the name of the task that answers a datagram to an IPv4 address. */
  static String queryByDatagram(NetworkNamespace from, String address) throws IOException {
    try (DatagramChannel channel = from.datagram(new InetSocketAddress("0.0.0.0", 0))) {
      channel.send(StandardCharsets.UTF_8.encode("who?"), new InetSocketAddress(address, PORT));
      ByteBuffer answer = ByteBuffer.allocate(LINE_BYTES);
      channel.receive(answer);
      return StandardCharsets.UTF_8.decode(answer.flip()).toString();
    }
  }

  /** Returns the name of the task that answers at an address. */
  static String query(NetworkNamespace from, String address) throws IOException {
    try (SocketChannel channel = connect(from, address)) {
      return query(channel);
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    datagrams.close();
  }
}
