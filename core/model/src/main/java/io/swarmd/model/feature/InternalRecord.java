package io.swarmd.model.feature;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.swarmd.api.Extension;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.BackupKeys;
import io.swarmd.api.v1.BackupPolicy;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.DoorKeys;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.ImageBackupState;
import io.swarmd.api.v1.PrunedImages;
import io.swarmd.api.v1.ReleasedRoutes;
import io.swarmd.api.v1.RenewedLogin;
import io.swarmd.api.v1.RevisionContent;
import io.swarmd.api.v1.ScheduledCommands;
import io.swarmd.api.v1.ServiceVersions;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.SwarmBackupState;
import io.swarmd.api.v1.WebhookSettings;
import io.swarmd.api.v1.WebhookState;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.RenewedLogins;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.backup.BackupPolicies;
import io.swarmd.model.backup.ImageBackupRecord;
import io.swarmd.model.backup.SwarmBackupRecord;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.image.PruneRecord;
import io.swarmd.model.problem.Webhook;
import io.swarmd.model.record.InternalResources;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.schedule.ExecRuns;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.model.stack.StackRecord;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The registry of what swarmd stores for itself (docs/internals/store.md, "Internal records"). Pure.
 *
 * @param key the kind of resources; the id of a secret or an extension, or a prefix that ends with a dot
 * @param type the stored type
 * @param extension registers the kind of resources
 * @param parses whether the codec accepts a stored object
 * @param usage what it is, and the command that changes it
 */
public record InternalRecord(String key, Class<? extends Message> type, Optional<Extension> extension, Predicate<Message> parses,
    Visibility visibility, String usage) {

  /** Who can read it with generic calls. {@code OWNERS} includes admins, and viewers get a redacted copy. */
  public enum Visibility { OWNERS, ADMINS, NOBODY }

  public static final String RELEASE_ID = "swarmd.release";
  public static final String MIGRATIONS_ID = "swarmd.migrations";
  public static final String AUDIT_ID = "swarmd.audit";
  public static final String DRILL_ID = "swarmd.drill";

  private static final List<InternalRecord> ALL = List.of(
      resource(Policy.EXTENSION, payload(AccessPolicy.getDefaultInstance()), Visibility.ADMINS,
          "the access policy: use 'swarmctl access apply' or 'swarmctl access off'"),
      resource(ServiceHistory.EXTENSION, payload(ServiceVersions.getDefaultInstance()), Visibility.OWNERS,
          "the history of a service: 'swarmctl service rm' removes it with the service"),
      resource(ExecRuns.EXTENSION, payload(ScheduledCommands.getDefaultInstance()), Visibility.OWNERS,
          "the state of scheduled commands: change their labels with 'swarmctl service update'"),
      resource(Home.EXTENSION, stored -> Home.of(stored).isPresent(), Visibility.OWNERS,
          "the home of a volume: use 'swarmctl volume home' or 'swarmctl volume forget'"),
      resource(VolumeBackup.EXTENSION, stored -> VolumeBackup.of(stored).isPresent(), Visibility.OWNERS,
          "the backup state of a volume: use 'swarmctl volume backup' or 'swarmctl volume restore'"),
      resource(BackupOperations.EXTENSION, stored -> BackupOperations.of(stored).isPresent(), Visibility.ADMINS,
          "a backup or a restore: use 'swarmctl volume cancel'"),
      resource(SwarmBackupRecord.EXTENSION, payload(SwarmBackupState.getDefaultInstance()), Visibility.ADMINS,
          "the backup state of the swarm: see 'swarmctl cluster backups'"),
      resource(BackupPolicies.EXTENSION, payload(BackupPolicy.getDefaultInstance()), Visibility.ADMINS,
          "the backup policy: use 'swarmctl backup enable' or 'swarmctl backup disable'"),
      resource(ImageBackupRecord.EXTENSION, payload(ImageBackupState.getDefaultInstance()), Visibility.ADMINS,
          "the backup state of images: see 'swarmctl backup ls'"),
      resource(PruneRecord.EXTENSION, payload(PrunedImages.getDefaultInstance()), Visibility.ADMINS,
          "the list of pruned images: see 'swarmctl image pruned'"),
      resource(StackRecord.EXTENSION, payload(StackHistory.getDefaultInstance()), Visibility.ADMINS,
          "the history of a stack: 'swarmctl stack rm' removes it with the stack"),
      secret(StackRecord.CONTENT_PREFIX, RevisionContent.getDefaultInstance(),
          "a revision of a stack: see 'swarmctl stack history'"),
      secret(ProxySecrets.SETTINGS, DoorSettings.getDefaultInstance(),
          "the route settings: use 'swarmctl cluster update'"),
      secret(ProxySecrets.KEYS, DoorKeys.getDefaultInstance(), "the keys for routes: see 'swarmctl route ca'"),
      secret(ProxySecrets.RELEASED, ReleasedRoutes.getDefaultInstance(),
          "the routes that a stack deploy hands over: it is removed automatically"),
      secret(ProxySecrets.HOST_PREFIX, HostCertificate.getDefaultInstance(),
          "the certificate of a route: use 'swarmctl route retry'"),
      secret(TargetSecrets.PREFIX, BackupTarget.getDefaultInstance(),
          "a backup target: use 'swarmctl backup target rm'"),
      secret(SwarmBackupRecord.KEY_ID, BackupKeys.getDefaultInstance(), "the restore key: see 'swarmctl cluster backup-keys'"),
      secret(Webhook.SETTINGS, WebhookSettings.getDefaultInstance(),
          "the webhook: use 'swarmctl webhook set' or 'swarmctl webhook rm'"),
      secret(Webhook.STATE, WebhookState.getDefaultInstance(), "the alert queue: use 'swarmctl webhook rm'"),
      secret(RenewedLogins.PREFIX, RenewedLogin.getDefaultInstance(),
          "the login of a user: use 'swarmctl access revoke'"),
      immutable(RELEASE_ID, Visibility.ADMINS, "the swarm's release: it cannot be changed"),
      immutable(MIGRATIONS_ID, Visibility.ADMINS, "the list of finished migrations: it cannot be changed"),
      immutable(DRILL_ID, Visibility.ADMINS, "the record that marks a restore drill: it cannot be changed"),
      immutable(AUDIT_ID, Visibility.NOBODY, "part of the audit log: see 'swarmctl audit'"),
      // Last, as its prefix matches all the others.
      secret(InternalSecrets.PREFIX, Empty.getDefaultInstance(), "reserved for the records of later releases"));

  private static InternalRecord resource(Extension kind, Predicate<Resource> parses, Visibility visibility, String usage) {
    return new InternalRecord(kind.getId(), Resource.class, Optional.of(kind), stored -> parses.test((Resource) stored),
        visibility, usage);
  }

  private static Predicate<Resource> payload(Message content) {
    return stored -> UnreadableRecordException.skipping(() -> InternalResources.read(Optional.of(stored), content)).isPresent();
  }

  private static InternalRecord secret(String id, Message content, String usage) {
    Predicate<Message> parses = stored ->
        UnreadableRecordException.skipping(() -> InternalSecrets.read(Optional.of((Secret) stored), content)).isPresent();
    return new InternalRecord(id, Secret.class, Optional.empty(), parses, Visibility.NOBODY, usage);
  }

  private static InternalRecord immutable(String id, Visibility visibility, String usage) {
    return new InternalRecord(id, Extension.class, Optional.empty(), _ -> true, visibility, usage);
  }

  /** Empty for the objects of users, and for the extensions of kinds. */
  public static Optional<InternalRecord> of(Message object) {
    Optional<InternalRecord> found = switch (object) {
      case Resource resource -> withKey(resource.getKind());
      case Secret secret -> withKey(secret.getId());
      case Extension extension -> withKey(extension.getId());
      default -> Optional.empty();
    };
    return found.filter(record -> record.type.isInstance(object));
  }

  public static Optional<InternalRecord> withKey(String id) {
    return ALL.stream().filter(record -> record.key.endsWith(".") ? id.startsWith(record.key) : id.equals(record.key))
        .findFirst();
  }

  /** The record that could not be created if a user's resource or extension had this name. */
  public static Optional<InternalRecord> reserving(String name) {
    String dotted = name.toLowerCase(Locale.ROOT) + ".";
    return ALL.stream().filter(record -> record.extension.isPresent() && dotted.startsWith(record.key + ".")).findFirst();
  }

  public static boolean isUnreadable(Message object) {
    return of(object).filter(record -> !record.parses.test(object)).isPresent();
  }
}
