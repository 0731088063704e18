package io.swarmd.dispatcher.secret;

import io.swarmd.api.Secret;
import io.swarmd.api.SecretReference;
import io.swarmd.api.Task;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.FailureCause;
import io.swarmd.loop.Timer;
import io.swarmd.model.task.TaskName;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets the secrets of tasks from secret drivers, once for each task and before the task is sent to its node. The values are kept
 * in memory while the task may need them. If a driver fails or takes longer than {@link #LIMIT}, the task is sent without the
 * secret, and its status shows the reason. Runs on the dispatcher's loop.
 */
public final class DriverSecrets implements ProvidedSecrets {

  /** How long a task waits for its secrets. */
  static final Duration LIMIT = Duration.ofSeconds(10);

  private static final Logger log = LoggerFactory.getLogger(DriverSecrets.class);

  private final SecretProvider provider;
  private final EventLoop loop;
  private final BiConsumer<Task, String> leftOut;
  private final Map<String, Fetch> fetches = new HashMap<>();

  /** The secrets of one task that have arrived, and whether others are still expected. */
  private static final class Fetch {
    private final Map<String, ProvidedSecret> provided = new HashMap<>();
    private final CompletableFuture<Void> settled = new CompletableFuture<>();
    private int outstanding;
  }

  /** @param leftOut receives a task and the reason why one of its secrets is missing */
  public DriverSecrets(SecretProvider provider, EventLoop loop, BiConsumer<Task, String> leftOut) {
    this.provider = provider;
    this.loop = loop;
    this.leftOut = leftOut;
  }

  /** Gets all secrets that the tasks need from drivers. Completes on the loop when each has arrived or failed. */
  public CompletableFuture<Void> fetch(Collection<Task> tasks, StoreView view) {
    List<CompletableFuture<Void>> unsettled = tasks.stream()
        .map(task -> fetch(task, view))
        .filter(settled -> !settled.isDone())
        .toList();
    return CompletableFuture.allOf(unsettled.toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<Void> fetch(Task task, StoreView view) {
    Fetch begun = fetches.get(task.getId());
    if (begun != null) {
      return begun.settled;
    }
    List<Secret> wanted = TaskStates.onAgent(task) ? driven(task, view) : List.of();
    if (wanted.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    Fetch fetch = new Fetch();
    fetches.put(task.getId(), fetch);
    fetch.outstanding = wanted.size();
    wanted.forEach(secret -> ask(fetch, secret, task));
    return fetch.settled;
  }

  private static List<Secret> driven(Task task, StoreView view) {
    return task.getSpec().getContainer().getSecretsList().stream()
        .map(SecretReference::getSecretId).distinct()
        .flatMap(id -> view.get(Table.SECRET, id).stream())
        .filter(secret -> secret.getSpec().hasDriver())
        .toList();
  }

  private void ask(Fetch fetch, Secret secret, Task task) {
    CompletableFuture<ProvidedSecret> answer = new CompletableFuture<>();
    Timer limit = loop.schedule(LIMIT, () -> answer.completeExceptionally(new IllegalStateException(
        "secret driver \"" + secret.getSpec().getDriver().getName() + "\" has not answered within "
            + LIMIT.toSeconds() + " s")));
    answer.whenComplete((provided, failure) -> {
      limit.cancel();
      settle(fetch, secret, task, Optional.ofNullable(provided), Optional.ofNullable(failure));
    });
    try {
      provider.fetch(secret, task).whenCompleteAsync((provided, failure) -> {
        if (failure == null) {
          answer.complete(provided);
        } else {
          answer.completeExceptionally(failure);
        }
      }, loop);
    } catch (RuntimeException broken) {
      answer.completeExceptionally(broken);
    }
  }

  private void settle(
      Fetch fetch, Secret secret, Task task, Optional<ProvidedSecret> provided, Optional<Throwable> failure) {
    provided.ifPresent(value -> fetch.provided.put(secret.getId(), value));
    failure.ifPresent(why -> {
      String reason = "secret " + secret.getSpec().getAnnotations().getName() + " is left out: "
          + FailureCause.of(why).getMessage();
      log.warn("task {}: {}", TaskName.of(task), reason);
      leftOut.accept(task, reason);
    });
    if (--fetch.outstanding == 0) {
      fetch.settled.complete(null);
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
    fetches.remove(taskId);
  }

  @Override
  public Optional<ProvidedSecret> of(String taskId, String secretId) {
    return Optional.ofNullable(fetches.get(taskId)).map(fetch -> fetch.provided.get(secretId));
  }
}
