package io.swarmd.agent.docker.data;

import io.swarmd.model.backup.VolumeBackup;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Matches the volumes that a prune must skip: those with a home, and the copies that moves and restores keep. Blocks. */
public record KeptVolumes(VolumeMoves moves) implements Predicate<String> {

  private static final Pattern BEFORE_RESTORE = Pattern.compile(".+" + Pattern.quote(VolumeBackup.BEFORE) + "\\d{8}-[\\d-]+");

  @Override
  public boolean test(String name) {
    return moves.isOpen() && (BEFORE_RESTORE.matcher(name).matches() || moves.records().find(name).isPresent()
        || moves.anonymous().orElseThrow().isKept(name));
  }
}
