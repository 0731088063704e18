package io.swarmd.swarmctl.provision;

import com.google.protobuf.Struct;
import io.swarmd.api.v1.LostNodesRequest;
import io.swarmd.swarmctl.backup.RecoveryKeys;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Retry;
import io.swarmd.swarmctl.connection.DockerContext;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Starts the first manager from the swarm's backup in a target.
 *
 * @param isOpen the tasks of a drill may reach other systems
 * @param at empty for the latest
 */
record SwarmRestorer(Machines machines, RecoveryKeys keys, Founding founding, boolean isOpen,
    Optional<Instant> at) implements Setup.Founder {

  /** As in restore.sh. */
  private static final String FILE = "/var/cache/swarmctl-restore.backup";

  /** @param host differs between swarms */
  record Backup(String id, String host, Instant time) {}

  @Override
  public Replies init(MachinePlan machine, String addressFields) {
    RemoteShell shell = machines.shell(machine.facts());
    shell.call("use_repository", keys.resticValues());
    machines.report(machine.facts().target(), "reading " + keys.repository());
    List<Backup> candidates = newestOfEachSwarm(shell.call("list_swarm_backups").text("snapshots"), at);
    if (candidates.isEmpty()) {
      throw new CommandException(keys.repository() + " has no backup of a swarm" + at.map(time -> " up to " + time).orElse(""));
    }
    String request = "{%s, \"SwarmdRestore\": {\"File\": \"%s\", \"Key\": \"%s\", \"Drill\": %s, \"Open\": %s}}"
        .formatted(addressFields, FILE, keys.restoreKey(), founding == Founding.DRILL, isOpen);
    List<Replies> refusals = new ArrayList<>();
    // Swarms may share a target. The key opens the backups of only one.
    for (Backup backup : candidates) {
      machines.report(machine.facts().target(), "restoring the swarm from its backup of " + backup.time());
      Replies replies = shell.call("restore_swarm", founding.word(), backup.id(), request);
      if (!replies.has("refusal")) {
        return replies;
      }
      refusals.add(replies);
    }
    return refusals.getFirst();
  }

  /** The checks of the new nodes would try to reach the lost ones. */
  @Override
  public void prepareSwarm(Invocation manager) {
    Retry.call(manager, () -> manager.stackBackups().replaceLostNodes(LostNodesRequest.getDefaultInstance()));
  }

  /**
   * The newest first.
   *
   * @param json an object whose only member is restic's list
   */
  static List<Backup> newestOfEachSwarm(String json, Optional<Instant> at) {
    Map<String, Backup> byHost = new LinkedHashMap<>();
    Replies.json(json).orElseThrow(() -> new CommandException("restic's list of backups cannot be read")).getFieldsMap().values()
        .stream().flatMap(list -> list.getListValue().getValuesList().stream()).map(value -> backup(value.getStructValue()))
        .sorted(Comparator.comparing(Backup::time).reversed())
        .map(backup -> new Backup(backup.id(), backup.host(), backup.time().truncatedTo(ChronoUnit.SECONDS)))
        .filter(backup -> !backup.time().isAfter(at.orElse(Instant.MAX)))
        .forEach(backup -> byHost.putIfAbsent(backup.host(), backup));
    return List.copyOf(byHost.values());
  }

  private static Backup backup(Struct snapshot) {
    return new Backup(DockerContext.text(snapshot, "id"), DockerContext.text(snapshot, "hostname"),
        OffsetDateTime.parse(DockerContext.text(snapshot, "time")).toInstant());
  }
}
