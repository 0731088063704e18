package io.swarmd.swarmctl.service.progress;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.ListServiceStatusesResponse.ServiceStatus;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.ServiceVersion;
import io.swarmd.api.v1.WaitingTask;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.history.LastGoodVersion;
import io.swarmd.model.progress.ServiceProgress;
import io.swarmd.model.progress.SlotTasks;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.time.Durations;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.Survival;
import io.swarmd.model.update.UpdateOutcome;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Deadline;
import io.swarmd.swarmctl.command.FailureReason;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.InterruptNotice;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Retry;
import io.swarmd.swarmctl.lookup.Names;
import io.swarmd.swarmctl.lookup.Resources;
import io.swarmd.swarmctl.task.StateWord;
import io.swarmd.swarmctl.task.WaitingReasons;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Waits until a service has reached its requested state, and shows the progress and its obstacles. The lines go to standard
 * error, so that standard output contains only the result.
 */
public final class Progress {

  static final String VERIFYING = "verify: waiting ";

  private static final Flag WAIT =
      Flag.toggle("--wait", "wait until all tasks are running, showing progress; fail if they cannot converge");
  private static final Flag DETACH =
      Flag.toggle("--detach", "-d", "exit immediately (the default without --wait); --detach=false waits");
  static final Flag TIMEOUT =
      Flag.span("--timeout", "", "wait, and fail after this duration");
  public static final List<Flag> FLAGS = List.of(WAIT, DETACH, TIMEOUT);
  public static final Flag QUIET = Flag.toggle("--quiet", "-q", "suppress progress output");

  static final Duration LOOK_AGAIN = Duration.ofMillis(250);
  /** Codes after which trying again is pointless. */
  static final Set<Status.Code> FINAL = Set.of(Status.Code.NOT_FOUND, Status.Code.INVALID_ARGUMENT,
      Status.Code.PERMISSION_DENIED, Status.Code.UNAUTHENTICATED, Status.Code.UNIMPLEMENTED);

  private final Invocation in;
  private final Service asked;
  private final String name;
  private final Display display;
  private final Names nodes;
  private final Reasons reasons;
  private final Deadline deadline;
  private final boolean listsTasks;
  private final MonitorPeriod monitor;
  /** By the leader's clock. */
  private final Instant began;
  /** The ids of the failed tasks that polls have seen; empty before the first poll. */
  private Optional<Set<String>> failedIds = Optional.empty();
  /** The error of a task that has failed since the poll before the last. */
  private Optional<String> newFailure = Optional.empty();
  private boolean isSuperseded;
  private long answered;
  private long count;
  private boolean troubled;
  private boolean waitsForOthers;
  private boolean isUpdating;
  private Optional<Long> pausedSince = Optional.empty();
  private String lastLine = "no response from a manager yet";

  /** @param listsTasks whether the display gets a line for each task */
  Progress(Invocation in, Service asked, Instant leaderTime, Display display, boolean listsTasks) {
    this.monitor = new MonitorPeriod(asked, leaderTime, in.nanos());
    this.began = leaderTime;
    this.listsTasks = listsTasks;
    this.in = in;
    this.asked = asked;
    this.name = asked.getSpec().getAnnotations().getName();
    this.display = display;
    this.nodes = new Names(in);
    this.reasons = new Reasons(in);
    this.deadline = in.deadline(TIMEOUT.name());
    this.answered = in.nanos();
  }

  /** Does nothing without the flag for waiting. */
  public static void follow(Invocation in, Service service) {
    if (isWanted(in)) {
      try (InterruptNotice _ = interruptNotice(in, "service", service.getSpec().getAnnotations().getName())) {
        new Progress(in, service, WireTime.instant(service.getMeta().getUpdatedAt()), display(in), in.drawsErrors()).run();
      }
    }
  }

  static InterruptNotice interruptNotice(Invocation in, String kind, String name) {
    return new InterruptNotice(in,
        "No longer waiting: " + kind + " " + name + " is still being updated; see '" + kind + " ps " + name + "'");
  }

  private static boolean isWanted(Invocation in) {
    boolean detached = in.given(DETACH.name()) ? in.on(DETACH.name()) : !in.given(TIMEOUT.name());
    return !detached || in.on(WAIT.name());
  }

  static Display display(Invocation in) {
    return in.on(QUIET.name()) ? new Display.Silence()
        : in.drawsErrors() ? new Display.Panel(in.err()) : new Display.ChangedLines(in.err());
  }

  private void run() {
    while (!done(id -> Snapshot.read(in, id))) {
      if (deadline.isExpired()) {
        throw late(in.span(TIMEOUT.name()));
      }
      if (!in.given(TIMEOUT.name())) {
        failIfRetryFailed();
      }
      in.sleep(LOOK_AGAIN);
    }
  }

  /** The retry of a paused update may have no task left to replace. Managers then monitor none, and never pause it again. */
  void failIfRetryFailed() {
    if (newFailure.isPresent() && !asked.hasJobStatus() && !isUpdating) {
      List<ServiceVersion> history = versions(asked);
      if (LastGoodVersion.isCurrentStuck(history)) {
        throw failure("service " + name + " is not converging: its update has failed before, and a task failed again ("
            + newFailure.get() + ")", history);
      }
    }
  }

  private List<ServiceVersion> versions(Service service) {
    try {
      return Resources.versions(in, service);
    } catch (StatusRuntimeException unavailable) {
      return List.of(); // this must not hide the error that it would explain
    }
  }

  private CommandException failure(String why, List<ServiceVersion> history) {
    Optional<ServiceVersion> target = LastGoodVersion.isCurrentStuck(history) ? LastGoodVersion.of(history) : Optional.empty();
    return new CommandException(why + seeTasks() + target.map(ServiceVersion::getNumber).map(version ->
        "\nTo see the tasks' output:  swarmctl service logs " + name
            + "\nTo roll back:              swarmctl service rollback --to " + version + " " + name).orElse(""));
  }

  CommandException late(Duration limit) {
    return new CommandException(
        "service " + name + " did not converge within " + Durations.format(limit) + ": " + lastLine + seeTasks());
  }

  /** How many tasks ran or had completed at the last look. */
  long count() {
    return count;
  }

  /** Whether a task could not start at the last look, or kept failing. */
  boolean isTroubled() {
    return troubled;
  }

  /** How long it takes at least until the service has converged; empty for a job, which may complete at any time. */
  Optional<Duration> remaining() {
    return Optional.of(monitor.remaining(steady(asked), in.nanos())).filter(_ -> !asked.hasJobStatus());
  }

  /** Whether a task with the current spec has failed, also before this command. */
  boolean hasFailures() {
    return !failedIds.orElse(Set.of()).isEmpty();
  }

  boolean waitsForOthers() {
    return waitsForOthers;
  }

  private String seeTasks() {
    return "; see 'service ps " + name + "'";
  }

  /** @param read takes the service's id */
  boolean done(Function<String, Snapshot> read) {
    newFailure = Optional.empty();
    try {
      boolean done = check(read.apply(asked.getId()));
      answered = in.nanos();
      return done;
    } catch (StatusRuntimeException unanswered) {
      if (FINAL.contains(unanswered.getStatus().getCode())) {
        throw unanswered;
      }
      if (in.nanos() - answered > Retry.TIMEOUT.toNanos()) {
        printWarning("the change of service " + name + " is stored, but its result is unknown" + seeTasks());
        throw unanswered;
      }
      lastLine = "progress is unknown: " + FailureReason.of(unanswered.getStatus());
      display.show(lastLine, List.of());
      return false;
    }
  }

  /** Checks the service once, and returns whether its final state is reached. */
  private boolean check(Snapshot snapshot) {
    Service stored = snapshot.service();
    ServiceStatus status = snapshot.status();
    troubled = false;
    waitsForOthers = stored.getWaitsForOthers();
    warnIfSuperseded(stored);
    if (EffectiveService.isStopped(stored.getSpec())) {
      return status.getRunningTasks() == 0;
    }
    boolean scheduled = EffectiveService.isScheduled(stored);
    long forced = asked.getSpec().getTask().getForceUpdate();
    if (scheduled && (asked.getScheduledRuns().getSchedule().isEmpty() || forced <= asked.getScheduledRuns().getForced())) {
      // Nobody asked for a run: its tasks wait on purpose.
      return true;
    }
    if (scheduled && stored.getScheduledRuns().getForced() < forced) {
      lastLine = "the run has not started";
      return false;
    }
    if (waitsForPromotion(stored)) {
      return haveCanariesHeld(stored, snapshot.tasks());
    }
    pausedSince = Optional.empty();
    Service service = EffectiveService.of(stored);
    List<Task> current = snapshot.tasks().get().stream()
        .filter(task -> !scheduled || task.getJobIteration().equals(service.getJobStatus().getJobIteration()))
        .filter(task -> TaskRole.of(stored, task) != TaskRole.KEPT && TaskRole.of(stored, task) != TaskRole.DROPPED)
        .filter(task -> !stored.getRollout().getOfDeploy() || SlotVersions.isNewest(stored, Slot.of(task), task.getTaskSet()))
        .toList();
    reasons.ask(current);
    ServiceProgress standing = ServiceProgress.of(asked, service, status, current, reasons::of, began);
    lastLine = standing.summary();
    count = standing.done();
    troubled = ServiceProgress.isStuck(service, current);
    isUpdating = standing.replacing();
    recordFailures(current);
    List<String> tasks = listsTasks ? TaskLines.of(service, current, reasons::of, nodes::node) : List.of();
    display.show(tasks.isEmpty() ? lastLine : standing.count(), tasks);
    standing.permanentFailure().ifPresent(why -> {
      throw failure(why, versions(stored));
    });
    return isFinal(standing, current, steady(service));
  }

  private void recordFailures(List<Task> current) {
    Set<String> known = failedIds.orElseGet(HashSet::new);
    for (Task task : current) {
      TaskState state = task.getStatus().getState();
      if ((state == TaskState.FAILED || state == TaskState.REJECTED) && known.add(task.getId()) && failedIds.isPresent()) {
        newFailure = Optional.of(VisibleText.value(task.getStatus().getErr()));
      }
    }
    failedIds = Optional.of(known);
  }

  /** Otherwise the command would report the success of somebody else's version as its own. */
  private void warnIfSuperseded(Service stored) {
    boolean isRolledBack = UpdateOutcome.of(stored).isRollback();
    // A manager that lags may still have an earlier version.
    boolean isNewer = stored.getMeta().getVersion().getIndex() > asked.getMeta().getVersion().getIndex();
    if (!isSuperseded && !isRolledBack && isNewer
        && !stored.getSpec().getTask().getContainer().equals(asked.getSpec().getTask().getContainer())) {
      isSuperseded = true;
      printWarning("Warning: service " + name + " was changed again by another command; waiting for that version");
    }
  }

  /** The quiet flag suppresses only progress. */
  private void printWarning(String line) {
    if (in.on(QUIET.name())) {
      in.err().println(line);
    } else {
      display.printLine(line);
    }
  }

  /** That pause is no failure: the service has come as far as its labels let it. */
  private static boolean waitsForPromotion(Service service) {
    return UpdateOutcome.of(service) == UpdateOutcome.AWAITING_PROMOTION && !service.getRollout().getTrial().getPromote();
  }

  /** Canaries are watched as long as other new tasks, since managers take back those that fail. */
  private boolean haveCanariesHeld(Service service, Supplier<List<Task>> tasks) {
    if (pausedSince.isEmpty()) {
      pausedSince = Optional.of(in.nanos());
      lastLine = "monitoring canaries";
      display.printLine(VERIFYING + Durations.format(steady(service)) + " to verify that tasks are stable");
    }
    long waited = in.nanos() - pausedSince.orElseThrow();
    if (waited < steady(service).toNanos() || waited < Survival.waitTime(tasks.get(), steady(service)).toNanos()) {
      return false;
    }
    printResult(service);
    return true;
  }

  /** Prints the last lines for a service that has come as far as it should. */
  void printResult(Service service) {
    if (waitsForPromotion(service)) {
      display.printLine("service " + name + " is waiting: " + VisibleText.value(service.getUpdateStatus().getMessage()));
      NextSteps.of(service).forEach(display::printLine);
    } else if (!EffectiveService.isStopped(service.getSpec()) && !EffectiveService.isScheduled(service)) {
      display.finish(service.hasJobStatus() ? "job " + name + " complete" : "verify: service " + name + " converged");
    }
  }

  /** A job is final when it is complete; a service when its tasks have run for a while and no update is in progress. */
  private boolean isFinal(ServiceProgress standing, List<Task> current, Duration steady) {
    if (!standing.reached()) {
      monitor.reset(in.nanos());
      return false;
    }
    if (standing.job()) {
      display.finish("job " + name + " complete");
      return true;
    }
    boolean starts = monitor.observe(current, in.nanos());
    boolean isStable = !monitor.remaining(Survival.waitTime(current, steady), in.nanos()).isPositive();
    if (starts && !isStable) {
      display.printLine(VERIFYING + Durations.format(steady) + " to verify that tasks are stable");
    }
    if (standing.replacing() || !isStable) {
      return false;
    }
    display.finish("verify: service " + name + " converged");
    return true;
  }

  private static Duration steady(Service service) {
    return Survival.monitor(service.getSpec());
  }

  /** The output for progress. */
  interface Display {

    /**
     * Shows the current state.
     *
     * @param headline a summary
     * @param tasks a line for each task
     */
    void show(String headline, List<String> tasks);

    /** Prints a permanent line. */
    void printLine(String line);

    /** Reports success. */
    default void finish(String line) {
      printLine(line);
    }

    record Silence() implements Display {

      @Override
      public void show(String headline, List<String> tasks) {
        // The user asked for silence.
      }

      @Override
      public void printLine(String line) {
        // The user asked for silence.
      }
    }

    /** For files and pipes: prints the headline when it changes. */
    final class ChangedLines implements Display {

      private final PrintStream out;
      private String shown = "";

      ChangedLines(PrintStream out) {
        this.out = out;
      }

      @Override
      public void show(String headline, List<String> tasks) {
        if (!headline.equals(shown)) {
          shown = headline;
          printLine(headline);
        }
      }

      @Override
      public void printLine(String line) {
        out.println(line);
        out.flush();
      }
    }

    /**
     * For terminals: overwrites the previous output. The terminal cuts lines that are too long, so that the number of lines is
     * known.
     */
    final class Panel implements Display {

      private static final String ESCAPE = "\u001b[";
      private static final String CUT_LINES = ESCAPE + "?7l";
      private static final String WRAP_LINES = ESCAPE + "?7h";
      private static final String TO_END_OF_LINE = ESCAPE + "K";
      private static final String TO_END_OF_SCREEN = ESCAPE + "J";

      private final PrintStream out;
      private List<String> shown = List.of();
      /** The number of lines that can be overwritten. */
      private int height;

      Panel(PrintStream out) {
        this.out = out;
      }

      @Override
      public void show(String headline, List<String> tasks) {
        List<String> lines = new ArrayList<>(List.of(headline));
        lines.addAll(tasks);
        if (lines.equals(shown)) {
          return;
        }
        StringBuilder drawing = new StringBuilder(CUT_LINES);
        if (height > 0) {
          drawing.append(ESCAPE).append(height).append('A');
        }
        lines.forEach(line -> drawing.append(VisibleText.value(line)).append(TO_END_OF_LINE).append(System.lineSeparator()));
        out.writeBytes(drawing.append(TO_END_OF_SCREEN).append(WRAP_LINES).toString().getBytes(StandardCharsets.UTF_8));
        out.flush();
        shown = lines;
        height = lines.size();
      }

      @Override
      public void printLine(String line) {
        out.println(line);
        out.flush();
        height = 0;
      }
    }
  }

  /** Caches why tasks are pending, since managers compute it again for each request. */
  private static final class Reasons {

    private static final Duration ASK_AGAIN = Duration.ofSeconds(2);

    private final Invocation in;
    private long asked;
    private WaitingReasons last = WaitingReasons.NONE;

    Reasons(Invocation in) {
      this.in = in;
      this.asked = in.nanos();
    }

    /** Asks the managers if the last answer is too old; most tasks are not pending long enough for that. */
    void ask(List<Task> tasks) {
      if (in.nanos() - asked >= ASK_AGAIN.toNanos()) {
        asked = in.nanos();
        last = WaitingReasons.ask(in, tasks);
      }
    }

    /** Returns the last known reason, unless the task was placed since. */
    Optional<WaitingTask> of(Task task) {
      return TaskStates.unassigned(task) ? last.of(task) : Optional.empty();
    }
  }

  /** Returns a line for each slot of a service: the state of its newest task, the node, and the error. Pure. */
  static final class TaskLines {

    /** With more tasks than this only the count is shown. */
    static final int MAX = 20;
    /** The length of the longest state, and a blank. */
    private static final int STATE_WIDTH = 10;

    private TaskLines() {}

    /** @param node returns a node's name by its id */
    static List<String> of(Service service, List<Task> current, Function<Task, Optional<WaitingTask>> waiting,
        UnaryOperator<String> node) {
      ServiceMode mode = ServiceMode.of(service);
      List<Task> newest = SlotTasks.of(service, current).stream().map(SlotTasks::newest)
          .sorted(Comparator.comparing(Task::getSlot).thenComparing(task -> node.apply(task.getNodeId()))).toList();
      if (newest.size() > MAX) {
        return List.of();
      }
      int width = newest.stream().mapToInt(task -> node.apply(task.getNodeId()).length()).max().orElse(0);
      return newest.stream().map(task -> line(task, mode, width, waiting, node)).toList();
    }

    private static String line(Task task, ServiceMode mode, int width, Function<Task, Optional<WaitingTask>> waiting,
        UnaryOperator<String> node) {
      boolean numbered = mode == ServiceMode.REPLICATED || mode == ServiceMode.REPLICATED_JOB;
      String place = numbered ? task.getServiceAnnotations().getName() + "." + task.getSlot() + "  " : "";
      String state = StateWord.of(task.getStatus().getState());
      String where = node.apply(task.getNodeId());
      return ("  " + place + state + " ".repeat(Math.max(1, STATE_WIDTH - state.length()) + 1) + where
          + " ".repeat(width - where.length() + 2) + ServiceProgress.blockingReason(task, waiting)).stripTrailing();
    }
  }
}
