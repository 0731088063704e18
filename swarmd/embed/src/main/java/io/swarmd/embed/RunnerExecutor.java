package io.swarmd.embed;

import io.swarmd.agent.exec.ExitFailure;
import io.swarmd.agent.exec.MachineDescription;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskDependencies;
import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.agent.exec.TaskLogs;
import io.swarmd.api.ConfigReference;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.ContainerStatus;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.SecretReference;
import io.swarmd.api.Task;
import io.swarmd.loop.FailureCause;
import io.swarmd.model.expansion.SecretVariables;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the tasks of one node with a {@link TaskRunner}. */
final class RunnerExecutor implements TaskExecutor {

  private static final Logger log = LoggerFactory.getLogger(RunnerExecutor.class);

  private final String node;
  private final TaskRunner runner;
  private final NodeDescription description;
  private final Set<RunnerController> controllers = ConcurrentHashMap.newKeySet();

  RunnerExecutor(String node, TaskRunner runner, int cpus, long memoryBytes) {
    this.node = node;
    this.runner = runner;
    NodeDescription.Builder described = MachineDescription.of("java", "java", cpus, memoryBytes).toBuilder().setHostname(node);
    // Tasks in one program can reach each other anyway, so no network is ever missing.
    described.getEngineBuilder().putLabels(NetworkLabels.CARRIES, NetworkLabels.OVERLAY);
    this.description = described.build();
  }

  @Override
  public CompletableFuture<NodeDescription> describe() {
    return CompletableFuture.completedFuture(description);
  }

  @Override
  public TaskController controller(Task task, TaskDependencies dependencies) {
    RunnerController controller =
        new RunnerController(runner, new TaskContext(task, node, dependencies, new TaskOutput()), controllers::remove);
    controllers.add(controller);
    return controller;
  }

  /** Stops all running tasks, as on a power-off, and waits for them. */
  @Override
  public void close() {
    CompletableFuture.allOf(List.copyOf(controllers).stream().map(RunnerController::shutdown)
        .toArray(CompletableFuture[]::new)).join();
  }

  /** Controls one task: each call to the {@link TaskRunner} has its own thread. */
  private static final class RunnerController implements TaskController {

    private static final Duration DEFAULT_GRACE_PERIOD = Duration.ofSeconds(10);

    private final TaskRunner runner;
    private final TaskContext task;
    private final Consumer<RunnerController> onRemoved;
    private Optional<Work> preparation = Optional.empty();
    private Optional<Work> run = Optional.empty();

    /** @param onRemoved called once the task is fully removed */
    RunnerController(TaskRunner runner, TaskContext task, Consumer<RunnerController> onRemoved) {
      this.runner = runner;
      this.task = task;
      this.onRemoved = onRemoved;
    }

    /** A call to the runner, which may throw anything. */
    private interface Call {
      void make() throws Exception;
    }

    private record Work(Thread thread, CompletableFuture<Void> end) {}

    private Work begin(Call call) {
      CompletableFuture<Void> end = new CompletableFuture<>();
      return new Work(Thread.ofVirtual().name(task.name()).start(() -> {
        try {
          call.make();
          end.complete(null);
        } catch (Throwable failure) {
          end.completeExceptionally(failure);
        }
      }), end);
    }

    /** Returns copies, because callers may cancel the future that they get. */
    @Override
    public synchronized CompletableFuture<Void> prepare() {
      preparation = preparation.or(() -> Optional.of(begin(() -> runner.prepare(task.task()))));
      return preparation.get().end().copy().exceptionallyCompose(failure ->
          CompletableFuture.failedFuture(new IllegalStateException(text(failure))));
    }

    @Override
    public synchronized CompletableFuture<Void> start() {
      if (run.isEmpty()) {
        run = Optional.of(begin(() -> runner.run(task)));
        run.get().end().whenComplete((ended, failure) -> task.output().end());
      }
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public synchronized CompletableFuture<Void> awaitEnd() {
      if (run.isEmpty()) {
        return CompletableFuture.failedFuture(new IllegalStateException("the task does not run here any more"));
      }
      return run.get().end().copy().exceptionallyCompose(failure -> CompletableFuture.failedFuture(
          new ExitFailure(ContainerStatus.newBuilder().setExitCode(1).build(), text(failure))));
    }

    /** The message only, because some exception types have a meaning for the agent. */
    private static String text(Throwable failure) {
      Throwable cause = FailureCause.of(failure);
      return cause.getMessage() != null ? cause.getMessage() : cause.getClass().getSimpleName();
    }

    /** A task that ignores its interrupt is abandoned after the grace period: Java cannot end a thread by force. */
    @Override
    public synchronized CompletableFuture<Void> shutdown() {
      task.output().end();
      Optional<Work> running = run.or(() -> preparation).filter(work -> !work.end().isDone());
      if (running.isEmpty()) {
        return CompletableFuture.completedFuture(null);
      }
      running.get().thread().interrupt();
      return running.get().end().handle((ended, failure) -> true)
          .completeOnTimeout(false, grace().toMillis(), TimeUnit.MILLISECONDS).thenAccept(ended -> {
            if (!ended) {
              log.warn("task {} keeps running: it has ignored its interrupt for {} s", task.name(), grace().toSeconds());
            }
          });
    }

    private Duration grace() {
      var container = task.task().getSpec().getContainer();
      return container.hasStopGracePeriod() ? WireTime.duration(container.getStopGracePeriod()) : DEFAULT_GRACE_PERIOD;
    }

    @Override
    public CompletableFuture<Void> remove() {
      return shutdown().thenRun(() -> onRemoved.accept(this));
    }

    @Override
    public Optional<TaskLogs> logs() {
      return Optional.of(task.output());
    }
  }

  /** A task as it was assigned to a node. */
  private record TaskContext(Task task, String node, TaskDependencies dependencies, TaskOutput output) implements RunningTask {

    private ContainerSpec container() {
      return task.getSpec().getContainer();
    }

    /** The task's name in Docker: {@code web.1}, or {@code web.} and the node's id for global services. */
    String name() {
      return task.getServiceAnnotations().getName() + "." + (task.getSlot() > 0 ? task.getSlot() : task.getNodeId());
    }

    @Override
    public String image() {
      return container().getImage();
    }

    @Override
    public List<String> arguments() {
      return container().getArgsList();
    }

    @Override
    public Map<String, String> environment() {
      Map<String, String> variables = new LinkedHashMap<>();
      container().getEnvList().stream().map(variable -> variable.split("=", 2)).filter(parts -> parts.length == 2)
          .forEach(parts -> variables.put(parts[0], parts[1]));
      variables.putAll(SecretVariables.values(task, id -> dependencies.secret(id).getSpec().getData()));
      return variables;
    }

    @Override
    public byte[] secret(String name) {
      String id = container().getSecretsList().stream().filter(given -> given.getSecretName().equals(name)).findFirst()
          .map(SecretReference::getSecretId).orElseThrow(() -> notReferenced("secret", name));
      return dependencies.secret(id).getSpec().getData().toByteArray();
    }

    @Override
    public byte[] config(String name) {
      String id = container().getConfigsList().stream().filter(given -> given.getConfigName().equals(name)).findFirst()
          .map(ConfigReference::getConfigId).orElseThrow(() -> notReferenced("config", name));
      return dependencies.config(id).getSpec().getData().toByteArray();
    }

    private IllegalArgumentException notReferenced(String kind, String name) {
      return new IllegalArgumentException(
          "service " + task.getServiceAnnotations().getName() + " was not given the " + kind + " " + name);
    }

    @Override
    public void log(String line) {
      output.add(line);
    }
  }
}
