package io.swarmd.simulation.check;

import io.swarmd.api.EncryptionKey;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.store.Store;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Checks the invariants of the cluster at all times. */
public final class Checks implements Observer {

  private final Violations violations = new Violations();
  private final WriteAttribution writers = new WriteAttribution();
  private final TaskStarts ledger = new TaskStarts(violations);
  private final Map<String, ReceivedNetworks> networks = new TreeMap<>();
  private final CommitCheck commits;
  private final VolumeUsers volumes;
  private Optional<RunningCopies> copies = Optional.empty();

  public Checks(SimulatedEnvironment environment) {
    commits = new CommitCheck(environment.newLoop("commit-check"), writers, violations, new Trace(environment));
    volumes = new VolumeUsers(violations, commits::latest);
  }

  /** Only for runs that remove no running node: a removal frees the addresses and slots of its tasks. */
  public Checks withRunningCopies() {
    copies = Optional.of(new RunningCopies(violations));
    return this;
  }

  @Override
  public void managerStarted(Store store) {
    commits.watch(store);
  }

  @Override
  public Store storeOf(String part, Store store) {
    return new WatchedStore(store, part, writers);
  }

  @Override
  public void taskStarts(Task task, String nodeId) {
    ledger.started(task.getId(), nodeId);
    volumes.started(task, nodeId);
    copies.ifPresent(running -> running.started(task));
  }

  @Override
  public void taskRestarts(Task task, String nodeId) {
    ledger.restarted(task, nodeId, commits.latest().flatMap(view -> view.get(Table.TASK, task.getId())));
    copies.ifPresent(running -> running.started(task));
  }

  @Override
  public void taskEnds(Task task, String nodeId) {
    volumes.ended(task);
    copies.ifPresent(running -> running.ended(task));
  }

  @Override
  public void stickyTaskRuns(Task task, String nodeId, boolean starts) {
    commits.sticky().ran(task, nodeId, starts);
  }

  @Override
  public void volumeWritten(Task task, String volume, String nodeId, long found, boolean starts) {
    commits.sticky().volumeWritten(task, volume, nodeId, found, starts);
  }

  @Override
  public void agentStarted(String nodeId) {
    networks(nodeId).agentStarted();
  }

  @Override
  public void networksReceived(String nodeId, NetworksMessage message) {
    networks(nodeId).receive(message);
  }

  @Override
  public void keysReceived(String nodeId, List<EncryptionKey> keys) {
    commits.cluster().keysReceived(nodeId, keys);
  }

  @Override
  public void violation(String what) {
    violations.add(what);
  }

  /** The network state that the machine has received. */
  public ReceivedNetworks networks(String nodeId) {
    return networks.computeIfAbsent(nodeId, id -> new ReceivedNetworks(id, violations));
  }

  public Violations violations() {
    return violations;
  }

  public CommitCheck commits() {
    return commits;
  }

  public TaskStarts ledger() {
    return ledger;
  }
}
