package io.swarmd.simulation.storage;

import io.swarmd.api.v1.KeptBackup;
import io.swarmd.api.v1.KeptBackups;
import io.swarmd.backups.swarm.BackupKeepers;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.backup.SwarmBackupRecord;
import io.swarmd.model.time.WireTime;
import io.swarmd.simulation.network.Network;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** The swarm backups on managers and in targets, by location name. A backup takes time. */
public final class SimulatedBackups {

  private static final Duration BACKUP_DURATION = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Environment environment;
  private final EventLoop loop;
  private final Network network;
  private final Map<String, List<KeptBackup>> locations = new TreeMap<>();
  private final Set<String> failing = new TreeSet<>();
  private boolean enabled;

  public SimulatedBackups(Environment environment, Network network) {
    this.environment = environment;
    this.loop = environment.newLoop("backups");
    this.network = network;
  }

  /** All backups ever stored in a location. */
  public List<KeptBackup> in(String location) {
    return locations.computeIfAbsent(location, _ -> new ArrayList<>());
  }

  /** The mutable set of locations where backups fail. */
  public Set<String> failing() {
    return failing;
  }

  /** The leader's client for the managers. */
  public BackupKeepers from(String leader) {
    if (!enabled) {
      return BackupKeepers.NONE;
    }
    return (manager, target) -> {
      CompletableFuture<KeptBackups> answer =
          network.call(leader, manager.nodeId(), () -> keep(target.isEmpty() ? manager.nodeId() : target));
      loop.schedule(TIMEOUT, () -> answer.completeExceptionally(new IllegalStateException("the manager does not answer")));
      return answer;
    };
  }

  private CompletableFuture<KeptBackups> keep(String location) {
    CompletableFuture<KeptBackups> answer = new CompletableFuture<>();
    loop.schedule(BACKUP_DURATION, () -> {
      List<KeptBackup> all = in(location);
      if (failing.contains(location)) {
        answer.completeExceptionally(new IllegalStateException("no space left"));
        return;
      }
      all.add(KeptBackup.newBuilder().setName("backup-" + all.size()).setTakenAt(WireTime.timestamp(environment.now())).build());
      answer.complete(KeptBackups.newBuilder()
          .addAllBackups(all.subList(Math.max(0, all.size() - SwarmBackupRecord.RETAINED_BACKUPS), all.size())).build());
    });
    return answer;
  }

  /** Call this before managers start. Backups are off by default, so that tests can check that an idle swarm writes nothing. */
  public void enable() {
    enabled = true;
  }
}
