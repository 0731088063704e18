package io.swarmd.network.kernel;

import io.swarmd.api.v1.TaskWork;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.port.PortRange;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * An open handle of a network namespace. Closing it deletes nothing. New interfaces are down. They come up when their
 * {@link Link} is put, so that none is active with incomplete settings.
 */
public interface NetworkNamespace extends AutoCloseable {

  /** An exclusive claim of one process in a namespace. It ends when it is closed or the process ends. */
  interface Claim extends AutoCloseable {
    @Override
    void close();
  }

  /** A subscription to kernel notifications. */
  interface Watch extends AutoCloseable {
    @Override
    void close();
  }

  /** Returns the namespace's file, through which processes can enter it. */
  Path path();

  /** Returns a value that all handles of this namespace have, and no other existing namespace. */
  Object identity();

  /**
   * Returns all configured objects that a {@link KernelObject} can describe. Excludes what the kernel creates on its own: the
   * loopback interface, link-local addresses, learned entries, and the routes of addresses.
   */
  Set<KernelObject> read();

  /** Returns only the interfaces. This is faster than {@link #read}. */
  Set<Link> links();

  /**
   * Removes objects, then puts others, in this order. Removing a missing object or putting an existing one is not an error.
   * Putting an object replaces one with the same key.
   *
   * @throws KernelException for the first rejected object, after all others are done
   */
  void change(List<? extends KernelObject> removed, List<? extends KernelObject> put);

  /** Returns whether any interface has its peer in another namespace, or sends its traffic through it. */
  boolean leadsTo(NetworkNamespace other);

  /** Adds the route to the subnet of an address again, which the kernel adds only once. Returns whether it was missing. */
  boolean restoreRoute(LinkAddress address);

  /** Reports deletions of swarmd's objects, also by this process. The listener runs on another thread and must not block. */
  Watch watch(Consumer<Deletion> listener);

  /** Creates a bridge, unless an interface with this name exists. */
  void addBridge(String name);

  /**
   * Creates a veth pair between this namespace and another, unless it exists. An interface with either name but another peer is
   * replaced.
   */
  void addVeth(String name, NetworkNamespace other, String otherName, int mtu);

  /** Takes an interface down and renames it. */
  void rename(String link, String newName);

  /**
   * Enables hairpin mode: the bridge may send frames back through the port they came from. A task needs this to reach itself
   * through a published port. Ignored if the interface is no longer a bridge port.
   */
  void enableHairpin(String bridgePort);

  /** Stops the bridge from forwarding frames from this port to other isolated ports. */
  void isolate(String bridgePort);

  /**
   * Creates a VXLAN interface in another namespace, whose UDP traffic passes through this one. An existing interface with the
   * same settings is kept, and one with other settings is replaced.
   *
   * @return whether an interface was created
   */
  boolean addVxlan(Vxlan vxlan, NetworkNamespace into);

  /**
   * Runs nft commands in one transaction.
   *
   * @throws KernelException with nft's error message
   */
  void filter(String rules);

  /**
   * Removes and then adds map entries in a table created by {@link #filter}, in one transaction. The cost depends only on the
   * number of these entries, not on the size of the maps.
   *
   * @param ipv4 the address family of the table
   */
  void changeMaps(String table, boolean ipv4, List<MapEntry> removed, List<MapEntry> put);

  /**
   * Returns the entries of a map, or an empty set when it does not exist. Some entries may be missing right after many were
   * added.
   */
  Set<MapEntry> readMap(String table, boolean ipv4, String map);

  /**
   * Returns how often other programs changed packet rules here. While the number stays the same, all rules are as this object
   * wrote them.
   */
  int foreignChanges();

  /** Returns nft's JSON listing of a table, or an empty string when it does not exist. */
  String listTable(String family, String table);

  /**
   * Ends connections that were translated to any of these addresses, which no longer exist. Programs in this namespace get an
   * error at once if the kernel supports that. Others get it when they next send data.
   */
  void endConnections(Collection<IpAddress> sentTo);

  /** Ends the TCP connections that any of these addresses opened to programs in this namespace, if the kernel supports that. */
  void endConnectionsFrom(Collection<IpAddress> clients);

  /** Returns the client addresses of all tracked TCP connections that are established. */
  Set<IpAddress> trackedSources();

  /** Returns the target addresses of all tracked connections. */
  Set<IpAddress> trackedDestinations();

  /**
   * Returns the ids of tracked connections and UDP flows to these addresses from others. The kernel tracks a connection for up to
   * two minutes after it is closed.
   */
  Set<Integer> inboundConnections(Set<IpAddress> own);

  /**
   * Resets UDP flows that were translated to any of these addresses. A steady stream of datagrams would otherwise go there
   * forever.
   */
  void forgetDatagrams(Collection<IpAddress> sentTo);

  /**
   * Deletes the conntrack entries of TCP connections to these addresses that have not been answered, so that the current rules
   * apply to the client's next SYN.
   *
   * @param ports selects by the port that the client has called
   */
  void forgetUnanswered(Collection<IpAddress> sentTo, IntPredicate ports);

  /** Opens a socket for probes on an interface. */
  EchoSocket echoSocket(String link);

  TrafficTap trafficTap(String link);

  /**
   * Resets datagram flows to ports of this machine, so that the current rules apply to them. The kernel keeps the target of a
   * flow while its sender makes no pause, even if there was no rule for it at the start.
   *
   * @param validTargets the valid targets by ranges that do not overlap; flows to one of them are kept
   */
  void redirectDatagrams(Map<PortRange, Set<IpAddress>> validTargets);

  /** Writes a setting in /proc/sys/net, such as {@code ipv4/ip_forward}. */
  void set(String setting, String value);

  /** Writes several settings, and skips those that this kernel lacks. */
  void setIfSupported(Map<String, String> settings);

  /** Returns a setting, or an empty string when it does not exist. */
  String setting(String setting);

  /** Opens a UDP socket in this namespace. */
  DatagramChannel datagram(InetSocketAddress address);

  /** Opens an unconnected TCP socket in this namespace. */
  SocketChannel stream(InetSocketAddress address);

  /** Opens a listening TCP socket in this namespace. */
  ServerSocketChannel listen(InetSocketAddress address);

  /** Like {@link #datagram}, with SO_REUSEPORT: the kernel spreads clients over all such sockets of an address. */
  DatagramChannel sharedDatagram(InetSocketAddress address);

  /** Like {@link #listen}, with SO_REUSEPORT. */
  ServerSocketChannel sharedListener(InetSocketAddress address);

  /**
   * Returns whether a program accepts clients on a port that cannot be bound. The alternative is that the port is the source port
   * of an outgoing connection. Returns true if the kernel does not say.
   */
  boolean isServed(boolean datagrams, int port);

  /** Returns the TCP ports on which programs here listen by IPv4 but not by IPv6. */
  Set<Integer> ipv4OnlyPorts();

  /** Returns the addresses at which programs here accept TCP connections or datagrams, by port. */
  Map<Integer, Set<IpAddress>> listeners(boolean datagrams);

  /** Returns whether a program here has an open TCP connection with one of these addresses. */
  boolean isConnected(Set<IpAddress> peers);

  /** Returns whether an accepted TCP connection was opened or has carried data within this time. */
  boolean hasActiveClients(Duration within);

  /** Returns the established connections to its listening TCP ports, except those from loopback. */
  List<ClientConnection> clients();

  /** Returns the established TCP connections that programs here have opened, except those to loopback. */
  List<TaskWork.Connection> servers();

  /** Claims a role in this namespace for this process. Returns empty while another process has it. */
  Optional<Claim> claim(String role);

  @Override
  void close();
}
