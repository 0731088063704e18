package io.swarmd.agent.docker.data;

import io.swarmd.model.backup.VolumeBackup;
import java.io.IOException;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Matches the volumes that a prune must skip: those with a home, and the copies that moves and restores keep. Blocks. */
public record KeptVolumes(VolumeMoves moves) implements Predicate<String> {

  private static final Pattern BEFORE_RESTORE = Pattern.compile(".+" + Pattern.quote(VolumeBackup.BEFORE) + "\\d{8}-[\\d-]+");

  @Override
  public boolean test(String name) {
    if (!moves.isOpen()) {
      return false;
    }
    try {
      return BEFORE_RESTORE.matcher(name).matches() || moves.records().find(name).isPresent()
          || moves.stamps().read(name).isPresent();
    } catch (IOException unreadableStamp) {
      return true;
    }
  }
}
