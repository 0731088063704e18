package io.swarmd.network.names;

import io.swarmd.agent.system.Descriptors;
import io.swarmd.agent.system.SystemCalls;
import io.swarmd.http.Closeables;
import io.swarmd.loop.Environment;
import io.swarmd.network.names.outside.EngineUpstream;
import io.swarmd.network.names.outside.Forwarder;
import io.swarmd.network.names.outside.Upstream;
import io.swarmd.network.names.rule.QueryContext;
import io.swarmd.network.names.standby.Handover;
import io.swarmd.network.names.standby.NamespaceTables;
import io.swarmd.network.names.standby.PreparedOrigin;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A task whose queries the standby server answers. */
final class StandbyTask {

  private static final short AF_INET = 2;
  private static final int SOCKADDR_BYTES = 16;

  private final Handover.Entry entry;
  private final QuerySockets sockets;
  private final NamespaceTables tables;
  private final PreparedOrigin engine;
  private final PreparedOrigin own;
  private final QueryQuota quota;

  /** How the namespace appears in the list of mounts, if it does. Only root can see Docker's namespace files themselves. */
  private final Optional<String> mount;

  private volatile QueryContext context;
  private Set<Long> newListeners = Set.of();
  private boolean released;

  /** Must be called in the task's namespace. */
  StandbyTask(Environment environment, Handover.Entry entry, QuerySockets sockets, Upstream ofNode, String mounts)
      throws IOException {
    this.entry = entry;
    this.sockets = sockets;
    this.context = QueryContext.of(entry.task());
    this.mount = Optional.of(Files.readSymbolicLink(Path.of("/proc/thread-self/ns/net")).toString()).filter(mounts::contains);
    this.tables = new NamespaceTables();
    List<InetSocketAddress> ownServers = NameServer.ownServers(context);
    this.engine = new PreparedOrigin(new InetSocketAddress(Interception.ENGINE_CLIENT, 0), List.of(Interception.ENGINE));
    this.own = new PreparedOrigin(new InetSocketAddress(0), ownServers);
    this.quota = new QueryQuota(new EngineUpstream(Forwarder.toOptional(environment, engine, Interception.ENGINE),
        ownServers.isEmpty() ? ofNode : new Forwarder(environment, own, () -> ownServers)));
  }

  void serve(QueryHandler handler, Receiver receiver) {
    new Responder(handler, _ -> new QuerySource(context, true, quota)).open(sockets, receiver);
  }

  /** Gives the task up in steps once it has ended or has a new daemon. Returns whether that is complete. */
  boolean releaseIfDone(Receiver receiver, String mounts) throws IOException {
    if (released ? quota.isIdle() : (hasEnded(mounts) || hasLeftNetworks())) {
      receiver.close(sockets.channels());
      List.of(tables, engine, own).forEach(Closeables::closeQuietly);
      return true;
    }
    if (!released && hasSuccessor()) {
      released = true;
      stopReceiving();
      receiver.close(List.of(sockets.connections()));
    }
    return false;
  }

  private boolean hasEnded(String mounts) {
    return mount.map(name -> !mounts.contains(name)).orElse(false) || Files.notExists(entry.namespace());
  }

  /** Forgets the networks that the task has left without a daemon, as by swarmd clean. Returns whether that was its last. */
  private boolean hasLeftNetworks() throws IOException {
    QueryContext before = context;
    context = before.withoutNetworksOf(tables.lacks());
    return context.networks().isEmpty() && !before.networks().isEmpty();
  }

  /** A new daemon must be seen twice, which gives it time to prepare its own standby. */
  private boolean hasSuccessor() throws IOException {
    Set<Long> before = newListeners;
    newListeners = new HashSet<>(tables.listeners(sockets.address()));
    newListeners.removeAll(entry.listeners());
    return !Collections.disjoint(before, newListeners);
  }

  /** A socket that is connected to itself gets no more queries, but can still answer. Java's connect would discard its queue. */
  private void stopReceiving() throws IOException {
    SystemCalls.connect(Descriptors.of(sockets.packets()), ByteBuffer.allocate(SOCKADDR_BYTES)
        .order(ByteOrder.nativeOrder()).putShort(AF_INET).order(ByteOrder.BIG_ENDIAN).putShort((short) entry.port())
        .put(sockets.address().getAddress().getAddress()).array());
  }

  QuerySockets sockets() {
    return sockets;
  }

  QueryQuota quota() {
    return quota;
  }
}
