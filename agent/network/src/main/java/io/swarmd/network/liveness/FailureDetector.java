package io.swarmd.network.liveness;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.EchoSocket.Reply;
import io.swarmd.network.liveness.ProbeTransport.Destination;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Decides what to probe, and which checks have failed. It counts rounds instead of time, so a pause of this process cannot fail a
 * check. The work of a round does not depend on the number of checks. Deterministic; not thread-safe.
 */
final class FailureDetector {

  /**
   * A check fails after one probe and three bursts without any reply. With 2% loss each way, ten probes in a row are lost with a
   * probability of 1e-14, and a node starts at most 240,000 such series in ten minutes.
   */
  static final int ROUNDS_TO_FAIL = 4;
  static final int BURST = 3;

  /** Keeps traffic off a path that only passes a packet now and then. */
  static final int REPLIES_TO_RECOVER = 5;

  enum Status {
    UNKNOWN,
    ANSWERING,
    FAILED,

    /** Never answered, and perhaps unable to. */
    MUTE
  }

  /**
   * @param destinations a reply from any of them counts
   * @param mustAnswer whether it fails even if it has never answered
   */
  record Target(List<Destination> destinations, boolean mustAnswer) {}

  /** Returns whether the probe was sent. */
  interface Sender {
    boolean send(Destination destination, long number);
  }

  private static final class Progress {
    private final long number;
    private Target target;
    private Status status = Status.UNKNOWN;
    private Optional<IpAddress> lastResponder = Optional.empty();
    private int position;
    private int unansweredRounds;
    private int replies;
    private long dueRound;

    Progress(long number) {
      this.number = number;
    }

    int indexOf(IpAddress address) {
      return IntStream.range(0, target.destinations().size())
          .filter(index -> target.destinations().get(index).to().address().equals(address)).findFirst().orElse(-1);
    }

    Status withoutReply() {
      return target.mustAnswer() || lastResponder.isPresent() ? Status.FAILED : Status.MUTE;
    }
  }

  private final int checksPerRound;
  private final int interval;
  private final LongSupplier random;
  private final Sender sender;
  private final Map<Check, Progress> checks = new HashMap<>();
  private final Map<Long, Progress> byNumber = new HashMap<>();

  /** Each check is either waiting for its turn, or awaiting a reply. */
  private final SequencedSet<Progress> queue = new LinkedHashSet<>();
  private final Set<Progress> awaited = new LinkedHashSet<>();
  private long round;
  /** Checks that are due up to this round have not been probed since the last pause. */
  private long pausedUntilRound;
  private boolean changed;

  /** @param interval the least number of rounds between the probes of a check that is answered */
  FailureDetector(int checksPerRound, int interval, LongSupplier random, Sender sender) {
    this.checksPerRound = checksPerRound;
    this.interval = interval;
    this.random = random;
    this.sender = sender;
  }

  /** Replaces the checks. Those that remain keep their status. */
  void update(Map<Check, Target> targets) {
    for (Check obsolete : checks.keySet().stream().filter(check -> !targets.containsKey(check)).toList()) {
      Progress removed = checks.remove(obsolete);
      byNumber.remove(removed.number);
      queue.remove(removed);
      awaited.remove(removed);
      changed = true;
    }
    targets.forEach((check, target) -> retarget(checks.computeIfAbsent(check, _ -> add()), target));
  }

  private Progress add() {
    Progress added = new Progress(random.getAsLong());
    byNumber.put(added.number, added);
    queue.addLast(added);
    return added;
  }

  /** That a task has answered proves nothing about its successor, which may ignore probes. */
  private void retarget(Progress check, Target target) {
    check.target = target;
    check.lastResponder = check.lastResponder.filter(address -> check.indexOf(address) >= 0);
    if (check.status == Status.FAILED) {
      setStatus(check, check.withoutReply());
    }
  }

  /** Late replies count too. Those to other detectors are ignored. */
  void onReply(Reply reply) {
    Progress check = byNumber.get(reply.number());
    int position = check == null ? -1 : check.indexOf(reply.from());
    if (position < 0) {
      return;
    }
    check.replies++;
    if (check.status == Status.FAILED && check.lastResponder.isPresent() && check.replies < REPLIES_TO_RECOVER) {
      check.dueRound = round;
      queue.addFirst(check);
    } else {
      setStatus(check, Status.ANSWERING);
    }
    check.position = position;
    check.lastResponder = Optional.of(reply.from());
    check.unansweredRounds = 0;
    stopAwaiting(check);
  }

  /** Call this after passing on all replies. Returns whether {@link #statuses} has changed since the last round. */
  boolean runRound() {
    round++;
    int budget = checksPerRound - awaited.size();
    List.copyOf(awaited).forEach(this::confirm);
    for (; budget > 0 && !queue.isEmpty() && queue.getFirst().dueRound <= round; budget--) {
      start(queue.removeFirst());
    }
    boolean result = changed;
    changed = false;
    return result;
  }

  /** Whether all checks were probed since the last pause, no reply is missing, and {@link #runRound} has nothing to report. */
  boolean isSettled() {
    return !changed && awaited.isEmpty() && (queue.isEmpty() || queue.getFirst().dueRound > pausedUntilRound);
  }

  /** Call this after a pause. */
  void makeAllDue() {
    round += interval;
    pausedUntilRound = round;
  }

  private void start(Progress check) {
    if (check.unansweredRounds >= ROUNDS_TO_FAIL) {
      check.replies = 0;
    }
    if (probe(check, 1) && (check.status == Status.UNKNOWN || check.status == Status.ANSWERING)) {
      awaited.add(check);
    } else {
      queue.addLast(check);
    }
  }

  private void confirm(Progress check) {
    if (check.unansweredRounds >= ROUNDS_TO_FAIL) {
      check.replies = 0;
      setStatus(check, check.withoutReply());
      stopAwaiting(check);
    } else if (!probe(check, BURST)) {
      stopAwaiting(check);
    }
  }

  /** Starts at the destination that answered last, and tries the others in turn. */
  private boolean probe(Progress check, int count) {
    List<Destination> destinations = check.target.destinations();
    boolean sent = false;
    for (int probe = 0; probe < count; probe++) {
      check.position %= destinations.size();
      sent |= sender.send(destinations.get(check.position++), check.number);
    }
    check.dueRound = round + interval;
    check.unansweredRounds = sent ? Math.min(ROUNDS_TO_FAIL, check.unansweredRounds + 1) : 0;
    return sent;
  }

  private void stopAwaiting(Progress check) {
    if (awaited.remove(check)) {
      queue.addLast(check);
    }
  }

  private void setStatus(Progress check, Status status) {
    changed |= check.status != status;
    check.status = status;
  }

  Map<Check, Status> statuses() {
    return checks.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, check -> check.getValue().status));
  }
}
