package io.swarmd.guides;

import io.swarmd.testtools.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs the commands of pages like a reader. */
final class GuideRunner {

  /** Five daemons that start at once on a busy machine take more than a minute. */
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  /** Output that is written into a page must have been the same for this long. */
  private static final Duration SETTLED = Duration.ofSeconds(15);
  /** The swarm itself changed the object between the read and the write of a command. The reader has to repeat it. */
  private static final Pattern COLLISION =
      Pattern.compile("^Error: .*somebody changed it at the same time|update out of sequence");
  private static final Pattern TOKEN = Pattern.compile("SWMTKN-1-\\S+");

  private final boolean writes;
  private GuideMachines machines;
  private boolean swarmRuns;

  GuideRunner(boolean writes) {
    this.writes = writes;
  }

  /** Prepares the machines for a page. */
  void begin(Page page) throws IOException {
    if (!page.beginning().equals(Page.SWARM) || !swarmRuns) {
      clear();
      machines = new GuideMachines(switch (page.beginning()) {
        case Page.ENGINES -> GuideMachines.WITH_ENGINE;
        case Page.ONE_ENGINE -> List.of("m1");
        default -> List.of();
      });
    }
    if (page.beginning().equals(Page.SWARM)) {
      startSwarm();
    }
  }

  /** Removes everything from the machines. */
  void clear() throws IOException {
    if (machines != null) {
      machines.close();
    }
    machines = null;
    swarmRuns = false;
  }

  /** Starts a swarm of three managers and two workers without services, or reuses the running one. m1 answers docker. */
  private void startSwarm() throws IOException {
    if (!swarmRuns) {
      String address = machines.address("m1") + ":4242";
      machines.run("m1", "start-swarmd --executor process --hostname m1 && await docker version"
          + " && docker swarm init --listen-addr " + address + " --advertise-addr " + address);
      awaitNodes(List.of("m1"), "REACHABLE");
      List<String> tokens = TOKEN.matcher(machines.run("m1", "swarmctl cluster inspect default")).results()
          .map(found -> found.group()).toList();
      for (String name : GuideMachines.WORKERS) {
        start(name, " --join-addr " + address + " --join-token " + tokens.getFirst());
      }
      for (String name : GuideMachines.MANAGERS.subList(1, GuideMachines.MANAGERS.size())) {
        start(name, " --join-addr " + address + " --join-token " + tokens.getLast());
      }
      awaitNodes(GuideMachines.MANAGERS, "REACHABLE");
      awaitNodes(GuideMachines.MANAGERS, "READY");
      awaitNodes(GuideMachines.WORKERS, "READY");
      swarmRuns = true;
    }
    for (String kind : List.of("service", "volume", "secret", "config")) {
      for (String id : machines.run("m1", "swarmctl " + kind + " ls -q").lines().toList()) {
        machines.run("m1", "swarmctl " + kind + " rm " + id);
      }
    }
    // A network can be removed only after its last task.
    repeat("m1", "for name in $(swarmctl network ls --format '{{.Name}}' | grep -Ev '^(bridge|host|ingress)$'); "
        + "do swarmctl network rm $name; done", List::isEmpty, TIMEOUT);
  }

  private void start(String name, String joining) throws IOException {
    machines.run(name, "swarmd --executor process --hostname " + name + " --listen-remote-api " + machines.address(name)
        + ":4242" + joining + " > /run/swarmd.log 2>&1 < /dev/null &");
  }

  private void awaitNodes(List<String> names, String state) throws IOException {
    repeat("m1", "swarmctl node ls", lines -> names.stream().allMatch(name -> lines.stream()
        .anyMatch(line -> line.contains(" " + name + " ") && line.contains(" " + state))), TIMEOUT);
  }

  /** Runs a page and returns the differences. */
  List<String> differences(Page page) throws IOException {
    swarmRuns = swarmRuns && page.remainder().isEmpty();
    List<String> differences = new ArrayList<>();
    for (Step step : page.steps()) {
      List<String> printed = runOrExplain(step);
      if (!OutputComparison.alike(step.shown(), printed)) {
        if (differences.isEmpty()) {
          System.out.println(page.name() + " differs for the first time:\n" + clusterState());
        }
        differences.add(page.name() + ":" + (step.from() + 1) + ": " + step.command() + "\n  shown:\n"
            + String.join("\n", step.shown()) + "\n  printed:\n" + String.join("\n", printed));
      }
    }
    swarmRuns = swarmRuns || differences.isEmpty() && page.remainder().equals(Page.SWARM);
    return differences;
  }

  /** Runs a page and writes the output into it, except where the page leaves out text on purpose. */
  void write(Page page) throws IOException {
    swarmRuns = swarmRuns && page.remainder().isEmpty();
    Page written = page;
    for (int number = 0; number < page.steps().size(); number++) {
      Step step = written.steps().get(number);
      List<String> printed = run(step);
      if (!step.leavesOut() || !OutputComparison.alike(step.shown(), printed)) {
        written = written.with(step, printed);
        written.write();
      }
    }
    swarmRuns = swarmRuns || page.remainder().equals(Page.SWARM);
  }

  /** A command that hangs prints nothing, so the tasks and logs must show what it waited for. */
  private List<String> runOrExplain(Step step) throws IOException {
    try {
      return run(step);
    } catch (IllegalStateException endless) {
      throw new IllegalStateException(endless.getMessage() + "\n" + clusterState(), endless);
    }
  }

  private String clusterState() throws IOException {
    StringBuilder state = new StringBuilder(machines.run("m1",
        "timeout 20 swarmctl task ls --format wide; timeout 20 swarmctl node ls"));
    for (String name : Stream.concat(GuideMachines.MANAGERS.stream(), GuideMachines.WORKERS.stream()).toList()) {
      state.append("\n").append(name).append(":\n").append(machines.run(name, "tail -n 15 /{run,var/log}/swarmd.log"));
    }
    return state.toString();
  }

  private List<String> run(Step step) throws IOException {
    if (!step.reads()) {
      return repeat(step.machine(), step.command(), lines -> lines.stream().noneMatch(COLLISION.asPredicate()), TIMEOUT);
    }
    if (!writes) {
      return repeat(step.machine(), step.command(), lines -> OutputComparison.alike(step.shown(), lines), TIMEOUT);
    }
    // A temporary error of a starting manager must not be written into the page.
    boolean expectsError = !step.shown().isEmpty() && step.shown().getFirst().startsWith("Error: ");
    repeat(step.machine(), step.command(), lines -> expectsError || lines.isEmpty() || !lines.getFirst().startsWith("Error: "),
        TIMEOUT);
    return repeat(step.machine(), step.command(), lines -> OutputComparison.alike(step.shown(), lines), SETTLED);
  }

  /** Repeats a command until its output is as expected or the time is over. Returns the last output. */
  private List<String> repeat(String machine, String command, Predicate<List<String>> awaited, Duration timeout)
      throws IOException {
    long begun = System.nanoTime();
    List<String> lines = lines(machines.run(machine, command));
    for (int attempts = 1; !awaited.test(lines) && System.nanoTime() - begun < timeout.toNanos(); attempts++) {
      LockSupport.parkNanos(Waits.backOff(attempts).toNanos());
      lines = lines(machines.run(machine, command));
    }
    return lines;
  }

  private static List<String> lines(String text) {
    return text.lines().map(String::stripTrailing).toList();
  }
}
