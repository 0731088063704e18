package io.swarmd.swarmctl.logs;

import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.swarmd.api.LogMessage;
import io.swarmd.api.LogSubscriptionOptions;
import io.swarmd.api.LogsGrpc;
import io.swarmd.api.SubscribeLogsMessage;
import io.swarmd.api.SubscribeLogsRequest;
import io.swarmd.model.log.HeardLines;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.FailureReason;
import io.swarmd.swarmctl.command.Invocation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Reads log lines to the end of the stream. If a followed stream breaks, for example when the leader changes, it reconnects,
 * without lost or repeated lines.
 */
final class LogReader {

  /** How long reconnecting may fail before the command gives up. */
  static final Duration RECONNECT_TIMEOUT = Duration.ofMinutes(1);

  private static final Duration PAUSE = Duration.ofSeconds(1);
  /** A stream that lasted this long counts as successful. */
  private static final Duration SUCCESSFUL = Duration.ofSeconds(5);
  private static final Duration LOOK = Duration.ofMillis(100);
  /** Codes after which reconnecting is pointless; during a change of leader, managers return several others. */
  private static final Set<Status.Code> FINAL = Set.of(Status.Code.OK, Status.Code.INVALID_ARGUMENT,
      Status.Code.PERMISSION_DENIED, Status.Code.UNAUTHENTICATED, Status.Code.UNIMPLEMENTED);

  private final Invocation in;
  private final SubscribeLogsRequest request;
  private final LogSubscriptionOptions options;
  private final LinePrinter printer;
  private final MergeWindow window = new MergeWindow();
  private final HeardLines receivedLines = new HeardLines();
  private final Instant begun;
  private long lines;
  private long lastSign;

  LogReader(Invocation in, SubscribeLogsRequest request, LinePrinter printer) {
    this.in = in;
    this.request = request;
    this.options = request.getOptions();
    this.printer = printer;
    this.begun = in.now();
  }

  /**
   * Prints all lines and returns their number.
   *
   * @throws CommandException when lines are missing, with the managers' reasons
   */
  long run() {
    lastSign = in.nanos();
    Status end = read(options);
    while (isInterruption(end) && in.nanos() - lastSign < RECONNECT_TIMEOUT.toNanos()) {
      in.err().println("swarmctl: log stream interrupted: " + FailureReason.of(end) + "; trying again");
      in.sleep(PAUSE);
      end = read(receivedLines.resume(options, begun, in.now()));
    }
    if (!end.isOk()) {
      throw new CommandException("failed receiving stream message: " + FailureReason.of(end));
    }
    return lines;
  }

  private boolean isInterruption(Status end) {
    return options.getFollow() && !FINAL.contains(end.getCode());
  }

  /** Reads one stream and returns its final status. */
  private Status read(LogSubscriptionOptions asked) {
    LineFeed feed = LineFeed.open(in.logs(), request.toBuilder().setOptions(asked).build());
    Optional<Status> end = Optional.empty();
    long opened = in.nanos();
    try {
      while (end.isEmpty()) {
        end = take(feed.next(LOOK));
        window.due(in.nanos()).forEach(printer::print);
        if (!printer.flush()) {
          feed.close();
          return Status.OK;
        }
      }
    } catch (InterruptedException interrupted) {
      throw CommandException.interrupted();
    }
    window.rest().forEach(printer::print);
    printer.flush();
    lastSign = in.nanos() - opened >= SUCCESSFUL.toNanos() ? in.nanos() : lastSign;
    return end.get();
  }

  private Optional<Status> take(Optional<LineFeed.Piece> piece) {
    piece.ifPresent(received -> received.lines().stream().filter(line -> receivedLines.hear(line, in.now())).forEach(line -> {
      lines++;
      lastSign = in.nanos();
      window.add(line, in.nanos());
    }));
    return piece.flatMap(LineFeed.Piece::end);
  }

  /**
   * Sorts lines of several tasks by time. Each line is held for a short time, so that earlier ones can overtake it. Later ones
   * are printed out of order (control sheet, 18.2).
   */
  static final class MergeWindow {

    /** How long a line is held. */
    static final Duration WINDOW = Duration.ofMillis(500);
    /** Limit of held lines; beyond it the earliest one is printed immediately. */
    static final int LINES_MAX = 20_000;

    private static final class HeldLine {
      final LogMessage line;
      final long arrived;
      final long number;
      boolean gone;

      HeldLine(LogMessage line, long arrived, long number) {
        this.line = line;
        this.arrived = arrived;
        this.number = number;
      }
    }

    private static final Comparator<HeldLine> BY_TIME =
        Comparator.<HeldLine>comparingLong(held -> held.line.getTimestamp().getSeconds())
            .thenComparingInt(held -> held.line.getTimestamp().getNanos()).thenComparingLong(held -> held.number);

    private final PriorityQueue<HeldLine> byTime = new PriorityQueue<>(BY_TIME);
    private final Deque<HeldLine> byArrival = new ArrayDeque<>();
    private long added;

    void add(LogMessage line, long nowNanos) {
      HeldLine held = new HeldLine(line, nowNanos, added++);
      byTime.add(held);
      byArrival.add(held);
    }

    /** Returns the lines that have been held long enough, in order. */
    List<LogMessage> due(long nowNanos) {
      List<LogMessage> due = new ArrayList<>();
      while (!byArrival.isEmpty() && (byTime.size() > LINES_MAX || isOver(byArrival.peek(), nowNanos))) {
        HeldLine first = byTime.poll();
        first.gone = true;
        due.add(first.line);
        while (!byArrival.isEmpty() && byArrival.peek().gone) {
          byArrival.poll();
        }
      }
      return due;
    }

    private static boolean isOver(HeldLine held, long nowNanos) {
      return nowNanos - held.arrived >= WINDOW.toNanos();
    }

    /** Returns all held lines, in order. */
    List<LogMessage> rest() {
      List<LogMessage> rest = new ArrayList<>();
      for (HeldLine next = byTime.poll(); next != null; next = byTime.poll()) {
        rest.add(next.line);
      }
      byArrival.clear();
      return rest;
    }

    boolean isEmpty() {
      return byTime.isEmpty();
    }
  }

  /** Receives the lines of one subscription, and requests only one message in advance. */
  static final class LineFeed {

    /**
     * A message from the stream.
     *
     * @param end set for the last one
     */
    record Piece(List<LogMessage> lines, Optional<Status> end) {}

    private final BlockingQueue<Piece> pieces = new LinkedBlockingQueue<>();
    private ClientCallStreamObserver<SubscribeLogsRequest> call;

    static LineFeed open(LogsGrpc.LogsStub logs, SubscribeLogsRequest request) {
      LineFeed feed = new LineFeed();
      logs.subscribeLogs(request, feed.new Receiver());
      return feed;
    }

    /** Returns the next piece; empty on a timeout. */
    Optional<Piece> next(Duration timeout) throws InterruptedException {
      Optional<Piece> next = Optional.ofNullable(pieces.poll(timeout.toNanos(), TimeUnit.NANOSECONDS));
      if (next.filter(piece -> piece.end.isEmpty()).isPresent()) {
        call.request(1);
      }
      return next;
    }

    void close() {
      call.cancel("enough was read", null);
    }

    private final class Receiver implements ClientResponseObserver<SubscribeLogsRequest, SubscribeLogsMessage> {

      @Override
      public void beforeStart(ClientCallStreamObserver<SubscribeLogsRequest> started) {
        call = started;
        started.disableAutoRequestWithInitial(2);
      }

      @Override
      public void onNext(SubscribeLogsMessage message) {
        pieces.add(new Piece(message.getMessagesList(), Optional.empty()));
      }

      @Override
      public void onError(Throwable failure) {
        pieces.add(new Piece(List.of(), Optional.of(Status.fromThrowable(failure))));
      }

      @Override
      public void onCompleted() {
        pieces.add(new Piece(List.of(), Optional.of(Status.OK)));
      }
    }
  }
}
