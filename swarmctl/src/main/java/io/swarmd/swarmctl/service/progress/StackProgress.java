package io.swarmd.swarmctl.service.progress;

import io.swarmd.api.Service;
import io.swarmd.model.time.WireTime;
import io.swarmd.swarmctl.command.Deadline;
import io.swarmd.swarmctl.command.Invocation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Waits for all services of a stack together, so that one that fails ends the waiting for those that depend on it. Without a
 * timeout it also gives up when a service is stuck, since scripts wait for a deploy.
 */
public final class StackProgress {

  /** Long enough for services that fail until another one is up, and for a node that restarts. */
  private static final Duration STUCK_TIMEOUT = Duration.ofMinutes(2);

  private final Invocation in;
  private final String stack;
  private final Progress.Display display;
  private final List<WatchedService> services = new ArrayList<>();
  /** When a service that waits for no other was last seen in progress. */
  private long lastWork;

  private StackProgress(Invocation in, String stack) {
    this.in = in;
    this.stack = stack;
    this.display = Progress.display(in);
    this.lastWork = in.nanos();
  }

  /**
   * Does nothing without the wait flag.
   *
   * @param deployed in dependency order, so that an error names the root cause
   */
  public static void follow(Invocation in, String stack, List<Service> deployed) {
    if (Progress.isWanted(in)) {
      try (Progress.InterruptNotice _ = Progress.InterruptNotice.onInterrupt(in, "stack", stack)) {
        new StackProgress(in, stack).run(deployed);
      }
    }
  }

  private void run(List<Service> deployed) {
    deployed.forEach(service -> services.add(new WatchedService(service)));
    Deadline deadline = in.deadline(Progress.TIMEOUT.name());
    while (!isDone()) {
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
        if (in.nanos() - lastWork > STUCK_TIMEOUT.toNanos()) {
          throw cause.progress.late(STUCK_TIMEOUT);
        }
      }
      in.sleep(Progress.LOOK_AGAIN);
    }
  }

  private List<WatchedService> unfinished() {
    return services.stream().filter(service -> !service.done).toList();
  }

  private boolean isDone() {
    List<WatchedService> earlier = services.stream().filter(service -> service.done).toList();
    unfinished().forEach(WatchedService::poll);
    if (unfinished().isEmpty()) {
      // They may have failed while others were waited for.
      earlier.forEach(WatchedService::poll);
    }
    if (in.drawsErrors()) {
      display.show("stack " + stack + ": " + (services.size() - unfinished().size()) + " out of " + services.size()
          + " services ready",
          unfinished().stream().limit(Progress.TaskLines.MAX).map(service -> "  " + service.name + ": " + service.shown)
          .toList());
    }
    return unfinished().isEmpty();
  }

  /** One service. Its lines go to the display of the stack. */
  private final class WatchedService implements Progress.Display {

    final String name;
    final Progress progress;
    boolean done;
    String shown = "";
    private final Duration grace;
    private final Set<String> printed = new HashSet<>();
    private long maxDone;
    private long lastStuck;
    private Optional<Long> stuckSince = Optional.empty();

    WatchedService(Service service) {
      name = service.getSpec().getAnnotations().getName();
      progress = new Progress(in, service, this, false);
      // A new task may need the port or resources of one that is still stopping.
      grace = WireTime.duration(service.getSpec().getTask().getContainer().getStopGracePeriod());
    }

    void poll() {
      done = progress.done();
      if (progress.count() > maxDone) {
        maxDone = progress.count();
        stuckSince = Optional.empty();
      }
      if (progress.isTroubled()) {
        // Every new task is briefly unassigned, so problems long past do not count.
        if (stuckSince.isEmpty() || in.nanos() - lastStuck > STUCK_TIMEOUT.dividedBy(2).toNanos()) {
          stuckSince = Optional.of(in.nanos());
        }
        lastStuck = in.nanos();
      }
    }

    void failIfStuck() {
      if (progress.isTroubled() && in.nanos() - stuckSince.orElseThrow() > STUCK_TIMEOUT.plus(grace).toNanos()) {
        throw progress.late(STUCK_TIMEOUT.plus(grace));
      }
    }

    @Override
    public void show(String headline, List<String> tasks) {
      if (!headline.equals(shown) && !in.drawsErrors()) {
        display.printLine(name + ": " + headline);
      }
      shown = headline;
    }

    @Override
    public void printLine(String line) {
      // On a terminal the panel shows that a service is being verified.
      if (!(in.drawsErrors() && line.startsWith(Progress.VERIFYING)) && printed.add(line)) {
        display.printLine(line.contains(name) ? line : name + ": " + line);
      }
    }
  }
}
