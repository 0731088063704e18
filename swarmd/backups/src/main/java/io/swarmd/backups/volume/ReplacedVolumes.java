package io.swarmd.backups.volume;

import io.swarmd.api.Node;
import io.swarmd.api.v1.ReplacedData;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.data.Homes;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the volumes that restores leave behind, for {@link BackupLoop} and on its thread. */
final class ReplacedVolumes {

  private static final Logger log = LoggerFactory.getLogger(ReplacedVolumes.class);
  private static final Duration RETRY = Duration.ofHours(1);

  /** @param deleting false while the home is asked whether it has this data */
  private record Removal(VolumeClaim home, boolean deleting, AsyncCall<Boolean> call) {}

  private final BackupNodes nodes;
  private final Function<String, AsyncCall<Boolean>> newCall;
  private final Map<ReplacedData, Removal> removals = new HashMap<>();

  /** @param newCall creates a call that wakes the loop for a volume */
  ReplacedVolumes(BackupNodes nodes, Function<String, AsyncCall<Boolean>> newCall) {
    this.nodes = nodes;
    this.newCall = newCall;
  }

  /** Discards what is known before a run. Returns false while a deletion is in progress, which could hit restored files. */
  boolean pause(VolumeBackupState state) {
    state.getReplacedList().forEach(data ->
        removals.computeIfPresent(data, (_, removal) -> removal.deleting() && removal.call().isRunning() ? removal : null));
    return state.getReplacedList().stream().noneMatch(removals::containsKey);
  }

  /** Returns when the next one is due. */
  Optional<Instant> removeDue(VolumeBackupState.Builder state, StoreView view, Instant now) {
    List<ReplacedData> all = List.copyOf(state.getReplacedList());
    state.clearReplaced();
    for (ReplacedData data : all) {
      Optional<Node> node = view.get(Table.NODE, data.getNodeId());
      if (node.isEmpty() || isReclaimed(data, state.getVolume(), view)) {
        removals.remove(data);
      } else if (now.isBefore(WireTime.instant(data.getUntil()))) {
        state.addReplaced(data);
      } else {
        tryRemove(data, node.get(), BackedUpVolumes.claim(state.getVolume(), view), now).ifPresent(state::addReplaced);
      }
    }
    return state.getReplacedList().stream().map(data -> WireTime.instant(data.getUntil())).filter(now::isBefore)
        .min(Comparator.naturalOrder());
  }

  /** Whether to keep the data permanently: a user has made it a home, or has unpinned the home that replaced it. */
  private static boolean isReclaimed(ReplacedData data, String volume, StoreView view) {
    String home = BackedUpVolumes.claim(volume, view).getNodeId();
    boolean isHome = data.getVolume().equals(volume)
        ? Homes.on(data.getNodeId(), view).stream().anyMatch(other -> other.localName().equals(VolumeNames.local(volume)))
        : Homes.named(data.getVolume(), view).isPresent();
    return isHome || (home.isEmpty() && !data.getDisposable());
  }

  /** Empty once the data is gone. */
  private Optional<ReplacedData> tryRemove(ReplacedData data, Node node, VolumeClaim home, Instant now) {
    Removal removal = removals.get(data);
    if (removal != null && removal.call().isRunning()) {
      return Optional.of(data);
    }
    removals.remove(data);
    if (NodeFitness.down(node) || data.getAway()) {
      // A lost home node that returns may have newer data than the backup.
      return Optional.of(data.toBuilder().setAway(NodeFitness.down(node))
          .setUntil(WireTime.timestamp(now.plus(NodeFitness.down(node) ? RETRY : RestoreSteps.RETENTION))).build());
    }
    if (removal == null || !removal.home().equals(home)) {
      start(data, home, data.getDisposable(), now);
    } else if (!removal.call().result().orElseThrow().fold(yes -> yes, _ -> false)) {
      return Optional.of(data.toBuilder().setUntil(WireTime.timestamp(now.plus(RETRY))).build());
    } else if (removal.deleting()) {
      log.info("removed volume {} on node {}, left over from a restore", data.getVolume(), NodeName.of(node));
      return Optional.empty();
    } else {
      start(data, home, true, now);
    }
    return Optional.of(data);
  }

  private void start(ReplacedData data, VolumeClaim home, boolean deleting, Instant now) {
    Removal removal = new Removal(home, deleting, newCall.apply(VolumeNames.of(home)));
    removals.put(data, removal);
    removal.call().start(now, () -> deleting ? nodes.remove(data.getNodeId(), data.getVolume()) : isSound(home));
  }

  private CompletableFuture<Boolean> isSound(VolumeClaim home) {
    return nodes.find(home.getNodeId(), home.getName())
        .thenApply(copy -> copy.isPresent() && VolumeChecks.problem(home, copy).isEmpty());
  }
}
