package io.swarmd.scheduler.placement;

import io.swarmd.api.Node;
import io.swarmd.model.ranking.NodeRanking;
import io.swarmd.model.ranking.NodeRanking.Level;
import io.swarmd.model.ranking.NodeRanking.Rank;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.scheduler.filter.Filters;
import io.swarmd.scheduler.filter.Filters.Reason;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.host.Hosts;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The hosts that fit the tasks of a group, the best first, and why the others do not fit.
 *
 * <p>The first use checks every host. After that only hosts that changed are checked again, so a placement costs a few
 * comparisons however many hosts there are. A host that only got more tasks is checked when it comes to the top.
 */
final class Candidates {

  /** The queue is rebuilt when it has more candidates than this plus twice the number of hosts. Some of them may be outdated. */
  private static final int MIN_OFFERED = 64;

  /** No event says that failures are old by now, so hosts with many are checked again after this time. */
  private static final Duration FAILURE_REVIEW = Duration.ofMinutes(1);

  /**
   * A host that passed all filters, with the rank it had then. It is outdated when the host has another revision. Of equal
   * ranks the lower ordinal comes first, so that a decision can be repeated.
   */
  private record Candidate(Host host, long revision, Rank rank) implements Comparable<Candidate> {

    @Override
    public int compareTo(Candidate other) {
      int order = rank.compareTo(other.rank);
      return order != 0 ? order : Integer.compare(host.ordinal(), other.host.ordinal());
    }
  }

  /** What the last check of a host found. Hosts that do not fit have one too where their tasks count in a branch. */
  private static final class Finding {
    private final Host host;
    private final Branch leaf;
    /** Tasks of the service that the leaf counts for this host. */
    private int counted;
    /** Null when the host does not fit. */
    private Candidate candidate;

    Finding(Host host, Branch leaf) {
      this.host = host;
      this.leaf = leaf;
    }
  }

  private final Hosts hosts;
  private final PlacementRequest request;
  private final List<Level> levels;
  private final RefusalCounts refused;
  /** By the ordinal of the host. */
  private Finding[] findings = {};
  private Branch root = new Branch(null, 0, false);
  private int offered;
  /** The last change of the hosts that was handled; -1 until all were checked once. */
  private long position = -1;
  /** What {@link Filters#position} was when all hosts were checked. */
  private long filterPosition;
  private Instant now = Instant.MIN;
  private Instant checkAgainAt = Instant.MAX;
  /** Whether every change of the hosts was checked, so that the refusals are counted right. */
  private boolean exact;

  Candidates(Hosts hosts, PlacementRequest request) {
    this.hosts = hosts;
    this.request = request;
    this.levels = request.ranking().levels();
    this.refused = new RefusalCounts(request.filters());
  }

  /** Whether all hosts were checked once, so that the next check is cheap. */
  boolean ready() {
    return position >= 0;
  }

  /** Checks the hosts that changed since the last call. */
  void catchUp(Instant moment) {
    now = moment;
    Optional<List<Hosts.Changed>> changes = hosts.since(position);
    if (changes.isEmpty() || offered > 2 * hosts.all().size() + MIN_OFFERED || !now.isBefore(checkAgainAt)
        || filterPosition != request.filters().position()) {
      checkAll();
      return;
    }
    boolean lazy = !exact && levels.isEmpty();
    for (Hosts.Changed change : changes.get()) {
      if (!lazy || !change.worse()) {
        check(change.host());
      }
    }
    position = hosts.position();
  }

  /** The best host for one more task; empty when none fits. */
  Optional<Host> best() {
    Candidate best = root.best();
    if (best == null) {
      return Optional.empty();
    }
    exact = false;
    return Optional.of(best.host());
  }

  /** Call this after each placement on the host that {@link #best} returned. */
  void placedOn(Host host) {
    if (filterPosition != request.filters().position()) {
      checkAll();
      return;
    }
    check(host);
    position = hosts.position();
  }

  /** Why no host fits. */
  String explain() {
    if (!exact) {
      checkAll();
    }
    return refused.explain();
  }

  /** The code for {@link #explain}. */
  public ReasonCode code() {
    return refused.code();
  }

  private void checkAll() {
    refused.clear();
    Arrays.fill(findings, null);
    root = new Branch(null, 0, false);
    offered = 0;
    checkAgainAt = Instant.MAX;
    hosts.all().forEach(this::check);
    position = hosts.position();
    filterPosition = request.filters().position();
    exact = true;
  }

  private void check(Host host) {
    int filter = host.present() ? request.filters().firstFailed(host) : -1;
    refused.note(host, filter);
    if (!host.present() || (filter >= 0 && levels.isEmpty())) {
      forget(host.ordinal());
      return;
    }
    Finding finding = findingOf(host);
    finding.candidate = null;
    int tasks = host.activeOf(request.ranking().serviceId());
    finding.leaf.count(tasks - finding.counted);
    finding.counted = tasks;
    if (filter < 0) {
      finding.candidate = candidate(host);
      finding.leaf.offer(finding.candidate);
      offered++;
    }
  }

  private Candidate candidate(Host host) {
    Rank rank = request.ranking().rank(host, now);
    if (rank.recentFailures() > 0 && checkAgainAt.equals(Instant.MAX)) {
      checkAgainAt = now.plus(FAILURE_REVIEW);
    }
    return new Candidate(host, host.revision(), rank);
  }

  /** An ordinal may have passed to another host, and a host's labels may have put it into another branch. */
  private Finding findingOf(Host host) {
    if (host.ordinal() >= findings.length) {
      findings = Arrays.copyOf(findings, Math.max(host.ordinal() + 1, findings.length * 2));
    }
    Finding finding = findings[host.ordinal()];
    Branch leaf = root.leaf(host.node());
    if (finding == null || finding.host != host || finding.leaf != leaf) {
      forget(host.ordinal());
      finding = new Finding(host, leaf);
      findings[host.ordinal()] = finding;
    }
    return finding;
  }

  private void forget(int ordinal) {
    if (ordinal < findings.length && findings[ordinal] != null) {
      findings[ordinal].leaf.count(-findings[ordinal].counted);
      findings[ordinal] = null;
    }
  }

  private boolean isCurrent(Candidate candidate) {
    return findings[candidate.host().ordinal()] instanceof Finding finding && finding.candidate == candidate
        && candidate.revision() == candidate.host().revision();
  }

  /** An outdated candidate was removed. Its host is checked again, unless it has a newer candidate. */
  private void removed(Candidate candidate) {
    offered--;
    Finding finding = findings[candidate.host().ordinal()];
    if (finding != null && finding.candidate == candidate) {
      check(candidate.host());
    }
  }

  /** The hosts of one branch of {@link NodeRanking#levels}. Leaves hold the candidates, others hold branches. */
  private final class Branch {

    private final Branch parent;
    private final int number;
    private final boolean last;
    private final Map<String, Branch> byValue = new HashMap<>();
    /** The branches below that have candidates, the best first. */
    private final NavigableSet<Branch> open = new TreeSet<>(Comparator.comparing((Branch branch) -> branch.last)
        .thenComparingInt(branch -> branch.tasks).thenComparingInt(branch -> branch.number));
    private final PriorityQueue<Candidate> candidates = new PriorityQueue<>();
    /** Tasks of the service on all hosts below, also on those that no longer fit. */
    private int tasks;
    /** Candidates here and below. */
    private int offered;

    Branch(Branch parent, int number, boolean last) {
      this.parent = parent;
      this.number = number;
      this.last = last;
    }

    Branch leaf(Node node) {
      Branch branch = this;
      for (Level level : levels) {
        branch = branch.below(level, level.branchOf(node));
      }
      return branch;
    }

    private Branch below(Level level, String value) {
      Branch known = byValue.get(value);
      if (known == null) {
        known = new Branch(this, byValue.size(), level.isLast(value));
        byValue.put(value, known);
      }
      return known;
    }

    /** Adds to the tasks of the service here and in all branches above. */
    void count(int more) {
      if (more != 0) {
        change(more, 0);
      }
    }

    void offer(Candidate candidate) {
      candidates.add(candidate);
      change(0, 1);
    }

    /** The best candidate of the best branch that has any; null when there is none. */
    Candidate best() {
      Candidate best = top();
      while (best == null && !open.isEmpty()) {
        // A branch without a current candidate removes itself from the open ones.
        best = open.first().best();
      }
      return best;
    }

    private Candidate top() {
      Candidate top = candidates.peek();
      while (top != null && !isCurrent(top)) {
        candidates.poll();
        change(0, -1);
        removed(top);
        top = candidates.peek();
      }
      return top;
    }

    private void change(int moreTasks, int moreOffered) {
      for (Branch branch = this; branch != null; branch = branch.parent) {
        if (branch.parent != null && branch.offered > 0) {
          branch.parent.open.remove(branch);
        }
        branch.tasks += moreTasks;
        branch.offered += moreOffered;
        if (branch.parent != null && branch.offered > 0) {
          branch.parent.open.add(branch);
        }
      }
    }
  }

  /** Counts the hosts that are refused for each reason. */
  private static final class RefusalCounts {

    private static final class Count {
      private final Reason reason;
      private int hosts;

      Count(Reason reason) {
        this.reason = reason;
      }
    }

    private final Filters filters;
    /** By the index of the filter, for refusals without a cause. */
    private final Count[] plain;
    private final Map<Reason, Count> withCause = new HashMap<>();
    /** The count that a host is part of, by its ordinal; null when it is not refused. */
    private Count[] byOrdinal = {};
    /** Cached until a count changes. */
    private Optional<String> explanation = Optional.empty();

    RefusalCounts(Filters filters) {
      this.filters = filters;
      this.plain = new Count[filters.count()];
      Arrays.setAll(plain, filter -> new Count(new Reason(filter, "")));
    }

    void clear() {
      explanation = Optional.empty();
      Arrays.fill(byOrdinal, null);
      withCause.clear();
      for (Count count : plain) {
        count.hosts = 0;
      }
    }

    /** @param filter that refuses the host, or -1 */
    void note(Host host, int filter) {
      int ordinal = host.ordinal();
      if (ordinal >= byOrdinal.length) {
        byOrdinal = Arrays.copyOf(byOrdinal, Math.max(ordinal + 1, byOrdinal.length * 2));
      }
      Count before = byOrdinal[ordinal];
      Count now = filter < 0 ? null : countOf(filters.reason(filter, host));
      if (before == now) {
        return;
      }
      explanation = Optional.empty();
      if (before != null) {
        before.hosts--;
      }
      if (now != null) {
        now.hosts++;
      }
      byOrdinal[ordinal] = now;
    }

    private Count countOf(Reason reason) {
      return reason.cause().isEmpty() ? plain[reason.filter()] : withCause.computeIfAbsent(reason, Count::new);
    }

    ReasonCode code() {
      return filters.code(Arrays.stream(plain).filter(count -> count.hosts > 0).map(count -> count.reason).toList());
    }

    String explain() {
      if (explanation.isEmpty()) {
        explanation = Optional.of(filters.noSuitableNode(Stream.concat(Arrays.stream(plain), withCause.values().stream())
            .filter(count -> count.hosts > 0).collect(Collectors.toMap(count -> count.reason, count -> count.hosts))));
      }
      return explanation.get();
    }
  }
}
