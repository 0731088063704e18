package io.swarmd.controlapi.data;

import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.node.Nodes;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Replica;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.data.Homes;
import java.util.List;
import java.util.Optional;

/**
 * Sets or clears homes on a user's request. Nothing is copied.
 *
 * @param node empty to clear them
 */
record HomeChange(Transaction tx, Optional<Node> node) {

  private String nodeId() {
    return node.map(Node::getId).orElse("");
  }

  void ofReplica(Service service, long slot) {
    Replica replica = new Replica(Table.SERVICE.objectName(service), slot);
    List<Home> homes =
        Homes.usesOf(service, tx).stream().filter(use -> use.slot() == slot).map(Homes.Use::home).distinct().toList();
    if (homes.stream().allMatch(Home::isForgotten)) {
      throw Refusal.failedPrecondition(replica + " is not pinned to a node");
    }
    homes.forEach(home -> ofName(home.name(), true));
  }

  void ofName(String name, boolean acceptData) {
    Optional<Home> home = Homes.named(name, tx);
    if (home.isEmpty() && (node.isEmpty() || Replica.in(name).isPresent())) {
      throw Refusal.failedPrecondition(VolumeNames.describe(name) + " has no home");
    }
    if (home.isEmpty()) {
      removeOwnHomes(name);
    }
    VolumeUses uses = new VolumeUses(tx);
    Optional<Resource> stored = tx.get(Table.RESOURCE, Home.id(name));
    Home undecided = Home.undecided(name).withToCreate(true);
    Home updated = home.filter(old -> old.nodeId().equals(nodeId()) && !acceptData).map(old -> old.withContested(false))
        .or(() -> stored.map(home.orElse(undecided)::forgotten)).orElse(undecided).withUnused(false);
    boolean isUsed = !uses.services(name).isEmpty();
    HomeRecords.put(tx, node.map(updated::on).orElse(updated));
    List<Task> elsewhere = uses.running(name).stream().filter(task -> !task.getNodeId().equals(nodeId())).toList();
    for (Task task : elsewhere) {
      requireBlocked(task, name);
      replace(task);
    }
    if (node.isEmpty() && !isUsed) {
      tx.delete(Table.RESOURCE, Home.id(name));
    }
  }

  /** The user has chosen among the copies, for all services that may run on that node. Sticky replicas keep their own. */
  private void removeOwnHomes(String name) {
    for (Home own : Homes.records(tx)) {
      Optional<Replica> replica = Replica.in(own.name());
      if (replica.isPresent() && own.localName().equals(name)
          && tx.byName(Table.SERVICE, replica.get().service()).stream().map(Service::getSpec).allMatch(this::followsChoice)) {
        tx.delete(Table.RESOURCE, own.id());
      }
    }
  }

  private boolean followsChoice(ServiceSpec spec) {
    return DataRules.mayRunOn(spec, node.orElseThrow()) && !(Sticky.isOn(spec) && Sticky.hasSeveralSlots(spec));
  }

  private void requireBlocked(Task task, String name) {
    if (!VolumeChecks.blocks(task)) {
      String service = task.getServiceAnnotations().getName();
      throw Refusal.failedPrecondition("a task of " + service + " uses " + VolumeNames.describe(name) + " on "
          + NodeName.of(Nodes.find(tx, task.getNodeId())) + ": first run \"swarmctl service stop " + service + "\"");
    }
  }

  /** Has the slot of a task that never started refilled, whatever its restart policy. */
  private void replace(Task waiting) {
    List<Task> slot = tx.find(Index.TASK_BY_SERVICE, waiting.getServiceId()).stream()
        .filter(task -> task.getId().equals(waiting.getId())
            || (!waiting.hasJobIteration() && task.getSlot() == waiting.getSlot() && !TaskStates.wanted(task)))
        .filter(task -> !TaskStates.leaving(task)).toList();
    slot.forEach(task -> tx.update(Table.TASK,
        TaskStates.desire(task, TaskState.SHUTDOWN).toBuilder().setGaveWay(!task.hasJobIteration()).build()));
  }
}
