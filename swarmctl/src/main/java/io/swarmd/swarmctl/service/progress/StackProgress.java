package io.swarmd.swarmctl.service.progress;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Service;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.model.reason.UpdateReason;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.update.StuckTimer;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Deadline;
import io.swarmd.swarmctl.command.InterruptNotice;
import io.swarmd.swarmctl.command.Invocation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Waits for all services of a stack together, so that one that fails ends the waiting for those that depend on it. Without a
 * timeout it also gives up when a service is stuck, since scripts wait for a deploy.
 */
public final class StackProgress {

  private static final Duration SHORT_INTERVAL = Duration.ofMillis(100);
  private static final Duration MAX_INTERVAL = Duration.ofMillis(500);

  private final Invocation in;
  private final String stack;
  private final boolean isDrawn;
  private final Progress.Display display;
  private final List<WatchedService> services = new ArrayList<>();
  /** When a service that waits for no other was last seen in progress. */
  private long lastWork;
  private String waitMessage = "";

  /** How many services a deploy has yet to write. */
  private long unwritten;

  StackProgress(Invocation in, String stack) {
    this.in = in;
    this.stack = stack;
    this.isDrawn = isDrawn(in);
    this.display = Progress.display(in);
    this.lastWork = in.nanos();
  }

  /**
   * @param services in dependency order, so that an error names the root cause
   * @param leaderTime when the leader answered the last call
   */
  public record Deployed(List<Service> services, Instant leaderTime) {}

  /** Whether the services will have live lines on a terminal. */
  public static boolean isDrawn(Invocation in) {
    return RevisionProgress.isWanted(in) && in.drawsErrors() && !in.on(Progress.QUIET.name());
  }

  static void follow(Invocation in, String stack, Deployed deployed) {
    if (!deployed.services().isEmpty()) {
      try (InterruptNotice _ = Progress.interruptNotice(in, "stack", stack)) {
        new StackProgress(in, stack).run(deployed);
      }
    }
  }

  private void run(Deployed deployed) {
    deployed.services().forEach(service -> services.add(new WatchedService(service, deployed.leaderTime())));
    boolean restartsOthers = deployed.services().stream()
        .flatMap(service -> StartOrder.of(service.getSpec().getAnnotations()).stream()).anyMatch(StartOrder.Dependency::restart);
    Deadline deadline = in.deadline(Progress.TIMEOUT.name());
    while (!isDone() || restartsOthers && !isStillDone()) {
      List<WatchedService> open = unfinished();
      WatchedService cause = open.stream().filter(service -> !service.progress.waitsForOthers()).findFirst()
          .orElse(open.getFirst());
      if (!cause.progress.waitsForOthers()) {
        lastWork = in.nanos();
      }
      if (deadline.isExpired()) {
        throw cause.progress.late(in.span(Progress.TIMEOUT.name()));
      }
      if (!in.given(Progress.TIMEOUT.name())) {
        open.forEach(WatchedService::failIfStuck);
        failIfRetryFailed(open);
        if (in.nanos() - lastWork > StuckTimer.TIMEOUT.toNanos()) {
          throw cause.progress.late(StuckTimer.TIMEOUT);
        }
      }
      in.sleep(nextInterval());
    }
  }

  /** Shows the services of a deploy that managers run. Only they decide when one is ready, or has failed. */
  void show(StackRevision revision, Instant leaderTime) {
    Map<Boolean, List<DeployStep>> isPending = revision.getStepsList().stream()
        .filter(step -> step.getAction() != DeployStep.Action.REMOVE)
        .collect(Collectors.partitioningBy(step -> step.getProgress() == DeployStep.Progress.PENDING));
    unwritten = isPending.get(true).size();
    List<DeployStep> written = revision.hasFailure() ? List.of() : isPending.get(false);
    if (!written.isEmpty()) {
      Function<String, Snapshot> snapshots = Snapshot.readAll(in, written.stream().map(DeployStep::getServiceId).toList());
      written.forEach(step -> show(step, snapshots, leaderTime));
      if (isDrawn) {
        draw();
      }
    }
    if (!revision.getWaitMessage().equals(waitMessage) && !revision.getWaitMessage().isEmpty()) {
      waitMessage = revision.getWaitMessage();
      display.printLine("stack " + stack + ": " + VisibleText.value(waitMessage));
    }
  }

  private void show(DeployStep step, Function<String, Snapshot> snapshots, Instant leaderTime) {
    try {
      Service stored = snapshots.apply(step.getServiceId()).service();
      // The deploy has failed since its revision was read, and these are the old tasks.
      if (step.getVerified() && UpdateReason.of(stored.getUpdateStatus()).isFailure()) {
        return;
      }
      if (named(step.getName()).isEmpty()) {
        services.add(new WatchedService(stored, leaderTime));
      }
      named(step.getName()).orElseThrow().show(step, stored, snapshots);
    } catch (StatusRuntimeException | CommandException notFinal) {
      // The revision has the outcome.
    }
  }

  private Optional<WatchedService> named(String name) {
    return services.stream().filter(service -> service.name.equals(name)).findFirst();
  }

  Optional<String> late(String service, Duration limit) {
    return named(service).map(watched -> watched.progress.late(limit).getMessage());
  }

  /** A service may fail until another one is ready, which this deploy may have fixed. */
  private static void failIfRetryFailed(List<WatchedService> open) {
    List<Progress> active = open.stream().map(service -> service.progress).filter(one -> !one.waitsForOthers()).toList();
    if (active.stream().allMatch(Progress::hasFailures)) {
      active.forEach(Progress::failIfRetryFailed);
    }
  }

  /** Polls take CPU time from containers that start, so they are frequent only when the end may be near. */
  Duration nextInterval() {
    Duration longest = unfinished().stream().map(service -> service.progress.remaining().orElse(Progress.LOOK_AGAIN))
        .max(Duration::compareTo).filter(Duration::isPositive).orElse(SHORT_INTERVAL);
    return Collections.min(List.of(longest, MAX_INTERVAL));
  }

  private List<WatchedService> unfinished() {
    return services.stream().filter(service -> !service.done).toList();
  }

  /** Managers restart the dependents of a service a moment after its update has ended. */
  private boolean isStillDone() {
    in.sleep(SHORT_INTERVAL);
    return isDone();
  }

  private boolean isDone() {
    // Also those that were done: they may fail while others are waited for.
    Function<String, Snapshot> snapshots = Snapshot.readAll(in, services.stream().map(service -> service.id).toList());
    services.forEach(service -> service.poll(snapshots));
    if (isDrawn) {
      draw();
    }
    return unfinished().isEmpty();
  }

  /** Lines that have scrolled off the screen cannot be redrawn, so a large stack shows only unfinished services. */
  private void draw() {
    int width = services.stream().mapToInt(service -> service.name.length()).max().orElse(0);
    List<WatchedService> listed = services.size() <= Progress.TaskLines.MAX ? services : unfinished();
    display.show("stack " + stack + ": " + (services.size() - unfinished().size()) + " out of " + (services.size() + unwritten)
        + " services ready", listed.stream().limit(Progress.TaskLines.MAX).map(service -> service.line(width)).toList());
  }

  /** One service. Its lines go to the display of the stack. */
  private final class WatchedService implements Progress.Display {

    final String id;
    final String name;
    final Progress progress;
    boolean done;
    String shown = "";
    private boolean isVerifying;
    private boolean mayFinish = true;
    private final Duration stuckLimit;
    private final Set<String> printed = new HashSet<>();
    /** The output of the current poll. A service that is ready at once has no progress to report. */
    private final List<String> lines = new ArrayList<>();
    private final StuckTimer stuck = new StuckTimer();
    private Duration stuckFor = Duration.ZERO;

    WatchedService(Service service, Instant leaderTime) {
      id = service.getId();
      name = service.getSpec().getAnnotations().getName();
      progress = new Progress(in, service, leaderTime, this, false);
      stuckLimit = StuckTimer.limit(service.getSpec());
    }

    String line(int nameWidth) {
      String state = done ? "ready    " : isVerifying ? "verifying" : progress.waitsForOthers() ? "waiting  " : "starting ";
      return "  " + name + " ".repeat(nameWidth - name.length() + 2) + state + "  " + shown.replaceFirst("^\\w+ progress: ", "");
    }

    void poll(Function<String, Snapshot> snapshots) {
      boolean isFirst = shown.isEmpty();
      try {
        done = progress.done(snapshots);
      } finally {
        if (isFirst && done) {
          lines.remove(name + ": " + shown);
        }
        lines.forEach(display::printLine);
        lines.clear();
      }
      stuckFor = stuck.observe(progress.isTroubled(), progress.count(), Instant.EPOCH.plusNanos(in.nanos()));
    }

    void show(DeployStep step, Service stored, Function<String, Snapshot> snapshots) {
      boolean isDone = step.getProgress() == DeployStep.Progress.DONE;
      mayFinish = isDone || !step.getVerified();
      poll(snapshots);
      done = isDone || (done && mayFinish);
      if (isDone) {
        progress.printResult(stored);
        lines.forEach(display::printLine);
        lines.clear();
      }
    }

    void failIfStuck() {
      if (stuckFor.compareTo(stuckLimit) > 0) {
        throw progress.late(stuckLimit);
      }
    }

    @Override
    public void show(String headline, List<String> tasks) {
      if (!headline.equals(shown) && !isDrawn) {
        lines.add(name + ": " + headline);
      }
      isVerifying &= headline.equals(shown);
      shown = headline;
    }

    @Override
    public void finish(String line) {
      if (!isDrawn && mayFinish) {
        printLine(line);
      }
    }

    @Override
    public void printLine(String line) {
      boolean startsVerifying = line.startsWith(Progress.VERIFYING);
      isVerifying |= startsVerifying;
      if (!(isDrawn && startsVerifying) && printed.add(line)) {
        lines.add(line.contains(name) ? line : name + ": " + line);
      }
    }
  }
}
