package io.swarmd.alerts;

import io.swarmd.api.v1.Notice;
import io.swarmd.api.v1.WebhookSettings;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sends messages to the webhook's receiver. */
@FunctionalInterface
public interface WebhookSender {

  /**
   * Does not block, and has a timeout.
   *
   * @param notices what the text is about; none for a test
   * @return the delivery error, without the URL; empty on success
   */
  CompletableFuture<Optional<String>> send(WebhookSettings to, String text, List<Notice> notices);
}
