package io.swarmd.swarmctl.backup;

import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What restores a swarm: the output of {@code cluster backup-keys}, of any release.
 *
 * @param target empty if the file does not name it
 * @param resticValues the repository, its password, the access key, the secret key and the region
 */
public record RecoveryKeys(String target, String restoreKey, List<String> resticValues) {

  public static final Flag TARGET = Flag.text("--target", "the target to restore from, if the key file has several");

  private static final String SUBJECT = "key file";

  public static RecoveryKeys read(Invocation in, String file) {
    KeysFile.Keys keys = KeysFile.read(in, file, SUBJECT, in.text(TARGET.name()), "choose one with " + TARGET.name());
    Map<String, String> values = new HashMap<>(keys.variables());
    values.computeIfAbsent(KeysFile.REGION, _ -> values.get(KeysFile.OTHER_REGION));
    for (String required : List.of(KeysFile.RESTORE_KEY, KeysFile.REPOSITORY, KeysFile.PASSWORD)) {
      if (values.getOrDefault(required, "").isEmpty()) {
        throw new CommandException(SUBJECT + ": " + file + " has no " + required
            + ": use the output of \"swarmctl cluster backup-keys\"");
      }
    }
    if (!values.get(KeysFile.RESTORE_KEY).matches("SWMKEY-1-[A-Za-z0-9+/]{43}")) {
      throw new CommandException(SUBJECT + ": " + KeysFile.RESTORE_KEY + " must be SWMKEY-1- and 43 characters");
    }
    return new RecoveryKeys(keys.target(), values.get(KeysFile.RESTORE_KEY),
        Stream.of(KeysFile.REPOSITORY, KeysFile.PASSWORD, KeysFile.ACCESS_KEY, KeysFile.SECRET_KEY, KeysFile.REGION)
            .map(name -> values.getOrDefault(name, "")).toList());
  }

  public String repository() {
    return resticValues.getFirst();
  }

  @Override
  public String toString() {
    return "the keys of " + repository();
  }
}
