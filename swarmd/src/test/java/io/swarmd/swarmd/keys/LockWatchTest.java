package io.swarmd.swarmd.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.Cluster;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.identity.file.KeyFile;
import io.swarmd.identity.lock.KeyLock;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.StoreFixture;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A manager with encrypted keys and no leader. The last change that it has applied disabled autolock. */
class LockWatchTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final StoreFixture store = StoreFixture.leading(environment);
  private final UnlockKey firstKey = UnlockKey.generate(new SecureRandom());
  private CertificateFiles files;
  private int dataKeyRotations;

  @BeforeEach
  void startWithoutALeader(@TempDir Path directory) {
    files = new CertificateFiles(directory);
    files.writeNode(NodeCredentials.issue(CertificateAuthority.create(Instant.now()),
        new NodeSubject("m1", Role.MANAGER, "cluster"), CertificateAuthority.DEFAULT_EXPIRY, Instant.now()));
    KeyLock lock = setAutolock(Optional.of(firstKey));
    files.updateKey(file -> file.withSecret(KeyFile.DATA_KEY, new byte[UnlockKey.BYTES]).withLock(lock));
    setAutolock(Optional.empty());
    store.group().depose();
    new LockWatch(environment.newLoop("key-lock"), store.store(), files, () -> dataKeyRotations++).start();
    environment.runFor(Duration.ofMinutes(1));
  }

  @Test
  void decryptsOnlyWhenAQuorumConfirmsThatAutolockIsDisabled() {
    assertThat(files.readKey().lock()).contains(firstKey);
    store.group().elect(0);
    environment.runFor(Duration.ofSeconds(1));
    assertThat(files.readKey().lock()).isEmpty();
  }

  @Test
  void neverDecryptsIfAutolockIsEnabledAgain() {
    UnlockKey secondKey = UnlockKey.generate(new SecureRandom());
    store.group().elect(0);
    environment.runDue();
    setAutolock(Optional.of(secondKey));
    environment.runFor(Duration.ofMinutes(1));
    assertThat(files.readKey().lock()).contains(secondKey);
    assertThat(dataKeyRotations).isZero();
  }

  private KeyLock setAutolock(Optional<UnlockKey> key) {
    Cluster.Builder cluster = Cluster.newBuilder().setId("cluster");
    cluster.getSpecBuilder().getAnnotationsBuilder().setName("default");
    cluster.getSpecBuilder().getEncryptionConfigBuilder().setAutoLockManagers(key.isPresent());
    key.ifPresent(it -> cluster.addUnlockKeysBuilder().setSubsystem(KeyLock.SUBSYSTEM).setKey(ByteString.copyFrom(it.bytes())));
    store.commit(cluster.build());
    return KeyLock.of(store.get(Table.CLUSTER, "cluster"));
  }
}
