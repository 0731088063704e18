package io.swarmd.swarmd.node;

import io.swarmd.ca.issuance.SelfIssuance;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.loop.Environment;
import io.swarmd.raftstore.StoppedManager;
import io.swarmd.raftstore.sealing.KeyRing;
import io.swarmd.store.StoreView;
import io.swarmd.swarmd.failure.FailureMessage;
import io.swarmd.swarmd.manager.ManagerData;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the CA key for a {@link SelfIssuance} in this manager's store. */
record OwnAuthority(Environment environment, SelfIssuance rule) {

  private static final Logger log = LoggerFactory.getLogger(OwnAuthority.class);

  /** Reads the whole log before the manager starts: a running one applies the end of its log only when there is a leader. */
  Optional<NodeCredentials> issueFromDisk(NodeCredentials last, ManagerData data) {
    if (last.role() != Role.MANAGER || last.isValidAt(environment.now())) {
      return Optional.empty();
    }
    try {
      Optional<KeyRing> keys = data.keyRing().load();
      return keys.isEmpty() ? Optional.empty()
          : issue(last, StoppedManager.in(data.directory().resolve("raft"), keys.get()).objects());
    } catch (IOException | RuntimeException unreadable) {
      log.info("this manager cannot read the CA key, and asks the others for a certificate: {}", FailureMessage.of(unreadable));
      return Optional.empty();
    }
  }

  Optional<NodeCredentials> issue(NodeCredentials last, StoreView view) {
    Optional<NodeCredentials> issued = rule.issue(last, view, environment.now());
    issued.ifPresent(_ -> log.info("this manager has issued itself a temporary certificate, until a leader renews its own"));
    return issued;
  }
}
