package io.swarmd.identity.join;

import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.lock.KeyLock;
import io.swarmd.loop.EventLoop;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Requests the managers' unlock key for a node that is about to become a manager: a manager of a locked cluster never stores an
 * unencrypted key on disk (identity sheet, section 5).
 *
 * @param connector connects with the new manager's credentials
 */
record UnlockKeyRequest(EventLoop loop, Function<NodeCredentials, AuthorityConnector> connector) {

  CompletableFuture<KeyLock> ask(NodeCredentials manager, Retries attempts) {
    AuthorityConnector asManager = connector.apply(manager);
    Set<String> tried = new HashSet<>();
    return attempts.run(loop, number -> {
      AuthorityConnection connection = asManager.openNext(tried);
      tried.add(connection.address());
      return connection.unlockKey().whenComplete((lock, failure) -> connection.close(failure == null));
    });
  }
}
