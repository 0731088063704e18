package io.swarmd.swarmd.executor;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.agent.Agent;
import io.swarmd.agent.docker.PreparedAttachment;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.loop.FailureCause;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Prepares a cluster network in this node's Engine when a user creates a container on it by hand. The managers decide whether
 * that is allowed; the attachment task they create makes the Engine set up the network, and is detached at once.
 *
 * @param nodeId of the agent
 */
public record NetworkAdmission(Agent agent, String nodeId) {

  /** The longest wait for the container afterwards. */
  private static final int SECONDS = 60;
  private static final int POLL_MILLIS = 50;
  private static final int RETRY_MILLIS = 500;
  /** Makes names as long as those that Engines give to containers. */
  private static final int CONTAINER_BITS = 48;

  /**
   * Blocks until the Engine has the network.
   *
   * @return its name; empty when the cluster does not have it
   * @throws Failure when a container is not allowed there, or none can be created
   */
  public Optional<String> admit(String network) {
    return unlessUnknown(network, () -> {
      // The managers recognize a retry by the alias.
      String id = attachWithRetry(network, "", List.of(randomName()), List.of());
      try {
        return awaitPrepared(network, id);
      } finally {
        agent.attachments().detachInBackground(id);
      }
    });
  }

  /**
   * Prepares a network namespace for a Podman container. The attachment task keeps it until the container is removed.
   *
   * @param names the container's DNS names in the network
   * @param addresses the acceptable ones; empty for any
   * @param request creates the container; changed to use the namespace
   * @return whether the cluster has the network
   * @throws Failure when a container is not allowed there, or none can be created
   */
  public boolean enter(String network, List<String> names, List<String> addresses, ObjectNode request) {
    String container = randomName();
    String hostname = request.path("Hostname").asText();
    List<String> all = Stream.concat(names.stream(), Stream.of(hostname)).filter(name -> !name.isEmpty()).distinct().toList();
    return unlessUnknown(network, () -> {
      String id = attachWithRetry(network, container, all, addresses);
      awaitPrepared(network, id);
      PreparedAttachment.network(nodeId, id).orElseThrow(() -> new Failure(500, errorPrefix(network) + "it has no namespace"))
          .addTo(request);
      request.put("Hostname", hostname.isEmpty() ? container : hostname);
      request.withObject("/Labels").put(PreparedAttachment.LABEL, container);
      return id;
    }).isPresent();
  }

  private static String randomName() {
    return "%012x".formatted(ThreadLocalRandom.current().nextLong(1L << CONTAINER_BITS));
  }

  private static Optional<String> unlessUnknown(String network, Supplier<String> work) {
    try {
      return Optional.of(work.get());
    } catch (StatusRuntimeException refused) {
      if (refused.getStatus().getCode() == Status.Code.NOT_FOUND) {
        return Optional.empty();
      }
      Failure cause = Failure.of(refused);
      throw new Failure(cause.status(), errorPrefix(network) + cause.getMessage());
    }
  }

  /** Retries while no manager is reachable. */
  private String attachWithRetry(String network, String container, List<String> names, List<String> addresses) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    while (true) {
      try {
        return awaitResponse(agent.attachments().attach(container, network, names, addresses));
      } catch (StatusRuntimeException refused) {
        if (refused.getStatus().getCode() != Status.Code.UNAVAILABLE || System.nanoTime() - end >= 0) {
          throw refused;
        }
        pause(RETRY_MILLIS);
      }
    }
  }

  private static String errorPrefix(String network) {
    return "Could not attach to network " + network + ": ";
  }

  private static <T> T awaitResponse(CompletableFuture<T> work) {
    try {
      return work.orTimeout(SECONDS, TimeUnit.SECONDS).join();
    } catch (CompletionException failure) {
      throw FailureCause.of(failure) instanceof StatusRuntimeException refused ? refused
          : Status.UNAVAILABLE.withDescription("the managers are not responding").asRuntimeException();
    }
  }

  private String awaitPrepared(String network, String taskId) {
    String awaited = "";
    for (long looks = TimeUnit.SECONDS.toMillis(SECONDS) / POLL_MILLIS; looks > 0; looks--) {
      Optional<Task> task = awaitResponse(agent.tasks()).stream().filter(each -> each.getId().equals(taskId)).findFirst();
      int state = task.map(found -> found.getStatus().getStateValue()).orElse(0);
      if (state > TaskState.RUNNING_VALUE) {
        throw new Failure(500, errorPrefix(network) + task.get().getStatus().getErr());
      }
      if (state == TaskState.RUNNING_VALUE) {
        return task.get().getNetworks(0).getNetwork().getSpec().getAnnotations().getName();
      }
      awaited = task.isEmpty() ? "its address from the managers" : "the Engine of this node to create it";
      pause(POLL_MILLIS);
    }
    throw new Failure(503, errorPrefix(network) + "timed out waiting for " + awaited + " after " + SECONDS + " s");
  }

  private static void pause(int millis) {
    try {
      TimeUnit.MILLISECONDS.sleep(millis);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new Failure(503, "swarmd is stopping");
    }
  }
}
