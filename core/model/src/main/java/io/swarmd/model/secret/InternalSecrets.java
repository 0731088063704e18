package io.swarmd.model.secret;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.swarmd.api.Secret;
import io.swarmd.model.record.UnreadableRecordException;
import java.util.Optional;

/**
 * Secrets that swarmd keeps for itself, each with one message as its data. Encryption, backups and redaction cover them, and no
 * list or event shows them. Their ids have the form {@code swarmd.KIND.NAME}; users cannot choose ids. Pure.
 */
public final class InternalSecrets {

  public static final String PREFIX = "swarmd.";

  private InternalSecrets() {}

  public static boolean is(Message object) {
    return object instanceof Secret secret && secret.getId().startsWith(PREFIX);
  }

  /** @param none the default instance, which is also the result if nothing is stored */
  @SuppressWarnings("unchecked")
  public static <T extends Message> T read(Optional<Secret> stored, T none) {
    try {
      return stored.isEmpty() ? none : (T) none.getParserForType().parseFrom(stored.get().getSpec().getData());
    } catch (InvalidProtocolBufferException malformed) {
      throw new UnreadableRecordException(stored.get().getId());
    }
  }

  /**
   * The secret to store, with the version of the one that it replaces. Its name is {@code swarmd-KIND/NAME}: no user's secret can
   * have a slash in its name.
   */
  public static Secret with(String id, Message content, Optional<Secret> stored) {
    Secret.Builder secret = stored.map(Secret::toBuilder).orElseGet(() -> Secret.newBuilder().setId(id).setInternal(true));
    secret.getSpecBuilder().setData(content.toByteString()).getAnnotationsBuilder()
        .setName(id.replaceFirst("[.]", "-").replaceFirst("[.]", "/"));
    return secret.build();
  }
}
