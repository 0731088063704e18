package io.swarmd.dispatcher.logs;

import com.google.protobuf.ByteString;
import io.swarmd.api.LogContext;
import io.swarmd.api.LogMessage;
import io.swarmd.api.LogSelector;
import io.swarmd.api.LogStream;
import io.swarmd.api.LogSubscriptionOptions;
import io.swarmd.api.SubscribeLogsMessage;
import io.swarmd.api.SubscribeLogsRequest;
import io.swarmd.api.SubscriptionMessage;
import io.swarmd.api.v1.PastLogs;
import io.swarmd.dispatcher.stream.Outlet;
import io.swarmd.dispatcher.stream.Refusal;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import io.swarmd.model.log.HeardLines;
import io.swarmd.model.log.LogFilter;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The subscription of one reader: its selection, the nodes that have the lines, and the lines that wait to be read. Without
 * {@code follow}, the reader gets all lines at its own pace, and then the reasons for missing ones; nodes wait for it without a
 * limit. With {@code follow}, nodes wait only for a limited time (dispatch sheet, 7.2, 7.3 and 7.7). Runs on the broker's loop.
 */
final class LogSubscription {

  /** The parts of the broker that a subscription uses. */
  record BrokerContext(Environment environment, EventLoop loop, LogLimits limits, UnaryOperator<String> nodeName) {}

  static final String DISCONNECTED = "disconnected unexpectedly";

  private final BrokerContext context;
  private final String id;
  private final LogSelector selector;
  private final LogSubscriptionOptions options;
  private final PastLogs past;
  private final LogFilter filter;
  private final Selection selection;
  private final Outlet<SubscribeLogsMessage> outlet;
  private final Instant begun;
  private final LineQueue queue;
  private final Map<String, SourceNode> nodes = new LinkedHashMap<>();
  private final Set<String> problems = new LinkedHashSet<>();
  private final Set<Publication> publications = new LinkedHashSet<>();
  private final List<Runnable> waitingForRoom = new ArrayList<>();
  private Timer waitLimit = () -> {};
  private boolean readerStalls;
  private boolean settling;
  private boolean finishing;
  private boolean closed;
  private long lines;

  LogSubscription(BrokerContext context, String id, Selection selection, SubscribeLogsRequest request,
      Outlet<SubscribeLogsMessage> outlet) {
    this.context = context;
    this.id = id;
    this.selection = selection;
    this.selector = request.getSelector();
    this.options = request.getOptions();
    this.past = request.getPast();
    this.filter = new LogFilter(past.getSearch());
    this.outlet = outlet;
    this.begun = context.environment.now();
    this.queue = new LineQueue(context.limits);
  }

  String id() {
    return id;
  }

  Selection selection() {
    return selection;
  }

  boolean follows() {
    return selection.follow();
  }

  boolean isSearch() {
    return past.hasSearch() && !follows();
  }

  /** The nodes that are not sending lines now. */
  List<String> silentNodes() {
    Set<String> sending = publications.stream().map(Publication::nodeId).collect(Collectors.toSet());
    return nodes.keySet().stream().filter(node -> !sending.contains(node)).toList();
  }

  /** Adds a node whose lines are selected. Returns false if it was added before. */
  boolean add(String nodeId) {
    return nodes.putIfAbsent(nodeId, new SourceNode()) == null;
  }

  Set<String> nodes() {
    return nodes.keySet();
  }

  /** Whether the node has more lines to send. */
  boolean awaits(String nodeId) {
    SourceNode node = nodes.get(nodeId);
    return !finishing && node != null && !node.isDone();
  }

  /** Nodes that have not been asked yet, because they are not connected. */
  List<String> unasked() {
    return nodes.entrySet().stream()
        .filter(node -> !node.getValue().isDone() && !node.getValue().isAsked()).map(Map.Entry::getKey).toList();
  }

  /** The message that asks a node for its lines. Options are always set, because SwarmKit's agents crash without them (3.8). */
  SubscriptionMessage opening(String nodeId) {
    supersedeStreams(nodeId);
    LogSubscriptionOptions asked = nodes.get(nodeId).ask(options, begun, context.environment.now());
    SubscriptionMessage.Builder opening = SubscriptionMessage.newBuilder().setId(id).setSelector(selector).setOptions(asked);
    return (selection.past() ? opening.setPast(past) : opening).build();
  }

  SubscriptionMessage closing() {
    return SubscriptionMessage.newBuilder().setId(id).setSelector(selector).setOptions(options).setClose(true).build();
  }

  void line(String nodeId, LogMessage line) {
    // Docker Engines and nodes before 0.5 do not filter.
    if (isSearch() && !LogFilter.isWarning(line) && !filter.matches(line)) {
      return;
    }
    if (!finishing && nodes.get(nodeId).received(line, context.environment.now())) {
      lines++;
      queue.add(line, readerStalls, context.environment.now());
      pump();
    }
  }

  void attach(Publication publication) {
    if (!follows()) {
      supersedeStreams(publication.nodeId());
      nodes.get(publication.nodeId()).beginsToSend();
    }
    publications.add(publication);
  }

  /** The broker may learn of a node's new connection before the end of its old one. */
  private void supersedeStreams(String nodeId) {
    if (!follows()) {
      publications.stream().filter(old -> old.nodeId().equals(nodeId)).toList().forEach(Publication::supersede);
    }
  }

  /** How often the node was asked or began to send. It has reconnected if this grows. */
  int contacts(String nodeId) {
    return nodes.get(nodeId).contacts;
  }

  void detach(Publication publication) {
    publications.remove(publication);
  }

  /** The number of lines received so far. */
  long lines() {
    return lines;
  }

  /** Whether no line has arrived since the given count and none waits to be read. */
  boolean isIdleSince(long count) {
    return lines == count && queue.isEmpty();
  }

  /** Starts to wait for the last lines. Returns false if that was started before. */
  boolean beginSettling() {
    boolean first = !settling;
    settling = true;
    return first;
  }

  /** The node has sent all its lines. */
  void done(String nodeId) {
    if (follows()) {
      return;
    }
    SourceNode node = nodes.get(nodeId);
    if (!node.heard.hasNoGap()) {
      lost(nodeId, DISCONNECTED);
    }
    node.finish();
  }

  /**
   * The node's lines are missing, completely or in part. With {@code follow}, the subscription continues when the node returns.
   */
  void lost(String nodeId, String problem) {
    if (!follows() && awaits(nodeId)) {
      nodes.get(nodeId).finish();
      problems.add("node " + context.nodeName.apply(nodeId) + " " + problem);
    }
  }

  void unscheduled(Set<String> taskIds) {
    taskIds.forEach(task -> problems.add("task " + task + " has not been scheduled"));
  }

  boolean isComplete() {
    return !follows() && nodes.values().stream().allMatch(SourceNode::isDone);
  }

  /** Accepts no more lines, delivers the waiting ones, and then ends the stream. */
  void finish() {
    stopReceiving();
    queue.addDroppedNote(context.environment.now());
    pump();
  }

  boolean isFinishing() {
    return finishing;
  }

  private void stopReceiving() {
    finishing = true;
    List.copyOf(publications).forEach(Publication::ended);
  }

  /** Runs the step on the loop when there is room for more lines, which may be at once. */
  void whenReady(Runnable step) {
    if (finishing || readerStalls || !queue.isFull()) {
      step.run();
      return;
    }
    if (waitingForRoom.isEmpty() && follows()) {
      waitLimit = context.loop.schedule(context.limits.patience(), this::stopWaiting);
    }
    waitingForRoom.add(step);
  }

  private void stopWaiting() {
    readerStalls = true;
    release();
  }

  private void release() {
    waitLimit.cancel();
    List<Runnable> steps = List.copyOf(waitingForRoom);
    waitingForRoom.clear();
    steps.forEach(Runnable::run);
  }

  /** Sends as many lines as the transport takes. */
  void pump() {
    boolean sent = false;
    while (!closed && !queue.isEmpty() && outlet.ready()) {
      outlet.send(queue.next());
      sent = true;
    }
    if (sent) {
      readerStalls = false;
    }
    if (finishing && queue.isEmpty()) {
      end();
    } else if (!queue.isFull()) {
      release();
    }
  }

  private void end() {
    if (problems.isEmpty()) {
      outlet.complete();
    } else {
      outlet.fail(new Refusal(Refusal.Reason.INCOMPLETE_LOGS, "warning: incomplete log stream. some logs could not be "
          + "retrieved for the following reasons: " + String.join(", ", problems)));
    }
    close();
  }

  /** Ends the stream at once with an error. */
  void fail(Refusal why) {
    if (!closed) {
      outlet.fail(why);
      close();
    }
  }

  /** Cleans up after the reader has gone or the stream has ended. */
  void close() {
    closed = true;
    stopReceiving();
    release();
  }

  /** The lines that wait for a reader, limited in size. Dropped lines are replaced by a line with their number. */
  static final class LineQueue {

    /** The memory that a line needs in addition to its text. */
    private static final int OVERHEAD = 256;
    /** Waiting lines are sent together, up to this size. */
    private static final int BATCH_BYTES = 64 << 10;

    private final LogLimits limits;
    private final Deque<LogMessage> lines = new ArrayDeque<>();
    private long bytes;
    private long dropped;
    private LogContext lastDropped = LogContext.getDefaultInstance();

    LineQueue(LogLimits limits) {
      this.limits = limits;
    }

    /**
     * Adds a line, or drops it if the queue is full. With {@code spare}, the queue may only grow to the size at which nodes
     * pause.
     */
    void add(LogMessage line, boolean spare, Instant now) {
      boolean full = bytes >= (spare || dropped > 0 ? limits.pauseBytes() : limits.queueBytes());
      if (full) {
        dropped++;
        lastDropped = line.getContext();
        return;
      }
      addDroppedNote(now);
      append(line);
    }

    private void append(LogMessage line) {
      lines.add(line);
      bytes += size(line);
    }

    /** Adds the line about dropped lines before further lines are added. */
    void addDroppedNote(Instant now) {
      if (dropped > 0) {
        append(LogMessage.newBuilder().setContext(lastDropped).setTimestamp(WireTime.timestamp(now))
            .setStream(LogStream.LOG_STREAM_STDERR)
            .setData(ByteString.copyFromUtf8("swarmd: " + dropped + (dropped == 1 ? " line was" : " lines were")
                + " dropped here, as lines came faster than they were read\n"))
            .build());
        dropped = 0;
      }
    }

    boolean isEmpty() {
      return lines.isEmpty();
    }

    /** Whether nodes must pause. */
    boolean isFull() {
      return bytes >= limits.pauseBytes();
    }

    long bytes() {
      return bytes;
    }

    /** Removes and returns the next lines to send, at least one. */
    SubscribeLogsMessage next() {
      SubscribeLogsMessage.Builder batch = SubscribeLogsMessage.newBuilder();
      int taken = 0;
      while (!lines.isEmpty() && taken < BATCH_BYTES) {
        LogMessage line = lines.poll();
        taken += size(line);
        batch.addMessages(line);
      }
      bytes -= taken;
      return batch.build();
    }

    private static int size(LogMessage line) {
      return line.getSerializedSize() + OVERHEAD;
    }
  }

  /** A node that has lines for a subscription. */
  private static final class SourceNode {

    private final HeardLines heard = new HeardLines();
    private int contacts;
    private boolean asked;
    private boolean done;

    /**
     * The options for the next request. A follower resumes from shortly before the interruption. Other requests are repeated
     * unchanged, because the node may not have begun to send some of its tasks.
     */
    LogSubscriptionOptions ask(LogSubscriptionOptions wanted, Instant begun, Instant now) {
      LogSubscriptionOptions options = asked && wanted.getFollow() ? heard.resume(wanted, begun, now) : wanted;
      asked = true;
      contacts++;
      return options;
    }

    void beginsToSend() {
      contacts++;
      heard.expectRepeats();
    }

    boolean received(LogMessage line, Instant now) {
      return heard.hear(line, now);
    }

    void finish() {
      done = true;
    }

    boolean isAsked() {
      return asked;
    }

    boolean isDone() {
      return done;
    }
  }
}
