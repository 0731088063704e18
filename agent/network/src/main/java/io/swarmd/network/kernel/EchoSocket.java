package io.swarmd.network.kernel;

import io.swarmd.model.address.IpAddress;
import java.util.List;

/** Sends ICMP echo requests on one interface on behalf of any address, and captures the replies. Never blocks. */
public interface EchoSocket extends AutoCloseable {

  /** The size of the smallest request, as an IP packet. */
  int MIN_BYTES = 36;

  /** @param address IPv4 */
  record Host(IpAddress address, MacAddress mac) {}

  /** @param number of the request */
  record Reply(long number, IpAddress from) {}

  /**
   * Returns false if the socket's buffer is full.
   *
   * @param bytes of the IP packet
   * @throws KernelException if the socket is no longer usable
   */
  boolean send(Host from, Host to, int bytes, long number);

  /** Returns the replies that have arrived since the last call. */
  List<Reply> receive();

  @Override
  void close();
}
