package io.swarmd.routes.certificate;

import io.swarmd.api.v1.DoorKeys;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.IssuedChain;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Makes keys and certificates for hosts. No method blocks, and each may be repeated. Futures fail with a {@link Failure}. */
public interface HostAuthorities {

  /** The swarm's account at the CA of its settings. */
  record Account(DoorSettings settings, DoorKeys keys) {}

  /** What a request to a name has found. */
  enum Reach { NO_ADDRESS, NO_DOOR, DOOR }

  /** @param delay how long DNS records need before the CA may look at them */
  record Order(String url, String key, Duration delay) {}

  /** When the CA wants a certificate renewed, and when it wants to be asked again (RFC 9773). */
  record Window(Instant start, Instant end, Optional<Instant> askAt) {}

  /** Its message is for users. */
  final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean endsOrder;
    private final transient Optional<Instant> retryAt;

    /** @param retryAt if the CA has named a time */
    public Failure(String message, boolean endsOrder, Optional<Instant> retryAt) {
      super(message);
      this.endsOrder = endsOrder;
      this.retryAt = retryAt;
    }

    boolean endsOrder() {
      return endsOrder;
    }

    Optional<Instant> retryAt() {
      return retryAt;
    }
  }

  DoorKeys newKeys(Instant now);

  /** By the swarm's own CA. */
  IssuedChain signLocally(DoorKeys keys, String host, Instant now);

  /** Asks the name for a challenge, as the CA would. */
  CompletableFuture<Reach> reach(Account account, String host);

  /** Creates an order that replaces the stored certificate. Nothing is issued before {@link #finish}. */
  CompletableFuture<Order> order(Account account, HostCertificate stored);

  /** Takes the next step of the stored order. Empty while the CA works. */
  CompletableFuture<Optional<IssuedChain>> finish(Account account, HostCertificate stored);

  /** Empty if the CA does not say. */
  CompletableFuture<Optional<Window>> window(Account account, IssuedChain issued);
}
