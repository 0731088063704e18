package io.swarmd.agent.docker.plugin;

import io.grpc.Status;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.agent.network.Attachments;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Requests network addresses from the managers while a user waits at a command line. */
final class AddressRequests {

  private static final Logger log = LoggerFactory.getLogger(AddressRequests.class);
  /** Short, because the Engine keeps the container locked during the request. */
  static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration LOG_DELAY = Duration.ofSeconds(10);
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final Status ENGINE_STARTING = Status.UNAVAILABLE.withDescription(
      "the Engine is still starting; swarmd starts containers with a restart policy afterwards");

  private volatile Attachments attachments;

  void use(Attachments given) {
    attachments = given;
  }

  /** @throws TemporaryFailure until the connection to the managers is set up */
  Attachments requireAttachments() {
    Attachments known = attachments;
    if (known == null) {
      throw new TemporaryFailure("this node has no connection to the managers yet");
    }
    return known;
  }

  /**
   * Waits for a response, retrying while no manager is reachable.
   *
   * @param awaited completes the message "waits for ..."
   * @param exhausted see {@link StartupBudget#exhausted}
   * @throws IllegalStateException with the reason, in Docker's format, if the managers reject the request
   */
  static <T> T await(ClusterNetwork network, String awaited, CompletableFuture<Void> exhausted,
      Supplier<CompletableFuture<T>> request) {
    CompletableFuture<T> result = new CompletableFuture<T>().orTimeout(REQUEST_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    after(LOG_DELAY).execute(() -> {
      if (!result.isDone()) {
        log.info("a container for network {} waits for {}", network.name(), awaited);
      }
    });
    var _ = exhausted.thenRun(() -> result.completeExceptionally(ENGINE_STARTING.asRuntimeException()));
    if (!result.isDone()) {
      sendWithRetry(request, result);
    }
    try {
      return result.join();
    } catch (CompletionException failure) {
      Status rejection = Status.fromThrowable(failure);
      String reason = rejection.getDescription() == null
          ? "timed out waiting for " + awaited + " after " + REQUEST_TIMEOUT.toSeconds() + " s"
          : "rpc error: code = " + name(rejection.getCode()) + " desc = "
              + rejection.getDescription().replace(network.id(), network.name());
      throw new IllegalStateException("Could not attach to network " + network.name() + ": " + reason, failure);
    }
  }

  private static <T> void sendWithRetry(Supplier<CompletableFuture<T>> request, CompletableFuture<T> result) {
    CompletableFuture.completedFuture(request).thenCompose(Supplier::get).whenComplete((answer, failure) -> {
      if (failure == null) {
        result.complete(answer);
      } else if (!isTemporary(failure)) {
        result.completeExceptionally(failure);
      } else if (!result.isDone()) {
        after(RETRY_DELAY).execute(() -> sendWithRetry(request, result));
      }
    });
  }

  private static Executor after(Duration delay) {
    return CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread);
  }

  private static boolean isTemporary(Throwable failure) {
    return failure.getCause() instanceof TemporaryFailure || Status.fromThrowable(failure).getCode() == Status.Code.UNAVAILABLE;
  }

  /** The name of a code in gRPC's usual form, such as {@code PermissionDenied}. */
  private static String name(Status.Code code) {
    return Arrays.stream(code.name().split("_"))
        .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT)).collect(Collectors.joining());
  }

  /**
   * Releases an address; blocks. Does nothing if it was released before.
   *
   * @throws TemporaryFailure if no manager can be reached
   */
  void detach(String taskId) {
    try {
      requireAttachments().detach(taskId).orTimeout(LOG_DELAY.toSeconds(), TimeUnit.SECONDS).join();
    } catch (CompletionException failure) {
      if (Status.fromThrowable(failure).getCode() != Status.Code.NOT_FOUND) {
        throw new TemporaryFailure("cannot release an address yet: " + failure.getMessage(), failure);
      }
    }
  }
}
