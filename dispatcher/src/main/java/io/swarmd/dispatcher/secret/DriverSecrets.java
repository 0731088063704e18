package io.swarmd.dispatcher.secret;

import io.swarmd.api.Secret;
import io.swarmd.api.SecretReference;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.FailureCause;
import io.swarmd.loop.Timer;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.task.TaskName;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets the secrets of tasks from secret drivers, once for each task that has not started yet. The values are kept in memory while
 * the task may need them. A new task is held back from its node until they are there, and is rejected if a driver fails or takes
 * longer than {@link #LIMIT}. No other task waits. Runs on the dispatcher's loop.
 */
public final class DriverSecrets implements ProvidedSecrets {

  /** How long a task waits for its secrets. */
  static final Duration LIMIT = Duration.ofSeconds(30);
  /** After this time a task shows what it waits for. */
  static final Duration SLOW = Duration.ofSeconds(2);

  private static final Logger log = LoggerFactory.getLogger(DriverSecrets.class);

  private final SecretProvider provider;
  private final EventLoop loop;
  private final Consumer<Task> report;
  private final Map<String, Fetch> fetches = new HashMap<>();

  /** The secrets of one task that have arrived, of those that it needs. */
  private record Fetch(int wanted, Map<String, ProvidedSecret> provided, List<Runnable> cancellations,
      List<CompletableFuture<?>> handled) {}

  /** @param report receives a task with a new status, which counts only while no node has the task */
  public DriverSecrets(SecretProvider provider, EventLoop loop, Consumer<Task> report) {
    this.provider = provider;
    this.loop = loop;
    this.report = report;
  }

  /** Gets all secrets that the tasks need from drivers. Completes on the loop when each has arrived or failed. */
  public CompletableFuture<Void> fetch(Collection<Task> tasks, StoreView view) {
    tasks.forEach(task -> admits(task, view, () -> { }));
    return CompletableFuture.allOf(tasks.stream().flatMap(task -> Stream.ofNullable(fetches.get(task.getId())))
        .flatMap(fetch -> fetch.handled.stream()).toArray(CompletableFuture[]::new));
  }

  /**
   * Whether the task may be sent to its node now. Asks drivers for what it lacks. A task that the node has is never held back, as
   * the node would take it for removed.
   *
   * @param arrived runs on the loop when all that this call has asked for is there
   */
  public boolean admits(Task task, StoreView view, Runnable arrived) {
    if (task.getSpec().getContainer().getSecretsCount() == 0 || !TaskStates.onAgent(task) || !TaskStates.wanted(task)
        || task.getStatus().getState() == TaskState.RUNNING) {
      return true;
    }
    Fetch fetch = fetches.get(task.getId());
    if (fetch == null) {
      List<Secret> wanted = driven(task, view);
      if (wanted.isEmpty()) {
        return true;
      }
      fetch = new Fetch(wanted.size(), new HashMap<>(), new ArrayList<>(), new ArrayList<>());
      fetches.put(task.getId(), fetch);
      for (Secret secret : wanted) {
        ask(fetch, secret, task, arrived);
      }
    }
    return fetch.provided.size() == fetch.wanted || task.getStatus().getState() != TaskState.ASSIGNED;
  }

  private static List<Secret> driven(Task task, StoreView view) {
    return task.getSpec().getContainer().getSecretsList().stream()
        .map(SecretReference::getSecretId).distinct()
        .flatMap(id -> view.get(Table.SECRET, id).stream())
        .filter(secret -> secret.getSpec().hasDriver())
        .toList();
  }

  private void ask(Fetch fetch, Secret secret, Task task, Runnable arrived) {
    String name = "secret " + secret.getSpec().getAnnotations().getName();
    String driver = "secret driver \"" + secret.getSpec().getDriver().getName() + "\"";
    CompletableFuture<ProvidedSecret> answer = call(secret, task);
    Timer slow = loop.schedule(SLOW, () ->
        report(task, task.getStatus().getState(), TaskReason.waitsFor(name + " from " + driver)));
    Timer limit = loop.schedule(LIMIT, () -> answer.completeExceptionally(
        new IllegalStateException(driver + " has not responded within " + LIMIT.toSeconds() + " s")));
    fetch.cancellations.add(() -> answer.cancel(false));
    fetch.handled.add(answer.whenCompleteAsync((provided, failure) -> {
      slow.cancel();
      limit.cancel();
      if (failure == null) {
        fetch.provided.put(secret.getId(), provided);
        if (fetch.provided.size() == fetch.wanted) {
          arrived.run();
        }
      } else if (!answer.isCancelled()) {
        String reason = name + " is missing: " + FailureCause.of(failure).getMessage();
        log.warn("task {}: {}", TaskName.of(task), reason);
        report(task, TaskState.REJECTED, TaskReason.other(reason));
      }
    }, loop).exceptionally(_ -> null));
  }

  private void report(Task task, TaskState state, TaskReason error) {
    report.accept(task.toBuilder().setStatus(error.writeTo(task.getStatus().toBuilder()).setState(state)).build());
  }

  private CompletableFuture<ProvidedSecret> call(Secret secret, Task task) {
    try {
      return provider.fetch(secret, task);
    } catch (RuntimeException broken) {
      return CompletableFuture.failedFuture(broken);
    }
  }

  /** Forgets the secrets of a task that no longer needs them. */
  public void forget(Task task) {
    if (!TaskStates.onAgent(task)) {
      forget(task.getId());
    }
  }

  /** Forgets the secrets of a removed task. */
  public void forget(String taskId) {
    Fetch fetch = fetches.remove(taskId);
    if (fetch != null) {
      fetch.cancellations.forEach(Runnable::run);
    }
  }

  /** Ends all calls to drivers, as this manager no longer leads. */
  public void close() {
    List.copyOf(fetches.keySet()).forEach(this::forget);
  }

  @Override
  public Optional<ProvidedSecret> of(String taskId, String secretId) {
    return Optional.ofNullable(fetches.get(taskId)).map(fetch -> fetch.provided.get(secretId));
  }
}
