package io.swarmd.raftstore.election;

import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.raftstore.transport.Lease;
import io.swarmd.raftstore.transport.Outgoing;
import io.swarmd.raftstore.transport.PeerId;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a follower start an election as soon as the leader's process has ended, without waiting for the election timeout. The
 * signs are that the leader's connections broke and that its address refuses connections. These may mislead, so the follower also
 * waits until the leader's lease is over, and a majority must have seen the same: it asks them with the message that Ratis sends
 * before a vote. If any of them disagrees, the election timeout decides. Any thread may call.
 */
public final class EarlyElection {

  private static final Logger log = LoggerFactory.getLogger(EarlyElection.class);

  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private final RaftServer.Division division;
  private final Outgoing outgoing;
  private final ElectionQueries queries;
  private final Contacts contacts;
  private final VotePromise promise;
  private final AtomicInteger pendingChecks = new AtomicInteger();

  public EarlyElection(RaftServer.Division division, Outgoing outgoing) {
    this.division = division;
    this.outgoing = outgoing;
    this.queries = new ElectionQueries(division, outgoing);
    this.contacts = new Contacts(outgoing.longestLease());
    this.promise = new VotePromise(outgoing.lease().duration());
  }

  public void recordContact(PeerId peer) {
    contacts.recordContact(peer);
  }

  /**
   * A peer that leads, or believes so, starts to send entries or heartbeats.
   *
   * @param lease the peer's own lease
   * @return must be run when that stream ends
   */
  public Runnable streamOpened(PeerId peer, Lease lease) {
    contacts.streamOpened(peer, lease);
    return () -> streamEnded(peer);
  }

  private void streamEnded(PeerId peer) {
    if (contacts.streamEnded(peer) && peer.toRatis().equals(division.getInfo().getLeaderId())) {
      check();
    }
  }

  /** Runs on its own thread, one at a time; a call in the meantime makes it check again. */
  private void check() {
    if (pendingChecks.getAndIncrement() == 0) {
      Thread.ofVirtual().name("early-election").start(() -> {
        int known;
        do {
          known = pendingChecks.get();
          electIfNeeded();
        } while (!pendingChecks.compareAndSet(known, 0));
      });
    }
  }

  private void electIfNeeded() {
    try {
      runElection();
    } catch (IOException | RuntimeException unable) {
      log.debug("no early election", unable);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  /** Retries until this manager starts an election or no longer needs to: others may notice the leader's end a little later. */
  private void runElection() throws IOException, InterruptedException {
    DivisionInfo info = division.getInfo();
    RaftPeerId leader = info.getLeaderId();
    long term = info.getCurrentTerm();
    while (leader != null && leader.equals(info.getLeaderId()) && info.isFollower() && !tryElection(leader, term)) {
      Thread.sleep(RETRY_DELAY);
    }
  }

  /** Whether no further try is needed. */
  private boolean tryElection(RaftPeerId leader, long term) throws IOException, InterruptedException {
    RaftConfiguration members = division.getRaftConf();
    List<RaftPeerId> others = members.getCurrentPeers().stream().map(RaftPeer::getId)
        .filter(id -> !id.equals(leader) && !id.equals(division.getId())).toList();
    outgoing.connect(others);
    if (!members.getPreviousPeers().isEmpty() || !hasEnded(leader)) {
      return true;
    }
    long asked = System.nanoTime();
    if (!queries.agreed(others, term, members.getCurrentPeers().size())) {
      return false;
    }
    promise.give(term);
    if (!promise.coversAgreementsSince(asked) || !hasEnded(leader)) {
      return false;
    }
    log.info("the leader's process has ended: this manager starts an election");
    queries.startElection(leader);
    return true;
  }

  /** Whether the leader's process seems to have ended; waits until its lease is over. */
  private boolean hasEnded(RaftPeerId leader) throws InterruptedException {
    PeerId peer = PeerId.of(leader);
    Optional<Contacts.Contact> last = contacts.with(peer).filter(Contacts.Contact::isDisconnected);
    if (last.isEmpty() || !outgoing.address(leader).map(LivenessPort::isClosed).orElse(false)) {
      return false;
    }
    TimeUnit.NANOSECONDS.sleep(last.get().leaseEndNanos() - System.nanoTime());
    return contacts.with(peer).equals(last);
  }

  /**
   * The response to a candidate.
   *
   * @param reply Ratis' reply; in a pre-vote, it may be negative only because of a leader that has exited
   */
  public RequestVoteReplyProto respond(RequestVoteRequestProto request, RequestVoteReplyProto reply)
      throws InterruptedException {
    RaftPeerId leader = division.getInfo().getLeaderId();
    CandidateChoice candidate = CandidateChoice.of(request);
    if (!request.getPreVote() || leader == null || leader.equals(candidate.peer())
        || reply.getTerm() != request.getCandidateTerm()) {
      return reply;
    }
    if (!candidate.beats(CandidateChoice.of(reply))) {
      check();
      return reply;
    }
    if (reply.getServerReply().getSuccess() || reply.getShouldShutdown()
        || division.getRaftConf().getPeer(candidate.peer()) == null || !hasEnded(leader)) {
      return reply;
    }
    promise.give(request.getCandidateTerm());
    return reply.toBuilder().setServerReply(reply.getServerReply().toBuilder().setSuccess(true)).build();
  }

  /** Whether this manager may still acknowledge the leader of this term. */
  public boolean mayFollow(long term) {
    return !promise.holds(term);
  }

  /**
   * The calls of a follower that wants to start an election: asks the others whether they agree, then makes its own Ratis start.
   */
  private static final class ElectionQueries {

    private final RaftServer.Division division;
    private final Outgoing outgoing;

    ElectionQueries(RaftServer.Division division, Outgoing outgoing) {
      this.division = division;
      this.outgoing = outgoing;
    }

    /** Whether a majority, including this manager, agrees and nobody disagrees; members that do not answer count as neither. */
    boolean agreed(List<RaftPeerId> others, long term, int members) {
      List<CompletableFuture<Optional<Boolean>>> asked = others.stream().map(peer -> {
        CompletableFuture<Optional<Boolean>> answer = new CompletableFuture<>();
        Thread.startVirtualThread(() -> answer.complete(agrees(peer, term)));
        return answer;
      }).toList();
      List<Boolean> answers = asked.stream().map(CompletableFuture::join).flatMap(Optional::stream).toList();
      return !answers.contains(false) && 2 * (1 + answers.size()) > members;
    }

    private Optional<Boolean> agrees(RaftPeerId peer, long term) {
      try {
        RequestVoteRequestProto question = RequestVoteRequestProto.newBuilder()
            .setServerRequest(request(division.getId(), peer)).setCandidateTerm(term)
            .setCandidateLastEntry(lastEntry().toProto()).setPreVote(true).build();
        RequestVoteReplyProto reply = outgoing.agreeToElection(question);
        // Ratis agrees to several candidates: in the next term when it is a candidate itself, and to all after an election
        // timeout.
        return Optional.of(reply.getServerReply().getSuccess() && reply.getTerm() == term
            && CandidateChoice.of(question).beats(CandidateChoice.of(reply)));
      } catch (IOException | RuntimeException away) {
        return Optional.empty();
      }
    }

    /** Ratis starts an election at once only when asked by the leader, as for a leadership transfer. */
    void startElection(RaftPeerId leader) throws IOException {
      division.getRaftServer().startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
          .setServerRequest(request(leader, division.getId())).setLeaderLastEntry(lastEntry().toProto()).build());
    }

    private TermIndex lastEntry() {
      return Optional.ofNullable(division.getRaftLog().getLastEntryTermIndex())
          .orElseGet(() -> division.getStateMachine().getLastAppliedTermIndex());
    }

    private RaftRpcRequestProto request(RaftPeerId from, RaftPeerId to) {
      return RaftRpcRequestProto.newBuilder().setRequestorId(from.toByteString()).setReplyId(to.toByteString())
          .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(division.getMemberId().getGroupId())).build();
    }
  }

  /** When each peer was last heard from, and how many of its streams are open. Any thread may call. */
  static final class Contacts {

    /**
     * The contact with one peer; replaced whenever the peer is heard from.
     *
     * @param lastContactNanos when it was last heard from
     * @param lease its lease if it leads
     */
    record Contact(long lastContactNanos, int streams, Lease lease) {

      /** Whether all connections on which it sent entries and heartbeats are closed. */
      boolean isDisconnected() {
        return streams == 0;
      }

      private Contact with(int more) {
        return new Contact(lastContactNanos, streams + more, lease);
      }

      /** When its lease has certainly expired if it is not heard from again. */
      long leaseEndNanos() {
        return lastContactNanos + lease.expiry().toNanos();
      }
    }

    private final Map<PeerId, Contact> contacts = new ConcurrentHashMap<>();
    private final Lease maxLease;

    /** @param maxLease the lease assumed for a peer that has opened no stream */
    Contacts(Lease maxLease) {
      this.maxLease = maxLease;
    }

    void recordContact(PeerId peer) {
      contacts.compute(peer, (id, before) ->
          new Contact(System.nanoTime(), before == null ? 0 : before.streams(), before == null ? maxLease : before.lease()));
    }

    void streamOpened(PeerId peer, Lease lease) {
      contacts.compute(peer, (id, before) -> new Contact(before == null ? System.nanoTime() : before.lastContactNanos(),
          before == null ? 1 : before.streams() + 1, lease));
    }

    /** Returns whether that was the peer's last open stream. */
    boolean streamEnded(PeerId peer) {
      return contacts.computeIfPresent(peer, (id, before) -> before.with(-1)).isDisconnected();
    }

    Optional<Contact> with(PeerId peer) {
      return Optional.ofNullable(contacts.get(peer));
    }
  }

  /**
   * Between agreeing to an election and the vote, a manager does not answer the leader that it believes has ended. If that leader
   * still runs, its lease must not be renewed in the meantime. Any thread may call.
   */
  private static final class VotePromise {

    private record Promise(long term, long atNanos) {}

    private final long candidateNanos;
    private volatile Promise given = new Promise(-1, 0);

    /**
     * @param candidate the time within which the candidate must start its election after it began to ask; the promise lasts twice
     *     as long
     */
    VotePromise(Duration candidate) {
      this.candidateNanos = candidate.toNanos();
    }

    void give(long term) {
      given = new Promise(term, System.nanoTime());
    }

    boolean holds(long term) {
      Promise last = given;
      return last.term() == term && System.nanoTime() - last.atNanos() < 2 * candidateNanos;
    }

    /** Whether all members that agreed after this time still keep their promise, and will until the vote. */
    boolean coversAgreementsSince(long requestedNanos) {
      return System.nanoTime() - requestedNanos < candidateNanos;
    }
  }

  /** A port on which a manager listens as long as its process lives. */
  private static final class LivenessPort {

    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(200);

    private LivenessPort() {}

    /** Whether the host refuses connections to the port; false when that cannot be determined. */
    static boolean isClosed(String address) {
      HostAndPort target = HostAndPort.parse(address);
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(target.host(), target.port()), (int) CONNECT_TIMEOUT.toMillis());
        return false;
      } catch (ConnectException refused) {
        return true;
      } catch (IOException unknown) {
        return false;
      }
    }
  }

  /**
   * Picks one election candidate when several notice the leader's end at the same time: the one with the most recent log, then
   * the one with the higher id. This avoids split votes.
   */
  private record CandidateChoice(TermIndex last, RaftPeerId peer) {

    private static final Comparator<CandidateChoice> ORDER =
        Comparator.comparing(CandidateChoice::last).thenComparing(claim -> claim.peer().toString());

    static CandidateChoice of(RequestVoteRequestProto candidate) {
      return new CandidateChoice(TermIndex.valueOf(candidate.getCandidateLastEntry()),
          RaftPeerId.valueOf(candidate.getServerRequest().getRequestorId()));
    }

    static CandidateChoice of(RequestVoteReplyProto voter) {
      return new CandidateChoice(TermIndex.valueOf(voter.getLastEntry()),
          RaftPeerId.valueOf(voter.getServerReply().getReplyId()));
    }

    boolean beats(CandidateChoice other) {
      return ORDER.compare(this, other) > 0;
    }
  }
}
