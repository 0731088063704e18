package io.swarmd.raftstore.consistency;

import io.swarmd.api.v1.StateReport;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.proto.ReasonTrailer;
import io.swarmd.raftstore.state.Position;
import io.swarmd.raftstore.state.StateKeeper;
import io.swarmd.raftstore.transport.Outgoing;
import io.swarmd.raftstore.transport.PeerId;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this manager's state with those of its peers (docs/internals/store.md, "Divergence"). Two managers that differ reject
 * each other's entries and candidacies, so that only a majority with one history can have a leader. A manager that differs from
 * such a leader fails. Thread-safe.
 */
public final class StateComparison {
  private static final Logger log = LoggerFactory.getLogger(StateComparison.class);
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);
  private static final Duration MIN_PERIOD = Duration.ofSeconds(1);
  private static final Duration MAX_PERIOD = Duration.ofMinutes(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** @param confirmed completes once a majority has agreed with a leader, or the leader with a follower */
  private record Term(long number, Optional<RaftPeerId> leader, CompletableFuture<Void> confirmed) {}

  private final RaftServer.Division division;
  private final Outgoing outgoing;
  private final LocalHistory history;
  private final Consumer<IOException> onFailure;
  private final Runnable onConfirmed;
  private final Set<RaftPeerId> differing = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean failed = new AtomicBoolean();
  /** Replaced in each term and at each new difference, so that responses to earlier calls do not count. */
  private volatile Set<RaftPeerId> agreeing = ConcurrentHashMap.newKeySet();
  private volatile Term term = new Term(-1, Optional.empty(), new CompletableFuture<>());
  private volatile Duration period = Duration.ZERO;
  private long lastRoundNanos = System.nanoTime();

  public StateComparison(RaftServer.Division division, Outgoing outgoing, StateKeeper keeper, Consumer<IOException> onFailure,
      Runnable onConfirmed) {
    this.division = division;
    this.outgoing = outgoing;
    this.history = new LocalHistory(keeper, division.getRaftLog());
    this.onFailure = onFailure;
    this.onConfirmed = onConfirmed;
  }

  /** Compares at once after an election, and then at growing intervals. */
  public synchronized void compareIfDue() {
    if (!isCurrent(term)) {
      beginTerm();
    }
    if (failed.get() || System.nanoTime() - lastRoundNanos < period.toNanos()) {
      return;
    }
    lastRoundNanos = System.nanoTime();
    period = period.multipliedBy(2).plus(MIN_PERIOD);
    compareWithin(term.leader().isEmpty() ? TIMEOUT : MAX_PERIOD);
    confirmIfAgreed(term, agreeing);
    Stream.concat(members(), term.leader().stream()).distinct().filter(peer -> !peer.equals(division.getId()))
        .forEach(peer -> call(peer, term, agreeing));
  }

  private void beginTerm() {
    Term ended = term;
    agreeing = ConcurrentHashMap.newKeySet();
    term = new Term(division.getInfo().getCurrentTerm(), leader(), new CompletableFuture<>());
    period = Duration.ZERO;
    ended.confirmed().completeExceptionally(new IOException("the leader has changed"));
  }

  private boolean isCurrent(Term known) {
    return known.number() == division.getInfo().getCurrentTerm() && known.leader().equals(leader());
  }

  /** A new leader's state says little until it has applied its whole log. */
  private Optional<RaftPeerId> leader() {
    return Optional.ofNullable(division.getInfo().getLeaderId())
        .filter(leader -> !leader.equals(division.getId()) || division.getInfo().isLeaderReady());
  }

  /** For a peer that may have restarted with another state. */
  public void compareSoon() {
    compareWithin(MIN_PERIOD);
  }

  private void compareWithin(Duration limit) {
    if (period.compareTo(limit) > 0) {
      period = limit;
    }
  }

  public boolean mayLead(long number) {
    Term known = term;
    return known.number() == number && leads(known) && known.confirmed().state() == Future.State.SUCCESS;
  }

  /** Completes once this manager may answer reads. */
  public CompletableFuture<Void> mayServe() {
    if (!isCurrent(term)) {
      compareIfDue();
    }
    Term known = term;
    if (known.leader().filter(this::agreesWith).isEmpty()) {
      return CompletableFuture.failedFuture(new IOException("no leader has confirmed this manager's state"));
    }
    return known.confirmed().isDone() ? known.confirmed()
        : known.confirmed().copy().orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Whether Ratis may see the peer's requests. */
  public boolean accepts(PeerId peer) {
    return !failed.get() && (differing.isEmpty() || agreesWith(peer.toRatis()));
  }

  private boolean agreesWith(RaftPeerId peer) {
    return !failed.get() && !differing.contains(peer);
  }

  /**
   * Checks a request before Ratis can truncate an applied entry, or fill the gap that a rollback has left.
   *
   * @param acknowledged the last index that the leader knows this manager to have had
   */
  public void check(PeerId leader, AppendEntriesRequestProto request, long acknowledged) {
    // In this order: only a leader of the term that committed an entry, or of a later one, must have it.
    Position applied = history.keeper().applied();
    if (request.getLeaderTerm() < division.getInfo().getCurrentTerm()) {
      return;
    }
    if (acknowledged > applied.index() && acknowledged > history.lastIndex()) {
      diverged(leader.toRatis(), "its disk was rolled back: the Raft log ends at entry " + history.lastIndex()
          + ", but it had acknowledged entry " + acknowledged);
    } else if (LogRules.conflicts(applied, request)) {
      addDiffering(leader.toRatis());
    }
  }

  public boolean hasStored(TermIndex entry) {
    return history.hasStored(entry);
  }

  public StateReport respond(StateReport request) {
    receive(request);
    return reportFor(RaftPeerId.valueOf(request.getPeer()));
  }

  private void call(RaftPeerId peer, Term begun, Set<RaftPeerId> agreed) {
    var _ = outgoing.compareStates(peer, reportFor(peer), TIMEOUT).whenCompleteAsync((response, failure) -> {
      if (failure != null) {
        onError(peer, failure);
      }
      if (failure == null && onResponse(peer, response) && agreesWith(peer)) {
        agreed.add(peer);
        confirmIfAgreed(begun, agreed);
      } else if (begun.leader().isPresent() && !begun.confirmed().isDone()) {
        compareWithin(RETRY_DELAY);
      }
    }, Thread::startVirtualThread);
  }

  private boolean onResponse(RaftPeerId peer, StateReport response) {
    receive(response);
    return response.getPeer().equals(peer.toString());
  }

  private void onError(RaftPeerId peer, Throwable failure) {
    // A new group that has removed this node no longer tells it its epoch. Followers leave the decision to their leader.
    if (ReasonCode.NODE_REMOVED.name().equals(ReasonTrailer.read(failure)) && (leadsMajority() || leader().isEmpty())) {
      fail(SupersededException.removed(Epochs.nextTerm(term.number()), address(peer)));
    }
  }

  private void confirmIfAgreed(Term begun, Set<RaftPeerId> agreed) {
    boolean isAgreed = leads(begun) ? isMajority(agreed) : begun.leader().filter(agreed::contains).isPresent();
    if (isAgreed && begun.confirmed().complete(null)) {
      onConfirmed.run();
    }
  }

  private StateReport reportFor(RaftPeerId peer) {
    // A difference must be read before the agreement that follows it.
    return history.report().setDiffers(differing.contains(peer)).setLeadsMajority(leadsMajority())
        .setPeer(division.getId().toString()).setAddress(outgoing.ownAddress())
        .setCurrentTerm(division.getInfo().getCurrentTerm()).addAllMembers(members().map(RaftPeerId::toString).toList()).build();
  }

  private void receive(StateReport report) {
    RaftPeerId peer = RaftPeerId.valueOf(report.getPeer());
    if (!report.getMembersList().contains(division.getId().toString())) {
      checkMembership(report);
      return;
    }
    outgoing.recordDurableIndex(peer, report.getDurableIndex());
    LocalHistory.Result result = history.compare(report);
    if (result == LocalHistory.Result.EQUAL) {
      differing.remove(peer);
    } else if (report.getDiffers() && report.getLeadsMajority()) {
      outgoing.heardFrom(PeerId.of(peer), report.getAddress());
      outvoted(peer);
    } else if (result == LocalHistory.Result.DIFFERENT || report.getDiffers()) {
      addDiffering(peer);
    }
  }

  /** The sender's group does not include this member. That is normal during joins and removals. */
  private void checkMembership(StateReport report) {
    if (division.getRaftConf().getPeer(division.getId()) == null) {
      return;
    }
    long epoch = Epochs.of(division.getInfo().getCurrentTerm());
    boolean isReplaced = report.getMembersList().stream().map(PeerId::parse)
        .anyMatch(member -> member.nodeId().equals(PeerId.of(division.getId()).nodeId()));
    if (Epochs.of(report.getCurrentTerm()) > epoch) {
      fail(SupersededException.forced(report.getCurrentTerm(), report.getAddress()));
    } else if (Epochs.of(report.getCurrentTerm()) == epoch && isReplaced && report.getLeadsMajority() && lacksQuorum()) {
      fail(new DivergedStateException("its disk was rolled back: it holds a Raft member that has been replaced",
          PeerId.parse(report.getPeer()).nodeId(), report.getAddress()));
    }
  }

  /** Releases before 0.6 forced a new cluster without a new epoch. The old group must not displace it. */
  private boolean lacksQuorum() {
    return division.getInfo().getLeaderId() == null && !isMajority(Set.of());
  }

  private void addDiffering(RaftPeerId peer) {
    if (!differing.contains(peer)) {
      agreeing = ConcurrentHashMap.newKeySet();
      differing.add(peer);
      log.warn("the state of the manager at {} differs from this manager's: the majority decides", address(peer));
    }
    compareSoon();
  }

  private void outvoted(RaftPeerId leader) {
    diverged(leader, "its state differs from the majority's at entry " + history.keeper().applied().index()
        + ", probably because a manager's disk was rolled back; writes that only it had are lost");
  }

  private void diverged(RaftPeerId leader, String reason) {
    fail(new DivergedStateException(reason, PeerId.of(leader).nodeId(), address(leader)));
  }

  private void fail(IOException cause) {
    if (failed.compareAndSet(false, true)) {
      outgoing.close();
      onFailure.accept(cause);
    }
  }

  private boolean leadsMajority() {
    Term known = term;
    return leads(known) && isCurrent(known) && isMajority(agreeing) && outgoing.stillLeading().hasLease(division);
  }

  private boolean leads(Term known) {
    return known.leader().filter(division.getId()::equals).isPresent();
  }

  private boolean isMajority(Set<RaftPeerId> others) {
    Collection<RaftPeer> voters = division.getRaftConf().getCurrentPeers();
    return 2 * voters.stream().map(RaftPeer::getId).filter(id -> id.equals(division.getId()) || others.contains(id)).count()
        > voters.size();
  }

  private Stream<RaftPeerId> members() {
    return division.getRaftConf().getAllPeers().stream().map(RaftPeer::getId);
  }

  private String address(RaftPeerId peer) {
    return outgoing.address(peer).orElse(peer.toString());
  }
}
