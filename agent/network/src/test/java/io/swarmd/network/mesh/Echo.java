package io.swarmd.network.mesh;

import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/** A server on TCP and UDP port 80, which answers with its name and the client's address. */
final class Echo implements AutoCloseable {

  static final int PORT = 80;
  /** TCP requests and responses have several full segments, so that they need the right MSS. */
  private static final int BYTES = 5000;

  private final String name;
  private final ServerSocketChannel streams;
  private final DatagramChannel datagrams;

  Echo(String name, NetworkNamespace namespace) {
    this(name, namespace, PORT);
  }

  Echo(String name, NetworkNamespace namespace, int port) {
    this.name = name;
    this.streams = namespace.listen(new InetSocketAddress("::", port));
    this.datagrams = namespace.datagram(new InetSocketAddress("::", port));
    Thread.startVirtualThread(this::accept);
    Thread.startVirtualThread(this::receive);
  }

  private String greeting(SocketAddress client) {
    return name + " " + Samples.address(((InetSocketAddress) client).getAddress().getHostAddress());
  }

  private void accept() {
    while (streams.isOpen()) {
      try (SocketChannel client = streams.accept()) {
        client.socket().getInputStream().skipNBytes(BYTES);
        client.write(StandardCharsets.UTF_8.encode(greeting(client.getRemoteAddress()) + " ".repeat(BYTES)));
      } catch (IOException ignored) {
        // The client reports it.
      }
    }
  }

  private void receive() {
    while (datagrams.isOpen()) {
      try {
        SocketAddress client = datagrams.receive(ByteBuffer.allocate(1));
        datagrams.send(StandardCharsets.UTF_8.encode(greeting(client)), client);
      } catch (IOException ignored) {
        // The client reports it.
      }
    }
  }

  /** Returns the response, or the error. */
  static String call(Protocol protocol, NetworkNamespace from, IpAddress address, int port, int millis) {
    InetSocketAddress any = new InetSocketAddress(address.isIpv4() ? "0.0.0.0" : "::", 0);
    InetSocketAddress server = new InetSocketAddress(address.toString(), port);
    try {
      return protocol == Protocol.TCP ? call(from.stream(any).socket(), server, millis)
          : call(from.datagram(any).socket(), server, millis);
    } catch (IOException | UncheckedIOException failure) {
      return failure.toString();
    }
  }

  private static String call(Socket socket, InetSocketAddress server, int millis) throws IOException {
    try (socket) {
      socket.connect(server, millis);
      socket.setSoTimeout(millis);
      socket.getOutputStream().write(new byte[BYTES]);
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }
  }

  private static String call(DatagramSocket socket, InetSocketAddress server, int millis) throws IOException {
    try (socket) {
      socket.connect(server);
      socket.setSoTimeout(millis);
      socket.send(new DatagramPacket(new byte[1], 1));
      DatagramPacket response = new DatagramPacket(new byte[BYTES], BYTES);
      socket.receive(response);
      return new String(response.getData(), 0, response.getLength(), StandardCharsets.UTF_8);
    }
  }

  @Override
  public void close() throws IOException {
    streams.close();
    datagrams.close();
  }
}
