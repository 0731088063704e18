package io.swarmd.routes.certificate;

import io.swarmd.api.v1.DoorKeys;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.IssuedChain;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Creates keys and certificates for hosts. No method blocks, and each may be retried. Futures fail with a {@link Failure}. */
public interface HostAuthorities {

  /** The swarm's account at the configured CA. */
  record Account(DoorSettings settings, DoorKeys keys) {}

  /** Whether any address of a host name leads to a proxy. */
  enum Reachability { NO_ADDRESS, NO_PROXY, PROXY }

  /** @param failingAddresses those without a proxy, each with its reason; empty unless another address has one */
  record Probe(Reachability reach, List<String> failingAddresses) {}

  /** @param delay DNS propagation time before the CA may check the records */
  record Order(String url, String key, Duration delay) {}

  /**
   * The state of an order.
   *
   * @param issued empty while the CA is processing it
   * @param pollAt if the CA specified when to ask again
   */
  record OrderState(Optional<IssuedChain> issued, Optional<Instant> pollAt) {}

  /** The CA's suggested renewal window, and when to query it again (RFC 9773). */
  record Window(Instant start, Instant end, Optional<Instant> nextQueryAt) {}

  /** Its message is for users. */
  sealed class Failure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean endsOrder;
    private final transient Optional<Instant> retryAt;

    /** @param retryAt if the CA specified one */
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

  /** The CA could not validate the host by this challenge. Another may work. */
  final class ChallengeFailure extends Failure {
    private static final long serialVersionUID = 1;

    public ChallengeFailure(String message) {
      super(message, true, Optional.empty());
    }
  }

  /** Whether the CAs of this machine accept the chain. */
  boolean isSystemTrusted(IssuedChain chain);

  DoorKeys newKeys(Instant now);

  /** Signs with the swarm's own CA. */
  IssuedChain signLocally(DoorKeys keys, String host, Instant now);

  /** Requests a challenge from each address of the host, as the CA may pick any. */
  CompletableFuture<Probe> checkReachability(Account account, String host);

  /** Creates an order that replaces the stored certificate. Nothing is issued before {@link #finish}. */
  CompletableFuture<Order> order(Account account, HostCertificate stored);

  /** Advances the stored order. */
  CompletableFuture<OrderState> finish(Account account, HostCertificate stored);

  /** Empty if the CA suggests none. */
  CompletableFuture<Optional<Window>> window(Account account, IssuedChain issued);
}
