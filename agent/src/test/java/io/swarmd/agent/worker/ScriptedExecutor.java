package io.swarmd.agent.worker;

import io.swarmd.agent.exec.MachineDescription;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskDependencies;
import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.agent.exec.TaskLogs;
import io.swarmd.agent.network.NetworkListener;
import io.swarmd.api.ContainerStatus;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.model.reason.ReasonCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Records all calls and answers them as the test specifies. Other calls succeed. */
public final class ScriptedExecutor implements TaskExecutor, NetworkListener {

  /** The calls in order, such as {@code prepare a} or {@code start a}. */
  public final List<String> calls = new ArrayList<>();
  public final List<Node> configured = new ArrayList<>();
  public final List<NetworksMessage> networks = new ArrayList<>();
  public final Map<String, TaskDependencies> dependencies = new HashMap<>();
  /** Null for a machine that does not answer. */
  public NodeDescription description =
      MachineDescription.of("scripted", "1", 2, 1 << 30).toBuilder().setHostname("machine").build();
  /** The logs of each task; other tasks have none. */
  public final Map<String, ScriptedLogs> logs = new HashMap<>();
  /** Who hears of the progress of each task. */
  public final Map<String, BiConsumer<ReasonCode, String>> progress = new HashMap<>();
  public final Map<String, Consumer<Boolean>> serving = new HashMap<>();
  public boolean canRestart;
  public Optional<ContainerStatus> container = Optional.empty();
  public Optional<RuntimeException> refusal = Optional.empty();
  public Predicate<Task> refused = _ -> true;
  private final Map<String, CompletableFuture<Void>> answers = new HashMap<>();

  /** Sets the answer to all following calls of this kind. Without an answer, {@code awaitEnd} never completes. */
  public CompletableFuture<Void> answer(String call) {
    CompletableFuture<Void> answer = new CompletableFuture<>();
    answers.put(call, answer);
    return answer;
  }

  public void fail(String call, Throwable failure) {
    answers.put(call, CompletableFuture.failedFuture(failure));
  }

  public void succeed(String call) {
    answers.put(call, CompletableFuture.completedFuture(null));
  }

  @Override
  public CompletableFuture<NodeDescription> describe() {
    return description == null
        ? CompletableFuture.failedFuture(new IllegalStateException("nothing answers"))
        : CompletableFuture.completedFuture(description);
  }

  @Override
  public void configure(Node node) {
    configured.add(node);
  }

  @Override
  public void setNetworks(NetworksMessage message) {
    networks.add(message);
  }

  @Override
  public void restoreNetworks() {
    calls.add("restoreNetworks");
  }

  @Override
  public TaskController controller(Task task, TaskDependencies given) {
    if (refusal.isPresent() && refused.test(task)) {
      throw refusal.get();
    }
    dependencies.put(task.getId(), given);
    return new Controller(task.getId());
  }

  /** Records its calls. */
  private final class Controller implements TaskController {

    private final String id;

    Controller(String id) {
      this.id = id;
    }

    private CompletableFuture<Void> called(String name, CompletableFuture<Void> usual) {
      calls.add(name + " " + id);
      CompletableFuture<Void> answer = answers.getOrDefault(name + " " + id, usual);
      return answer.thenApply(nothing -> nothing);
    }

    private CompletableFuture<Void> called(String name) {
      return called(name, CompletableFuture.completedFuture(null));
    }

    @Override
    public void update(Task task) {
      calls.add("update " + id);
    }

    @Override
    public Optional<ContainerStatus> containerStatus() {
      return container;
    }

    @Override
    public void onProgress(BiConsumer<ReasonCode, String> listener) {
      progress.put(id, listener);
    }

    @Override
    public CompletableFuture<Void> prepare() {
      return called("prepare");
    }

    @Override
    public CompletableFuture<Void> start() {
      return called("start");
    }

    @Override
    public void onServing(Consumer<Boolean> listener) {
      serving.put(id, listener);
    }

    @Override
    public boolean canCheckRunning() {
      return true;
    }

    @Override
    public CompletableFuture<Boolean> checkRunning() {
      return called("checkRunning").thenApply(_ -> true);
    }

    @Override
    public boolean canRestart() {
      return canRestart;
    }

    @Override
    public CompletableFuture<Void> restart() {
      return called("restart");
    }

    @Override
    public CompletableFuture<Void> awaitEnd() {
      return called("awaitEnd", new CompletableFuture<>());
    }

    @Override
    public CompletableFuture<Void> shutdown() {
      return called("shutdown");
    }

    @Override
    public CompletableFuture<Void> remove() {
      return called("remove");
    }

    @Override
    public Optional<TaskLogs> logs() {
      return Optional.ofNullable(logs.get(id));
    }

    @Override
    public void close() {
      calls.add("close " + id);
    }
  }
}
