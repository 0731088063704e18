package io.swarmd.raftstore.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.swarmd.api.v1.RaftTransportGrpc;
import io.swarmd.api.v1.StateReport;
import io.swarmd.identity.transport.CallAnswer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;

/**
 * The calls this manager makes to its peers. Ratis calls this its server RPC, but nothing listens here: the node's own server
 * does, see {@link Incoming}.
 */
public final class Outgoing implements RaftServerRpc {

  /** What the sending of entries and snapshots needs from this manager. */
  public interface Host {
    /** Completes once the newest snapshot is known to be intact. */
    CompletableFuture<Void> verifySnapshots();

    void logUnreadable(IOException cause);

    /** A follower has rejected entries, or is unreachable. */
    void streamFailed();
  }

  private final Host host;
  private final Map<RaftPeerId, Long> durableIndexes = new ConcurrentHashMap<>();
  private final Peers peers;
  private final Duration timeout;
  private final Lease lease;
  private final LeadershipCheck stillLeading;
  private final TransportType type = new TransportType();

  /**
   * @param self this manager
   * @param address host:port at which peers reach this manager; sent with every call
   * @param timeout after which a call without a reply fails: the election timeout
   */
  public Outgoing(PeerChannels channels, PeerId self, String address, Duration timeout, Host host) {
    this.host = host;
    this.peers = new Peers(channels, new Sender(self, address, Lease.of(timeout), -1));
    this.timeout = timeout;
    this.lease = Lease.of(timeout);
    this.stillLeading = new LeadershipCheck(lease);
  }

  Peers peers() {
    return peers;
  }

  Host host() {
    return host;
  }

  public String ownAddress() {
    return peers.self().address();
  }

  /** While suspended, this manager sends nothing, so the others elect a leader without it. */
  public void suspend(boolean suspended) {
    peers.suspend(suspended);
  }

  /** Remembers how far a peer's log reaches. Ratis forgets that with each election. */
  public void recordDurableIndex(RaftPeerId peer, long index) {
    durableIndexes.merge(peer, index, Math::max);
  }

  long durableIndex(RaftPeerId peer) {
    return durableIndexes.getOrDefault(peer, -1L);
  }

  public CompletableFuture<StateReport> compareStates(RaftPeerId peer, StateReport own, Duration limit) {
    try {
      PeerConnection to = peers.connection(peer);
      to.reconnectNow();
      return async(to.urgent(), RaftTransportGrpc.getCompareStatesMethod(), own, limit);
    } catch (IOException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  Duration timeout() {
    return timeout;
  }

  public Lease lease() {
    return lease;
  }

  /** The lease to assume for a peer that has not yet named its own. */
  public Lease longestLease() {
    return new Lease(timeout);
  }

  /** The check to make before a leader answers a read. */
  public LeadershipCheck stillLeading() {
    return stillLeading;
  }

  /** Connects to these peers in advance, so that no election waits for it. */
  public void connect(Collection<RaftPeerId> ids) throws IOException {
    for (RaftPeerId id : ids) {
      peers.connection(id).connect();
    }
  }

  /** A peer has called, and has sent its address. */
  public void heardFrom(PeerId peer, String address) {
    peers.heardFrom(peer, address);
  }

  /** The last known address of a peer; empty when there is none. */
  public Optional<String> address(RaftPeerId peer) {
    return peers.address(peer);
  }

  private PeerConnection addressee(RaftRpcRequestProto request) throws IOException {
    PeerConnection connection = peers.connection(RaftPeerId.valueOf(request.getReplyId()));
    connection.reconnectNow();
    return connection;
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    RaftPeerId id = RaftPeerId.valueOf(request.getServerRequest().getReplyId());
    try {
      PeerConnection to = addressee(request.getServerRequest());
      RequestVoteReplyProto reply = to.call(to.urgent(), Frames.REQUEST_VOTE, request, timeout);
      peers.answered(id);
      return reply;
    } catch (IOException unanswered) {
      peers.didNotAnswer(id);
      throw unanswered;
    }
  }

  /**
   * Asks a peer whether this manager may start an election before the election timeout; also fails when the peer does not know
   * this call.
   */
  public RequestVoteReplyProto agreeToElection(RequestVoteRequestProto request) throws IOException {
    PeerConnection to = addressee(request.getServerRequest());
    return to.call(to.urgent(), Frames.AGREE_TO_ELECTION, request, timeout);
  }

  /** Whether the peer did not answer the last vote request and has not called since. */
  public boolean isSilent(RaftPeerId peer) {
    return peers.isSilent(peer);
  }

  /** There is a leader, which knows better who answers. */
  public void forgetSilence() {
    peers.clearSilent();
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    stillLeading.handingOver();
    PeerConnection to = addressee(request.getServerRequest());
    return to.call(to.urgent(), Frames.START_ELECTION, request, timeout);
  }

  /** Not used: chunks are sent asynchronously. */
  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
    throw new UnsupportedOperationException("snapshots are sent asynchronously");
  }

  /** Sends a chunk; after the last one the follower replies only when it has replaced its state. */
  CompletableFuture<InstallSnapshotReplyProto> installSnapshotAsync(InstallSnapshotRequestProto request)
      throws IOException {
    PeerConnection to = peers.connection(RaftPeerId.valueOf(request.getServerRequest().getReplyId()));
    return async(to.bulk(), Frames.INSTALL_SNAPSHOT, request, timeout.multipliedBy(10));
  }

  private static <Q, A> CompletableFuture<A> async(
      Channel over, MethodDescriptor<Q, A> method, Q request, Duration timeout) {
    CallAnswer<A> reply = new CallAnswer<>(failure -> new IOException("the peer did not respond: " + failure, failure));
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    ClientCalls.asyncUnaryCall(over.newCall(method, options), request, reply);
    return reply.future();
  }

  /** Not used: entries are sent over streams. */
  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) {
    throw new UnsupportedOperationException("log entries go over streams");
  }

  @Override
  public RaftServerAsynchronousProtocol async() {
    return new RaftServerAsynchronousProtocol() {
      @Override
      public CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(AppendEntriesRequestProto request) {
        throw new UnsupportedOperationException("log entries go over streams");
      }

      @Override
      public CompletableFuture<ReadIndexReplyProto> readIndexAsync(ReadIndexRequestProto request) throws IOException {
        PeerConnection to = addressee(request.getServerRequest());
        return Outgoing.async(to.urgent(), Frames.READ_INDEX, request, timeout);
      }
    };
  }

  @Override
  public void addRaftPeers(Collection<RaftPeer> configured) {
    peers.configured(configured);
  }

  /** Connections recover by themselves. */
  @Override
  public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {}

  @Override
  public InetSocketAddress getInetSocketAddress() {
    String address = peers.self().address();
    int colon = address.lastIndexOf(':');
    return InetSocketAddress.createUnresolved(
        address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
  }

  @Override
  public RpcType getRpcType() {
    return type;
  }

  @Override
  public void start() {}

  @Override
  public void close() {
    peers.close();
  }
}
