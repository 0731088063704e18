package io.swarmd.swarmd.migration;

import io.swarmd.api.Cluster;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.ca.bootstrap.RootRepair;
import io.swarmd.model.certificate.CertificateFields;
import io.swarmd.model.release.Release;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes everything but certificates from the roots of the cluster, and from those that its nodes have reported. */
final class KeysInCertificates implements StoreMigration {

  private static final Logger log = LoggerFactory.getLogger(KeysInCertificates.class);

  @Override
  public String name() {
    return "keys-in-certificates";
  }

  @Override
  public Release release() {
    return new Release(2);
  }

  @Override
  public List<Unit> units(StoreView view) {
    List<Unit> units = new ArrayList<>();
    for (Cluster cluster : view.all(Table.CLUSTER)) {
      RootRepair.of(cluster, new SecureRandom()).ifPresent(repaired -> {
        // Before the write, as a crash after it would lose the warning.
        log.warn("the swarm's root certificates contain extra data, most likely the root CA's private key, which was exposed "
            + "to every node and client: it is being removed, and join tokens may change; rotate the root CA with 'docker "
            + "swarm ca --rotate' or 'swarmctl cluster update default --rotate-ca'");
        units.add(Unit.of(cluster.getId(), new Unit.Update<>(Table.CLUSTER, repaired)));
      });
    }
    for (Node node : view.all(Table.NODE)) {
      NodeDescription clean = CertificateFields.withoutKeys(node.getDescription());
      if (!clean.equals(node.getDescription())) {
        units.add(Unit.of(node.getId(), new Unit.Update<>(Table.NODE, node.toBuilder().setDescription(clean).build())));
      }
    }
    return units;
  }
}
