package io.swarmd.simulation.cluster;

import com.google.protobuf.ByteString;
import io.swarmd.api.Node;
import io.swarmd.api.RootCA;
import io.swarmd.api.RootRotation;
import io.swarmd.dispatcher.network.NeededItems;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.simulation.check.Checks;
import io.swarmd.simulation.check.CommitCheck;
import io.swarmd.simulation.check.Convergence;
import io.swarmd.simulation.check.ReceivedNetworks;
import io.swarmd.simulation.check.TaskStarts;
import io.swarmd.simulation.check.TunnelRules;
import io.swarmd.simulation.check.Violations;
import io.swarmd.simulation.check.VolumeUse;
import io.swarmd.simulation.machine.Hardware;
import io.swarmd.simulation.machine.RandomMachines;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.LogFaults;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three managers and some workers on random machines, with all checks enabled and additional faults. */
public final class CheckedCluster extends Cluster {

  private static final int MANAGERS = 3;
  private static final List<CertificateAuthority> NEXT_ROOTS = Stream.generate(
      () -> CertificateAuthority.create(Instant.parse("2025-01-01T00:00:00Z"))).limit(3).toList();

  private final Checks checks;
  private final RandomMachines machines;
  private final List<SimulatedWorker> removed = new ArrayList<>();
  private int nodesMade;
  private int rotations;

  public CheckedCluster(SimulatedEnvironment environment, int workerCount, LogFaults faults) {
    this(environment, workerCount, faults, new Checks(environment), new RandomMachines(environment.random()));
  }

  private CheckedCluster(
      SimulatedEnvironment environment, int workerCount, LogFaults faults, Checks checks, RandomMachines machines) {
    super(environment, MANAGERS, machines, faults, checks);
    this.checks = checks;
    this.machines = machines;
    for (int i = 0; i < workerCount; i++) {
      newWorker();
    }
  }

  private SimulatedWorker newWorker() {
    return addWorker("node-" + ++nodesMade);
  }

  /** Adds agents on the managers. Call this before the start. */
  public CheckedCluster withAgentsOfManagers() {
    places().forEach(this::addWorker);
    return this;
  }

  /** Starts an agent on a new machine; {@link #admit} accepts it. */
  public void join() {
    newWorker().start();
  }

  /** Creates unknown nodes through the leader, as the certificate authority does. */
  public void admit(SimulatedManager leader) {
    List<String> here = workers().stream().map(SimulatedWorker::nodeId).toList();
    leader.store().ifPresent(store -> store.update(tx -> {
      here.stream().filter(id -> tx.get(Table.NODE, id).isEmpty()).forEach(id -> tx.create(Table.NODE, node(id)));
      return null;
    }));
  }

  /** Registers a node that never connects. */
  public void joinWithoutConnecting(SimulatedManager leader) {
    String id = "away-" + ++nodesMade;
    leader.store().ifPresent(store -> store.update(tx -> tx.create(Table.NODE, node(id))));
  }

  /** Rotates the root through the control API. The new roots are cached, because creating them is slow. */
  public void rotateRoot(SimulatedManager leader) {
    CertificateAuthority next = NEXT_ROOTS.get(rotations++ % NEXT_ROOTS.size());
    ByteString certificate = ByteString.copyFrom(next.roots().bundle());
    leader.store().ifPresent(store -> store.update(tx -> {
      io.swarmd.api.Cluster.Builder cluster = tx.all(Table.CLUSTER).iterator().next().toBuilder();
      if (!cluster.getRootCa().getCaCert().equals(certificate)) {
        cluster.getRootCaBuilder().setRootRotation(RootRotation.newBuilder().setCaCert(certificate)
            .setCaKey(ByteString.copyFrom(next.keyPem())).setCrossSignedCaCert(certificate));
      }
      return tx.update(Table.CLUSTER, cluster.build());
    }));
  }

  @Override
  public void crash(SimulatedWorker worker, boolean power) {
    commits().cluster().left(worker.nodeId());
    super.crash(worker, power);
    if (power) {
      worker.changeHardware(machines.restarted(worker.nodeId(), worker.machine().describe().join()));
    }
  }

  /** Describes what differs from the desired state. Requires a leader. */
  public Optional<String> missing() {
    StoreView view = leader().flatMap(SimulatedManager::store).orElseThrow().view();
    Map<String, Set<String>> running = new TreeMap<>();
    workers().forEach(worker -> running.put(worker.nodeId(), worker.machine().running()));
    return new Convergence(view, commits().claims()).missing(running).or(() -> outdatedNetworks(view))
        .or(() -> untrusted(view)).or(() -> unpairedEngines(view)).or(() -> TunnelRules.missing(view))
        .or(() -> VolumeUse.misplaced(view, disks().attached()));
  }

  /** Describes machines whose network state is not exactly what they need. */
  private Optional<String> outdatedNetworks(StoreView view) {
    NeededItems needed = new NeededItems(view);
    return workers().stream().filter(worker -> !networks(worker).items().equals(needed.of(worker.nodeId())))
        .map(worker -> worker.nodeId() + " knows of networks " + networks(worker).items() + " and not "
            + needed.of(worker.nodeId())).findFirst();
  }

  /** Describes an unfinished root rotation, or nodes without a certificate of the root they trust. */
  private Optional<String> untrusted(StoreView view) {
    RootCA root = view.all(Table.CLUSTER).iterator().next().getRootCa();
    return root.hasRootRotation() ? Optional.of("the root is still rotated")
        : workers().stream().map(SimulatedWorker::certificate).filter(certificate -> !certificate.usesRoot(root.getCaCert()))
            .map(certificate -> "a node has another root: " + certificate.tlsInfo()).findFirst();
  }

  /** Checks that a Docker Engine on the same machine as a {@code swarmd} node is recognized. */
  private static Optional<String> unpairedEngines(StoreView view) {
    Map<String, List<Node>> machines =
        view.all(Table.NODE).stream().collect(Collectors.groupingBy(node -> node.getDescription().getHostname()));
    return machines.values().stream().flatMap(here -> {
      Map<Boolean, List<Node>> byKind =
          here.stream().collect(Collectors.partitioningBy(node -> NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE));
      boolean pair = byKind.get(true).size() == 1 && byKind.get(false).size() == 1;
      String beside = pair ? byKind.get(false).getFirst().getId() : "";
      return byKind.get(true).stream().filter(engine -> !engine.getSwarmdBeside().equals(beside))
          .map(engine -> engine.getId() + " is beside '" + beside + "' and not '" + engine.getSwarmdBeside() + "'");
    }).findFirst();
  }

  /**
   * Removes the worker from the cluster.
   *
   * @param immediately whether it stops at once or keeps running for a while
   */
  public void remove(SimulatedWorker worker, boolean immediately) {
    workers().remove(worker);
    commits().cluster().left(worker.nodeId());
    if (immediately) {
      crash(worker, true);
    } else {
      worker.markRemoved();
      removed.add(worker);
    }
  }

  /** Stops all removed workers. */
  public void stopRemoved() {
    removed.forEach(worker -> crash(worker, true));
    removed.clear();
  }

  /** Gives the worker's machine other hardware and the newest release. */
  public void changeHardware(SimulatedWorker worker, Hardware hardware) {
    worker.changeHardware(machines.upgraded(worker.nodeId(), hardware));
  }

  /** Changes the wall clock of one manager or worker. */
  public void shiftClock(int which, Duration by) {
    if (which < managers().size()) {
      managers().get(which).shiftClock(by);
    } else {
      workers().get(which - managers().size()).shiftClock(by);
    }
  }

  public Violations violations() {
    return checks.violations();
  }

  public CommitCheck commits() {
    return checks.commits();
  }

  public TaskStarts ledger() {
    return checks.ledger();
  }

  /** The network state that the worker's machine has received. */
  public ReceivedNetworks networks(SimulatedWorker worker) {
    return checks.networks(worker.nodeId());
  }
}
