package io.swarmd.dispatcher.secret;

import io.swarmd.api.Secret;
import io.swarmd.api.Task;
import java.util.concurrent.CompletableFuture;

/** Returns the values of secrets that use a driver (dispatch sheet, 2.3.2). Called on the dispatcher's loop. */
public interface SecretProvider {

  /** For managers without secret drivers. Tasks with such secrets are rejected, and show the reason. */
  SecretProvider NONE = (secret, task) -> CompletableFuture.failedFuture(new IllegalStateException(
      "there is no secret driver \"" + secret.getSpec().getDriver().getName() + "\" on this manager"));

  /**
   * Gets the value of a secret for a task. Does not block. The future may complete on any thread; its failure has a message for
   * users. It is cancelled when nobody waits any more.
   *
   * @param secret names the driver; by its name and labels the driver chooses the value
   * @param task with the name and labels of its service, its image, endpoint and node
   */
  CompletableFuture<ProvidedSecret> fetch(Secret secret, Task task);

  /** Whether there is a driver with this name. Does not block. */
  default CompletableFuture<Boolean> has(String driver) {
    return CompletableFuture.completedFuture(false);
  }
}
