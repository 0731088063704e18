package io.swarmd.dockerapi.object;

import static io.swarmd.dockerapi.object.CommonShapes.ANNOTATIONS;
import static io.swarmd.dockerapi.object.CommonShapes.DRIVER;
import static io.swarmd.dockerapi.object.CommonShapes.META;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.ByteString;
import io.swarmd.api.CAConfig;
import io.swarmd.api.Cluster;
import io.swarmd.api.ClusterSpec;
import io.swarmd.api.DispatcherConfig;
import io.swarmd.api.EncryptionConfig;
import io.swarmd.api.ExternalCA;
import io.swarmd.api.OrchestrationConfig;
import io.swarmd.api.RaftConfig;
import io.swarmd.api.RootCA;
import io.swarmd.api.TaskDefaults;
import io.swarmd.dockerapi.shape.BodyFault;
import io.swarmd.dockerapi.shape.FieldLocation;
import io.swarmd.dockerapi.shape.Shape;
import io.swarmd.dockerapi.shape.Values;
import io.swarmd.dockerapi.shape.Words;
import io.swarmd.model.certificate.CertificateText;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;

/** JSON of the cluster, which the Engine API calls a swarm (engine sheet, 5.1). */
public final class ClusterShapes {

  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private static final Shape RAFT = Shape.of(RaftConfig.getDefaultInstance())
      .field("SnapshotInterval", "snapshot_interval")
      .always("KeepOldSnapshots", "keep_old_snapshots")
      .field("LogEntriesForSlowFollowers", "log_entries_for_slow_followers")
      .always("ElectionTick", "election_tick")
      .always("HeartbeatTick", "heartbeat_tick").build();

  private static final Shape EXTERNAL_CA = Shape.of(ExternalCA.getDefaultInstance())
      .identity("URL")
      .always("Protocol", "protocol", Words.of(ExternalCA.CAProtocol.getDescriptor()).inAnyCase()
          .refusing("invalid protocol: \"%s\""))
      .always("URL", "url")
      .field("Options", "options")
      .always("CACert", "ca_cert", new Certificates()).since(30).build();

  /** The signing certificate and key can be set but are never returned; clients write back what they read, without them. */
  private static final Shape AUTHORITY = Shape.of(CAConfig.getDefaultInstance())
      .span("NodeCertExpiry", "node_cert_expiry")
      .field("ExternalCAs", "external_cas", EXTERNAL_CA)
      .field("SigningCACert", "signing_ca_cert", new Certificates())
      .field("SigningCAKey", "signing_ca_key", new Pem())
      .field("ForceRotate", "force_rotate").since(30).build();

  /** The cluster's spec. Like Engines it leaves out {@code TaskDefaults}, which managers do use. */
  public static final Shape SPEC = Shape.of(ClusterSpec.getDefaultInstance())
      .flat("annotations", ANNOTATIONS)
      .always("Orchestration", "orchestration", Shape.of(OrchestrationConfig.getDefaultInstance())
          .always("TaskHistoryRetentionLimit", "task_history_retention_limit").build())
      .always("Raft", "raft", RAFT)
      .always("Dispatcher", "dispatcher", Shape.of(DispatcherConfig.getDefaultInstance())
          .span("HeartbeatPeriod", "heartbeat_period").build())
      .always("CAConfig", "ca_config", AUTHORITY)
      .always("TaskDefaults", "task_defaults", Shape.of(TaskDefaults.getDefaultInstance())
          .field("LogDriver", "log_driver", DRIVER).build())
      .always("EncryptionConfig", "encryption_config", Shape.of(EncryptionConfig.getDefaultInstance())
          .always("AutoLockManagers", "auto_lock_managers").build()).since(25).build();

  /** The cluster as in {@code docker info}, without join tokens. */
  public static final Shape CLUSTER = Shape.of(Cluster.getDefaultInstance())
      .always("ID", "id")
      .flat("meta", META)
      .always("Spec", "spec", SPEC)
      .shown("TLSInfo", (Cluster cluster) -> trust(cluster.getRootCa()))
      .shown("RootRotationInProgress", (Cluster cluster) ->
          BooleanNode.valueOf(cluster.getRootCa().hasRootRotation()))
      .always("DefaultAddrPool", "defaultAddressPool")
      .always("SubnetSize", "subnetSize")
      .always("DataPathPort", "VXLANUDPPort").build();

  private ClusterShapes() {}

  /** Returns the cluster with its join tokens. */
  public static ObjectNode withTokens(Cluster cluster) {
    ObjectNode json = CLUSTER.toJson(cluster);
    json.putObject("JoinTokens").put("Worker", cluster.getRootCa().getJoinTokens().getWorker())
        .put("Manager", cluster.getRootCa().getJoinTokens().getManager());
    return json;
  }

  /** Returns the trusted root and its issuer; during a root rotation those of the new root. */
  private static JsonNode trust(RootCA root) {
    ObjectNode json = NODES.objectNode().put("TrustRoot", root.getCaCert().toStringUtf8());
    ByteString issuer = root.hasRootRotation() ? root.getRootRotation().getCaCert() : root.getCaCert();
    try {
      X509Certificate certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
          .generateCertificate(new ByteArrayInputStream(issuer.toByteArray()));
      json.put("CertIssuerSubject", text(certificate.getSubjectX500Principal().getEncoded()));
      json.put("CertIssuerPublicKey", text(certificate.getPublicKey().getEncoded()));
    } catch (CertificateException none) {
      // Without a certificate there is no issuer to show.
    }
    return json;
  }

  private static String text(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  /**
   * PEM text that may contain only certificates. It is checked here as well as in the managers: {@code docker swarm init} creates
   * the cluster before it updates the spec, and an error then would leave a half-configured cluster.
   */
  record Certificates() implements Values.Located {

    private static final Pem TEXT = new Pem();

    @Override
    public JsonNode write(Object value) {
      return TEXT.write(value);
    }

    @Override
    public Object read(JsonNode json, FieldLocation place) {
      ByteString text = (ByteString) TEXT.read(json, place);
      try {
        CertificateText.require(text);
        return text;
      } catch (IllegalArgumentException refused) {
        throw new BodyFault("invalid root certificates: " + place + " " + refused.getMessage());
      }
    }
  }

  /** Bytes that contain text. */
  record Pem() implements Values.Located {

    @Override
    public JsonNode write(Object value) {
      return new TextNode(((ByteString) value).toStringUtf8());
    }

    @Override
    public Object read(JsonNode json, FieldLocation place) {
      if (!json.isTextual()) {
        throw new BodyFault("invalid JSON: " + place + " must be a string");
      }
      return ByteString.copyFromUtf8(json.textValue());
    }
  }
}
