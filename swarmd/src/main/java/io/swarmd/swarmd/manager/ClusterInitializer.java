package io.swarmd.swarmd.manager;

import io.swarmd.api.Cluster;
import io.swarmd.api.NodeSpec;
import io.swarmd.ca.bootstrap.ClusterSettings;
import io.swarmd.ca.bootstrap.FirstObjects;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.loop.Environment;
import io.swarmd.store.Store;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.release.SwarmRelease;
import io.swarmd.swarmd.migration.MigrationRecord;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Creates the objects that a cluster needs before the leader's parts start, if they are missing: cluster, own node, ingress
 * network, and the predefined networks of every node (docs/reference/identity/members.md, section 14). Once the cluster object
 * has the CA's key, deletes the key from this manager's disk.
 */
public final class ClusterInitializer implements Supplier<CompletableFuture<?>> {

  private final Environment environment;
  private final Store store;
  private final CertificateFiles files;
  private final NodeCredentials self;
  private final ClusterSettings settings;
  private final NodeSpec.Availability availability;

  public ClusterInitializer(Environment environment, Store store, CertificateFiles files, NodeCredentials self,
      ClusterSettings settings, NodeSpec.Availability availability) {
    this.environment = environment;
    this.store = store;
    this.files = files;
    this.self = self;
    this.settings = settings;
    this.availability = availability;
  }

  @Override
  public CompletableFuture<?> get() {
    return store.update(transaction -> {
      writeMissing(transaction);
      return null;
    }).thenRun(files::endFounding);
  }

  private void writeMissing(Transaction transaction) {
    if (transaction.get(Table.CLUSTER, self.organization()).isEmpty()) {
      transaction.create(Table.CLUSTER, cluster());
      transaction.create(Table.EXTENSION, MigrationRecord.ofNewSwarm());
      transaction.create(Table.EXTENSION, SwarmRelease.current());
    }
    if (transaction.get(Table.NODE, self.nodeId()).isEmpty()) {
      transaction.create(Table.NODE, FirstObjects.node(self.nodeId(), availability, settings));
      FirstNetworks.writeIngress(transaction, environment.random());
    }
    FirstNetworks.writePredefined(transaction, environment.random());
  }

  private Cluster cluster() {
    Optional<CertificateAuthority> authority = files.readAuthority(self.roots());
    if (authority.isEmpty() && settings.externals().isEmpty()) {
      throw new IllegalStateException(
          "the cluster object is missing and the certificate authority's key is not on this manager");
    }
    SecureRandom random = new SecureRandom();
    return authority.map(own -> FirstObjects.cluster(self.organization(), own, settings, random))
        .orElseGet(() -> FirstObjects.cluster(self.organization(), self.roots(), settings, random));
  }
}
