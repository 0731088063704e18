package io.swarmd.swarmd.check;

import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.network.KnownPeer;
import io.swarmd.network.probe.Ping;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.PortUnreachableException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/** The checks that send packets to other nodes: to those that the user names, and to those that this node knows. */
final class RemoteChecks {

  private static final int CONNECT_MILLIS = 5000;
  private static final int REJECT_TIMEOUT_MILLIS = 700;
  private static final int SMALL_PACKET_BYTES = 84;
  /** VXLAN takes up to 70 bytes, and IPv6 inside needs 1,280. */
  private static final int MIN_MTU = 1350;

  private RemoteChecks() {}

  /**
   * Connects to a manager.
   *
   * @param datagramPorts the UDP ports of every node
   * @param movedTo explains a failure; behind NAT, an address that the machine does not have may still work
   */
  static List<Finding> manager(HostAndPort manager, List<Port> datagramPorts, Optional<String> movedTo) {
    InetAddress host;
    try {
      host = InetAddress.getByName(manager.host());
    } catch (UnknownHostException unknown) {
      return List.of(Finding.fail("manager", manager.host() + " does not resolve", "correct the name, or give the address"));
    }
    List<Finding> found = new ArrayList<>();
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host, manager.port()), CONNECT_MILLIS);
      socket.setSoTimeout(4 * CONNECT_MILLIS);
      found.add(handshake(manager, socket));
      path(host, socket.getLocalAddress()).ifPresent(found::add);
    } catch (IOException unreached) {
      if (movedTo.isPresent()) {
        return List.of(Finding.fail("manager", "this manager advertises " + manager + ", which cannot be reached; its machine is "
            + "at " + movedTo.get(), "unless that address is forwarded here, restart swarmd with --advertise-remote-api "
                + new HostAndPort(movedTo.get(), manager.port()) + ", and correct --listen-remote-api if it has the old one"));
      }
      found.add(Finding.fail("manager", manager + " cannot be reached: " + unreached.getMessage(),
          (unreached instanceof ConnectException ? "start swarmd there, or open " : "open ") + manager.port()
              + "/tcp in the firewalls on the way; run 'swarmd check' there"));
    }
    datagramPorts.stream().filter(port -> isRejected(host, port)).forEach(port -> found.add(Finding.fail("ports",
        "a firewall rejects port " + port + " of " + manager.host() + ", needed for " + port.purpose(),
        "open it between all nodes; run 'swarmd check' there")));
    return found;
  }

  static Finding validity(HostAndPort manager, Instant from, Instant until, Instant now) {
    return !now.isBefore(from) && !now.isAfter(until) ? Finding.ok("manager", manager + " is reachable")
        : Finding.fail("clock", "it is " + now.toString().replaceAll("\\.\\d+", "") + " here, but the certificate of " + manager
            + " is valid from " + from + " to " + until, "set the clocks of both machines");
  }

  static Finding handshake(HostAndPort manager, Socket socket) {
    String otherPort = "name the port that 'swarmctl cluster join-token worker' prints";
    try {
      return certificate(socket)
          .map(shown -> validity(manager, shown.getNotBefore().toInstant(), shown.getNotAfter().toInstant(), Instant.now()))
          .orElseGet(() -> Finding.fail("manager", manager + " responds, but not with TLS", otherPort));
    } catch (SocketTimeoutException silent) {
      return Finding.fail("manager", manager + " accepts connections, but did not respond in time",
          "try again when that machine is less busy, or " + otherPort);
    }
  }

  /** Reads the server's certificate and then rejects it, so nothing is sent to an unverified server. */
  private static Optional<X509Certificate> certificate(Socket socket) throws SocketTimeoutException {
    List<X509Certificate> shown = new ArrayList<>();
    X509TrustManager reader = new X509TrustManager() {
      @Override
      public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        shown.add(chain[0]);
        throw new CertificateException("the certificate is only inspected");
      }

      @Override
      public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw new CertificateException("not a server");
      }

      @Override
      public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
      }
    };
    InetAddress host = socket.getInetAddress();
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {reader}, null);
      ((SSLSocket) context.getSocketFactory().createSocket(socket, host.getHostAddress(), socket.getPort(), false))
          .startHandshake();
    } catch (SocketTimeoutException silent) {
      throw silent;
    } catch (IOException | GeneralSecurityException refused) {
      // Expected, once the certificate is read.
    }
    return shown.stream().findFirst();
  }

  /** Empty for this machine itself, and for one that answers no pings. */
  private static Optional<Finding> path(InetAddress host, InetAddress own) throws IOException {
    NetworkInterface link = NetworkInterface.getByInetAddress(own);
    if (link == null || NetworkInterface.getByInetAddress(host) != null || host.isLoopbackAddress()
        || !Ping.isAnswered(host, SMALL_PACKET_BYTES)) {
      return Optional.empty();
    }
    return Optional.of(mtu(host.getHostAddress(), link.getName(), link.getMTU(), size -> Ping.isAnswered(host, size)));
  }

  static Finding mtu(String host, String link, int mtu, IntPredicate passes) {
    if (passes.test(mtu)) {
      return mtu >= MIN_MTU ? Finding.ok("MTU", "packets of " + mtu + " bytes reach " + host)
          : Finding.warn("MTU", link + " has an MTU of " + mtu + ", too small for IPv6 in overlay networks",
              "raise it to " + MIN_MTU + " or more");
    }
    int good = SMALL_PACKET_BYTES;
    int bad = mtu;
    while (bad - good > 1) {
      int middle = (good + bad) / 2;
      if (passes.test(middle)) {
        good = middle;
      } else {
        bad = middle;
      }
    }
    return Finding.fail("MTU", link + " has an MTU of " + mtu + ", but only packets of " + good + " bytes reach " + host
        + ": large responses from tasks may be lost", "ip link set " + link + " mtu " + good
        + ", and make the setting persistent");
  }

  /** A port without a listener is not an error, and a firewall that drops packets cannot be detected. */
  private static boolean isRejected(InetAddress host, Port port) {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(host, port.number());
      socket.setSoTimeout(REJECT_TIMEOUT_MILLIS);
      socket.send(new DatagramPacket(new byte[1], 1));
      socket.receive(new DatagramPacket(new byte[1], 1));
      return false;
    } catch (PortUnreachableException | SocketTimeoutException noSign) {
      return false;
    } catch (IOException rejected) {
      return Ping.isAnswered(host, SMALL_PACKET_BYTES);
    }
  }

  /** Pings through the ingress network, which verifies both directions. */
  static Finding peer(KnownPeer peer, Port dataPath) {
    InetAddress inner = InetAddress.ofLiteral(peer.inner().toString());
    if (!Ping.isAnswered(inner, SMALL_PACKET_BYTES)) {
      return Finding.warn("nodes", "overlay traffic does not get to " + peer.machine() + " and back",
          "unless that node is down or a stock Docker Engine, open " + dataPath + " on both nodes and between them")
          .withPeer(peer.machine().toString());
    }
    return Ping.isAnswered(inner, peer.mtu()) ? Finding.ok("nodes", "overlay traffic gets to " + peer.machine() + " and back")
        : Finding.fail("MTU", "only small overlay packets get to " + peer.machine() + " and back",
            "set an MTU on both nodes that the network between them supports");
  }
}
