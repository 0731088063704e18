package io.swarmd.swarmctl.cluster;

import com.google.protobuf.ByteString;
import io.swarmd.api.CAConfig;
import io.swarmd.api.Cluster;
import io.swarmd.api.ClusterSpec;
import io.swarmd.api.Driver;
import io.swarmd.api.ExternalCA;
import io.swarmd.api.GetClusterRequest;
import io.swarmd.api.KeyRotation;
import io.swarmd.api.UpdateClusterRequest;
import io.swarmd.model.certificate.KeyText;
import io.swarmd.model.external.AuthorityOption;
import io.swarmd.model.external.AuthorityUrl;
import io.swarmd.model.label.Label.Target;
import io.swarmd.model.time.Durations;
import io.swarmd.model.time.WireTime;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Deadline;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Retry;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.label.LabelChanges;
import io.swarmd.swarmctl.lookup.Objects;
import io.swarmd.swarmctl.text.Pairs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Updates the cluster's settings (control sheet, 18.5). Only those with a flag change. */
final class ClusterUpdate {

  private ClusterUpdate() {}

  static Command command() {
    return Command.of("update", "Update a cluster", "<cluster name>",
        ArgumentRule.one("cluster name missing", "update command takes exactly 1 argument"), flags(),
        ClusterUpdate::update);
  }

  private static List<Flag> flags() {
    List<Flag> flags = new ArrayList<>(List.of(
        Flag.signed("--taskhistory", "", "task history retention limit per slot"),
        Flag.span("--certexpiry", "", "validity period of node certificates"),
        Flag.span("--heartbeatperiod", "", "heartbeat period of nodes"),
        Flag.unsigned(
            "--snapshot-interval", "", "log entries between snapshots (Docker Engine managers only)"),
        Flag.unsigned("--max-snapshots", "", "number of old snapshots to retain (Docker Engine managers only)"),
        ExternalAuthority.FLAG,
        Flag.text("--log-driver", "default log driver for services"),
        Flag.list("--log-opt", "options for the log driver"),
        Flag.text("--rotate-join-token", "rotate the join token for worker or manager").oneOf("worker", "manager"),
        Flag.toggle("--rotate-unlock-key", "rotate the unlock key"),
        Flag.toggle("--autolock", "lock managers with a key when they stop")));
    flags.addAll(LabelChanges.FLAGS);
    flags.addAll(RootRotation.FLAGS);
    flags.addAll(RouteSettings.FLAGS);
    return flags;
  }

  private static void update(Invocation in) {
    KeyRotation rotation = rotation(in);
    Cluster cluster = Objects.cluster(in.control(), in.argument());
    ClusterSpec spec = edited(in, cluster);
    RouteSettings.update(in);
    in.control().updateCluster(UpdateClusterRequest.newBuilder()
        .setClusterId(cluster.getId()).setClusterVersion(cluster.getMeta().getVersion())
        .setSpec(spec).setRotation(rotation).build());
    in.out().println(cluster.getId());
    if (in.on("--rotate-unlock-key")) {
      UnlockKey.print(in);
    }
    RootRotation.follow(in, cluster.getId());
  }

  private static KeyRotation rotation(Invocation in) {
    KeyRotation.Builder rotation = KeyRotation.newBuilder().setManagerUnlockKey(in.on("--rotate-unlock-key"));
    if (in.given("--rotate-join-token")) {
      switch (in.text("--rotate-join-token").toLowerCase(Locale.ROOT)) {
        case "worker" -> rotation.setWorkerJoinToken(true);
        case "manager" -> rotation.setManagerJoinToken(true);
        default -> throw new UsageException("--rotate-join-token flag must be followed by 'worker' or 'manager'");
      }
    }
    return rotation.build();
  }

  private static ClusterSpec edited(Invocation in, Cluster stored) {
    ClusterSpec.Builder spec = stored.getSpec().toBuilder();
    RootRotation.edit(in, stored, spec);
    ExternalAuthority.edit(in, spec);
    Map<String, String> labels = LabelChanges.of(in, Target.CLUSTER, spec.getAnnotations().getLabelsMap());
    spec.getAnnotationsBuilder().clearLabels().putAllLabels(labels);
    if (in.given("--taskhistory")) {
      spec.getOrchestrationBuilder().setTaskHistoryRetentionLimit(in.number("--taskhistory"));
    }
    if (in.given("--certexpiry")) {
      spec.getCaConfigBuilder().setNodeCertExpiry(WireTime.span(in.span("--certexpiry")));
    }
    if (in.given("--heartbeatperiod")) {
      spec.getDispatcherBuilder().setHeartbeatPeriod(WireTime.span(in.span("--heartbeatperiod")));
    }
    if (in.given("--snapshot-interval")) {
      spec.getRaftBuilder().setSnapshotInterval(in.number("--snapshot-interval"));
    }
    if (in.given("--max-snapshots")) {
      spec.getRaftBuilder().setKeepOldSnapshots(in.number("--max-snapshots"));
    }
    if (in.given("--log-driver")) {
      spec.getTaskDefaultsBuilder().setLogDriver(logDriver(in));
    }
    if (in.given("--autolock")) {
      spec.getEncryptionConfigBuilder().setAutoLockManagers(in.on("--autolock"));
    }
    return spec.build();
  }

  private static Driver logDriver(Invocation in) {
    return Driver.newBuilder().setName(in.text("--log-driver")).putAllOptions(Pairs.parse(in.list("--log-opt"))).build();
  }

  /** An external CA in a flag: {@code protocol=cfssl,url=...} and options (control sheet, 18.5). */
  private static final class ExternalAuthority {

    static final Flag FLAG = new Flag("--external-ca", "", Flag.Kind.TEXT, "",
        "replace the external CAs: protocol=cfssl,url=https://...; may be repeated; 'none' removes all");

    private static final String NONE = "none";

    private ExternalAuthority() {}

    /** Replaces the list of external CAs by those in the flags. During a root rotation they sign for the new root. */
    static void edit(Invocation in, ClusterSpec.Builder spec) {
      if (!in.given(FLAG.name())) {
        return;
      }
      CAConfig.Builder config = spec.getCaConfigBuilder().clearExternalCas();
      List<String> named = in.each(FLAG.name());
      if (!named.equals(List.of(NONE))) {
        named.forEach(text -> config.addExternalCas(parse(text).toBuilder().setCaCert(config.getSigningCaCert())));
      }
    }

    static ExternalCA parse(String text) {
      try {
        ExternalCA named = AuthorityOption.parse(text);
        AuthorityUrl.parse(named.getUrl());
        return named;
      } catch (IllegalArgumentException malformed) {
        throw FLAG.refusal(text, malformed.getMessage());
      }
    }
  }

  /**
   * Replaces the cluster's root CA, as the flags of {@code cluster update} say, and waits for the rotation if requested. Progress
   * goes to standard error, so that standard output contains only the result.
   */
  private static final class RootRotation {

    private static final Flag ROTATE =
        Flag.toggle("--rotate-ca", "rotate the root CA; a new one is generated unless --ca-cert and --ca-key are given");
    private static final Flag CERTIFICATE =
        Flag.text("--ca-cert", "file of the root CA certificate to rotate to (PEM); the current one ends a rotation");
    private static final Flag KEY = Flag.text("--ca-key", "file of that CA's private key (PEM, not encrypted)");
    private static final Flag ABORT = Flag.toggle("--abort-ca-rotation", "abort the rotation and keep the current root CA");
    private static final Flag WAIT =
        Flag.toggle("--wait", "wait until all nodes have certificates of the new root CA, showing progress");
    private static final Flag TIMEOUT = Flag.span("--timeout", "", "with --wait: fail after this duration");
    static final List<Flag> FLAGS = List.of(ROTATE, CERTIFICATE, KEY, ABORT, WAIT, TIMEOUT);

    private static final Duration LOOK_AGAIN = Duration.ofMillis(250);

    private RootRotation() {}

    /** Sets the requested root in the spec. */
    static void edit(Invocation in, Cluster stored, ClusterSpec.Builder spec) {
      boolean named = in.given(CERTIFICATE.name());
      if (in.on(ABORT.name())) {
        if (in.on(ROTATE.name()) || named) {
          throw new UsageException("--abort-ca-rotation cannot be combined with --rotate-ca or --ca-cert");
        }
        if (!stored.getRootCa().hasRootRotation()) {
          throw new CommandException("no root CA rotation is in progress");
        }
        spec.getCaConfigBuilder().setSigningCaCert(stored.getRootCa().getCaCert()).clearSigningCaKey()
            .setForceRotate(stored.getRootCa().getLastForcedRotation());
      } else if (named) {
        spec.getCaConfigBuilder().setSigningCaCert(RouteSettings.certificates(in, CERTIFICATE));
        if (in.given(KEY.name())) {
          spec.getCaConfigBuilder().setSigningCaKey(key(in));
        }
      } else if (in.given(KEY.name())) {
        throw new UsageException("--ca-key needs --ca-cert, the certificate it belongs to");
      } else if (in.on(ROTATE.name())) {
        spec.getCaConfigBuilder().setForceRotate(stored.getRootCa().getLastForcedRotation() + 1);
      }
    }

    private static ByteString key(Invocation in) {
      return FileArgument.of(in, KEY).read(text -> ByteString.copyFrom(KeyText.require(text)));
    }

    /** Does nothing without the flag for waiting. */
    static void follow(Invocation in, String clusterId) {
      if (!in.on(WAIT.name())) {
        return;
      }
      Deadline deadline = in.deadline(TIMEOUT.name());
      String lastLine = "";
      while (true) {
        Cluster cluster = Retry.call(in, () -> in.control().getCluster(
            GetClusterRequest.newBuilder().setClusterId(clusterId).build())).getCluster();
        if (!cluster.getRootCa().hasRootRotation()) {
          printProgress(in, "root CA: " + RootRotationStatus.digest(cluster.getRootCa().getCaCert()));
          return;
        }
        RootRotationStatus status = Retry.call(in, () -> RootRotationStatus.of(in, cluster));
        if (lastLine.isEmpty()) {
          printProgress(in, "desired root digest: " + status.targetDigest());
        }
        if (!status.line().equals(lastLine)) {
          lastLine = status.line();
          printProgress(in, lastLine);
        }
        if (deadline.isExpired()) {
          throw new CommandException("the root CA was not rotated within " + Durations.format(in.span(TIMEOUT.name())) + ": "
              + lastLine + advice(status));
        }
        in.sleep(LOOK_AGAIN);
      }
    }

    private static void printProgress(Invocation in, String line) {
      in.err().println(line);
      in.err().flush();
    }

    /** Explains how to continue: the rotation does not need the user, but it cannot finish while nodes are down. */
    private static String advice(RootRotationStatus status) {
      return status.waitsForDownNodes() ? "; start the nodes that are down, or remove them with 'node remove'"
          : "; the rotation continues, see 'cluster inspect'";
    }
  }
}
