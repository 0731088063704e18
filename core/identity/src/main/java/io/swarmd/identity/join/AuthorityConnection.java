package io.swarmd.identity.join;

import io.swarmd.api.IssueNodeCertificateRequest;
import io.swarmd.api.IssueNodeCertificateResponse;
import io.swarmd.api.NodeCertificateStatusResponse;
import io.swarmd.identity.lock.KeyLock;
import java.util.concurrent.CompletableFuture;

/**
 * A connection to a manager in its role as certificate authority. Calls end within seconds; they fail with an {@link
 * AuthorityFailure}.
 */
interface AuthorityConnection {

  /** The manager's address; also used to exclude it from the next choice. */
  String address();

  CompletableFuture<byte[]> rootCertificate();

  CompletableFuture<IssueNodeCertificateResponse> issue(IssueNodeCertificateRequest request);

  /** The server answers when the certificate is final or the call's time is over. */
  CompletableFuture<NodeCertificateStatusResponse> status(String nodeId);

  /** The unlock key of the cluster's managers; only managers get it. */
  CompletableFuture<KeyLock> unlockKey();

  /** Closes the connection; whether it worked affects the next choice of a manager. */
  void close(boolean worked);
}
