package io.swarmd.simulation.cluster;

import io.grpc.Status;
import io.swarmd.api.Mount;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.api.v1.SlotVolume;
import io.swarmd.api.v1.VolumeCall;
import io.swarmd.controlapi.data.VolumeNodes;
import io.swarmd.dispatcher.connection.NodeRpc;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.task.TaskStates;
import io.swarmd.simulation.machine.SimulatedMachine;
import io.swarmd.simulation.machine.SlotData;
import io.swarmd.simulation.network.Network;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.PinnedVolume;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Carries calls about local volumes to the machines whose agents run. */
final class VolumeCalls {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final NodeVolumes NO_RESPONSE = NodeVolumes.newBuilder().setError("it does not respond").build();

  private final EventLoop loop;
  private final Network network;
  private final List<SimulatedManager> managers;
  private final List<SimulatedWorker> workers;

  VolumeCalls(Environment environment, Network network, List<SimulatedManager> managers, List<SimulatedWorker> workers) {
    this.loop = environment.newLoop("volume-calls");
    this.network = network;
    this.managers = managers;
    this.workers = workers;
  }

  private Optional<SimulatedMachine> machine(String nodeId) {
    return workers.stream().filter(worker -> worker.nodeId().equals(nodeId) && worker.isRunning()).findFirst()
        .map(SimulatedWorker::machine);
  }

  VolumeNodes from(String manager) {
    return (nodeIds, call) -> NodeRpc.callEach(nodeIds, nodeId -> {
      CompletableFuture<NodeVolumes> response = network.call(manager, nodeId, () ->
          CompletableFuture.completedFuture(machine(nodeId).map(machine -> machine.listVolumes(call)).orElse(NO_RESPONSE)));
      loop.schedule(TIMEOUT, () -> response.complete(NO_RESPONSE));
      return response;
    });
  }

  /** Reads what a task copies. Any manager adds the claims, so they may be outdated. */
  CompletableFuture<SlotData.Contents> read(Task task) {
    String source = task.getCopyFromNodeId();
    Optional<List<VolumeCall>> calls = managers.stream().flatMap(manager -> manager.store().stream()).findFirst()
        .flatMap(store -> calls(task, store.view()));
    return network.call(task.getNodeId(), source, () -> machine(source).flatMap(machine -> calls
            .filter(all -> all.stream().noneMatch(call -> machine.uses(call.getVolume().getName()))).map(machine.data()::send))
        .orElseGet(() -> CompletableFuture.failedFuture(Status.UNAVAILABLE.asRuntimeException())));
  }

  /** Empty if the copy no longer counts. */
  private static Optional<List<VolumeCall>> calls(Task task, StoreView view) {
    List<Mount> mounts = task.getSpec().getContainer().getMountsList();
    List<Integer> copied = IntStream.range(0, mounts.size()).filter(at -> SlotVolumes.copies(task, at)).boxed().toList();
    if (view.get(Table.TASK, task.getId()).filter(TaskStates::wanted).isEmpty()
        || copied.stream().anyMatch(at -> Homes.copiedData(task, mounts.get(at), view).isEmpty())) {
      return Optional.empty();
    }
    return Optional.of(copied.stream().flatMap(at -> PinnedVolume.of(task, at, view).stream())
        .map(volume -> VolumeCall.newBuilder().setVolume(SlotVolume.newBuilder().setName(volume.name()))
            .setClaim(volume.claim(view)).setReceiverName(task.getNodeId()).build()).toList());
  }
}
