package io.swarmd.simulation.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Mount;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.backups.volume.BackedUpVolumes;
import io.swarmd.backups.volume.VolumeBackupsService;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.service.Stack;
import io.swarmd.model.task.TaskStates;
import io.swarmd.simulation.check.Violations;
import io.swarmd.simulation.machine.MachineVolumes;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.simulation.storage.SimulatedVolumeBackups;
import io.swarmd.store.Table;
import io.swarmd.store.backup.VolumeRuns;
import io.swarmd.store.data.Homes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * One service with one kind of mount, deployed by one client. After each operation its tasks must see their last write, or wait
 * and say why. Every write gives a volume a number that no other has.
 */
final class DataTable implements Observer {

  private static final String PATH = "/var/lib/postgresql/data";
  private static final String NAME = "shop_db";

  enum Kind {
    NAMED_VOLUME, VOLUME_OF_EACH_SLOT, DIRECTORY, IMAGE_VOLUME, ANONYMOUS_MOUNT, STICKY_REPLICAS, STICKY_MOVE
  }

  enum Client {
    DOCKER_SERVICE, DOCKER_STACK,
    /** Names anonymous volumes, and creates the homes first. */
    SWARMCTL,
    /** Begins as that one, and continues on a manager from a new directory each time. */
    OTHER_CHECKOUT,
    /** Deploys from a new directory each time. */
    LAPTOP,
    /** Has left running tasks without homes. */
    RELEASE_0_7
  }

  enum Operation {
    UPDATE, ROLL_BACK, SCALE, CRASH, DRAIN, MOVE, MOVE_WITHOUT_TASK, LOSE_NODE, LOSE_LEADER, REMOVE_AND_DEPLOY,
    BACK_UP_AND_RESTORE, BACK_UP_AND_RESTORE_IN_DEPLOYS
  }

  private final Kind kind;
  private final Client client;
  private final SimulatedEnvironment environment;
  private final DataSwarm swarm;
  private final Commands commands;
  private final Checkouts checkouts;
  private final SimulatedVolumeBackups backups;
  private final Violations violations = new Violations();
  /** By slot. */
  private final Map<Long, Long> lastWrite = new HashMap<>();
  private final Map<Long, Set<String>> runningOn = new HashMap<>();
  private long writes;
  private int version;

  DataTable(long seed, Kind kind, Client client, Path directory) {
    this.kind = kind;
    this.client = client;
    this.environment = new SimulatedEnvironment(seed);
    this.swarm = new DataSwarm(environment, this);
    this.commands = new Commands(swarm, Set.of());
    this.checkouts = new Checkouts(environment, swarm, directory, client == Client.OTHER_CHECKOUT);
    this.backups = new SimulatedVolumeBackups(environment, new MachineVolumes(swarm::node), Duration.ofSeconds(2));
    swarm.cluster().managers().forEach(manager -> manager.setBackupNodes(backups, backups));
    DataSwarm.NODES.forEach(node -> swarm.disk(node).setImageVolumes(_ -> Optional.of(PATH)));
    swarm.cluster().start();
    advance(3);
    swarm.leader().store().orElseThrow().update(tx -> tx.create(Table.SECRET, TargetSecrets.secret(BackupLedger.TARGET)));
    deploy();
    requireRunning();
    if (client == Client.RELEASE_0_7) {
      dropHomes();
    }
  }

  private void dropHomes() {
    Set<String> before = runningTasks();
    swarm.leader().store().orElseThrow().update(tx -> {
      Homes.records(tx).forEach(home -> tx.delete(Table.RESOURCE, home.id()));
      return true;
    });
    swarm.loseLeader();
    advance(30);
    assertThat(runningTasks()).as("the tasks after the upgrade").isEqualTo(before);
  }

  private Set<String> runningTasks() {
    return DataSwarm.NODES.stream().flatMap(node -> swarm.node(node).machine().running().stream()).collect(Collectors.toSet());
  }

  private int replicas() {
    return kind == Kind.VOLUME_OF_EACH_SLOT || kind == Kind.STICKY_REPLICAS ? 2 : 1;
  }

  private void deploy() {
    if (client == Client.LAPTOP || (client == Client.OTHER_CHECKOUT && version > 0)) {
      checkouts.deploy(composeFile());
    } else {
      sendSpec(client == Client.SWARMCTL || client == Client.OTHER_CHECKOUT);
    }
  }

  private String composeFile() {
    String mount = switch (kind) {
      case NAMED_VOLUME, VOLUME_OF_EACH_SLOT, STICKY_REPLICAS, STICKY_MOVE -> "data:" + PATH;
      case DIRECTORY -> "./data:" + PATH;
      case ANONYMOUS_MOUNT -> PATH;
      case IMAGE_VOLUME -> "";
    };
    String labels = switch (kind) {
      case STICKY_REPLICAS -> Sticky.LABEL + "=true";
      case STICKY_MOVE -> Sticky.LABEL + "=move";
      default -> "";
    };
    String suffix = kind == Kind.VOLUME_OF_EACH_SLOT ? "-" + VolumeNames.SLOT_TEMPLATE : "";
    return """
        services:
          db:
            image: registry.example/postgres:17
            environment: [VERSION=%d]
            volumes: [%s]
            deploy: {replicas: %d, labels: [%s]}
        volumes: {data: {name: 'shop_data%s'}}
        """.formatted(++version, mount, replicas(), labels, suffix);
  }

  private void sendSpec(boolean bySwarmctl) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(NAME)
        .putAllLabels(client == Client.DOCKER_SERVICE ? Map.of() : Map.of(Stack.LABEL, "shop"));
    spec.getReplicatedBuilder().setReplicas(replicas());
    ContainerSpec.Builder container =
        spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/postgres:17").addEnv("VERSION=" + ++version);
    Mount.Builder mount = Mount.newBuilder().setType(Mount.Type.VOLUME).setTarget(PATH).setSource("shop_data");
    switch (kind) {
      case NAMED_VOLUME -> { }
      case VOLUME_OF_EACH_SLOT -> mount.setSource("shop_data-" + VolumeNames.SLOT_TEMPLATE);
      case DIRECTORY -> mount.setType(Mount.Type.BIND).setSource("/srv/shop/data");
      case IMAGE_VOLUME, ANONYMOUS_MOUNT -> mount.setSource(bySwarmctl ? SlotVolumes.template(NAME, PATH) : "");
      case STICKY_REPLICAS -> spec.getAnnotationsBuilder().putLabels(Sticky.LABEL, "true");
      case STICKY_MOVE -> spec.getAnnotationsBuilder().putLabels(Sticky.LABEL, "move");
    }
    if (kind != Kind.IMAGE_VOLUME || bySwarmctl) {
      container.addMounts(mount);
    }
    if (bySwarmctl && kind != Kind.STICKY_REPLICAS) {
      VolumeNames.of(spec.build()).forEach(name -> commands.createHomes(List.of(name)));
    }
    commands.deploy(spec);
  }

  void apply(Operation operation) {
    String node = runningOn.get(1L).iterator().next();
    switch (operation) {
      case UPDATE -> deploy();
      case ROLL_BACK -> {
        deploy();
        requireRunning();
        commands.rollBack(App.DATABASE);
      }
      case SCALE -> {
        scale(0);
        scale(replicas());
      }
      case CRASH -> {
        swarm.cluster().crash(swarm.node(node), true);
        swarm.repair();
      }
      case DRAIN -> drain(node);
      case MOVE -> move(node);
      case MOVE_WITHOUT_TASK -> {
        scale(0);
        move(node);
        scale(replicas());
      }
      case LOSE_NODE -> {
        swarm.cluster().crash(swarm.node(node), true);
        requireWaiting(node);
        swarm.repair();
      }
      case LOSE_LEADER -> {
        deploy();
        swarm.loseLeader();
      }
      case REMOVE_AND_DEPLOY -> {
        commands.remove(App.DATABASE);
        advance(10);
        deploy();
      }
      case BACK_UP_AND_RESTORE -> backUpAndRestore();
      case BACK_UP_AND_RESTORE_IN_DEPLOYS -> backUpAndRestoreInDeploys();
    }
    requireRunning();
  }

  private void scale(int replicas) {
    commands.update(App.DATABASE, spec -> spec.getReplicatedBuilder().setReplicas(replicas));
    await(() -> runningTasks().size() == replicas && wantedTasks().size() == replicas);
  }

  private void drain(String node) {
    commands.setAvailability(node, Availability.DRAIN);
    if (kind == Kind.STICKY_MOVE) {
      await(() -> Homes.on(node, swarm.view()).isEmpty());
      requireRunning();
    } else {
      requireWaiting(node);
    }
    commands.setAvailability(node, Availability.ACTIVE);
  }

  private void move(String node) {
    commands.drainAndMove(node);
    await(() -> Homes.on(node, swarm.view()).isEmpty());
    assertThat(Homes.on(node, swarm.view())).as("the homes on the drained node").isEmpty();
    commands.setAvailability(node, Availability.ACTIVE);
  }

  private void backUpAndRestore() {
    Home home = Homes.usesOf(swarm.services(App.DATABASE).getFirst(), swarm.view()).getFirst().home();
    VolumeBackupRequest request = VolumeBackupRequest.newBuilder().setVolume(home.name()).build();
    scale(0);
    assertThat(swarm.call(backupCalls()::backUpVolume, request)).as("the backup is accepted").isTrue();
    await(() -> BackedUpVolumes.state(home.name(), swarm.view()).filter(VolumeBackupState::hasRun).isEmpty());
    long saved = lastWrite.get(1L);
    scale(replicas());
    scale(0);
    assertThat(swarm.call(backupCalls()::restoreVolume, request)).as("the restore is accepted").isTrue();
    await(() -> BackedUpVolumes.state(home.name(), swarm.view()).filter(VolumeBackupState::hasRun).isEmpty());
    lastWrite.put(1L, saved);
    scale(replicas());
  }

  private void backUpAndRestoreInDeploys() {
    String name = Homes.usesOf(swarm.services(App.DATABASE).getFirst(), swarm.view()).getFirst().home().name();
    VolumeBackupRequest request = VolumeBackupRequest.newBuilder().setVolume(name).build();
    assertThat(swarm.call(backupCalls()::backUpVolume, request)).as("the backup is accepted").isTrue();
    deploy();
    await(() -> VolumeRuns.of(name, swarm.view()).isEmpty());
    requireRunning();
    long saved = backups.content(backups.snapshots(BackupLedger.TARGET).stream().filter(backup -> backup.getHost().equals(name))
        .toList().getLast());
    backups.onSuccess(call -> {
      if (call.getRun().getStep() == VolumeRun.Step.SWAP) {
        lastWrite.put(1L, saved);
      }
    });
    deploy();
    if (!swarm.call(backupCalls()::restoreVolume, request)) {
      requireRunning();
      assertThat(swarm.call(backupCalls()::restoreVolume, request)).as("the restore is accepted after the deploy").isTrue();
    }
    await(() -> VolumeRuns.of(name, swarm.view()).isEmpty());
    assertThat(BackedUpVolumes.state(name, swarm.view()).orElseThrow().getLastRestore())
        .extracting(VolumeRun::getStep, VolumeRun::getError).containsExactly(VolumeRun.Step.SWAP, "");
    backups.onSuccess(_ -> { });
  }

  private VolumeBackupsService backupCalls() {
    return swarm.leader().volumeBackups().orElseThrow();
  }

  private List<Task> wantedTasks() {
    return swarm.view().all(Table.TASK).stream().filter(task -> TaskStates.wanted(task) && !TaskStates.terminal(task)).toList();
  }

  private void requireRunning() {
    List<String> running = Collections.nCopies(replicas(), "RUNNING");
    await(() -> states().equals(running) && isAtRest());
    assertThat(states()).isEqualTo(running);
  }

  private List<String> states() {
    return wantedTasks().stream().map(task -> task.getStatus().getState() + task.getStatus().getErr()).toList();
  }

  private boolean isAtRest() {
    Service service = swarm.services(App.DATABASE).getFirst();
    return runningTasks().equals(wantedTasks().stream().map(Task::getId).collect(Collectors.toSet()))
        && wantedTasks().stream().allMatch(task -> task.getSpec().equals(service.getSpec().getTask()))
        && swarm.view().all(Table.NODE).stream().noneMatch(NodeFitness::down);
  }

  /** Waits for at most a minute. The caller checks the result. */
  private void await(BooleanSupplier condition) {
    advance(2);
    for (int second = 0; second < 60 && !condition.getAsBoolean(); second++) {
      advance(1);
    }
  }

  private void requireWaiting(String node) {
    await(() -> wantedTasks().stream().anyMatch(task -> task.getSlot() == 1 && !task.getStatus().getErr().isEmpty()));
    assertThat(wantedTasks()).filteredOn(task -> task.getSlot() == 1).singleElement()
        .satisfies(task -> assertThat(task.getStatus().getErr()).startsWith("waits for " + node + ", which has "));
  }

  private void advance(int seconds) {
    environment.runFor(Duration.ofSeconds(seconds));
    violations.throwIfAny();
  }

  @Override
  public void volumeWritten(Task task, String volume, String nodeId, long found, boolean starts) {
    Set<String> nodes = runningOn.computeIfAbsent(task.getSlot(), _ -> new HashSet<>());
    if (starts && !nodes.isEmpty()) {
      violations.add("slot " + task.getSlot() + " starts on " + nodeId + " while it runs on " + nodes);
    }
    if (found != lastWrite.getOrDefault(task.getSlot(), 0L)) {
      violations.add("slot " + task.getSlot() + " finds write " + found + " on " + nodeId + " instead of " + lastWrite);
    }
    nodes.clear();
    nodes.addAll(starts ? Set.of(nodeId) : Set.of());
    lastWrite.put(task.getSlot(), ++writes);
    swarm.disk(nodeId).put(volume, writes);
  }

  @Override
  public String toString() {
    return kind + " by " + client;
  }

  @Override
  public void violation(String description) {
    violations.add(description);
  }
}
