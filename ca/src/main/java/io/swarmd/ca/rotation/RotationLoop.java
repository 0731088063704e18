package io.swarmd.ca.rotation;

import com.google.protobuf.ByteString;
import io.swarmd.api.Cluster;
import io.swarmd.api.IssuanceStatus;
import io.swarmd.api.Node;
import io.swarmd.api.RootCA;
import io.swarmd.api.RootRotation;
import io.swarmd.ca.ClusterObject;
import io.swarmd.ca.bootstrap.FirstObjects;
import io.swarmd.identity.certificate.IssuerIdentity;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out a root rotation: asks the nodes for new certificates, a batch at a time, and makes the next root the cluster's once
 * every node reports a certificate of it (identity sheet, 10.3 to 10.5). All its state is in the store, so that the next leader
 * continues where this one stopped. Down nodes delay the end until they are back or removed.
 *
 * <p>Its key is the root that the rotation leads to.
 */
public final class RotationLoop extends Reconciler<RotationLoop.NextRoot> {

  private static final Logger log = LoggerFactory.getLogger(RotationLoop.class);
  private static final Duration PASS = Duration.ofSeconds(3);
  /** The most nodes asked in one pass, so that a large cluster does not request all certificates at once. */
  private static final int NODES_PER_PASS = 30;

  /** The root's private key may change during the rotation; another certificate means another rotation. */
  record NextRoot(ByteString certificate, IssuerIdentity issuer) {

    static Optional<NextRoot> of(Cluster cluster) {
      RootCA root = cluster.getRootCa();
      ByteString certificate = root.getRootRotation().getCaCert();
      return root.hasRootRotation()
          ? Optional.of(new NextRoot(certificate, IssuerIdentity.of(certificate.toByteArray()))) : Optional.empty();
    }

    /** Whether the node reports a certificate of this root. */
    boolean signed(Node node) {
      return IssuerIdentity.of(node.getDescription().getTlsInfo()).equals(issuer);
    }
  }

  private final SecureRandom random;
  private Optional<NextRoot> target = Optional.empty();
  /** Nodes that have not reported the next root. Those asked last are at the end. */
  private final Set<String> unconverged = new LinkedHashSet<>();
  private Instant nextPass = Instant.MIN;

  /** @param random for the secrets of the join tokens, which contain the new root's digest */
  public RotationLoop(SecureRandom random) {
    this.random = random;
  }

  @Override
  public String name() {
    return "root-rotation";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.CLUSTER, Table.NODE);
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    target = Optional.empty();
    ClusterObject.in(view).ifPresent(cluster -> follow(cluster, view, now));
    target.ifPresent(this::enqueue);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    boolean deleted = change instanceof Change.Deleted<?>;
    switch (change.object()) {
      case Cluster cluster when !deleted -> follow(cluster, after, now);
      case Node node when deleted -> unconverged.remove(node.getId());
      case Node node -> note(node);
      default -> { }
    }
    target.ifPresent(this::enqueue);
  }

  /** Starts over when the cluster has another target; does nothing more for an aborted rotation. */
  private void follow(Cluster cluster, StoreView view, Instant now) {
    Optional<NextRoot> wanted = NextRoot.of(cluster);
    if (wanted.equals(target)) {
      return;
    }
    target = wanted;
    unconverged.clear();
    nextPass = now;
    wanted.ifPresentOrElse(next -> {
      view.all(Table.NODE).forEach(this::note);
      log.info("root rotation started: {} nodes need new certificates", unconverged.size());
    }, () -> log.info("root rotation is no longer in progress"));
  }

  private void note(Node node) {
    if (target.filter(next -> !next.signed(node)).isPresent()) {
      unconverged.add(node.getId());
    } else {
      unconverged.remove(node.getId());
    }
  }

  @Override
  protected void reconcile(NextRoot next, StoreView view, Instant now) {
    if (!target.equals(Optional.of(next))) {
      return;
    }
    if (unconverged.isEmpty()) {
      log.info("all nodes have certificates from the new root CA: completing the rotation");
      write(next, finished(ClusterObject.in(view).orElseThrow()));
      return;
    }
    if (!now.isBefore(nextPass)) {
      nextPass = now.plus(PASS);
      nextBatch(view).forEach(node -> ask(next, node));
    }
    enqueueAt(next, nextPass);
  }

  private List<Node> nextBatch(StoreView view) {
    return unconverged.stream().flatMap(id -> view.get(Table.NODE, id).stream())
        .filter(RotationLoop::mayBeAsked).limit(NODES_PER_PASS).toList();
  }

  /** A node that already requests a certificate, or was asked to, is not asked again. */
  private static boolean mayBeAsked(Node node) {
    return switch (node.getCertificate().getStatus().getState()) {
      case UNKNOWN, ISSUED, FAILED -> true;
      case RENEW, PENDING, ROTATE, UNRECOGNIZED -> false;
    };
  }

  /** The node receives this in its session, and renews its certificate. */
  private void ask(NextRoot next, Node node) {
    unconverged.remove(node.getId());
    unconverged.add(node.getId());
    Node.Builder asked = node.toBuilder();
    asked.getCertificateBuilder().setStatus(IssuanceStatus.newBuilder().setState(IssuanceStatus.State.ROTATE));
    write(next, Unit.of(node.getId(), new Unit.Update<>(Table.NODE, asked.build())));
  }

  /** The next root becomes the cluster's own. The join tokens are replaced, because they contain the root's digest. */
  private Unit finished(Cluster cluster) {
    RootRotation target = cluster.getRootCa().getRootRotation();
    String digestHex = RootCertificates.digestHex(target.getCaCert().toByteArray());
    Cluster changed = cluster.toBuilder().setRootCa(RootCA.newBuilder()
        .setCaCert(target.getCaCert())
        .setCaKey(target.getCaKey())
        .setCaCertHash("sha256:" + digestHex)
        .setJoinTokens(FirstObjects.tokens(digestHex, random))
        .setLastForcedRotation(cluster.getRootCa().getLastForcedRotation())).build();
    return Unit.of(cluster.getId(), new Unit.Update<>(Table.CLUSTER, changed));
  }
}
