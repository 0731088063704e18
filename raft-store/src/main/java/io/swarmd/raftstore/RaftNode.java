package io.swarmd.raftstore;

import io.grpc.Status;
import io.grpc.StatusException;
import io.swarmd.api.v1.StateReport;
import io.swarmd.raftstore.consistency.Epochs;
import io.swarmd.raftstore.consistency.StateComparison;
import io.swarmd.raftstore.consistency.SupersededException;
import io.swarmd.raftstore.consistency.SupersededFile;
import io.swarmd.raftstore.election.EarlyElection;
import io.swarmd.raftstore.inspection.DurableMark;
import io.swarmd.raftstore.inspection.LogInspection;
import io.swarmd.raftstore.inspection.MetadataInspection;
import io.swarmd.raftstore.recovery.GroupRecord;
import io.swarmd.raftstore.recovery.TermFile;
import io.swarmd.raftstore.sealing.Sealer;
import io.swarmd.raftstore.state.DamagedState;
import io.swarmd.raftstore.state.Snapshots;
import io.swarmd.raftstore.state.StateDirectory;
import io.swarmd.raftstore.state.StateKeeper;
import io.swarmd.raftstore.state.WriteFailure;
import io.swarmd.raftstore.transport.Incoming;
import io.swarmd.raftstore.transport.Lease;
import io.swarmd.raftstore.transport.Outgoing;
import io.swarmd.raftstore.transport.PeerChannels;
import io.swarmd.raftstore.transport.PeerId;
import io.swarmd.raftstore.transport.TransportType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This manager's Ratis server: creates the group, continues from disk, or waits until a leader adds this node and assigns its
 * raft id. The id is written to disk before the node answers under it.
 */
final class RaftNode implements Incoming.Host, Outgoing.Host {

  private static final String TERM_NOT_STORED = "this manager cannot store the Raft term";

  private static final Logger log = LoggerFactory.getLogger(RaftNode.class);

  private final RaftSettings settings;
  private final StateDirectory directory;
  private final PeerChannels channels;
  private final Sealer sealer;
  private final StateKeeper keeper;
  private final Snapshots snapshots;
  private final Runnable hint;
  private LockedListener receiver;
  private boolean closed;
  private DurableMark mark;
  private final RatisTermFile termFile;
  private volatile RunningNode running;
  private final EndWatch end = new EndWatch();
  private final FileChecks files;

  RaftNode(RaftSettings settings, StateDirectory directory, PeerChannels channels, Sealer sealer, StateKeeper keeper,
      Snapshots snapshots, Runnable hint) {
    this.settings = settings;
    this.directory = directory;
    this.channels = channels;
    this.sealer = sealer;
    this.keeper = keeper;
    this.snapshots = snapshots;
    this.hint = hint;
    this.files = new FileChecks(directory, currentDirectory(), keeper, this::running, cause -> receiver.failed(cause));
    this.termFile = new RatisTermFile(currentDirectory(), cause -> files.reportDeletionOr(() -> receiver.failed(cause)));
  }

  static RaftGroupId groupId(String clusterId) {
    return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(clusterId.getBytes(StandardCharsets.UTF_8)));
  }

  /** The directory in which Ratis keeps this cluster's snapshots. */
  static Path snapshotDirectory(Path root, String clusterId) {
    return root.resolve("log").resolve(groupId(clusterId).getUuid().toString()).resolve("sm");
  }

  FileChecks files() {
    return files;
  }

  Optional<RunningNode> running() {
    return Optional.ofNullable(running);
  }

  /** Starts the server, or waits to be added. */
  synchronized void start(LockedListener newReceiver) throws IOException {
    receiver = newReceiver;
    Optional<MemberFile> known = MemberFile.load(directory.memberFile());
    if (known.isPresent()) {
      check(known.get());
      begin(settings.start() instanceof RaftSettings.Start.Alone start
          ? new ForceNewCluster(directory, currentDirectory(), settings.address()).as(known.get(), start.raftId(), keeper)
          : known.get());
    } else if (Files.exists(directory.log())) {
      throw new DamagedState(directory.memberFile(), "it is missing beside a Raft log");
    } else if (settings.start() instanceof RaftSettings.Start.Found found) {
      beginAs(new PeerId(found.raftId(), settings.nodeId()), true);
    } else if (settings.start() instanceof RaftSettings.Start.Alone) {
      throw new IOException("there is no manager's data in " + directory.root() + " to continue from without the other managers");
    }
  }

  private void check(MemberFile member) throws IOException {
    if (!member.clusterId().equals(settings.clusterId()) || !member.peer().nodeId().equals(settings.nodeId())) {
      throw new IOException("the state directory " + directory.root() + " belongs to node "
          + member.peer().nodeId() + " of cluster " + member.clusterId());
    }
  }

  private void beginAs(PeerId self, boolean founder) throws IOException {
    MemberFile member = new MemberFile(settings.clusterId(), self, founder);
    DurableMark.create(directory.durableMark());
    member.save(directory.memberFile());
    begin(member);
  }

  private void begin(MemberFile member) throws IOException {
    mark = DurableMark.open(directory.durableMark());
    boolean used = inspect();
    Outgoing outgoing = new Outgoing(channels, member.peer(), settings.address(), settings.electionTimeout(), this);
    RaftProperties properties = RatisSettings.of(settings, directory.log());
    Parameters parameters = TransportType.install(properties, outgoing);
    LogStateMachine machine =
        new LogStateMachine(settings.clusterId(), sealer, keeper, snapshots, receiver, mark, termFile, hint);
    RaftServer server = null;
    try {
      server = RaftServer.newBuilder().setServerId(member.peer().toRatis()).setGroup(group(member, !used))
          .setStateMachineRegistry(RatisSettings.ofMember(properties, settings, machine)).setProperties(properties)
          .setParameters(parameters).setOption(RaftStorage.StartupOption.RECOVER)
          .setThreadGroup(new RatisThreads(receiver::failed)).build();
      RaftServer.Division division = server.getDivision(groupId(settings.clusterId()));
      machine.setDivision(division);
      server.start();
      running = new RunningNode(server, division, groupId(settings.clusterId()), member.peer(), outgoing,
          new EarlyElection(division, outgoing), new StateComparison(division, outgoing, keeper, this::outvoted, hint));
    } catch (IOException | RuntimeException failure) {
      closeQuietly(server);
      mark.close();
      throw WriteFailure.isRefusedByDisk(failure) ? WriteFailure.of(directory.log(), "the Raft log", failure)
          : new IOException("the Raft log in " + directory.log() + " cannot be used: " + WriteFailure.rootText(failure), failure);
    }
    outgoing.addRaftPeers(running.division().getRaftConf().getAllPeers().stream()
        .filter(peer -> !peer.getId().equals(member.peer().toRatis())).toList());
    hint.run();
  }

  /**
   * Checks the files on disk before Ratis reads them.
   *
   * @return whether this manager has taken part in its group before
   */
  private boolean inspect() throws IOException {
    Path current = currentDirectory();
    try {
      LogInspection.Contents contents =
          new LogInspection(current, mark.mark(), keeper.snapshotIndex()).inspect();
      // Ratis would use these indexes again, and the new entries would be skipped.
      long reached = Math.max(keeper.applied().index(), snapshots.highestIndex());
      if (contents.last() < reached) {
        throw new DamagedState(current, "the Raft log ends at entry " + contents.last() + ", but the state at " + reached);
      }
      keeper.coverUpTo(contents.first());
      return new MetadataInspection(current, mark.mark(), contents).inspect();
    } catch (IOException | RuntimeException damaged) {
      mark.close();
      throw damaged;
    }
  }

  private Path currentDirectory() {
    return snapshotDirectory(directory.root(), settings.clusterId()).resolveSibling("current");
  }

  /**
   * After the first start the members are read from disk. A founder that does not find them there must not continue as a group of
   * one.
   */
  private RaftGroup group(MemberFile member, boolean first) {
    RaftGroupId id = groupId(member.clusterId());
    return member.founder() && first
        ? RaftGroup.valueOf(id, RaftPeer.newBuilder().setId(member.peer().toRatis())
            .setAddress(settings.address()).build())
        : RaftGroup.valueOf(id);
  }

  private static void closeQuietly(RaftServer server) {
    try {
      if (server != null) {
        server.close();
      }
    } catch (IOException | RuntimeException second) {
      log.debug("closing what did not start", second);
    }
  }

  @Override
  public RaftServer serverFor(PeerId addressee, boolean adding) throws StatusException {
    RunningNode now = running;
    return now != null && now.self().equals(addressee) ? now.server() : adoptRaftId(addressee, adding);
  }

  /**
   * A leader that adds this node addresses it by its newly assigned raft id. The node accepts that id unless its own is already
   * in use.
   */
  private synchronized RaftServer adoptRaftId(PeerId addressee, boolean adding) throws StatusException {
    if (running != null && running.self().equals(addressee)) {
      return running.server();
    }
    if (!addressee.nodeId().equals(settings.nodeId()) || running != null && (!adding || isMember())) {
      throw Status.FAILED_PRECONDITION.withDescription("raft peer " + addressee + " is not here").asException();
    }
    if (!adding || receiver == null || closed) {
      throw Status.UNAVAILABLE.withDescription("raft: node is not yet part of a raft cluster").asException();
    }
    try {
      stopServer();
      beginAs(addressee, false);
      return running.server();
    } catch (IOException failure) {
      log.error("cannot join the group: {}", failure.getMessage());
      receiver.failed(failure);
      throw Status.UNAVAILABLE.withDescription(failure.getMessage()).withCause(failure).asException();
    }
  }

  private boolean isMember() {
    return running.division().getRaftConf().getPeer(running.self().toRatis()) != null;
  }

  private void stopServer() throws IOException {
    if (running != null) {
      try {
        running.close();
      } finally {
        running = null;
        mark.close();
      }
    }
  }

  private void outvoted(IOException cause) {
    if (cause instanceof SupersededException superseded && running != null) {
      try {
        new SupersededFile(directory.root()).write(superseded);
      } catch (IOException unwritten) {
        cause.addSuppressed(unwritten);
      }
    }
    receiver.failed(cause);
  }

  @Override
  public void admit(PeerId peer) throws StatusException {
    RunningNode now = running;
    if (files.isSuspended()) {
      throw Status.UNAVAILABLE.withDescription("this manager's disk does not complete writes").asException();
    }
    if (termFile.hasFailed()) {
      throw Status.UNAVAILABLE.withDescription(TERM_NOT_STORED).asException();
    }
    if (now != null && !now.comparison().accepts(peer)) {
      throw Status.FAILED_PRECONDITION.withDescription("the states of these managers differ").asException();
    }
  }

  @Override
  public void appending(PeerId leader, AppendEntriesRequestProto request, long acknowledged) {
    running().ifPresent(now -> now.comparison().check(leader, request, acknowledged));
  }

  @Override
  public boolean mayAcknowledge(TermIndex entry, long leaderTerm) {
    RunningNode now = running;
    if (now == null || !now.comparison().hasStored(entry)) {
      return false;
    }
    // Ratis holds this monitor from reading the log for a vote until it raises the term. So a vote either has seen the entry, or
    // shows in the term.
    synchronized (now.division()) {
      return now.info().getCurrentTerm() == leaderTerm;
    }
  }

  @Override
  public StateReport compare(StateReport report) throws StatusException {
    return running().orElseThrow(Status.UNAVAILABLE::asException).comparison().respond(report);
  }

  @Override
  public InstallSnapshotReplyProto install(RaftServer server, InstallSnapshotRequestProto chunk) throws IOException {
    synchronized (snapshots) {
      try {
        if (chunk.getSnapshotChunk().getRequestIndex() == 0) {
          snapshots.beginTransfer();
        }
        return server.installSnapshot(chunk);
      } catch (UncheckedIOException rejected) {
        log.warn("the snapshot of manager {} is rejected: check the disks of both managers: {}",
            PeerId.parse(chunk.getServerRequest().getRequestorId().toStringUtf8()).nodeId(), WriteFailure.rootText(rejected));
        throw rejected.getCause();
      } catch (IOException failure) {
        if (WriteFailure.isRefusedByDisk(failure)) {
          receiver.failed(WriteFailure.of(directory.log(), "the leader's snapshot", failure));
          // What has arrived would keep the disk too full for a restart.
          snapshots.beginTransfer();
        }
        throw failure;
      }
    }
  }

  @Override
  public CompletableFuture<Void> verifySnapshots() {
    return keeper.verify();
  }

  @Override
  public void logUnreadable(IOException cause) {
    receiver.failed(new DamagedState(currentDirectory(), "the Raft log cannot be read: " + WriteFailure.rootText(cause), cause));
  }

  @Override
  public void streamFailed() {
    running().ifPresent(now -> now.comparison().compareSoon());
  }

  @Override
  public void acknowledging(AppendEntriesReplyProto reply) throws IOException {
    RunningNode now = running;
    if (now != null) {
      if (!now.elections().mayFollow(reply.getTerm())) {
        throw new IOException("this manager is about to vote for another leader");
      }
      updateMark(() -> mark.acknowledging(reply.getTerm(), reply.getMatchIndex(),
          () -> now.division().getRaftLog().getFlushIndex()));
    }
  }

  @Override
  public RequestVoteReplyProto voting(RequestVoteRequestProto request, RequestVoteReplyProto ratis)
      throws IOException, InterruptedException {
    RunningNode now = running;
    RequestVoteReplyProto reply = now == null ? ratis : now.elections().respond(request, ratis);
    if (now != null && reply.getServerReply().getSuccess()) {
      updateMark(() -> mark.answering(reply.getTerm()));
    }
    if (now != null && reply.getShouldShutdown() && now.hasMemberOnNodeOf(request.getServerRequest())) {
      // The node was rolled back to an earlier member. Told that it was removed, it would delete its files.
      return reply.toBuilder().setShouldShutdown(false).build();
    }
    return reply;
  }

  @Override
  public CompletableFuture<Void> stillLeads() {
    return running().map(RunningNode::stillLeads).orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  @FunctionalInterface
  private interface MarkUpdate {
    void run() throws IOException;
  }

  /** A manager that cannot record what it acknowledges must not answer. */
  private void updateMark(MarkUpdate update) throws IOException {
    if (termFile.hasFailed()) {
      // The request was admitted before the failure, and Ratis has answered it in a term that is not on disk.
      throw new IOException(TERM_NOT_STORED);
    }
    try {
      update.run();
    } catch (IOException refused) {
      receiver.failed(refused);
      throw refused;
    }
  }

  void look() {
    if (end.isSeen(running())) {
      receiver.failed(new IOException("the Raft server in " + directory.log() + " has ended: its log says why; "
          + "start this node again"));
    }
  }

  @Override
  public void heardFrom(PeerId peer, String address) {
    running().ifPresent(now -> {
      now.outgoing().heardFrom(peer, address);
      now.elections().recordContact(peer);
    });
  }

  @Override
  public Runnable streamOpened(PeerId peer, Lease lease) {
    return running().map(now -> now.elections().streamOpened(peer, lease)).orElse(() -> { });
  }

  synchronized void close() throws IOException {
    closed = true;
    if (receiver != null) {
      receiver.expectEnd();
    }
    stopServer();
  }

  /**
   * Ratis closes a server whose threads failed without reporting it. It closes a removed one, too, and reports the removal a
   * little later.
   */
  private static final class EndWatch {

    /** How often a closed server is seen before it counts as a failure. */
    private static final int LOOKS_UNTIL_TOLD = 20;

    private int looksSinceEnd;

    /** Checks the server; returns true once. */
    boolean isSeen(Optional<RunningNode> server) {
      looksSinceEnd = server.isEmpty() || server.get().info().isAlive() ? 0 : looksSinceEnd + 1;
      return looksSinceEnd == LOOKS_UNTIL_TOLD;
    }
  }

  /**
   * Makes this manager the only member of its group, on disk, before Raft starts (identity sheet, 13, "Force new cluster").
   *
   * @param current the group's {@code current} directory
   * @param address where other managers reach this one
   */
  private record ForceNewCluster(StateDirectory directory, Path current, String address) {

    /** Can be repeated: if it is interrupted, this node is either still a member of the old group or already the only one. */
    MemberFile as(MemberFile member, long raftId, StateKeeper state) throws IOException {
      PeerId self = new PeerId(raftId, member.peer().nodeId());
      MemberFile alone = new MemberFile(member.clusterId(), self, member.founder());
      try (DurableMark answered = DurableMark.open(directory.durableMark())) {
        LogInspection.Contents contents = new LogInspection(current, answered.mark(), state.snapshotIndex()).inspect();
        new MetadataInspection(current, answered.mark(), contents).inspect();
        TermFile term = new TermFile(current);
        SupersededFile superseded = new SupersededFile(directory.root());
        List<PeerId> before = new GroupRecord(current).leaveOnly(self, address, contents);
        term.write(Epochs.nextTerm(Math.max(term.read(), superseded.term())));
        superseded.delete();
        log.warn("continuing without the other managers; the members were {}, the only one is {} now", before, self);
      }
      alone.save(directory.memberFile());
      return alone;
    }
  }
}
