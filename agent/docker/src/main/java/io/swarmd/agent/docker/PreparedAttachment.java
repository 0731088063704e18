package io.swarmd.agent.docker;

import io.grpc.Status;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.agent.network.Attachments;
import io.swarmd.api.Task;
import io.swarmd.model.label.KnownLabels;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Controls a task that holds an address for a container which a user starts with Podman. The task runs nothing: it keeps the
 * container's network namespace until the container is removed, and then releases the address.
 */
public final class PreparedAttachment implements TaskController {

  /** The label by which the container of such a task is found. Its value is the container id in the task's spec. */
  public static final String LABEL = KnownLabels.ATTACHMENT;

  /** A link to the namespace, among the task's files. */
  private static final String NAMESPACE = "namespace";
  /** The user's container is created right after the namespace. */
  private static final Duration CREATION_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  private final Task task;
  private final PreparedNetworks networks;
  private final DockerExecutorContext context;
  private final Supplier<Optional<Attachments>> managers;
  private final long openedNanos = System.nanoTime();

  /** @param managers empty until the connection to them is set up */
  PreparedAttachment(Task task, PreparedNetworks networks, DockerExecutorContext context,
      Supplier<Optional<Attachments>> managers) {
    this.task = task;
    this.networks = networks;
    this.context = context;
    this.managers = managers;
  }

  /** The network that such a task of a node has prepared; empty if it has none. */
  public static Optional<PreparedNetwork> network(String nodeId, String taskId) {
    return TaskFiles.ofNode(nodeId).flatMap(files -> files.target(taskId, NAMESPACE).map(namespace ->
        new PreparedNetwork(namespace, List.of(files.path(taskId, "hosts"), files.path(taskId, "resolv.conf")))));
  }

  @Override
  public CompletableFuture<Void> prepare() {
    return CompletableFuture.runAsync(this::open, context.threads());
  }

  private void open() {
    networks.files().link(task.getId(), NAMESPACE, networks.prepare(task).namespace());
  }

  @Override
  public CompletableFuture<Void> start() {
    return CompletableFuture.completedFuture(null);
  }

  /** Polls until the container is removed. */
  @Override
  public CompletableFuture<Void> awaitEnd() {
    return prepare().thenCompose(opened -> context.events().until(task.getId(), () -> {
      if (System.nanoTime() - openedNanos > CREATION_TIMEOUT.toNanos() && !hasContainer()) {
        detach();
      }
      CompletableFuture.delayedExecutor(POLL_INTERVAL.toSeconds(), TimeUnit.SECONDS)
          .execute(() -> context.events().wakeUp(task.getId()));
      return false;
    }));
  }

  private boolean hasContainer() {
    String id = task.getSpec().getAttachment().getContainerId();
    return !context.engine().ask(client -> client.listContainersCmd().withShowAll(true)
        .withLabelFilter(List.of(LABEL + "=" + id)).exec()).isEmpty();
  }

  private void detach() {
    try {
      managers.get().orElseThrow(() -> new TemporaryFailure("this node has no connection to the managers yet"))
          .detach(task.getId()).orTimeout(POLL_INTERVAL.toSeconds(), TimeUnit.SECONDS).join();
    } catch (CompletionException failure) {
      if (Status.fromThrowable(failure).getCode() != Status.Code.NOT_FOUND) {
        throw new TemporaryFailure("cannot release an address yet: " + failure.getMessage(), failure);
      }
    }
  }

  @Override
  public CompletableFuture<Void> shutdown() {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> remove() {
    return CompletableFuture.runAsync(() -> networks.files().delete(task.getId()), context.threads())
        .whenComplete((nothing, failure) -> context.known().remove(task.getId()));
  }
}
