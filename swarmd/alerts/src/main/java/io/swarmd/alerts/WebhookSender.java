package io.swarmd.alerts;

import io.swarmd.api.v1.Notice;
import io.swarmd.api.v1.WebhookSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sends messages to the webhook's receiver. */
@FunctionalInterface
public interface WebhookSender {

  /** @param retryAfter how long the receiver wants no further message; zero if it did not say */
  record DeliveryError(String message, Duration retryAfter) {
    /** A receiver's mistake must not silence alerts for long. */
    private static final Duration MAX_RETRY_AFTER = Duration.ofHours(1);

    public DeliveryError {
      retryAfter = Collections.min(List.of(retryAfter, MAX_RETRY_AFTER));
    }

    public DeliveryError(String message) {
      this(message, Duration.ZERO);
    }
  }

  /**
   * Does not block, and has a timeout.
   *
   * @param notices what the text is about; none for a test
   * @return the delivery error, without the URL; empty on success
   */
  CompletableFuture<Optional<DeliveryError>> send(WebhookSettings to, String text, List<Notice> notices);
}
