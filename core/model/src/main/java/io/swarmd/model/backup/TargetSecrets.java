package io.swarmd.model.backup;

import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.Secret;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.secret.InternalSecrets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The targets of backups, each in an internal secret with a label (docs/services/volume-backups.md). Pure. */
public final class TargetSecrets {

  /** Its value is the target's name. */
  public static final String LABEL = "swarmd.backup-target";
  /** The id prefix. Users cannot choose ids. */
  public static final String PREFIX = LABEL + ".";

  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9_.-]{0,63}");
  /** No user and password, as the repository is shown. */
  private static final Pattern S3 =
      Pattern.compile("s3:(https?://)?([a-zA-Z0-9][\\w.-]*|\\[[0-9a-fA-F:]+])(:\\d{1,5})?/[a-zA-Z0-9][\\w./-]*");
  private static final Pattern DIRECTORY = Pattern.compile("node:([a-zA-Z0-9][\\w.-]*):(/[^\\p{Cc}\\p{Cf}]*)");
  private static final int MAX_LENGTH = 1000;

  /** A repository in a directory of a node. The node is named as it was typed. */
  public record Directory(String node, String path) {}

  private TargetSecrets() {}

  /** Empty for a bucket. */
  public static Optional<Directory> directory(BackupTarget target) {
    return Optional.of(DIRECTORY.matcher(target.getRepository())).filter(Matcher::matches)
        .map(parts -> new Directory(parts.group(1), parts.group(2)));
  }

  public static String id(String name) {
    return PREFIX + name;
  }

  public static boolean is(Message object) {
    return object instanceof Secret secret && secret.getId().startsWith(PREFIX);
  }

  /** Empty for other secrets and for unreadable ones, which lists skip. */
  public static Optional<BackupTarget> of(Secret secret) {
    return UnreadableRecordException
        .skipping(() -> InternalSecrets.read(Optional.of(secret).filter(TargetSecrets::is), BackupTarget.getDefaultInstance()))
        .filter(target -> id(target.getName()).equals(secret.getId()));
  }

  public static Secret secret(BackupTarget target) {
    Secret.Builder secret = InternalSecrets.with(id(target.getName()), target, Optional.empty()).toBuilder();
    secret.getSpecBuilder().getAnnotationsBuilder().putLabels(LABEL, target.getName());
    return secret.build();
  }

  /** The stored secret with other settings. */
  public static Secret with(BackupTarget target, Secret stored) {
    return secret(target).toBuilder().setMeta(stored.getMeta()).build();
  }

  /** The annotations that determine the owning team: the name, as for a volume. */
  public static Annotations owner(String name) {
    return Annotations.newBuilder().setName(name).build();
  }

  public static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  /** Why a target cannot be stored. The text repeats no value but the name, as any may be a key in the wrong place. */
  public static Optional<String> validate(BackupTarget target, String missingKeyHint) {
    if (!isName(target.getName())) {
      return Optional.of("name: write up to 64 lowercase letters, digits, '_', '.' and '-'");
    }
    Optional<Directory> directory = directory(target);
    if (target.getRepository().length() > MAX_LENGTH || (directory.isEmpty() && !S3.matcher(target.getRepository()).matches())) {
      return Optional.of(target.getRepository().startsWith("node:")
          ? "repository: write node:NODE:/DIRECTORY, such as node:w2:/srv/backups"
          : "repository: write s3:HOST/BUCKET or s3:http://HOST:PORT/BUCKET/DIRECTORY, without keys, or node:NODE:/DIRECTORY");
    }
    if (directory.isPresent()) {
      return Stream.of(directory.get().path().split("/")).anyMatch(".."::equals)
          ? Optional.of("repository: write the directory without '..'")
          : validateField("RESTIC_PASSWORD", target.getPassword(), missingKeyHint);
    }
    // Without keys restic would look for those of the machine that it runs on.
    return validateField("AWS_ACCESS_KEY_ID", target.getAccessKeyId(), missingKeyHint)
        .or(() -> validateField("AWS_SECRET_ACCESS_KEY", target.getSecretAccessKey(), missingKeyHint))
        .or(() -> validateField("RESTIC_PASSWORD", target.getPassword(), missingKeyHint))
        .or(() -> validateField("AWS_DEFAULT_REGION", target.getRegion(), missingKeyHint)
            .filter(_ -> !target.getRegion().isEmpty()));
  }

  private static Optional<String> validateField(String field, String value, String missingKeyHint) {
    return value.isBlank() ? Optional.of(field + " is missing" + missingKeyHint)
        : value.length() > MAX_LENGTH || value.chars().anyMatch(Character::isISOControl)
            ? Optional.of(field + " must be one line of at most " + MAX_LENGTH + " characters") : Optional.empty();
  }
}
