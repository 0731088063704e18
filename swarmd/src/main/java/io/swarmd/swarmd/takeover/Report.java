package io.swarmd.swarmd.takeover;

import com.google.protobuf.Message;
import io.swarmd.api.Config;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.Volume;
import io.swarmd.identity.lock.KeyLock;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.model.engine.PluginRuntime;
import io.swarmd.model.network.NetworkDrivers;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.volume.DriverName;
import io.swarmd.store.ReplicatedLog.Stored;
import io.swarmd.takeover.EngineSwarm;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The messages for an administrator about a swarm that is taken over. Pure. */
record Report(Path directory, EngineSwarm swarm) {

  private static final String PREDEFINED = "com.docker.swarm.predefined";

  /** The content of the swarm, then the differences after the take-over. */
  List<String> findings() {
    return Stream.of(Stream.of(directory + " holds the swarm " + swarm.cluster().getId() + ":"),
        contents().map(line -> "  " + line), Stream.of("What will differ:"), differences().map(line -> "  " + line))
        .flatMap(lines -> lines).toList();
  }

  private Stream<String> contents() {
    List<Node> nodes = all(Node.class);
    long managers = nodes.stream().filter(node -> node.getRole() == NodeRole.MANAGER).count();
    long running = all(Task.class).stream().filter(Report::runs).count();
    long networks = all(Network.class).stream().map(network -> network.getSpec().getAnnotations())
        .filter(annotations -> !annotations.containsLabels(PREDEFINED)).count();
    return Stream.of(
        count(managers, "manager") + ", " + count(nodes.size() - managers, "worker"),
        count(all(Service.class).size(), "service") + " with " + count(running, "running task"),
        count(networks, "network") + ", " + count(all(Secret.class).size(), "secret") + ", "
            + count(all(Config.class).size(), "config")
            + (all(Volume.class).isEmpty() ? "" : ", " + count(all(Volume.class).size(), "cluster volume")),
        isLocked() ? "locked" : "not locked",
        log());
  }

  private String log() {
    List<String> faults = new ArrayList<>();
    if (swarm.state().running().isPresent()) {
      faults.add("its Engine runs, and the latest changes may be missing here");
    }
    if (swarm.state().unfinished()) {
      faults.add("the last change was only partly written, and is left out");
    }
    if (swarm.state().uncommitted() > 0) {
      faults.add("the last " + count(swarm.state().uncommitted(), "change") + " may not have been accepted, and are left out");
    }
    return "the manager's log is undamaged" + faults.stream().map(fault -> "; " + fault).collect(Collectors.joining());
  }

  private Stream<String> differences() {
    List<String> lines = new ArrayList<>();
    lines.add("swarmd manages the swarm, as a node that takes no tasks; Docker Engines are workers");
    long here = all(Task.class).stream().filter(Report::runs)
        .filter(task -> task.getNodeId().equals(swarm.self().nodeId())).count();
    if (here > 0) {
      lines.add(count(here, "task") + " on this machine will stop with its Engine and restart elsewhere: to move them first, "
          + "drain it with 'docker node update --availability drain " + swarm.self().nodeId() + "'");
    }
    if (isLocked()) {
      lines.add("the swarm stays locked, with the same key: swarmd needs --unlock-key at each start");
    }
    List<Volume> volumes = all(Volume.class);
    if (!volumes.isEmpty()) {
      lines.add("swarmd creates, attaches and deletes cluster volumes only through drivers on nodes that run swarmd, such as "
          + "this machine: install there " + volumes.stream()
          .map(volume -> DriverName.plain(volume.getSpec().getDriver().getName()))
              .distinct().sorted().collect(Collectors.joining(", ")));
    }
    String unknown = all(Service.class).stream().map(Service::getSpec)
        .filter(spec -> spec.getTask().hasGeneric() && !PluginRuntime.isUsedBy(spec.getTask()))
        .map(spec -> spec.getAnnotations().getName()).collect(Collectors.joining(", "));
    if (!unknown.isEmpty()) {
      lines.add("services with a runtime other than container or plugin are kept, but no node can run them: " + unknown);
    }
    String global = all(Network.class).stream().filter(NetworkDrivers::hasGlobalDriver)
        .map(network -> network.getSpec().getAnnotations().getName()).collect(Collectors.joining(", "));
    if (!global.isEmpty()) {
      lines.add("no new task can start in networks whose third-party driver has global scope: first move their services to "
          + "overlay networks: " + global);
    }
    return lines.stream();
  }

  /** The next steps after a dry run. */
  List<String> stepsAfterDryRun() {
    List<String> lines = new ArrayList<>(List.of("Nothing was changed. To take the swarm over:"));
    if (!swarm.others().isEmpty()) {
      lines.add("  demote the other managers, one at a time: docker node demote "
          + swarm.others().stream().map(KnownManager::nodeId).collect(Collectors.joining(" ")));
    }
    if (!swarm.stillManagers().isEmpty()) {
      lines.add("  wait half a minute and check again: managers that were demoted are not yet workers: "
          + names(swarm.stillManagers()));
    }
    swarm.state().running().ifPresent(engine -> lines.add("  stop this Engine: " + engine.stop()));
    lines.add("  start swarmd with --take-over " + directory + " --listen-remote-api " + swarm.self().address());
    return lines;
  }

  /** The next steps while the manager starts. */
  List<String> stepsAfterStart() {
    return List.of("Before the Docker Engine that has this directory starts again, move the directory away, or that Engine "
        + "manages the old swarm again:", "  mv " + directory + " " + directory + ".before");
  }

  /** The nodes' names, as administrators know them. */
  static String names(List<Node> nodes) {
    return nodes.stream().map(node -> node.hasDescription() ? node.getDescription().getHostname() : node.getId())
        .collect(Collectors.joining(", "));
  }

  private boolean isLocked() {
    return KeyLock.of(swarm.cluster()).key().isPresent();
  }

  private static boolean runs(Task task) {
    return TaskStates.wanted(task) && task.getStatus().getState() == TaskState.RUNNING;
  }

  private <T extends Message> List<T> all(Class<T> kind) {
    return swarm.objects().stream().map(Stored::object).filter(kind::isInstance).map(kind::cast).toList();
  }

  private static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }
}
