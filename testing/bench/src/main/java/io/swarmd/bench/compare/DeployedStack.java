package io.swarmd.bench.compare;

import io.swarmd.bench.cluster.BenchFailure;
import io.swarmd.bench.cluster.Commands;
import io.swarmd.bench.cluster.EngineMachine;
import io.swarmd.bench.cluster.Laptop;
import io.swarmd.bench.cluster.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Small web servers on one machine, deployed from the same file by {@code swarmctl} or by Docker Compose. */
final class DeployedStack implements Measured {

  private static final int SERVICES = 10;
  private static final int TIMES = 5;
  private static final int NEW_MACHINES = 3;
  private static final int PORT = 8080;
  private static final int MONITOR_SECONDS = 5;
  private static final int PROBE_TIMEOUT_MILLIS = 50;
  private static final int REMOTE_TIMES = 9;
  private static final Duration ROUND_TRIP = Duration.ofMillis(50);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final EngineMachine machine;
  private final Optional<Path> checkout;
  private final int[] versions;

  /** @param checkout whose programs deploy; if empty, Compose does */
  private DeployedStack(Path root, Optional<Path> checkout, int services) {
    this.machine = new EngineMachine(root, checkout);
    this.checkout = checkout;
    this.versions = new int[services];
  }

  static boolean hasCompose() {
    return !Commands.run(List.of("sh", "-c", "command -v docker-compose || true")).isEmpty();
  }

  static void measure(Trial trial) {
    for (int time = 1; time < trial.size(NEW_MACHINES) && trial.wants(Row.DEPLOY_FIRST); time++) {
      deployFirst(trial).close();
    }
    try (Turns<DeployedStack> turns = deployFirst(trial)) {
      turns.repeat(Row.DEPLOY_UNCHANGED, trial.size(TIMES), stack -> stack.deploy(0));
      turns.repeat(Row.DEPLOY_ONE, trial.size(TIMES), stack -> stack.deploy(1));
      turns.repeat(Row.DEPLOY_DOWNTIME, trial.size(TIMES), DeployedStack::downtime);
      turns.repeat(Row.DEPLOY_ALL, trial.size(NEW_MACHINES), stack -> stack.deploy(SERVICES));
      if (trial.wants(Row.DEPLOY_MEMORY)) {
        Instant later = Instant.now().plusSeconds(trial.size(60));
        Polling.until("a minute later", Duration.ofSeconds(1), TIMEOUT, () -> Instant.now().isAfter(later));
        turns.measure(Row.DEPLOY_MEMORY, stack -> Subject.Programs.mib(stack.machine.nodePid()));
      }
    }
  }

  /** Compares swarmd with itself: Compose has no managers. */
  static void measureRemote(Trial trial, Row row, int services) {
    Plan plan = trial.plan();
    try (Turns<DeployedStack> turns = new Turns<>(trial)) {
      turns.enter(Side.SWARMD, () -> new DeployedStack(plan.root(), Optional.of(plan.measured()), trial.size(services)));
      turns.warmUp(DeployedStack::prepare);
      turns.warmUp(stack -> stack.deploy(stack.versions.length));
      turns.repeat(row, trial.size(REMOTE_TIMES), stack -> {
        try (Laptop laptop = new Laptop(plan.root(), ROUND_TRIP)) {
          return stack.deployFrom(laptop) - stack.deploy(0);
        }
      });
    }
  }

  private static Turns<DeployedStack> deployFirst(Trial trial) {
    Plan plan = trial.plan();
    Turns<DeployedStack> turns = new Turns<>(trial);
    turns.enter(Side.SWARMD, () -> new DeployedStack(plan.root(), Optional.of(plan.measured()), SERVICES));
    turns.enter(plan.other(Row.DEPLOY_FIRST), () -> new DeployedStack(plan.root(), plan.release(), SERVICES));
    turns.warmUp(DeployedStack::prepare);
    Subject.Programs.settle();
    turns.measure(Row.DEPLOY_FIRST, stack -> stack.deploy(SERVICES));
    return turns;
  }

  private void prepare() {
    machine.awaitStart();
    ContainerSwarm.loadImage(machine);
    if (checkout.isPresent()) {
      machine.swarm("swarm", "init", "--advertise-addr", machine.address());
    }
  }

  /** Changes the first services, and returns the seconds of the deploy. Compose has no monitor period, so that is subtracted. */
  private double deploy(int changed) {
    IntStream.range(0, changed).forEach(service -> versions[service]++);
    String file = writeFile().toString();
    long start = System.nanoTime();
    if (checkout.isPresent()) {
      swarmctl("stack", "deploy", "--wait", "-c", file, "bench");
    } else {
      Commands.run(List.of("env", dockerHost("engine.sock"), "docker-compose", "-f", file, "up", "-d", "--wait"));
    }
    return (System.nanoTime() - start) / 1e9 - (checkout.isPresent() && changed > 0 ? MONITOR_SECONDS : 0);
  }

  /** The seconds of an unchanged deploy, with its ssh login. */
  private double deployFrom(Laptop laptop) {
    String file = writeFile().toString();
    long start = System.nanoTime();
    Commands.run(List.of("env", "PATH=" + laptop.searchPath(), checkout.orElseThrow() + "/bin/swarmctl", "--host",
        laptop.address(machine.directory().resolve("api.sock")), "stack", "deploy", "--wait", "-c", file, "bench"));
    return (System.nanoTime() - start) / 1e9;
  }

  private void swarmctl(String... arguments) {
    Commands.run(Stream.concat(Stream.of("env", dockerHost("api.sock"), checkout.orElseThrow() + "/bin/swarmctl", "--socket",
        machine.directory() + "/control.sock"), Stream.of(arguments)).toList());
  }

  private String dockerHost(String socket) {
    return "DOCKER_HOST=unix://" + machine.directory().resolve(socket);
  }

  private Path writeFile() {
    String services = IntStream.range(0, versions.length).mapToObj(service -> """
        web%d:
          image: %s
          command: [/busybox, sh, -c, "trap exit TERM; /busybox httpd -f & wait"]
          environment: [VERSION=%d]
          ports: [%s]
        """.formatted(service, ContainerSwarm.IMAGE, versions[service], service == 0 ? "'" + PORT + ":80'" : ""))
        .collect(Collectors.joining());
    try {
      return Files.writeString(machine.directory().resolve("compose.yaml"), "services:\n" + services.indent(2));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** The longest time between two responses of the first service while it is updated, in seconds. */
  private double downtime() {
    List<Long> responses = new ArrayList<>(List.of(System.nanoTime()));
    FutureTask<Double> update = new FutureTask<>(() -> deploy(1));
    Thread.ofPlatform().start(update);
    Polling.until("a response after the update", Duration.ofMillis(10), TIMEOUT, () -> {
      boolean hasEnded = update.isDone();
      return responds() && responses.add(System.nanoTime()) && hasEnded;
    });
    if (update.state() == Future.State.FAILED) {
      throw new BenchFailure(update.exceptionNow().getMessage());
    }
    return IntStream.range(1, responses.size()).mapToLong(next -> responses.get(next) - responses.get(next - 1)).max()
        .orElseThrow() / 1e9;
  }

  private boolean responds() {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(machine.address(), PORT), PROBE_TIMEOUT_MILLIS);
      socket.setSoTimeout(PROBE_TIMEOUT_MILLIS);
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      return socket.getInputStream().read() == 'H';
    } catch (IOException down) {
      return false;
    }
  }

  @Override
  public List<Long> pids() {
    return List.of(machine.pid());
  }

  /** A container that ends with its machine leaves its control groups behind. */
  @Override
  public void close() {
    try (machine) {
      if (checkout.isPresent()) {
        swarmctl("stack", "rm", "bench");
      } else {
        machine.engine(("kill " + machine.engine("ps", "--quiet")).split("\\s+"));
      }
      Polling.until("no containers", Duration.ofMillis(200), TIMEOUT, () -> machine.engine("ps", "--quiet").isEmpty());
    }
  }
}
