package io.swarmd.dispatcher;

import io.swarmd.dispatcher.assignment.TaskStream;
import io.swarmd.dispatcher.session.ClockOffset;
import io.swarmd.dispatcher.session.Holder;
import io.swarmd.dispatcher.session.Lease;
import io.swarmd.dispatcher.session.RegistrationLimit;
import io.swarmd.dispatcher.session.SessionStream;
import io.swarmd.dispatcher.session.Silence;
import io.swarmd.dispatcher.session.Takeovers;
import io.swarmd.dispatcher.stream.Refusal;
import io.swarmd.loop.Timer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The state of a node in this leadership term. Without a session id, the node has not contacted this leader yet. Each
 * registration creates a new record. Ids, start time, clock and lease are thread-safe; the rest belongs to the loop.
 */
final class NodeRecord {

  /** Maximum number of streams of each kind in a session. A reconnecting node has two for a moment. */
  static final int MAX_STREAMS = 8;

  private final String nodeId;
  private final String sessionId;
  private final Instant since;
  private final long sinceVersion;
  private final Lease lease;
  private final Set<SessionStream> sessionStreams = new LinkedHashSet<>();
  private final Set<TaskStream> taskStreams = new LinkedHashSet<>();
  private final Silence silence;
  private final Holder holder = new Holder();
  private final ClockOffset clock = new ClockOffset();
  private RegistrationLimit limit;
  private Takeovers takeovers = Takeovers.NONE;
  private Timer leaseTimer = () -> {};
  private Optional<Boolean> gossipPortFree = Optional.empty();

  NodeRecord(String nodeId, String sessionId, Instant since, long sinceVersion, Lease lease, RegistrationLimit limit,
      Silence silence) {
    this.silence = silence;
    this.nodeId = nodeId;
    this.sessionId = sessionId;
    this.since = since;
    this.sinceVersion = sinceVersion;
    this.lease = lease;
    this.limit = limit;
  }

  String nodeId() {
    return nodeId;
  }

  String sessionId() {
    return sessionId;
  }

  /** When the session began, by this manager's clock. */
  Instant since() {
    return since;
  }

  /** The version of the store when the session began. */
  long sinceVersion() {
    return sinceVersion;
  }

  boolean isRegistered() {
    return !sessionId.isEmpty();
  }

  boolean hasSession(String id) {
    return isRegistered() && sessionId.equals(id);
  }

  Lease lease() {
    return lease;
  }

  Holder holder() {
    return holder;
  }

  ClockOffset clock() {
    return clock;
  }

  Silence silence() {
    return silence;
  }

  RegistrationLimit limit() {
    return limit;
  }

  void limit(RegistrationLimit now) {
    limit = now;
  }

  Takeovers takeovers() {
    return takeovers;
  }

  void takeovers(Takeovers now) {
    takeovers = now;
  }

  void leaseTimer(Timer timer) {
    leaseTimer = timer;
  }

  /** Whether the gossip port, which the node's Docker Engine needs, is free on its machine; empty if that was not checked. */
  Optional<Boolean> gossipPortFree() {
    return gossipPortFree;
  }

  void gossipPortFree(boolean free) {
    gossipPortFree = Optional.of(free);
  }

  /** The streams that receive session messages. */
  List<SessionStream> sessionStreams() {
    return List.copyOf(sessionStreams);
  }

  /** Whether the session is in use: its stream is open and its lease has not expired. */
  boolean isInUse() {
    return isRegistered() && !sessionStreams.isEmpty() && !lease.isOver();
  }

  /** The streams that receive tasks. */
  Set<TaskStream> taskStreams() {
    return taskStreams;
  }

  void add(SessionStream stream) {
    requireRoom(sessionStreams);
    sessionStreams.add(stream);
  }

  void add(TaskStream stream) {
    requireRoom(taskStreams);
    taskStreams.add(stream);
  }

  void remove(SessionStream stream) {
    sessionStreams.remove(stream);
  }

  void remove(TaskStream stream) {
    taskStreams.remove(stream);
    stream.cancelled();
  }

  /** Ends the lease and all streams; session streams are ended by the given function. */
  void end(Refusal why, Consumer<SessionStream> endSession) {
    lease.end();
    leaseTimer.cancel();
    List<TaskStream> open = new ArrayList<>(taskStreams);
    taskStreams.clear();
    open.forEach(stream -> stream.end(why));
    sessionStreams().forEach(endSession);
    sessionStreams.clear();
  }

  /** Ends the lease and all streams. */
  void end(Refusal why) {
    end(why, stream -> stream.end(why));
  }

  private static void requireRoom(Set<?> streams) {
    if (streams.size() >= MAX_STREAMS) {
      throw new Refusal(Refusal.Reason.TOO_MANY_STREAMS);
    }
  }
}
