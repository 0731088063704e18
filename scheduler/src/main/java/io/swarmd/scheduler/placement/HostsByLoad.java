package io.swarmd.scheduler.placement;

import io.swarmd.api.Node;
import io.swarmd.model.constraint.Constraint;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.ranking.NodeRanking.Level;
import io.swarmd.model.ranking.NodeRanking.Rank;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.host.Hosts;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The hosts that take new tasks and meet some constraints, the least loaded first. Groups with the same constraints and levels
 * share it: a group of a few tasks finds its hosts at the front and never checks all hosts of the cluster.
 */
final class HostsByLoad {

  /** Groups with an equal key share the order. */
  record Key(List<String> constraints, List<Level> levels) {

    static Key of(PlacementRequest request) {
      return new Key(request.ranking().placement().getConstraintsList(), request.ranking().levels());
    }
  }

  /** Hosts and branches checked for one task. If that is not enough, it is cheaper to check all hosts once. */
  static final int MAX_CHECKS = 64;

  /** A host in its leaf, sorted by the number of tasks it had when it was put there. */
  private record Entry(Host host, Node node, Branch leaf, int active) implements Comparable<Entry> {
    @Override
    public int compareTo(Entry other) {
      int order = Integer.compare(active, other.active);
      return order != 0 ? order : Integer.compare(host.ordinal(), other.host.ordinal());
    }
  }

  private final Hosts hosts;
  private final List<Level> levels;
  private final Predicate<Node> constraints;
  private final Map<Host, Entry> entries = new HashMap<>();
  private Branch root = new Branch(null, 0, false);
  private long position = -1;

  HostsByLoad(Hosts hosts, Key key) {
    this.hosts = hosts;
    this.levels = key.levels();
    this.constraints = Constraint.parseOrNone(key.constraints()).stream().map(Constraint::asPredicate)
        .reduce(node -> true, Predicate::and);
  }

  /** The host that {@link Candidates} would find, or one as good; empty when it is not among the first few. */
  Optional<Host> best(PlacementRequest request, Instant now) {
    catchUp();
    if (!levels.isEmpty() && hosts.holding(request.ranking().serviceId()).size() > MAX_CHECKS) {
      return Optional.empty();
    }
    return new Search(request, now).in(root, 0);
  }

  private void catchUp() {
    hosts.since(position).ifPresentOrElse(
        changes -> changes.forEach(change -> put(change.host())), this::putAll);
    position = hosts.position();
  }

  private void putAll() {
    entries.clear();
    root = new Branch(null, 0, false);
    hosts.all().forEach(this::put);
  }

  private void put(Host host) {
    Entry before = entries.get(host);
    boolean sameNode = before != null && host.present() && before.node == host.node();
    if (sameNode && before.active == host.active()) {
      return;
    }
    if (before != null) {
      before.leaf.remove(before);
    }
    if (sameNode || acceptsTasks(host)) {
      Branch leaf = sameNode ? before.leaf : root.leaf(host.node());
      Entry entry = new Entry(host, host.node(), leaf, host.active());
      leaf.add(entry);
      entries.put(host, entry);
    } else {
      entries.remove(host);
    }
  }

  private boolean acceptsTasks(Host host) {
    return host.present() && NodeFitness.takesTasks(host.node()) && constraints.test(host.node());
  }

  /** The search for one task. It prefers branches as {@link Candidates} does, but counts tasks only where the service has any. */
  private final class Search {

    private final PlacementRequest request;
    private final Instant now;
    /** Tasks of the service, for each branch that has any. */
    private final Map<Branch, Integer> tasks = new HashMap<>();
    private int checks;

    Search(PlacementRequest request, Instant now) {
      this.request = request;
      this.now = now;
      if (!levels.isEmpty()) {
        hosts.holding(request.ranking().serviceId()).stream().filter(Host::present).forEach(this::count);
      }
    }

    private void count(Host holder) {
      for (Branch branch = root.leaf(holder.node()); branch != null; branch = branch.parent) {
        tasks.merge(branch, holder.activeOf(request.ranking().serviceId()), Integer::sum);
      }
    }

    Optional<Host> in(Branch branch, int depth) {
      if (depth == levels.size()) {
        return inLeaf(branch);
      }
      Optional<Host> found = among(branch, depth, false);
      return found.isPresent() || checks > MAX_CHECKS ? found : among(branch, depth, true);
    }

    private Optional<Host> among(Branch branch, int depth, boolean last) {
      for (Branch below : branch.nonEmptyChildren) {
        if (below.last == last && !tasks.containsKey(below)) {
          Optional<Host> found = mayCheckMore() ? in(below, depth + 1) : Optional.empty();
          if (found.isPresent() || checks > MAX_CHECKS) {
            return found;
          }
        }
      }
      return amongThoseWithTasks(branch, depth, last);
    }

    private Optional<Host> amongThoseWithTasks(Branch branch, int depth, boolean last) {
      List<Branch> counted = tasks.keySet().stream()
          .filter(below -> below.parent == branch && below.hasHosts() && below.last == last)
          .sorted(Comparator.comparingInt((Branch below) -> tasks.get(below)).thenComparingInt(below -> below.minLoad)
              .thenComparingInt(below -> below.number)).toList();
      for (Branch below : counted) {
        Optional<Host> found = in(below, depth + 1);
        if (found.isPresent() || checks > MAX_CHECKS) {
          return found;
        }
      }
      return Optional.empty();
    }

    /** Ends at the first host that no later one can be better than, as later ones have at least as many tasks. */
    private Optional<Host> inLeaf(Branch leaf) {
      Host best = null;
      Rank bestRank = null;
      for (Entry entry : leaf.entries) {
        if (best != null && bestRank.compareTo(Rank.bestWith(entry.active())) <= 0) {
          break;
        }
        if (!mayCheckMore()) {
          return Optional.empty();
        }
        if (request.filters().firstFailed(entry.host()) < 0) {
          Rank rank = request.ranking().rank(entry.host(), now);
          if (best == null || rank.compareTo(bestRank) < 0) {
            best = entry.host();
            bestRank = rank;
          }
        }
      }
      return Optional.ofNullable(best);
    }

    private boolean mayCheckMore() {
      return ++checks <= MAX_CHECKS;
    }
  }

  /** The hosts of one branch. Leaves hold entries, others hold branches. */
  private final class Branch {

    /** The load of a branch without hosts. */
    private static final int NONE = Integer.MAX_VALUE;

    private final Branch parent;
    private final int number;
    private final boolean last;
    private final Map<String, Branch> byValue = new HashMap<>();
    /** The branches below that have hosts, the one with the least loaded host first. */
    private final NavigableSet<Branch> nonEmptyChildren =
        new TreeSet<>(Comparator.comparingInt((Branch branch) -> branch.minLoad).thenComparingInt(branch -> branch.number));
    private final NavigableSet<Entry> entries = new TreeSet<>();
    /** The number of tasks of the least loaded host. */
    private int minLoad = NONE;

    Branch(Branch parent, int number, boolean last) {
      this.parent = parent;
      this.number = number;
      this.last = last;
    }

    Branch leaf(Node node) {
      Branch branch = this;
      for (Level level : levels) {
        branch = branch.child(level, level.branchOf(node));
      }
      return branch;
    }

    private Branch child(Level level, String value) {
      return byValue.computeIfAbsent(value, key -> new Branch(this, byValue.size(), level.isLast(value)));
    }

    boolean hasHosts() {
      return minLoad != NONE;
    }

    void add(Entry entry) {
      entries.add(entry);
      updateMinLoad();
    }

    void remove(Entry entry) {
      entries.remove(entry);
      updateMinLoad();
    }

    /** Updates the order of this branch and of those above. */
    private void updateMinLoad() {
      int now = entries.isEmpty() ? (nonEmptyChildren.isEmpty() ? NONE : nonEmptyChildren.first().minLoad)
          : entries.first().active;
      if (now == minLoad) {
        return;
      }
      if (parent != null && hasHosts()) {
        parent.nonEmptyChildren.remove(this);
      }
      minLoad = now;
      if (parent != null) {
        if (hasHosts()) {
          parent.nonEmptyChildren.add(this);
        }
        parent.updateMinLoad();
      }
    }
  }
}
