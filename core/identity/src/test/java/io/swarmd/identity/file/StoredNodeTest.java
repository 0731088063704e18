package io.swarmd.identity.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.lock.KeyLock;
import io.swarmd.identity.lock.UnlockKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredNodeTest {

  private final Instant now = Instant.now();

  @TempDir Path directory;

  private NodeCredentials credentials(Role role) {
    return NodeCredentials.issue(CertificateAuthority.create(now), new NodeSubject("n", role, "c"), Duration.ofHours(2), now);
  }

  @Test
  void identityIsReadableWithoutKey() throws IOException {
    StoredNode node = StoredNode.in(directory);
    assertThat(node.exists() || node.isManager() || node.isLocked()).isFalse();
    node.files().writeNode(credentials(Role.WORKER));
    assertThat(node.exists()).isTrue();
    assertThat(node.isManager()).isFalse();
    node.files().writeManager(credentials(Role.MANAGER),
        new KeyLock(Optional.of(UnlockKey.generate(new SecureRandom())), 1));
    StoredNode later = StoredNode.in(directory);
    assertThat(later.isManager()).isTrue();
    assertThat(later.isLocked()).isTrue();
    Files.writeString(directory.resolve("certificates").resolve("swarm-node.crt"), "damaged");
    assertThat(later.isManager()).isFalse();
  }
}
