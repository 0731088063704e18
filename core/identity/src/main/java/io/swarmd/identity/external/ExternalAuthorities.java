package io.swarmd.identity.external;

import io.swarmd.identity.certificate.RootCertificates;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Calls external certificate authorities over the network. Calls do not block; futures complete on a thread of the
 * implementation, and fail with an {@link ExternalAuthorityException}. Each URL takes at most five seconds.
 */
public interface ExternalAuthorities {

  /**
   * Checks with a TLS handshake whether a server at one of the URLs has a certificate of this root; sends no request.
   *
   * @return fails with the reason for the last URL when none does
   */
  CompletableFuture<Void> reach(List<String> urls, RootCertificates root);

  /**
   * Tries the URLs in order until one signs.
   *
   * @param trusted roots for the servers' certificates
   * @return the certificate as PEM text, unchanged; fails with the reason for the last URL
   */
  CompletableFuture<byte[]> sign(List<String> urls, SigningOrder order, RootCertificates trusted);

  /** Reaches no authority: for a manager without network access. */
  static ExternalAuthorities unreachable() {
    return new ExternalAuthorities() {
      @Override
      public CompletableFuture<Void> reach(List<String> urls, RootCertificates root) {
        return refused();
      }

      @Override
      public CompletableFuture<byte[]> sign(List<String> urls, SigningOrder order, RootCertificates trusted) {
        return refused();
      }

      private static <T> CompletableFuture<T> refused() {
        return CompletableFuture.failedFuture(
            ExternalAuthorityException.passing("no external CA can be reached from here"));
      }
    };
  }
}
