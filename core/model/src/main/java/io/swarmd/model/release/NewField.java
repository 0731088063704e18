package io.swarmd.model.release;

import static io.swarmd.model.release.Release.FOURTH;
import static io.swarmd.model.release.Release.SECOND;
import static io.swarmd.model.release.Release.THIRD;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.swarmd.api.Cluster;
import io.swarmd.api.Config;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.ContainerStatus;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.CountChange;
import io.swarmd.api.v1.DoorKeys;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.IssuedChain;
import io.swarmd.api.v1.MachineNetwork;
import io.swarmd.api.v1.OidcProvider;
import io.swarmd.api.v1.ReplacedData;
import io.swarmd.api.v1.Rollout;
import io.swarmd.api.v1.ServiceVersion;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.TeamQuota;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * A stored field that the first release does not have. {@code StoredFieldsTest} fails for one that is not listed here.
 *
 * <p>A manager exits when the log changes a top-level field that it does not know. It keeps unknown fields within other fields,
 * but does not act on them: if that can harm a user, {@code Need.of} has to detect it.
 *
 * @param since the first release that has it
 * @param feature what users know it as
 */
public record NewField(FieldDescriptor field, Release since, MixedVersionAction action, String feature) {

  /** What the leader does with a write of the field while some manager does not know it. */
  public enum MixedVersionAction {
    /** It rejects the write. */
    REFUSE,
    /** It writes the object without the field, and so works as the older release did. */
    DROP,
    /** It writes the field. Only for fields within other fields. */
    WRITE
  }

  public static final List<NewField> ALL = List.of(
      reject(Node.getDescriptor(), "swarmd_beside", SECOND, "a Docker Engine beside swarmd"),
      reject(Node.getDescriptor(), "manager_beside", SECOND, "a Docker Engine beside a manager"),
      drop(Task.getDescriptor(), "restarts", SECOND, "a count of restarts"),

      reject(Cluster.getDescriptor(), "user_ca", THIRD, "a login"),
      reject(Config.getDescriptor(), "former", THIRD, "new data"),
      reject(Config.getDescriptor(), "still_to_replace", THIRD, "new data"),
      reject(Secret.getDescriptor(), "former", THIRD, "new data"),
      reject(Secret.getDescriptor(), "still_to_replace", THIRD, "new data"),
      reject(Node.getDescriptor(), "tunnel", THIRD, "a WireGuard key"),
      reject(Service.getDescriptor(), "waits_for_others", THIRD, "a start order"),
      reject(Service.getDescriptor(), "scheduled_runs", THIRD, "a schedule"),
      reject(Service.getDescriptor(), "scaling", THIRD, "autoscaling"),
      reject(Service.getDescriptor(), "rollout", THIRD, "an update with canaries or blue-green"),
      reject(Task.getDescriptor(), "waits_for_others", THIRD, "a start order"),
      reject(Task.getDescriptor(), "task_set", THIRD, "a blue-green update"),
      reject(Task.getDescriptor(), "copy_from_node_id", THIRD, "a move of volumes"),
      drop(Task.getDescriptor(), "gave_way", THIRD, "a rollback"),
      reject(Volume.getDescriptor(), "message", THIRD, "a cluster volume"),
      write(NodeDescription.getDescriptor(), "tunnel", THIRD),
      write(NodeDescription.getDescriptor(), "csi_controllers", THIRD),
      write(NodeDescription.getDescriptor(), "knows_teams", THIRD),
      write(TaskStatus.getDescriptor(), "node_was_away", THIRD),
      write(VolumePublishStatus.getDescriptor(), "csi_node_id", THIRD),

      reject(Task.getDescriptor(), "copy_mounts", FOURTH, "a move of volumes"),
      reject(Service.getDescriptor(), "limited_run", FOURTH, "a time limit"),
      write(NodeDescription.getDescriptor(), "release", FOURTH),
      write(NodeDescription.getDescriptor(), "version", FOURTH),
      write(NodeDescription.getDescriptor(), "network", Release.SIXTH),
      write(NodeDescription.getDescriptor(), "conditions", Release.SIXTH),
      write(NodeDescription.getDescriptor(), "started_at", Release.SIXTH),
      write(NodeStatus.getDescriptor(), "evacuation", Release.SIXTH),
      drop(Task.getDescriptor(), "move", Release.SIXTH, "an evacuation"),
      drop(Task.getDescriptor(), "early_failures", Release.SIXTH, "a restart backoff"),
      write(OidcProvider.getDescriptor(), "client_secret", FOURTH),
      write(OidcProvider.getDescriptor(), "device_authorization_endpoint", FOURTH),
      write(OidcProvider.getDescriptor(), "trust_email", FOURTH),
      write(CountChange.getDescriptor(), "of_requests", FOURTH),
      write(Team.getDescriptor(), "hosts", FOURTH),
      write(TeamQuota.getDescriptor(), "store_bytes", FOURTH),
      write(TeamQuota.getDescriptor(), "addresses", FOURTH),
      drop(Task.getDescriptor(), "volume_claims", Release.FIFTH, "the identity of a volume"),
      write(NodeStatus.getDescriptor(), "silent", Release.FIFTH),
      write(BackupTarget.getDescriptor(), "read_only", Release.FIFTH),
      write(VolumeBackupPlan.getDescriptor(), "max_downtime", Release.FIFTH),
      write(VolumeBackupState.getDescriptor(), "retry_at", Release.FIFTH),
      write(VolumeBackupState.getDescriptor(), "reviews", Release.FIFTH),
      write(VolumeBackupState.getDescriptor(), "undo", Release.FIFTH),
      write(VolumeRun.getDescriptor(), "stamp", Release.FIFTH),
      write(VolumeRun.getDescriptor(), "source_volume", Release.FIFTH),
      write(VolumeRun.getDescriptor(), "undo", Release.FIFTH),
      write(VolumeRun.getDescriptor(), "stop_deadline", Release.FIFTH),
      write(VolumeRun.getDescriptor(), "cancel_reason", Release.FIFTH),
      write(VolumeRun.getDescriptor(), "unreachable_since", Release.FIFTH),
      write(VolumeRun.getDescriptor(), "outcome_unknown", Release.FIFTH),
      write(ReplacedData.getDescriptor(), "disposable", Release.FIFTH),
      write(DoorKeys.getDescriptor(), "default_certificate", Release.FIFTH),
      write(IssuedChain.getDescriptor(), "secret", Release.FIFTH),
      write(HostCertificate.getDescriptor(), "preferred", Release.FIFTH),
      write(HostCertificate.getDescriptor(), "covered", Release.FIFTH),
      write(HostCertificate.getDescriptor(), "dns_fallback", Release.FIFTH),
      write(HostCertificate.getDescriptor(), "scheduled_try", Release.FIFTH),
      write(HostCertificate.getDescriptor(), "limited_until", Release.FIFTH),
      write(HostCertificate.getDescriptor(), "failing_addresses", Release.SIXTH),
      write(DoorSettings.getDescriptor(), "route_health_path", Release.FIFTH),
      write(DoorSettings.getDescriptor(), "proxy_protocol_from", Release.FIFTH),
      write(NodeStatus.getDescriptor(), "held", Release.FIFTH),
      write(TaskStatus.getDescriptor(), "loss", Release.FIFTH),
      write(ContainerSpec.getDescriptor(), "resolved_image", Release.FIFTH),
      drop(Service.getDescriptor(), "resolved_image", Release.FIFTH, "a resolved tag"),
      reject(Service.getDescriptor(), "previous_endpoint", Release.SIXTH, "a deploy that changes ports"),
      write(TaskStatus.getDescriptor(), "reason", Release.SIXTH),
      write(TaskStatus.getDescriptor(), "activity", Release.SIXTH),
      write(TaskStatus.getDescriptor(), "monitored", Release.SIXTH),
      write(UpdateStatus.getDescriptor(), "reason", Release.SIXTH),
      write(ContainerStatus.getDescriptor(), "exited_at", Release.SIXTH),
      write(ServiceVersion.getDescriptor(), "crashing", Release.SIXTH),
      write(ServiceVersion.getDescriptor(), "last_good", Release.SIXTH),
      drop(Task.getDescriptor(), "monitor", Release.SIXTH, "a monitor period that the node confirms"),
      write(Rollout.getDescriptor(), "of_deploy", Release.SIXTH),
      write(NodeDescription.getDescriptor(), "outdated", Release.SEVENTH),
      write(VolumeBackupPlan.getDescriptor(), "tests", Release.SEVENTH),
      write(VolumeBackupState.getDescriptor(), "last_test", Release.SEVENTH),
      write(VolumeBackupState.getDescriptor(), "tested", Release.SEVENTH),
      write(VolumeRun.getDescriptor(), "together", Release.SEVENTH),
      write(VolumeRun.getDescriptor(), "fetched", Release.SEVENTH),
      write(VolumeRun.getDescriptor(), "is_test", Release.SEVENTH),
      write(AccessPolicy.getDescriptor(), "revocations", Release.SEVENTH),
      write(MachineNetwork.getDescriptor(), "unencrypted_node_ids", Release.EIGHTH),
      write(MachineNetwork.getDescriptor(), "tunnel_disabled", Release.EIGHTH),
      drop(Task.getDescriptor(), "gate", Release.SEVENTH, "a readiness gate"));

  private static final Map<Descriptor, List<NewField>> GATED =
      ALL.stream().filter(added -> added.action != MixedVersionAction.WRITE)
      .collect(Collectors.groupingBy(added -> added.field.getContainingType()));

  private static NewField reject(Descriptor type, String name, Release since, String feature) {
    return new NewField(find(type, name), since, MixedVersionAction.REFUSE, feature);
  }

  private static NewField drop(Descriptor type, String name, Release since, String feature) {
    return new NewField(find(type, name), since, MixedVersionAction.DROP, feature);
  }

  private static NewField write(Descriptor type, String name, Release since) {
    return new NewField(find(type, name), since, MixedVersionAction.WRITE, "");
  }

  private static FieldDescriptor find(Descriptor type, String name) {
    return Objects.requireNonNull(type.findFieldByName(name), name);
  }

  /** The fields of a stored object that older managers must not get. */
  public static List<NewField> of(Message object) {
    return GATED.getOrDefault(object.getDescriptorForType(), List.of());
  }

  public boolean differs(Message before, Message after) {
    return !hasSameValue(before, after) || field.hasPresence() && before.hasField(field) != after.hasField(field);
  }

  /** Whether a change of the field may be dropped. An empty message is equivalent to an absent one. */
  public boolean mayBeDropped(Message before, Message after) {
    return action == MixedVersionAction.DROP || hasSameValue(before, after);
  }

  private boolean hasSameValue(Message before, Message after) {
    return before.getField(field).equals(after.getField(field));
  }

  /** The object with the field as it was before. */
  @SuppressWarnings("unchecked")
  public <T extends Message> T unchanged(T before, T after) {
    Message.Builder kept = after.toBuilder().clearField(field);
    return (T) (field.isRepeated() || before.hasField(field) ? kept.setField(field, before.getField(field)) : kept).build();
  }
}
