package io.swarmd.controlapi.cluster;

import com.google.protobuf.ByteString;
import io.swarmd.api.AcceptancePolicy.RoleAdmissionPolicy;
import io.swarmd.api.CAConfig;
import io.swarmd.api.Cluster;
import io.swarmd.api.ClusterSpec;
import io.swarmd.api.EncryptionKey;
import io.swarmd.api.ExternalCA;
import io.swarmd.api.GetClusterRequest;
import io.swarmd.api.GetClusterResponse;
import io.swarmd.api.JoinTokens;
import io.swarmd.api.KeyRotation;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ListClustersResponse;
import io.swarmd.api.RootCA;
import io.swarmd.api.UpdateClusterRequest;
import io.swarmd.api.UpdateClusterResponse;
import io.swarmd.controlapi.call.KnownValues;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.call.Spans;
import io.swarmd.controlapi.cluster.root.RootUpdate;
import io.swarmd.controlapi.listing.Listing;
import io.swarmd.identity.authorization.Blacklist;
import io.swarmd.identity.external.ExternalAuthorities;
import io.swarmd.identity.lock.KeyLock;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.loop.Environment;
import io.swarmd.model.certificate.CertificateText;
import io.swarmd.model.external.AuthorityUrl;
import io.swarmd.model.node.DataPathPort;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.visibility.VisibleFields;
import io.swarmd.store.StoreException;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** The calls for the cluster object. Each checks its request and returns the rule to run. */
public final class Clusters {

  private final Environment environment;
  private final RandomGenerator secrets;
  private final ExternalAuthorities externals;

  /** @param secrets a cryptographically secure source */
  public Clusters(Environment environment, RandomGenerator secrets, ExternalAuthorities externals) {
    this.environment = environment;
    this.secrets = secrets;
    this.externals = externals;
  }

  public Function<StoreView, GetClusterResponse> get(GetClusterRequest request) {
    Refusal.unlessGiven(request.getClusterId());
    return view -> GetClusterResponse.newBuilder()
        .setCluster(Redaction.of(find(view, request.getClusterId()))).build();
  }

  public Function<StoreView, ListClustersResponse> list(ListClustersRequest request) {
    ListClustersRequest.Filters filters = request.getFilters();
    return view -> {
      ListClustersResponse.Builder response = ListClustersResponse.newBuilder();
      Listing.of(view, Table.CLUSTER)
          .names(filters.getNamesList())
          .namePrefixes(filters.getNamePrefixesList())
          .idPrefixes(filters.getIdPrefixesList())
          .labels(filters.getLabelsMap(), cluster -> cluster.getSpec().getAnnotations().getLabelsMap())
          .result().forEach(cluster -> response.addClusters(Redaction.of(cluster)));
      return response.build();
    };
  }

  /**
   * Updates the cluster. The new root CA is prepared on a snapshot, since external CAs may have to be asked. If the root changed
   * meanwhile, the update fails as out of sequence.
   */
  public Function<StoreView, CompletableFuture<Function<Transaction, UpdateClusterResponse>>> update(
      UpdateClusterRequest request) {
    Refusal.unlessGiven(request.getClusterId());
    Refusal.unlessGiven(request.hasClusterVersion());
    Refusal.unlessGiven(request.hasSpec());
    ClusterRules.check(request.getSpec());
    ClusterSpec wanted = ClusterRules.withPlainCertificates(request.getSpec());
    return snapshot -> {
      Cluster stored = find(snapshot, request.getClusterId());
      RootCA before = stored.getRootCa();
      return RootUpdate.prepare(stored, wanted.getCaConfig(), externals, environment.now())
          .thenApply(after -> tx -> update(tx, request, kept(wanted, before), before, after));
    };
  }

  private UpdateClusterResponse update(
      Transaction tx, UpdateClusterRequest request, ClusterSpec spec, RootCA before, RootCA after) {
    Cluster stored = find(tx, request.getClusterId());
    if (!stored.getRootCa().equals(before)) {
      throw new StoreException(StoreException.Reason.OUT_OF_SEQUENCE);
    }
    Cluster.Builder changed = Blacklist.withoutStale(stored, environment.now()).toBuilder()
        .setSpec(spec)
        .setRootCa(after);
    changed.getRootCaBuilder().setJoinTokens(
        JoinTokenRotation.rotate(stored.getRootCa().getJoinTokens(), request.getRotation(), secrets));
    changed.clearUnlockKeys().addAllUnlockKeys(UnlockKeys.after(stored,
        request.getSpec().getEncryptionConfig().getAutoLockManagers(), request.getRotation(), secrets));
    changed.getMetaBuilder().setVersion(request.getClusterVersion());
    return UpdateClusterResponse.newBuilder()
        .setCluster(Redaction.of(tx.update(Table.CLUSTER, changed.build()))).build();
  }

  /**
   * Removes the signing certificate and key from the spec, as they are stored in the root CA. An external CA without a root
   * certificate belongs to the current root, and keeps that when the root changes.
   */
  private static ClusterSpec kept(ClusterSpec wanted, RootCA root) {
    ClusterSpec.Builder kept = wanted.toBuilder();
    if (wanted.hasCaConfig()) {
      ByteString certificates = ByteString.copyFrom(CertificateText.extract(root.getCaCert().toByteArray()));
      kept.getCaConfigBuilder().clearSigningCaCert().clearSigningCaKey();
      kept.getCaConfigBuilder().getExternalCasBuilderList().stream()
          .filter(external -> external.getCaCert().isEmpty())
          .forEach(external -> external.setCaCert(certificates));
    }
    return kept.build();
  }

  private static Cluster find(StoreView view, String id) {
    return view.get(Table.CLUSTER, id).orElseThrow(() -> Refusal.notFound("cluster", id));
  }

  /** Shows clusters to users: with join tokens, without keys (control sheet, 9.1). */
  static final class Redaction {

    private static final List<String> ADDRESS_POOL = List.of("10.0.0.0/8");
    private static final int SUBNET_SIZE = 24;

    private Redaction() {}

    /** Shows {@link VisibleFields} of the fields listed here, and defaults for the addresses that a cluster does not set. */
    static Cluster of(Cluster stored) {
      Cluster cluster = VisibleFields.of(stored);
      Cluster.Builder shown = Cluster.newBuilder()
          .setId(cluster.getId())
          .setMeta(cluster.getMeta())
          .setSpec(cluster.getSpec())
          .setRootCa(cluster.getRootCa())
          .putAllBlacklistedCertificates(cluster.getBlacklistedCertificatesMap())
          .addAllDefaultAddressPool(cluster.getDefaultAddressPoolList())
          .setSubnetSize(cluster.getSubnetSize())
          .setVXLANUDPPort(DataPathPort.of(cluster.getVXLANUDPPort()));
      if (shown.getDefaultAddressPoolCount() == 0) {
        shown.addAllDefaultAddressPool(ADDRESS_POOL).setSubnetSize(SUBNET_SIZE);
      }
      return shown.build();
    }
  }

  /** Validates cluster specs (control sheet, 9.2). Pure. */
  private static final class ClusterRules {

    private static final Duration SHORTEST_CERTIFICATE = Duration.ofHours(1);
    static final String NAME = "default";

    private ClusterRules() {}

    static void check(ClusterSpec spec) {
      checkExpiry(spec);
      checkAdmission(spec);
      checkHeartbeat(spec);
      checkExternals(spec);
      if (!spec.getAnnotations().getName().equals(NAME)) {
        throw Refusal.invalidArgument("modification of cluster name is not allowed");
      }
      KnownValues.check(spec);
    }

    private static void checkExpiry(ClusterSpec spec) {
      if (!spec.getCaConfig().hasNodeCertExpiry()) {
        return;
      }
      Refusal.unlessGiven(Spans.wellFormed(spec.getCaConfig().getNodeCertExpiry()));
      if (WireTime.duration(spec.getCaConfig().getNodeCertExpiry()).compareTo(SHORTEST_CERTIFICATE) < 0) {
        throw Refusal.invalidArgument("minimum certificate expiry time is: 1h0m0s");
      }
    }

    private static void checkAdmission(ClusterSpec spec) {
      for (RoleAdmissionPolicy policy : spec.getAcceptancePolicy().getPoliciesList()) {
        if (policy.hasSecret() && !policy.getSecret().getAlg().equalsIgnoreCase("bcrypt")) {
          throw Refusal.invalidArgument("hashing algorithm is not supported: " + policy.getSecret().getAlg());
        }
      }
    }

    private static void checkHeartbeat(ClusterSpec spec) {
      if (!spec.getDispatcher().hasHeartbeatPeriod()) {
        return;
      }
      Refusal.unlessGiven(Spans.wellFormed(spec.getDispatcher().getHeartbeatPeriod()));
      if (Spans.negative(spec.getDispatcher().getHeartbeatPeriod())) {
        throw Refusal.invalidArgument("heartbeat time period cannot be a negative duration");
      }
    }

    private static void checkExternals(ClusterSpec spec) {
      for (ExternalCA external : spec.getCaConfig().getExternalCasList()) {
        if (external.getProtocol() != ExternalCA.CAProtocol.CFSSL) {
          throw Refusal.invalidArgument("unrecognized external CA protocol " + external.getProtocolValue());
        }
        try {
          AuthorityUrl.parse(external.getUrl());
        } catch (IllegalArgumentException malformed) {
          throw Refusal.invalidArgument(malformed.getMessage());
        }
      }
    }

    /**
     * Returns the spec with normalized certificates.
     *
     * @throws RuntimeException an error, if a certificate field contains anything else
     */
    static ClusterSpec withPlainCertificates(ClusterSpec spec) {
      if (!spec.hasCaConfig()) {
        return spec;
      }
      ClusterSpec.Builder plain = spec.toBuilder();
      CAConfig.Builder config = plain.getCaConfigBuilder();
      ByteString signing = certificates("the signing CA cert", config.getSigningCaCert());
      if (!signing.isEmpty()) { // invalid certificates are refused later, with the other checks of the root
        config.setSigningCaCert(signing);
      }
      for (ExternalCA.Builder external : config.getExternalCasBuilderList()) {
        String name = "the CA certificate of external CA " + external.getUrl();
        ByteString certificates = certificates(name, external.getCaCert());
        if (certificates.isEmpty() && !external.getCaCert().isEmpty()) {
          throw Refusal.invalidArgument(name + " is not in PEM format");
        }
        external.setCaCert(certificates);
      }
      return plain.build();
    }

    private static ByteString certificates(String name, ByteString text) {
      try {
        return CertificateText.require(text);
      } catch (IllegalArgumentException refused) {
        throw Refusal.invalidArgument("invalid root certificates: " + name + " " + refused.getMessage());
      }
    }
  }

  /** Replaces the secret part of join tokens; the part with the root CA's digest stays (control sheet, section 2). */
  private static final class JoinTokenRotation {

    private static final int SECRET_BYTES = 16;
    private static final int SECRET_DIGITS = 25;
    private static final int BASE = 36;

    private JoinTokenRotation() {}

    /** @param secrets a cryptographically secure source */
    static JoinTokens rotate(JoinTokens tokens, KeyRotation asked, RandomGenerator secrets) {
      JoinTokens.Builder rotated = tokens.toBuilder();
      if (asked.getWorkerJoinToken()) {
        rotated.setWorker(withNewSecret(tokens.getWorker(), secrets));
      }
      if (asked.getManagerJoinToken()) {
        rotated.setManager(withNewSecret(tokens.getManager(), secrets));
      }
      return rotated.build();
    }

    private static String withNewSecret(String token, RandomGenerator secrets) {
      byte[] secret = new byte[SECRET_BYTES];
      secrets.nextBytes(secret);
      String digits = new BigInteger(1, secret).toString(BASE);
      return token.substring(0, token.lastIndexOf('-') + 1) + "0".repeat(SECRET_DIGITS - digits.length()) + digits;
    }
  }

  /** The key that encrypts the managers' own keys, if the spec enables autolock (control sheet, 9.2). */
  private static final class UnlockKeys {

    private UnlockKeys() {}

    /**
     * Returns the unlock keys after an update; those of other subsystems stay.
     *
     * @param locked whether autolock is enabled from now on
     * @param secrets a cryptographically secure source
     */
    static List<EncryptionKey> after(Cluster stored, boolean locked, KeyRotation asked, RandomGenerator secrets) {
      boolean hasKey = stored.getUnlockKeysList().stream().anyMatch(UnlockKeys::isManagers);
      if (locked && hasKey && !asked.getManagerUnlockKey()) {
        return stored.getUnlockKeysList();
      }
      List<EncryptionKey> keys = new ArrayList<>(
          stored.getUnlockKeysList().stream().filter(key -> !isManagers(key)).toList());
      if (locked) {
        byte[] fresh = new byte[UnlockKey.BYTES];
        secrets.nextBytes(fresh);
        keys.add(EncryptionKey.newBuilder().setSubsystem(KeyLock.SUBSYSTEM).setKey(ByteString.copyFrom(fresh)).build());
      }
      return keys;
    }

    private static boolean isManagers(EncryptionKey key) {
      return key.getSubsystem().equals(KeyLock.SUBSYSTEM);
    }
  }
}
