package io.swarmd.scheduler.placement;

import io.swarmd.api.Task;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.scheduler.filter.JobFilter;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.host.Hosts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Waiting tasks with equal keys, in the order in which they came, and the hosts that fit. */
public final class Group {

  /** With more hosts than this for each waiting task it is cheaper to search hosts than to check all. */
  private static final int HOSTS_PER_TASK = 8;

  private final GroupKey key;
  private final Hosts hosts;
  private final PlacementRequest request;
  private final Function<HostsByLoad.Key, HostsByLoad> byLoad;
  private final LinkedHashMap<String, Task> waiting = new LinkedHashMap<>();
  private final Candidates candidates;
  /** Tasks that came after the last explanation was written. */
  private List<Task> unexplained = new ArrayList<>();
  private Optional<String> lastWritten = Optional.empty();
  /** The refusals that {@link #explanation} was made from. */
  private Optional<String> refusals = Optional.empty();
  private String explanation = "";
  private Instant now = Instant.MIN;

  /** @param byLoad finds the hosts that groups share */
  Group(GroupKey key, Hosts hosts, PlacementRequest request, Function<HostsByLoad.Key, HostsByLoad> byLoad) {
    this.key = key;
    this.hosts = hosts;
    this.request = request;
    this.byLoad = byLoad;
    this.candidates = new Candidates(hosts, request);
  }

  public GroupKey key() {
    return key;
  }

  public boolean isEmpty() {
    return waiting.isEmpty();
  }

  public boolean isOfJob() {
    return !waiting.isEmpty() && JobFilter.isJob(waiting.firstEntry().getValue());
  }

  public Collection<Task> waiting() {
    return waiting.values();
  }

  void add(Task task) {
    waiting.put(task.getId(), task);
    unexplained.add(task);
  }

  void remove(String taskId) {
    waiting.remove(taskId);
    if (waiting.isEmpty()) {
      unexplained.clear();
    }
  }

  /** The next task and the best host for it; empty when no host fits or no task waits. */
  public Optional<Match> next() {
    if (waiting.isEmpty()) {
      return Optional.empty();
    }
    return best().map(host -> new Match(waiting.values().iterator().next(), host));
  }

  private Optional<Host> best() {
    if (!candidates.ready()) {
      if ((long) waiting.size() * HOSTS_PER_TASK < hosts.all().size()) {
        Optional<Host> host = byLoad.apply(HostsByLoad.Key.of(request)).best(request, now);
        if (host.isPresent()) {
          return host;
        }
      }
      candidates.catchUp(now);
    }
    return candidates.best();
  }

  /** A task and where it may go. */
  public record Match(Task task, Host host) {}

  /** Call this after the task of {@link #next} was charged to its host. */
  public void placed(Match match) {
    remove(match.task.getId());
    if (candidates.ready()) {
      candidates.placedOn(match.host);
    }
  }

  /** Call this before {@link #next} when hosts may have changed. */
  public void catchUp(Instant moment) {
    now = moment;
    if (candidates.ready()) {
      candidates.catchUp(now);
    }
  }

  boolean hasCheckedHosts() {
    return candidates.ready();
  }

  /**
   * Why the tasks wait; call only when {@link #next} found no host.
   *
   * @param advice about one of the tasks, to add to the reasons; only called when these have changed
   */
  public String explain(Function<Task, String> advice) {
    String counted = candidates.explain();
    if (!refusals.equals(Optional.of(counted))) {
      refusals = Optional.of(counted);
      String more = advice.apply(waiting.values().iterator().next());
      explanation = counted + (more.isEmpty() ? "" : "; " + more);
    }
    return explanation;
  }

  /** The code for {@link #explain}. */
  public ReasonCode code() {
    return candidates.code();
  }

  /** The tasks that do not have this error yet. The next call expects that it was written to them. */
  public List<Task> toTell(String text) {
    List<Task> tasks = lastWritten.equals(Optional.of(text)) ? unexplained : List.copyOf(waiting.values());
    lastWritten = Optional.of(text);
    unexplained = new ArrayList<>();
    return tasks.stream()
        .filter(task -> waiting.get(task.getId()) == task && !task.getStatus().getErr().equals(text)).toList();
  }

  /** Makes the next {@link #explain} and {@link #toTell} ignore earlier explanations. */
  void explainAgain() {
    lastWritten = Optional.empty();
    refusals = Optional.empty();
  }
}
