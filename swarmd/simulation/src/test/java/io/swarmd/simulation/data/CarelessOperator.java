package io.swarmd.simulation.data;

import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfig;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.backups.volume.VolumeBackupsService;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.backup.RestoredRecords;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.data.Home;
import io.swarmd.model.task.TaskStates;
import io.swarmd.simulation.check.Violations;
import io.swarmd.simulation.machine.SlotData;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** One seeded sequence of commands and faults. */
final class CarelessOperator {
  private static final int STEPS = 30;
  private static final int SETTLE_SECONDS = 90;

  private enum Action {
    DEPLOY, RENAME, REMOVE, SCALE, START_FIRST, ROLL_BACK, PRUNE, WIPE, DRAIN, MOVE, ACTIVATE, SET_HOME, RESOLVE, BACK_UP,
    BACK_UP_STAGING, RESTORE, UNDO, CANCEL, ACCEPT, BACK_UP_SWARM, RESTORE_SWARM, LOSE_NODE, LOSE_LEADER, REPAIR
  }

  /** Those that get the swarm going again come more often. */
  private static final List<Action> ACTIONS = Stream.concat(Stream.of(Action.values()), Stream.of(Action.DEPLOY, Action.DEPLOY,
      Action.REPAIR, Action.REPAIR, Action.ACTIVATE, Action.BACK_UP, Action.BACK_UP, Action.MOVE, Action.RESTORE)).toList();

  private record SwarmBackup(StoreView state, Map<App, DataLedger.Choice> choices) {}

  private final RandomGenerator random;
  private final SimulatedEnvironment environment;
  private final Set<Protection> disabled;
  private final Violations violations = new Violations();
  private final DataLedger data;
  private final DataSwarm swarm;
  private final BackupLedger backups;
  private final Commands commands;
  private final List<SwarmBackup> swarmBackups = new ArrayList<>();
  private final Set<String> swaps = new HashSet<>();
  private final List<String> history = new ArrayList<>();
  /** Those that may rightly wait although their home has the latest data. */
  private final Set<App> doubtful = EnumSet.noneOf(App.class);
  private boolean settling;

  CarelessOperator(long seed, Set<Protection> disabled) {
    this.random = new SplittableRandom(seed);
    this.environment = new SimulatedEnvironment(seed);
    this.disabled = disabled;
    this.data = new DataLedger(environment, this::disk, violations);
    this.swarm = new DataSwarm(environment, data);
    this.backups = new BackupLedger(environment, swarm, disabled, this::afterStep);
    this.commands = new Commands(swarm, disabled);
  }

  private SlotData disk(String node) {
    return swarm.disk(node);
  }

  /** @throws AssertionError with the history */
  void run() {
    try {
      start();
      for (int step = 0; step < STEPS; step++) {
        App app = random.nextBoolean() ? App.DATABASE : any(List.of(App.values()));
        act(any(ACTIONS), app, random.nextBoolean() ? homeOf(app) : any(DataSwarm.NODES));
        advance(Duration.ofMillis(random.nextInt(any(List.of(200, 3_000, 15_000, 40_000)))));
      }
      settle();
    } catch (AssertionError failure) {
      throw new AssertionError(failure.getMessage() + " after " + history, failure);
    }
  }

  private void start() {
    if (disabled.contains(Protection.IDENTITY)) {
      swarm.cluster().workers()
          .forEach(node -> node.machine().filterClaims(task -> task.toBuilder().clearVolumeClaims().build()));
    }
    swarm.cluster().start();
    advance(Duration.ofSeconds(3));
    swarm.leader().store().orElseThrow().update(tx -> tx.create(Table.SECRET, TargetSecrets.secret(BackupLedger.TARGET)));
    commands.createHomes();
    Stream.of(App.values()).forEach(app -> commands.deploy(app.spec(true)));
    advance(Duration.ofSeconds(1 + random.nextInt(5)));
    act(Action.BACK_UP_SWARM, App.DATABASE, "");
  }

  private String homeOf(App app) {
    return Homes.named(app.volume(), swarm.view()).filter(home -> !home.isForgotten()).map(Home::nodeId)
        .orElse(DataSwarm.NODES.getFirst());
  }

  private void act(Action action, App app, String node) {
    history.add(environment.now().toString().substring("2000-01-01T00:".length()) + " " + action + " " + app + " " + node);
    VolumeBackupsService api = swarm.leader().volumeBackups().orElseThrow();
    VolumeBackupRequest request = VolumeBackupRequest.newBuilder().setVolume(App.DATABASE.volume()).build();
    switch (action) {
      case DEPLOY -> Stream.of(App.values()).forEach(each -> commands.deploy(newVersion(each)));
      case RENAME -> rename();
      case REMOVE -> Stream.of(App.DATABASE, App.SEARCH).forEach(commands::remove);
      case SCALE -> commands.update(app,
          spec -> spec.getReplicatedBuilder().setReplicas(random.nextInt(app == App.DATABASE ? 3 : 2)));
      case START_FIRST -> commands.deploy(
          newVersion(App.DATABASE).setUpdate(UpdateConfig.newBuilder().setOrder(UpdateConfig.UpdateOrder.START_FIRST)));
      case ROLL_BACK -> commands.rollBack(app);
      case PRUNE -> prune(node);
      case WIPE -> DataSwarm.NODES.stream().filter(each -> runsOnLatest(app, each)).forEach(each -> data.wipe(app, each));
      case DRAIN -> commands.setAvailability(node, Availability.DRAIN);
      case MOVE -> commands.drainAndMove(node);
      case ACTIVATE -> DataSwarm.NODES.forEach(each -> commands.setAvailability(each, Availability.ACTIVE));
      case SET_HOME -> choose(app, random.nextBoolean() ? node : "");
      case RESOLVE -> Stream.of(App.values()).filter(each -> !isRunning(each)).forEach(this::resolve);
      case BACK_UP -> swarm.call(api::backUpVolume, request);
      case BACK_UP_STAGING -> backups.backUpStaging();
      case RESTORE -> swarm.call(api::restoreVolume, request.toBuilder().setNodeId(node).setSnapshot(anySnapshot()).build());
      case UNDO -> swarm.call(api::undoVolumeRestore, request);
      case CANCEL -> swarm.call(api::cancelVolumeRun, request);
      case ACCEPT -> {
        if (swarm.call(api::acceptVolumeBackups, request)) {
          backups.acceptShrinking();
        }
      }
      case BACK_UP_SWARM -> swarmBackups.add(new SwarmBackup(swarm.view(), data.openChoices()));
      case RESTORE_SWARM -> restoreSwarm(any(swarmBackups));
      case LOSE_NODE -> lose(node);
      case LOSE_LEADER -> swarm.loseLeader();
      case REPAIR -> swarm.repair();
    }
  }

  private ServiceSpec.Builder newVersion(App app) {
    ServiceSpec.Builder spec = app.spec(random.nextBoolean());
    spec.getTaskBuilder().getContainerBuilder().addEnv("VERSION=" + random.nextInt(2));
    return spec;
  }

  private void rename() {
    if (random.nextBoolean()) {
      commands.remove(App.DATABASE);
    }
    ServiceSpec.Builder spec = newVersion(App.DATABASE);
    spec.getAnnotationsBuilder().setName(any(List.of("shop_db", "shop_postgres", "shop_orders")));
    commands.deploy(spec);
  }

  /** On the Engine's own socket, where nothing protects them. Sometimes a container recreates them. */
  private void prune(String node) {
    boolean recreates = random.nextInt(3) == 0;
    for (String volume : disk(node).all().keySet()) {
      if (!swarm.node(node).machine().uses(volume)) {
        disk(node).remove(volume);
        if (recreates) {
          disk(node).put(volume, 0);
        }
        Stream.of(App.values()).filter(app -> app.volume().equals(volume)).forEach(doubtful::add);
      }
    }
  }

  /** Empty for the latest. */
  private String anySnapshot() {
    List<BackupSnapshot> all = backups.steps().snapshots(BackupLedger.TARGET);
    return all.isEmpty() || random.nextBoolean() ? "" : any(all).getId();
  }

  private void choose(App app, String node) {
    data.choose(app, node, () -> commands.setHome(app, node));
  }

  private void resolve(App app) {
    choose(app, data.nodeWithLatest(app).orElse(""));
  }

  private void restoreSwarm(SwarmBackup backup) {
    doubtful.addAll(List.of(App.values()));
    data.swarmRestored(backup.choices());
    swarm.restore(backup.state(), disabled.contains(Protection.VERIFICATION) ? UnaryOperator.identity() : RestoredRecords::of);
  }

  private void lose(String node) {
    if (random.nextInt(3) == 0) {
      swarm.cutOff(node);
    } else if (swarm.node(node).isRunning()) {
      swarm.cluster().crash(swarm.node(node), random.nextBoolean());
      backups.steps().crash(node);
    }
  }

  /** The node is sometimes lost at the worst time: after a step has taken effect, and before the leader knows. */
  private void afterStep(VolumeRun run) {
    boolean isSwap = run.getStep() == VolumeRun.Step.SWAP;
    if (isSwap) {
      if (!swaps.add(run.getId())) {
        violations.add("a restore was repeated");
      }
      data.swapped(run.getId(), disk(run.getNodeId()).all().get(App.DATABASE.volume()));
    }
    if (!settling && random.nextInt(isSwap ? 3 : 15) == 0) {
      history.add(run.getNodeId() + " lost in " + run.getStep());
      lose(run.getNodeId());
    }
  }

  /** Each application must run again: by itself if nothing happened to its data, and otherwise after one command. */
  private void settle() {
    settling = true;
    swarm.repair();
    advance(Duration.ofSeconds(30));
    act(Action.ACTIVATE, App.DATABASE, "");
    commands.remove(App.DATABASE);
    for (App app : App.values()) {
      ServiceSpec.Builder spec = app.spec(true);
      spec.getTaskBuilder().setForceUpdate(1);
      commands.deploy(spec);
    }
    advance(Duration.ofSeconds(5));
    for (App app : App.values()) {
      if (!starts(app) && doubtful.contains(app)) {
        resolve(app);
      }
      if (!starts(app)) {
        throw new AssertionError(app + " does not start: " + swarm.view().all(Table.TASK).stream()
            .filter(task -> App.of(task.getSpec()) == app && !TaskStates.terminal(task))
            .map(task -> task.getNodeId() + " " + task.getStatus().getState() + " " + task.getStatus().getErr()).toList());
      }
    }
  }

  private boolean starts(App app) {
    for (int second = 0; second < SETTLE_SECONDS && !isRunning(app); second++) {
      advance(Duration.ofSeconds(1));
    }
    return isRunning(app);
  }

  private boolean isRunning(App app) {
    return DataSwarm.NODES.stream().anyMatch(node -> runsOnLatest(app, node));
  }

  private boolean runsOnLatest(App app, String node) {
    return swarm.node(node).machine().uses(app.volume()) && data.hasLatest(app, node);
  }

  private void advance(Duration time) {
    environment.runFor(time);
    violations.throwIfAny();
    backups.check();
  }

  private <T> T any(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
