package io.swarmd.identity.join;

import com.google.protobuf.ByteString;
import io.swarmd.api.IssuanceStatus;
import io.swarmd.api.IssueNodeCertificateRequest;
import io.swarmd.api.NodeCertificateStatusResponse;
import io.swarmd.api.NodeSpec;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.CertificateRequest;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.PrivateKeys;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.FailureCause;
import java.security.KeyPair;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Requests a certificate and waits until it is signed; each attempt uses a new key. */
record Issuance(Environment environment, EventLoop loop, AuthorityConnector connector) {

  private static final Duration POLL_BACKOFF = Duration.ofSeconds(1);
  private static final Duration LONGEST_POLL_BACKOFF = Duration.ofSeconds(30);
  /** After this many failures a request is given up. */
  private static final int MOST_POLLS = 8;

  /**
   * Obtains credentials.
   *
   * @param token empty for a node that renews
   * @return fails with the last attempt's reason; with {@link io.swarmd.identity.certificate.UnknownAuthorityException} when none
   *     of the roots signed the certificate
   */
  CompletableFuture<NodeCredentials> obtain(
      String token, NodeSpec.Availability availability, RootCertificates roots, Retries attempts) {
    return obtain(request -> token, availability, roots, attempts);
  }

  /** @param token returns the token for a request, which is new for each attempt */
  CompletableFuture<NodeCredentials> obtain(Function<byte[], String> token, NodeSpec.Availability availability,
      RootCertificates roots, Retries attempts) {
    return attempts.run(loop, number -> new Attempt(token, availability, roots, number > 0).run());
  }

  /** One request and the wait for its result; runs on the loop. */
  private final class Attempt {

    private final KeyPair pair = PrivateKeys.generate();
    private final ByteString request = ByteString.copyFrom(CertificateRequest.create(pair));
    private final CompletableFuture<NodeCredentials> result = new CompletableFuture<>();
    private final Set<String> tried = new HashSet<>();
    private final Function<byte[], String> token;
    private final NodeSpec.Availability availability;
    private final RootCertificates roots;
    private boolean remote;
    private AuthorityConnection connection;
    private String nodeId;
    private int polls;

    Attempt(Function<byte[], String> token, NodeSpec.Availability availability, RootCertificates roots, boolean remote) {
      this.token = token;
      this.availability = availability;
      this.roots = roots;
      this.remote = remote;
    }

    CompletableFuture<NodeCredentials> run() {
      connection = connector.open(tried, remote);
      connection.issue(IssueNodeCertificateRequest.newBuilder()
          .setCsr(request).setToken(token.apply(request.toByteArray())).setAvailability(availability).build())
          .whenCompleteAsync((issued, failure) -> {
            if (failure != null) {
              fail(failure);
            } else {
              nodeId = issued.getNodeId();
              poll();
            }
          }, loop);
      return result;
    }

    private void fail(Throwable failure) {
      connection.close(false);
      result.completeExceptionally(FailureCause.of(failure));
    }

    private void poll() {
      polls++;
      connection.status(nodeId).whenCompleteAsync((status, failure) -> {
        if (failure == null) {
          look(status);
        } else if (FailureCause.of(failure) instanceof AuthorityFailure known && known.timedOut()) {
          pollLater();
        } else {
          switchManager(failure);
        }
      }, loop);
    }

    private void pollLater() {
      loop.schedule(
          RenewalTimes.backoff(polls, POLL_BACKOFF, LONGEST_POLL_BACKOFF, environment.random()), this::poll);
    }

    /** The request is recorded in the store, so any other manager can answer, or the same one slightly later. */
    private void switchManager(Throwable failure) {
      if (polls >= MOST_POLLS) {
        fail(failure);
        return;
      }
      tried.add(connection.address());
      connection.close(false);
      remote = true;
      try {
        connection = connector.openNext(tried);
      } catch (IdentityException nobodyLeft) {
        result.completeExceptionally(FailureCause.of(failure));
        return;
      }
      pollLater();
    }

    private void look(NodeCertificateStatusResponse status) {
      IssuanceStatus.State state = status.getStatus().getState();
      boolean answersUs = status.getCertificate().getCsr().equals(request);
      if (state == IssuanceStatus.State.FAILED && answersUs) {
        fail(new RejectedRequest("the certificate request was rejected: " + status.getStatus().getErr()));
      } else if ((state == IssuanceStatus.State.ISSUED || state == IssuanceStatus.State.ROTATE) && answersUs) {
        accept(status);
      } else {
        pollLater();
      }
    }

    private void accept(NodeCertificateStatusResponse status) {
      byte[] chain = status.getCertificate().getCertificate().toByteArray();
      if (chain.length == 0) {
        fail(new IdentityException("no certificate in CertificateStatus response"));
        return;
      }
      try {
        NodeCredentials credentials = NodeCredentials.verified(chain, pair.getPrivate(), roots, environment.now());
        connection.close(true);
        result.complete(credentials);
      } catch (IdentityException unusable) {
        fail(unusable);
      }
    }
  }
}
